#include "src/kubectl/bootstrap/ground.hpp"

#include <algorithm>

#include "src/common/architecture.hpp"
#include "src/kubectl/bootstrap/embedded.hpp"
#include "src/kubectl/kubeadm/embedded.hpp"
#include "src/kubectl/kubeadm/inspection.hpp"
#include "src/kubectl/ssh/bundle.hpp"
#include "src/kubectl/ssh/script.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::fail, reconcile::Result;

void take_probe(const RemoteJob& job, Probed& out) {
  if (job.facts.contains("seed")) out.seed = job.name;
  if (out.arch.empty()) out.arch = architecture_of(fact_of(job.facts, "machine"));
  out.images[job.name] = fact_of(job.facts, "images");
  out.endpoints[job.name] = fact_of(job.facts, "endpoint");
  if (!job.failure.empty() || !job.facts.contains("admin") || !out.kubeconfig.empty()) return;
  out.kubeconfig = fact_of(job.facts, "admin") + "\n";
  out.keys = fact_of(job.facts, "keys") + "\n";
}

bool is_for_meta(const MetaRequest& request, const std::string& host) {
  return std::ranges::count(request.args.members, host) + std::ranges::count(request.args.spares, host) > 0;
}

// Returns why the host can't get its agent and image, or "".
std::string architecture_problem(const MetaRequest& request, const std::string& host, const std::string& arch) {
  auto setup = request.args.setup;
  const auto& of_members = request.args.source.archs.front();
  if (arch == of_members) return {};
  if (is_for_meta(request, host)) return "it is " + arch + ", and the meta cluster's hosts must all be " + of_members;
  if (!setup.arch.empty() || !setup.agent.empty() || !setup.agent_url.empty())
    return "it is " + arch + ", and the agent that you give is for " + of_members + ": enrol this host later";
  setup.arch = arch;
  const auto bundle = load_agent_bundle(setup);
  return bundle ? "" : bundle.error().message;
}

std::string work_for(const MetaRequest& request, const InventoryHost& host, const std::string& work) {
  const bool is_member = is_for_meta(request, host.name);
  return sh_assignment("endpoint", request.endpoint()) + sh_assignment("is_member", is_member ? "yes" : "") +
         sh_assignment("volumes", join_with(extra_volumes(init_configuration(request, host).at(1)), "\n"))
             .append(script_body(inspect_source()))
             .append(script_body(seed_source()))
             .append(work);
}

SetupTarget target_for(const InventoryHost& host, const std::string& uid) { return {host.name, uid, "", {}, {}, host.address}; }

}  // namespace

RemoteJob Ground::job(const InventoryHost& host, const std::string& work, const std::string& uid) const {
  return {host.name, host.address, setup_script(target_for(host, uid), request_.args.setup, {}, work_for(request_, host, work))};
}

Probed Ground::probe() const {
  std::vector<RemoteJob> jobs;
  for (const auto* hosts : {&request_.members, &request_.spares})
    for (const auto& host : *hosts) jobs.push_back(job(host, "probe"));
  run_remotely(jobs, request_.args.setup, "is looked at", out_);
  Probed out;
  for (const auto& ended : jobs) take_probe(ended, out);
  return out;
}

Result<void> Ground::check(const std::vector<InventoryHost>& hosts, const std::map<std::string, std::string>& uids,
                           bool is_address_ours) const {
  const auto work = sh_assignment("shared", is_address_ours ? "" : request_.args.address) + "check_host";
  std::vector<RemoteJob> jobs;
  jobs.reserve(hosts.size());
  for (const auto& host : hosts) jobs.push_back(job(host, work, uids.contains(host.name) ? uids.at(host.name) : "none"));
  run_remotely(jobs, request_.args.setup, "is checked", out_);
  for (auto& ended : jobs)
    if (ended.failure.empty()) ended.failure = architecture_problem(request_, ended.name, architecture_of(fact_of(ended.facts, "machine")));
  return all_ended(jobs);
}

Result<void> Ground::copy_image(const std::vector<InventoryHost>& hosts, const OwnImage& image, const std::string& file) const {
  std::vector<RemoteJob> jobs;
  jobs.reserve(hosts.size());
  for (const auto& host : hosts) jobs.push_back(copying(host.name, host.address, file, image.tag, image.archive()));
  run_remotely(jobs, request_.args.setup, "gets endstate's image", out_);
  return all_ended(jobs);
}

Result<Probed> Ground::seed(const InventoryHost& first, const Json& assignment) const {
  auto setup = request_.args.setup;
  setup.arch = request_.args.source.archs.front();
  const auto bundle = load_agent_bundle(setup);
  if (!bundle) return fail(bundle.error());
  const auto work = sh_assignment("assignment", assignment.dump()) +
                    sh_assignment("kubeadm_config", yaml_stream(init_configuration(request_, first))) +
                    sh_assignment("admission_config", std::string(bootstrap_admission_yaml())) + "seed";
  std::vector<RemoteJob> jobs{
      {first.name, first.address, setup_script(target_for(first, "none"), setup, *bundle, work_for(request_, first, work))}};
  run_remotely(jobs, setup, "installs Kubernetes", out_);
  if (const auto ended = all_ended(jobs); !ended) return fail(ended.error());
  Probed out;
  take_probe(jobs.front(), out);
  return out;
}

}  // namespace endstate::kubectl
