#include "controllers/backup/copy.hpp"

namespace endstate::backup {
namespace {

Object etcd_of_copy(const CopyOrder& o, const std::string& data) {
  return as_sidecar(program_step(
      "etcd", o.components.etcd.image.str(),
      {"etcd", "--data-dir=" + data, "--listen-client-urls=http://127.0.0.1:2379", "--advertise-client-urls=http://127.0.0.1:2379",
       "--listen-peer-urls=http://127.0.0.1:2380", "--quota-backend-bytes=17179869184", "--log-level=warn"}));
}

// The data names webhooks and APIServices. egress.json leads all calls of them to a socket that doesn't exist.
Object api_server_of_copy(const CopyOrder& o) {
  using cluster::key_path;
  auto command =
      cluster::merge_flags({"--bind-address=127.0.0.1", "--secure-port=" + std::to_string(drill_port), "--cert-dir=" + key_path("drill"),
                            "--etcd-servers=http://127.0.0.1:2379", "--anonymous-auth=false", "--token-auth-file=" + key_path("tokens.csv"),
                            "--authorization-mode=AlwaysAllow", "--encryption-provider-config=" + key_path("encryption.json"),
                            "--egress-selector-config-file=" + key_path("egress.json"), "--endpoint-reconciler-type=none",
                            "--service-account-issuer=https://kubernetes.default.svc", "--service-account-key-file=" + key_path("sa.pub"),
                            "--service-account-signing-key-file=" + key_path("sa.key"), "--service-cluster-ip-range=" + o.service_range,
                            "--watch-cache=false", "--enable-priority-and-fairness=false"},
                           o.flags);
  command.insert(command.begin(), "kube-apiserver");
  auto out = program_step("kube-apiserver", o.components.kube_api_server.image.str(), command);
  allow_api_server(out);
  return as_sidecar(std::move(out));
}

}  // namespace

Object copy_steps(const CopyOrder& o) {
  const auto data = in_folder(work_folder, "data");
  auto out = Object::array({o.opening});
  if (o.has_snapshot)
    out.push_back(program_step("restore", etcdutl_image(o.options, o.components),
                               {"etcdutl", "snapshot", "restore", in_folder(work_folder, snapshot_file), "--data-dir=" + data}));
  out.push_back(etcd_of_copy(o, data));
  out.push_back(api_server_of_copy(o));
  return out;
}

}  // namespace endstate::backup
