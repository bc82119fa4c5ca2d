// The steps of a restore and of a revival.
#include <algorithm>

#include "reconcile/base/strings.hpp"
#include "src/agent/kubeadm/api.hpp"
#include "src/agent/kubeadm/membership.hpp"
#include "src/agent/kubeadm/restore.hpp"
#include "src/agent/kubeadm/steps.hpp"

namespace endstate::agent::kubeadm {
namespace {

Result<Report> reporting(const Result<void>& done, Report report = {}) {
  return done ? Result<Report>(std::move(report)) : fail(done.error());
}

std::string first_line_of(const Result<Exit>& ended) { return ended ? ended->output.substr(0, ended->output.find('\n')) : ""; }

// A backup from before an upgrade names the old version, with which a new member would join. Each member tries, and the first wins.
bool name_version(KubeadmNode& node, const StaticPod& api_server) {
  const auto admin = access_by(node, at::admin_conf);
  for (int tries = 0; admin && tries < 10; ++tries) {
    if (set_cluster_version(node, {local_url_of(api_server), admin->client_pem, true}, version_of(api_server))) return true;
    node.sleep(std::chrono::seconds(2));
  }
  return false;
}

}  // namespace

Result<Report> Steps::look(const RestoreRequest& /*request*/) {
  const auto facts = observe(node_);
  if (!facts) return fail(facts.error());
  const auto etcd = facts->pod(etcd_file), api_server = facts->pod(api_server_file);
  if (etcd.image().empty()) return fail(Code::invalid, "it has no manifest of etcd that can be read");
  if (!is_active("kubelet.service")) return fail(Code::unavailable, "its kubelet doesn't run");
  Report out{{"peer", etcd.flag("name") + "=" + etcd.flag("initial-advertise-peer-urls")}, {"image", etcd.image()}, {"ca", facts->ca}};
  if (const auto config = api_server.flag("encryption-provider-config"); !config.empty()) {
    const auto text = node_.read(api_server.on_host(config));
    if (!text) return fail(text.error());
    out["encryption"] = text->value_or("");
  }
  return out;
}

Result<Report> Steps::unpack(const RestoreRequest& request) {
  const auto done = follow([&](const NodeFacts& facts) { return plan_unpacking(facts, request); });
  const auto ended = perform(plan_end_of_unpacking());
  return reporting(done ? ended : done);
}

Result<Report> Steps::switch_data(const RestoreRequest& request) {
  const auto facts = observe(node_);
  if (!facts) return fail(facts.error());
  if (!node_.has(restored_data(*facts, request)).value_or(false)) return fail(Code::conflict, "another restore has taken its place");
  auto done = perform(plan_switch(*facts, request));
  if (const auto started = follow(plan_restart); done) done = started;
  const auto api_server = facts->pod(api_server_file);
  const auto former = former_data(*facts, request);
  if (done) done = actor_(AwaitApiServer{local_url_of(api_server), "its API server isn't ready with the restored data"});
  if (!done && node_.has(former).value_or(false)) done.error().message += "; the former data are in " + former;
  Report out{{"former", former}};
  if (done && !name_version(node_, api_server)) out["unnamed"] = version_of(api_server);
  return reporting(done, out);
}

Result<Report> Steps::look_at_server(const RestoreRequest& request) {
  const auto kubeadm = node_.run({"kubeadm", "version", "-o", "short"});
  if (!kubeadm || !node_.run({"kubelet", "--version"}) || !node_.run({"curl", "--version"}))
    return fail(Code::not_found, "install kubeadm, the kubelet and curl there first, as on the members");
  if (!is_active("containerd.service") && !is_active("crio.service"))
    return fail(Code::not_found, "neither containerd nor CRI-O runs there");
  const auto facts = observe(node_);
  if (!facts) return fail(facts.error());
  const auto revived = node_.read(in(at::revival, request.backup.view()));
  if (!revived) return fail(revived.error());
  Report out{{"kubeadm_version", first_line_of(kubeadm)}, {"name", reconcile::lower(first_line_of(node_.run({"uname", "-n"})))}};
  if (node_.has("/etc/systemd/system/endstate-agent.service").value_or(false)) out["agent"] = "yes";
  if (!facts->in_revival.empty()) out["begun"] = "yes";
  if (*revived && facts->manifests.contains(etcd_file)) out["revived"] = **revived;
  if (std::ranges::contains(facts->in_revival, entry::registered)) out["registered"] = "yes";
  return reporting(check_empty_server(*facts, request), out);
}

Result<Report> Steps::lay_out(const RestoreRequest& request) {
  return reporting(follow([&](const NodeFacts& facts) -> Result<Changes> {
    const auto is_empty = check_empty_server(facts, request);
    return is_empty ? Result<Changes>(plan_layout(facts, request)) : fail(is_empty.error());
  }));
}

Result<Report> Steps::serve(const RestoreRequest& request) {
  const auto admin = node_.read(at::admin_conf);
  if (!admin) return fail(admin.error());
  return reporting(perform(plan_shared_files(shared_files_in(request.keys.view()), true)), {{"admin", admin->value_or("")}});
}

Result<Report> Steps::register_node(const RestoreRequest& /*request*/) { return reporting(perform(plan_registration())); }

// From here on it is a member like any other, and isn't taken for an empty server.
Result<Report> Steps::end_revival(const RestoreRequest& /*request*/) { return reporting(actor_(Remove{{at::revival}})); }

}  // namespace endstate::agent::kubeadm
