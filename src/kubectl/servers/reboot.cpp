// A reboot is a repair that a person asks for, by a rule that every policy has. So the operator drains, keeps to the budgets and to etcd's
// quorum, and goes on if the command is interrupted.
#include <map>
#include <ranges>
#include <set>

#include "apis/v1alpha1/identity.hpp"
#include "controllers/model/default_policy.hpp"
#include "controllers/model/rules.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/servers.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/repair_requests.hpp"
#include "src/kubectl/servers/run.hpp"
#include "src/kubectl/text/repairs.hpp"
#include "src/kubectl/wait/operator_pulse.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {
namespace {

using RebootedMachines = std::vector<Ref<v1alpha1::Machine>>;

bool is_in_pool(const v1alpha1::Machine& m, const std::string& pool) {
  const auto& labels = m.metadata.labels;
  return pool == labels.get(v1alpha1::label::set_name) ||
         pool == m.spec.cluster_name.str() + "/" + std::string(labels.get(v1alpha1::label::node_pool));
}

Result<RebootedMachines> machines_to_reboot(const Session& s, const RebootArgs& args) {
  using reconcile::Code, reconcile::fail;
  RebootedMachines out;
  for (const auto& name : args.servers) {
    const auto server = server_named(s, name);
    if (!server) return fail(server.error());
    if (!server->machine) return fail(Code::invalid, name + " is free, and only the agent of a claimed host takes requests");
    if (!std::ranges::contains(out, server->machine->metadata.uid, [](const auto& m) { return m->metadata.uid; }))
      out.push_back(server->machine);
  }
  if (!args.servers.empty()) return out;
  auto all = s.client.list<v1alpha1::Machine>(s.name_space);
  if (!all) return all;
  std::set<std::string> racks;
  for (const auto& m : *all) {
    const auto domain = m->status.failure_domain.str();
    const bool is_in_rack = args.rack.empty() || domain == args.rack || domain.ends_with("/" + args.rack);
    if (!is_in_rack || (!args.pool.empty() && !is_in_pool(*m, args.pool)) || !m->status.host_ref) continue;
    racks.insert(domain);
    out.push_back(m);
  }
  if (out.empty()) return fail(Code::invalid, "no server of the namespace " + s.name_space + " matches");
  if (!args.rack.empty() && racks.size() > 1)
    return fail(Code::invalid, "--rack: give one of " + join_with({racks.begin(), racks.end()}, ", "));
  return out;
}

std::string rebooted_name(const v1alpha1::Machine& m) {
  return m.status.host_ref ? "host/" + m.status.host_ref->name.str() : "machine/" + m.metadata.name.str();
}

// A Cluster and a set are read once for all their machines, and many Hosts in one list.
class RebootSurroundings {
 public:
  RebootSurroundings(const Session& s, std::size_t machines) : s_(s) {
    constexpr std::size_t many = 20;
    if (machines < many) return;
    for (const auto& host : s.client.list<v1alpha1::Host>(s.name_space).value_or(std::vector<Ref<v1alpha1::Host>>()))
      hosts_[host->metadata.name] = host;
  }
  MachineSurroundings of(const v1alpha1::Machine& m) {
    MachineSurroundings out;
    out.cluster = once(clusters_, m.spec.cluster_name);
    if (const auto* owner = m.metadata.controller()) out.set = once(sets_, owner->name);
    if (m.status.host_ref) out.host = once(hosts_, m.status.host_ref->name);
    return out;
  }

 private:
  template <class T>
  Ref<T> once(std::map<reconcile::Text, Ref<T>>& known, const reconcile::Text& name) {
    if (!known.contains(name)) known[name] = s_.client.get<T>(s_.name_space, name).value_or(nullptr);
    return known[name];
  }
  const Session& s_;
  std::map<reconcile::Text, Ref<v1alpha1::Cluster>> clusters_;
  std::map<reconcile::Text, Ref<v1alpha1::MachineSet>> sets_;
  std::map<reconcile::Text, Ref<v1alpha1::Host>> hosts_;
};

class RebootProgress {
 public:
  RebootProgress(const Session& s, const RebootedMachines& asked) : s_(s), asked_(asked), pulse_(s.client) {}

  Result<Awaited> look() {
    const auto repairs = s_.client.list<v1alpha1::Repair>(s_.name_space);
    if (!repairs) return reconcile::fail(repairs.error());
    for (const auto& r : *repairs) seen_[{r->spec.subject.uid, r->spec.requested_by}] = r;
    Awaited out{.lines = {}, .is_done = true};
    for (const auto& m : asked_) {
      const auto& its = seen_[{v1alpha1::identity_of(m->metadata), repair::request_of(*m)}];
      const bool is_back = its && has_rebooted(*its);
      const auto line = !its ? "waits for the operator" : is_back ? "has rebooted" : words_of(its->status);
      out.lines.emplace_back(rebooted_name(*m), line);
      out.is_done = out.is_done && is_back;
      if (its && !is_back && (is_final(its->status.phase) || its->status.phase == v1alpha1::RepairPhase::needs_human))
        out.trouble = rebooted_name(*m) + ": repair/" + its->metadata.name.str() + ": " + line;
    }
    if (!out.is_done && out.trouble.empty()) out.trouble = pulse_.doubt();
    return out;
  }

 private:
  static std::string words_of(const v1alpha1::RepairStatus& status) {
    if (status.phase == v1alpha1::RepairPhase::recovered) return "has no symptom, but no reboot was confirmed";
    if (status.blocked_by) return "waits: " + status.blocked_by->message.str();
    return is_final(status.phase) || !status.step ? std::string(reconcile::name_of(status.phase))
                                                  : "step " + std::string(reconcile::name_of(*status.step));
  }

  const Session& s_;
  const RebootedMachines& asked_;
  OperatorPulse pulse_;
  // By subject and request. The operator deletes old Repairs, also while a large pool is still rebooting.
  std::map<std::pair<reconcile::Text, reconcile::Text>, Ref<v1alpha1::Repair>> seen_;
};

}  // namespace

int run_reboot(const Session& s, const RebootArgs& args) {
  auto machines = machines_to_reboot(s, args);
  if (!machines)
    return machines.error().code == reconcile::Code::invalid ? s.fail(machines.error().message, exit_code::no) : s.fail(machines.error());
  const auto policies = s.client.list<v1alpha1::RepairPolicy>(s.name_space);
  const auto repairs = policies ? s.client.list<v1alpha1::Repair>(s.name_space) : reconcile::fail(policies.error());
  if (!repairs) return s.fail(repairs.error());
  const auto rule = repair::reboot_rule().name.str();
  RebootSurroundings around(s, machines->size());
  std::vector<std::string> patches;  // empty: its reboot was asked for already
  for (const auto& m : *machines) {
    const bool is_asked = repair::request_of(*m).view().starts_with(rule + "@");
    const auto decision = is_asked ? WriteDecision{} : start_repair(*m, *policies, open_repair_in(*repairs, *m), rule, around.of(*m));
    if (!is_asked && decision.what != WriteDecision::What::write)
      return s.fail("nothing was changed: " + rebooted_name(*m) + ": " + plain(decision.message), exit_code::no);
    patches.push_back(decision.body);
  }
  for (auto&& [m, patch] : std::views::zip(*machines, patches)) {
    if (!patch.empty()) {
      const auto stored =
          patch_json(s.client, reconcile::resource_of<v1alpha1::Machine>, s.name_space, m->metadata.name.str(), Json::parse(patch));
      const auto read = stored ? s.client.read<v1alpha1::Machine>(stored->dump()) : reconcile::fail(stored.error());
      if (!read) return s.fail(read.error());
      m = *read;
    }
    s.out << rebooted_name(*m) << " reboot requested" << (patch.empty() ? " already" : "") << (s.client.is_dry_run() ? " (dry run)" : "")
          << "\n";
  }
  if (!args.wait || s.client.is_dry_run()) return exit_code::good;
  RebootProgress progress(s, *machines);
  return GroundWatch(s, args.timeout).until([&] { return progress.look(); });
}

}  // namespace endstate::kubectl
