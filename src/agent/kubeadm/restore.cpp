#include "src/agent/kubeadm/restore.hpp"

#include <algorithm>
#include <format>
#include <nlohmann/json.hpp>
#include <ranges>

#include "src/agent/kubeadm/membership.hpp"

namespace endstate::agent::kubeadm {
namespace {

std::string restore_pod_file() { return in(at::manifests, "endstate-restore.yaml"); }
std::string restore_folder(const NodeFacts& facts, const RestoreRequest& request) {
  return in(facts.data_folder, "restore-" + request.run.str());
}

// The kubelet runs etcdutl, so any runtime will do. It makes the folder `done` when it starts the second container.
std::string restore_pod(const std::string& name, const std::string& folder, const StaticPod& etcd, const RestoreRequest& request) {
  using nlohmann::json;
  const json restore{
      {"name", "restore"},
      {"image", request.image.str()},
      {"command",
       Words{"etcdutl", "snapshot", "restore", "/work/etcd.db", "--data-dir=/work/data", "--name=" + etcd.flag("name"),
             "--initial-cluster=" + request.peers.str(), "--initial-advertise-peer-urls=" + etcd.flag("initial-advertise-peer-urls"),
             "--initial-cluster-token=" + request.run.str(), std::format("--bump-revision={}", request.bump), "--mark-compacted"}},
      {"volumeMounts", json::array({json{{"name", "work"}, {"mountPath", "/work"}}})}};
  const json done{{"name", "done"},
                  {"image", request.image.str()},
                  {"command", Words{"etcdutl", "version"}},
                  {"volumeMounts", json::array({json{{"name", "work"}, {"mountPath", "/done"}, {"subPath", "done"}}})}};
  return json{{"apiVersion", "v1"},
              {"kind", "Pod"},
              {"metadata", {{"name", name}, {"namespace", "kube-system"}}},
              {"spec",
               {{"hostNetwork", true},
                {"restartPolicy", "Never"},
                {"priorityClassName", "system-node-critical"},
                {"volumes", json::array({json{{"name", "work"}, {"hostPath", {{"path", folder}}}}})},
                {"initContainers", json::array({restore})},
                {"containers", json::array({done})}}}}
      .dump();
}

Move stop_pod(const char* file) { return {in(at::manifests, file), in(at::stopped_pods, file)}; }

RunKubeadm init_phase(Words phase) {
  phase.insert(phase.begin(), {"init", "phase"});
  phase.append_range(Words{"--config", in(at::revival, "config.yaml")});
  return {phase};
}

}  // namespace

Result<Changes> plan_unpacking(const NodeFacts& facts, const RestoreRequest& request) {
  const auto etcd = facts.pod(etcd_file);
  if (etcd.flag("data-dir").empty()) return fail(Code::invalid, "etcd has no --data-dir");
  const auto folder = restore_folder(facts, request), name = "endstate-restore-" + request.run.str();
  Remove earlier{{restore_pod_file()}};
  for (const auto& one : facts.in_data)
    if (one.starts_with("restore-")) earlier.paths.push_back(in(facts.data_folder, one));
  return Changes{earlier,
                 MakeFolder{folder},
                 Move{std::string(given::snapshot_file), in(folder, "etcd.db")},
                 WriteFile{restore_pod_file(), restore_pod(name, folder, etcd, request)},
                 AwaitRestorePod{name, request.image.str(), in(folder, "done")},
                 Flush{facts.data_folder}};
}

Changes plan_end_of_unpacking() { return {Remove{{restore_pod_file(), std::string(given::snapshot_file)}}}; }

std::string restored_data(const NodeFacts& facts, const RestoreRequest& request) {
  return in(restore_folder(facts, request), "data/member");
}

std::string former_data(const NodeFacts& facts, const RestoreRequest& request) {
  return in(facts.data_folder, "before-" + request.run.str());
}

Changes plan_switch(const NodeFacts& facts, const RestoreRequest& request) {
  return {MakeFolder{at::stopped_pods},
          stop_pod(api_server_file),
          AwaitExit{"kube-apiserver", "--etcd-servers=" + facts.pod(api_server_file).flag("etcd-servers")},
          stop_pod(etcd_file),
          AwaitExit{"etcd", "--data-dir=" + facts.data_folder},
          Flush{},
          Move{facts.member_folder(), former_data(facts, request)},
          Move{restored_data(facts, request), facts.member_folder()},
          Flush{facts.data_folder},
          Remove{{restore_folder(facts, request)}}};
}

// etcd's is the last, because a revival counts as done with it.
Changes plan_restart(const NodeFacts& facts) {
  if (!facts.has_data) return {};
  Changes out;
  for (const auto* file : std::views::reverse(component_files))
    if (facts.stopped.contains(file)) out.emplace_back(Move{in(at::stopped_pods, file), in(at::manifests, file)});
  out.emplace_back(Remove{{at::stopped_pods}});
  return out;
}

Result<void> check_empty_server(const NodeFacts& facts, const RestoreRequest& request) {
  if (facts.in_revival.empty() && (facts.has_kubelet_conf || facts.has_usual_data))
    return fail(Code::conflict, std::format("it isn't empty: it has {}, or the data of an etcd", at::kubelet_conf));
  const auto is_its_ca = [&](const auto& file) { return file.path == in(at::pki, "ca.crt") && file.content == facts.ca; };
  if (!facts.ca.empty() && std::ranges::none_of(shared_files_in(request.keys.view()), is_its_ca))
    return fail(Code::conflict, "it isn't empty: it has the CA of another cluster");
  return {};
}

// The folder of the revival is never empty again, because it tells this server from one of somebody else.
Changes plan_layout(const NodeFacts& facts, const RestoreRequest& request) {
  auto settings = given::settings_in(request.settings.view());
  settings.name = request.name.str();
  settings.address = request.address.str();
  const auto patches = in(at::revival, "patches"), backup = in(at::revival, request.backup.view());
  Remove earlier{{in(at::journal, entry::left), in(at::journal, entry::joining), in(at::journal, entry::first_config)}};
  for (const auto& name : facts.in_revival)
    if (name != "config.yaml") earlier.paths.push_back(in(at::revival, name));
  Changes out{
      StopKubelet{},
      MakeFolder{at::journal},
      WriteFile{in(at::revival, "config.yaml"), std::format("{}---\n{}\n---\n{}\n", registration_of(settings, "InitConfiguration", patches),
                                                            request.cluster_config.view(), request.kubelet_config.view())},
      earlier,
      MakeFolder{patches},
      MakeFolder{at::stopped_pods}};
  for (const auto& [name, content] : request.patches) out.emplace_back(WriteFile{in(patches, name.view()), content.str()});
  out.append_range(plan_shared_files(shared_files_in(request.keys.view()), false));
  out.append_range(Changes{init_phase({"certs", "all"}), init_phase({"kubeconfig", "all"}), init_phase({"etcd", "local"}),
                           init_phase({"control-plane", "all"})});
  for (const auto* file : component_files) out.emplace_back(stop_pod(file));
  out.append_range(Changes{Flush{}, WriteFile{backup, request.revived.str()}, init_phase({"kubelet-start"}),
                           RunProgram{{"systemctl", "--quiet", "enable", "kubelet.service"}}});
  return out;
}

// The Nodes of the lost members are gone by now, and this one may have had the name of one.
Changes plan_registration() {
  return {RunProgram{{"systemctl", "restart", "kubelet.service"}}, init_phase({"mark-control-plane"}),
          init_phase({"kubelet-finalize", "all"}), WriteFile{in(at::revival, entry::registered)}};
}

}  // namespace endstate::agent::kubeadm
