#include "src/kubectl/wait/watch.hpp"

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/wait/operator_pulse.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using namespace std::chrono_literals;

constexpr auto trouble_patience = 90s;  // also with an API server that is away while its address moves

// A cordoned Node doesn't count as available, but is adopted all the same.
void add_machines(const api::MachineSet& set, const std::vector<Ref<api::Machine>>& machines, Awaited& out) {
  std::int64_t done = 0;
  std::string next;
  for (const auto& m : machines) {
    const auto& status = m->status;
    const auto verdict = verdict_of(*m);
    const auto* ready = verdict.ready;
    if (verdict.is_ready() && !status.operation && status.revision == set.status.update_revision) {
      ++done;
      continue;
    }
    const auto why = status.blocked_by ? status.blocked_by->message.str() : ready != nullptr ? ready->message.str() : "";
    const auto line = status.host_ref ? status.host_ref->name.str() + ": " + (why.empty() ? "is being changed" : why) : why;
    if (status.phase == api::MachinePhase::failed) out.trouble = "Machine " + m->metadata.name.str() + " on " + line;
    if (next.empty() || status.host_ref) next = line;
  }
  const auto wanted = api::replicas(set);
  const bool is_done = done == wanted && std::ssize(machines) == wanted && set.status.observed_generation == set.metadata.generation;
  out.is_done = out.is_done && is_done;
  out.lines.emplace_back("machineset/" + set.metadata.name.str(),
                         std::to_string(done) + " of " + std::to_string(wanted) + " ready" + (next.empty() ? "" : "; " + next));
  if (const auto* stalled = reconcile::find_condition(set.status.conditions, api::condition::stalled);
      stalled != nullptr && stalled->status == api::ConditionStatus::true_ && out.trouble.empty())
    out.trouble = "MachineSet " + set.metadata.name.str() + ": " + stalled->message.str();
}

}  // namespace

Result<void> retry_failed(const Session& s, const std::vector<std::string>& sets) {
  const auto selector = std::string(api::label::set_name) + " in (" + join_with(sets, ",") + ")";
  const auto machines = s.client.list<api::Machine>(s.name_space, reconcile::encode_query({{"labelSelector", selector}}));
  if (!machines) return reconcile::fail(machines.error());
  for (const auto& m : *machines) {
    const auto& last = m->status.last_operation;
    if (m->status.phase != api::MachinePhase::failed || !last || last->type != api::OperationType::create) continue;
    const auto name = m->metadata.name.str();
    if (const auto asked = patch_json(s.client, reconcile::resource_of<api::Machine>, s.name_space, name,
                                      annotating(api::annotation::retry, last->revision.str()));
        !asked)
      return reconcile::fail(asked.error());
    s.out << "machine/" << name << " is tried again" << std::endl;
  }
  return {};
}

int GroundWatch::until(const std::function<Result<Awaited>()>& look) const {
  ProgressLines shown(s_.out, terminal_of(s_.out), start_, 5s);
  for (auto well = s_.client.mono();; s_.client.sleep(1s)) {
    auto seen = look();
    if (!seen) seen = Awaited{.lines = {{"meta cluster", seen.error().message}}, .trouble = seen.error().message};
    const auto now = s_.client.mono();
    if (seen->trouble.empty()) well = now;
    const bool needs_help = now - well >= trouble_patience, is_late = timeout_ != 0s && now - start_ >= timeout_;
    if (!seen->is_done && !needs_help && !is_late) {
      shown.show(seen->lines, now);
      continue;
    }
    shown.show_last(seen->lines, now);
    if (seen->is_done) return exit_code::good;
    if (needs_help) return s_.fail(plain(seen->trouble) + "; remove the cause first", exit_code::no);
    return s_.fail("not over after " + reconcile::format_duration(timeout_) + " (--timeout)", exit_code::pending);
  }
}

int GroundWatch::until_reported(const std::function<Result<Awaited>()>& look) const {
  OperatorPulse pulse(s_.client);
  return until([&] {
    auto seen = look();
    if (const auto doubt = seen && seen->is_done ? pulse.doubt() : ""; !doubt.empty()) {
      seen->lines.emplace_back("operator", doubt);
      seen->is_done = false;
    }
    return seen;
  });
}

int GroundWatch::until_connected(const std::string& cluster) const {
  return until_reported([&]() -> Result<Awaited> {
    const auto found = s_.client.get<api::Cluster>(s_.name_space, cluster);
    if (!found) return reconcile::fail(found.error());
    const auto* link = reconcile::find_condition((*found)->status.conditions, api::condition::connected);
    if (link != nullptr && link->status == api::ConditionStatus::true_) return Awaited{{{"cluster/" + cluster, "is connected"}}, true};
    const auto why = "the operator doesn't reach it" + (link != nullptr ? ": " + link->message.str() : " yet");
    return Awaited{{{"cluster/" + cluster, why}}, false, why};
  });
}

int GroundWatch::until_ready(const std::vector<std::string>& sets) const {
  return until_reported([&]() -> Result<Awaited> {
    Awaited out{.lines = {}, .is_done = true};
    for (const auto& name : sets) {
      const auto set = s_.client.get<api::MachineSet>(s_.name_space, name);
      if (!set) return reconcile::fail(set.error());
      const auto machines = s_.client.list<api::Machine>(
          s_.name_space, reconcile::encode_query({{"labelSelector", std::string(api::label::set_name) + "=" + name}}));
      if (!machines) return reconcile::fail(machines.error());
      add_machines(**set, *machines, out);
    }
    return out;
  });
}

}  // namespace endstate::kubectl
