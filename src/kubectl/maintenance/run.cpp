#include "src/kubectl/maintenance/run.hpp"

#include <set>

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/kubeadm/watch.hpp"
#include "src/kubectl/objects/calls.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::find_condition;
using ChosenHosts = std::vector<Ref<api::Host>>;

Result<ChosenHosts> hosts_to_maintain(const ChosenHosts& all, const MaintenanceArgs& args) {
  ChosenHosts out;
  std::set<std::string> missing(args.hosts.begin(), args.hosts.end()), racks;
  for (const auto& host : all) {
    const auto domain = api::failure_domain(host->spec.hardware);
    if (!args.hosts.empty() && missing.erase(host->metadata.name.str()) == 0) continue;
    if (!args.rack.empty() && !(host->spec.hardware.rack == args.rack) && (host->spec.hardware.rack.empty() || domain != args.rack))
      continue;
    racks.insert(domain);
    out.push_back(host);
  }
  if (!missing.empty()) return fail(Code::invalid, "there is no Host " + *missing.begin());
  if (out.empty()) return fail(Code::invalid, "no Host matches");
  if (!args.rack.empty() && racks.size() > 1)
    return fail(Code::invalid, "--rack: give one of " + join_with({racks.begin(), racks.end()}, ", "));
  return out;
}

// A rack may have a host that somebody else is still working on.
Result<ChosenHosts> of_one_reason(ChosenHosts hosts, const MaintenanceArgs& args) {
  const auto reason_of = [](const auto& host) { return host->spec.maintenance ? host->spec.maintenance->reason.str() : ""; };
  if (!args.reason.empty())
    std::erase_if(hosts, [&](const auto& host) { return host->spec.maintenance && reason_of(host) != args.reason; });
  std::set<std::string> reasons;
  for (const auto& host : hosts)
    if (const auto why = reason_of(host); !why.empty() && why != api::kubeadm::given_back) reasons.insert("'" + plain(why) + "'");
  if (!args.reason.empty() && reasons.empty()) return fail(Code::invalid, "none of these Hosts is in maintenance for that reason");
  if (reasons.size() > 1 && args.hosts.empty())
    return fail(Code::invalid, "name the Hosts, or give --reason with one of " + join_with({reasons.begin(), reasons.end()}, ", "));
  return hosts;
}

Result<void> write_maintenance(const Session& s, const api::Host& host, const MaintenanceArgs& args) {
  const auto name = host.metadata.name.str();
  const auto& before = host.spec.maintenance;
  if (before && before->reason == api::kubeadm::given_back) {  // without that mark, a Machine would claim and wipe it
    s.out << "host/" << name << " is left as it is: " << api::kubeadm::given_back << "\n";
    return {};
  }
  Json patch;
  auto& wanted = patch["spec"]["maintenance"];
  if (args.starts) wanted = {{"reason", args.reason}, {"drain", args.drain}};
  if (!args.owner.empty()) wanted["owner"] = args.owner;
  const bool keeps_reason = args.starts && args.hosts.empty() && before && !(before->reason == args.reason);
  if (keeps_reason) wanted = {{"drain", args.drain || before->drain.value_or(false)}};
  const auto patched = patch_json(s.client, reconcile::resource_of<api::Host>, s.name_space, name, patch);
  if (!patched) return fail(patched.error());
  if (args.starts && args.drain && dig(*patched, "spec.maintenance.drain") != true)
    return fail(Code::invalid, "the installed endstate is older than this plugin, and doesn't drain: upgrade it");
  s.out << "host/" << name << (args.starts ? " goes into" : before ? " leaves" : " wasn't in") << " maintenance";
  if (before && !(before->reason == args.reason))
    s.out << (keeps_reason ? "; it keeps its reason: " : "; the reason was: ") << plain(before->reason.str());
  s.out << (s.client.is_dry_run() ? " (dry run)" : "") << std::endl;
  return {};
}

bool has_followed_maintenance(const api::Machine& m, const MaintenanceArgs& args) {
  const auto* shown = find_condition(m.status.conditions, api::condition::maintenance);
  if (!args.starts) return shown == nullptr && verdict_of(m).is_ready() && m.status.revision == desired_revision(m);
  return shown != nullptr && shown->status == api::ConditionStatus::true_ && !(args.drain && shown->reason == api::reason::in_maintenance);
}

void add_maintained(const std::string& title, const api::Machine& m, const MaintenanceArgs& args, Awaited& out) {
  if (has_followed_maintenance(m, args)) {
    const auto* shown = find_condition(m.status.conditions, api::condition::maintenance);
    out.lines.emplace_back(title, !args.starts                                   ? "is back in service"
                                  : shown->reason == api::reason::pods_come_back ? "is in maintenance, with " + shown->message.str()
                                  : args.drain                                   ? "is drained, and in maintenance"
                                                                                 : "is in maintenance");
    return;
  }
  const auto& conditions = m.status.conditions;
  const auto* shown = find_condition(conditions, args.starts ? api::condition::maintenance : api::condition::ready);
  auto why = m.status.blocked_by ? m.status.blocked_by->message.str() : shown != nullptr ? shown->message.str() : "";
  bool needs_person = shown != nullptr && shown->reason == api::reason::drain_skipped;
  for (const auto type : {api::condition::stalled, api::condition::paused})
    if (reconcile::is_true(conditions, type)) {
      why = find_condition(conditions, type)->message.str();
      needs_person = true;
    }
  out.is_done = false;
  out.lines.emplace_back(title, why.empty() ? "waits for the operator" : "waits: " + why);
  if (needs_person) out.trouble = title + ": " + why;
}

Result<Awaited> look_at_maintenance(const Session& s, const ChosenHosts& hosts, const MaintenanceArgs& args) {
  Awaited out{.lines = {}, .is_done = true};
  for (const auto& chosen : hosts) {
    const auto host = s.client.get<api::Host>(s.name_space, chosen->metadata.name.view());
    if (!host) return fail(host.error());
    const auto title = "host/" + chosen->metadata.name.str();
    const auto& spec = (*host)->spec;
    if (args.starts && !spec.maintenance) return fail(Code::conflict, "somebody has ended the maintenance of " + title);
    if (!spec.consumer_ref) continue;
    const auto machine = s.client.get<api::Machine>(s.name_space, spec.consumer_ref->name.view());
    if (!machine) return fail(machine.error());
    add_maintained(title, **machine, args, out);
  }
  return out;
}

}  // namespace

int run_maintenance(const Session& s, const MaintenanceArgs& args) {
  const auto all = s.client.list<api::Host>(s.name_space, reconcile::encode_query({{"labelSelector", args.selector}}));
  if (!all) return s.fail(all.error());
  auto hosts = hosts_to_maintain(*all, args);
  if (hosts && !args.starts) hosts = of_one_reason(*hosts, args);
  if (!hosts) return s.fail("nothing was changed in namespace " + s.name_space + ": " + hosts.error().message, exit_code::no);
  if (args.starts && !args.drain)
    s.err << "Warning: without a drain, neither the budgets nor etcd's quorum are asked whether these hosts may be switched off.\n";
  for (const auto& host : *hosts)
    if (const auto written = write_maintenance(s, *host, args); !written) return s.fail(written.error());
  if (!args.wait || s.client.is_dry_run()) return exit_code::good;
  return GroundWatch(s, args.timeout).until([&] { return look_at_maintenance(s, *hosts, args); });
}

}  // namespace endstate::kubectl
