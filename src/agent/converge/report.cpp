#include "src/agent/converge/report.hpp"

#include <algorithm>

#include "apis/v1alpha1/kubeadm_node.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/json/encode.hpp"
#include "src/agent/converge/attempt.hpp"
#include "src/agent/converge/leftovers.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

using State = api::PackageState;
using reconcile::Condition, reconcile::ConditionStatus;

const SlotMemory* memory_of(const ConvergeInput& in, std::string_view who) {
  const auto at = in.memory.find(who);
  return at == in.memory.end() ? nullptr : &at->second;
}

void set_state(api::PackageReport& r, State state, std::string_view why = {}, std::string_view message = {}) {
  r.state = state;
  r.reason = why;
  r.message = reconcile::cut(message, 1000);
}

std::optional<PackageIdentity> actual_of(const ConvergeInput& in, const SlotRecord* record) {
  if (record == nullptr || record->good.empty()) return std::nullopt;
  const auto at = in.seen.generations.find(record->good.view());
  if (at == in.seen.generations.end()) return std::nullopt;
  return at->second.manifest->version;
}

void of_failure(api::PackageReport& r, const PackageFailure& failure) {
  if (failure.again)
    set_state(r, State::pending, failure.reason, failure.message.str() + "; it is tried once more");
  else
    set_state(r, State::failed, failure.reason, failure.message);
  r.attempts = failure.attempts;
}

void of_attempt(api::PackageReport& r, const ConvergeInput& in, const SlotRecord& record) {
  const auto& a = *record.attempt;
  if (a.work == Work::remove) return set_state(r, State::applying, reason::removing);
  if (a.work == Work::revert && record.failure) {
    of_failure(r, *record.failure);
    const auto* memory = memory_of(in, record.slot.view());
    if (memory != nullptr && memory->last_error)
      r.message = reconcile::cut(r.message.str() + "; the rollback on the host fails, too: " + memory->last_error->message, 1000);
    return;
  }
  if (a.work == Work::repair) return set_state(r, State::drifted, reason::drifted, "it is being put right");
  set_state(r, a.phase == InstallPhase::probe ? State::probing : State::applying);
  r.attempts = 1;
}

// Whether the last failure of a fetch or a staging is reported as a failure of the package. It is tried again all the same, but rarely.
bool is_hopeless(const SlotMemory& slot) { return slot.last_error->code == Code::invalid || slot.failures >= fetch_tries; }

// The version is not installed yet, and has not changed anything.
void of_preparation(api::PackageReport& r, const ConvergeInput& in, const TargetSlot& t) {
  const auto* memory = memory_of(in, t.slot.view());
  if (memory != nullptr && memory->last_error) {
    const auto& e = *memory->last_error;
    set_state(r, is_hopeless(*memory) ? State::failed : State::pending, e.reason, e.message);
    r.attempts = memory->failures;
    return;
  }
  if (staged_generation(in, t).empty()) return set_state(r, State::pending);
  const auto unmet = unmet_requirement(in, t);
  if (unmet.empty()) return set_state(r, State::prefetched);
  set_state(r, State::waiting, reason::waiting_for_package, unmet);
}

void of_good(api::PackageReport& r, const ConvergeInput& in, const SlotRecord& record) {
  r.attempts = 1;
  auto drift = drift_of(in, record);
  if (!drift.empty()) {
    const auto* memory = memory_of(in, record.slot.view());
    if (memory != nullptr && !memory->repair_error.empty()) drift += "; putting it right failed: " + memory->repair_error;
    const bool contested = recent_repairs(record, in.now.wall) >= max_repairs;
    return set_state(
        r, State::drifted, contested ? reason::drift_contested : reason::drifted,
        contested ? drift + "; it was put right " + std::to_string(max_repairs) + " times within an hour: find who changes it" : drift);
  }
  const auto seen = in.seen.slots.find(record.slot.view());
  if (seen != in.seen.slots.end() && seen->second.unit_unknown)
    return set_state(r, State::unknown, reason::service_failed, "systemd doesn't answer");
  if (awaits_boot_check(record, in.seen)) return set_state(r, State::probing);
  if (awaits_boot(record, in.seen)) return set_state(r, State::ready, api::reason::reboot_required, "it takes effect with the next boot");
  const auto& patches = in.seen.generations.at(record.good.str()).manifest->patches;
  if (!patches) return set_state(r, State::ready);
  std::string left;
  for (const auto& name : patches->left)
    left.append(left.empty() ? "; not updated, because other slots stand for them: " : ", ").append(name.view());
  // Hosts with the same hash have got the same versions.
  set_state(r, State::ready, {},
            "packages of the distribution changed: " + std::to_string(patches->changes.size()) + " (hash " +
                reconcile::hash_of(reconcile::encode(patches->changes)) + ")" + left);
}

api::PackageReport report_of(const ConvergeInput& in, const TargetSlot& t) {
  api::PackageReport r;
  r.name = t.slot;
  const auto* record = find_slot(in.journal, t.slot);
  r.actual = actual_of(in, record);
  if (record != nullptr && record->attempt)
    of_attempt(r, in, *record);
  else if (t.error)
    set_state(r, State::failed, t.error->reason, t.error->message);
  else if (has_failed(in, t) && !awaits_boot_check(*record, in.seen))
    of_failure(r, *record->failure);
  else if (is_good(in, t))
    of_good(r, in, *record);
  else
    of_preparation(r, in, t);
  return r;
}

Condition condition(std::string_view type, bool good, std::string_view why, std::string_view message) {
  Condition c;
  c.type = type;
  c.status = good ? ConditionStatus::true_ : ConditionStatus::false_;
  c.reason = why;
  c.message = message;
  return c;
}

const api::PackageReport* find_report(const ConvergePlan& out, const ConvergeInput& in, std::string_view slot, std::string_view package) {
  for (const auto& r : out.packages)
    if (r.name == slot) return &r;
  for (const auto& t : in.target.slots)
    if (t.spec.package_name == package && !package.empty())
      for (const auto& r : out.packages)
        if (r.name == t.slot) return &r;
  return nullptr;
}

// A service goes on running while its package waits or is repaired. So a package counts as not running only if it isn't installed, or if
// its unit isn't active.
bool runs(const ConvergeInput& in, const api::PackageReport& r) {
  if (!r.actual || r.reason == reason::removing) return false;
  const auto seen = in.seen.slots.find(r.name.view());
  if (seen == in.seen.slots.end() || !seen->second.unit) return true;
  return seen->second.unit->state == UnitState::active;
}

void prefetch_condition(const ConvergeInput& in, ConvergePlan& out) {
  const auto add = [&](bool there, std::string_view why, std::string_view message) {
    out.conditions.push_back(condition(api::prefetch::condition, there, why, reconcile::cut(message, 1000)));
  };
  if (!in.journal.order->prefetch) return add(true, "NothingToPrefetch", "");
  for (const auto& a : in.target.prefetch) {
    if (in.seen.blobs.contains(a.sha256.view())) continue;
    const auto* memory = memory_of(in, prefetch_key(a));
    if (memory != nullptr && memory->last_error) return add(false, memory->last_error->reason, memory->last_error->message);
    const auto& begun = in.journal.preparations;
    if (std::any_of(begun.begin(), begun.end(), [&](const auto& p) { return p.starts >= max_starts && p.what == prefetch_key(a); }))
      return add(false, reason::interrupted, "the agent or the host died over it again and again");
    return add(false, api::reason::prefetching, a.url);
  }
  const auto& patches = in.journal.order->prefetch->patches;
  const auto is_idle = [&](const auto& p) { return in.seen.idle_patches.contains(patches_as_artifact(p.uid).sha256.view()); };
  add(true, !patches.empty() && std::ranges::all_of(patches, is_idle) ? api::prefetch::nothing_to_patch : api::prefetch::condition, "");
}

// The simulator's hosts report the same. If there is no slot for the runtime, it is ready when all packages run. If there is none for the
// network, it is ready with the runtime.
void conditions(const ConvergeInput& in, ConvergePlan& out) {
  if (has_ended(in.journal.order->spec.state)) {
    const auto left = leftovers_of(in);
    out.packages.insert(out.packages.end(), left.begin(), left.end());
    if (!left.empty())
      out.conditions.push_back(condition("Wiped", false, api::reason::not_wiped, left.front().message));
    else if (in.journal.slots.empty() && in.journal.machine_uid.empty() && !in.target.keeps)
      out.conditions.push_back(condition("Wiped", true, "Released", "nothing of the machine is left on the host"));
    return;
  }
  const auto* runtime = find_report(out, in, "runtime", "containerd");
  const bool all =
      !out.packages.empty() && std::all_of(out.packages.begin(), out.packages.end(), [&](const auto& r) { return runs(in, r); });
  const bool runtime_runs = runtime != nullptr ? runs(in, *runtime) : all;
  out.conditions.push_back(condition("RuntimeReady", runtime_runs, runtime_runs ? "RuntimeRuns" : "RuntimeNotInstalled",
                                     runtime_runs ? "" : "the container runtime is not installed, or doesn't run"));
  const auto* network = find_report(out, in, "network", {});
  if (network == nullptr) network = find_report(out, in, "cni", {});
  const bool network_ready = network != nullptr ? runs(in, *network) : runtime_runs;
  out.conditions.push_back(condition("NetworkReady", network_ready, network_ready ? "NetworkConfigured" : "NetworkNotConfigured",
                                     network_ready ? "" : "the pod network is not configured"));
  prefetch_condition(in, out);
}

// Its Machine fails at once, and its Host doesn't count as wiped.
void report_refusal(const ConvergeInput& in, ConvergePlan& out) {
  const auto& spec = in.journal.order->spec;
  const auto message = "this server is a member of a control plane (it has " + in.seen.member_data +
                       "), and this order is another Machine's: nothing of it is carried out";
  for (const auto& package : spec.packages) out.packages.push_back({.name = package.name});
  if (out.packages.empty()) out.packages.push_back({.name = "control-plane"});
  for (auto& r : out.packages) set_state(r, State::failed, reason::order_refused, message);
  for (const auto& r : spec.requests) out.requests.push_back({.id = r.id, .state = api::RequestState::failed, .message = Text(message)});
  out.conditions.push_back(has_ended(spec.state) ? condition("Wiped", false, api::reason::not_wiped, message)
                                                 : condition("HostWorkable", false, reason::order_refused, message));
}

}  // namespace

bool is_running_wipe(const RequestRecord& r) { return r.type == api::RequestType::wipe && r.state == api::RequestState::running; }
bool is_wiping(const ConvergeInput& in) {
  return in.target.wipe || std::any_of(in.journal.requests.begin(), in.journal.requests.end(), is_running_wipe);
}

// A repair that failed is not tried again for the same request: whoever asked for it decides what to try next.
std::optional<Result<void>> end_of_recovery(const Journal& journal, const Memory& memory, const RequestRecord& request) {
  const auto* record = find_slot(journal, request.slot);
  if (record == nullptr) return Result<void>(fail(Code::not_found, "the package was removed meanwhile"));
  if (record->good != request.condemned) return Result<void>();
  const auto at = memory.find(request.slot.view());
  if (at == memory.end()) return std::nullopt;
  const SlotMemory& slot = at->second;
  if (!slot.repair_error.empty()) return Result<void>(fail(Code::unavailable, slot.repair_error));
  if (slot.last_error && is_hopeless(slot)) return Result<void>(fail(*slot.last_error));
  return std::nullopt;
}

Text manifest_key(const ConvergeInput& in, const Text& generation) {
  const auto at = in.seen.generations.find(generation.view());
  return at == in.seen.generations.end() ? Text() : at->second.manifest->key;
}

bool is_good(const ConvergeInput& in, const TargetSlot& t) {
  const auto* record = find_slot(in.journal, t.slot);
  return record != nullptr && !record->good.empty() && manifest_key(in, record->good) == t.key;
}

bool is_damaged(const ConvergeInput& in, const TargetSlot& t) {
  const auto* record = find_slot(in.journal, t.slot);
  if (record == nullptr) return false;
  const auto at = in.seen.generations.find(record->good.view());
  return at != in.seen.generations.end() && !at->second.damage.empty();
}

bool has_failed(const ConvergeInput& in, const TargetSlot& t) {
  const auto* record = find_slot(in.journal, t.slot);
  if (record == nullptr || !record->failure || record->failure->order != t.order) return false;
  return !record->failure->again || *record->failure->again > in.now.wall;
}
bool is_given_up(const ConvergeInput& in, const TargetSlot& t) {
  return has_failed(in, t) && !find_slot(in.journal, t.slot)->failure->again;
}

Text staged_generation(const ConvergeInput& in, const TargetSlot& t) {
  for (const auto& [id, generation] : in.seen.generations)
    if (generation.manifest->key == t.key && generation.damage.empty()) return Text(id);
  return {};
}

std::string unmet_requirement(const ConvergeInput& in, const TargetSlot& t) {
  // A member joins and is upgraded with its settings. The stored versions of kubeadm can't know of them.
  const auto* settings = t.slot == "kubeadm" ? in.target.find(api::kubeadm::own_settings_slot) : nullptr;
  if (settings != nullptr && !is_good(in, *settings)) return "requires " + settings->slot.str() + " to be Ready";
  for (const auto& r : t.spec.requires_) {
    const auto other = std::find_if(in.target.slots.begin(), in.target.slots.end(),
                                    [&](const TargetSlot& o) { return o.spec.package_name == r.package_name; });
    const bool there = other != in.target.slots.end() && other->spec.version.view().starts_with(r.version.view());
    if (there && is_good(in, *other)) continue;
    return "requires " + r.package_name.str() + (r.version.empty() ? "" : " " + r.version.str()) +
           (there ? " to be Ready" : ", which no slot holds");
  }
  return {};
}

std::string drift_of(const ConvergeInput& in, const SlotRecord& record) {
  const auto generation = in.seen.generations.find(record.good.view());
  const auto at = in.seen.slots.find(record.slot.view());
  if (record.good.empty() || generation == in.seen.generations.end() || at == in.seen.slots.end()) return {};
  if (!generation->second.damage.empty()) return generation->second.damage;
  const SlotSeen& slot = at->second;
  if (slot.current != record.good) return "another version is in effect than the agent put there";
  if (!slot.off.empty()) return slot.off;
  if (!slot.unit) return {};
  switch (slot.unit->state) {
    case UnitState::failed: return slot.unit_name + " has failed: " + slot.unit->detail;
    case UnitState::inactive: return slot.unit_name + " doesn't run";
    case UnitState::absent: return slot.unit_name + " isn't known to systemd";
    case UnitState::starting: return slot.unit->crash_loop ? slot.unit_name + " crashes again and again: " + slot.unit->detail : "";
    case UnitState::unknown:  // these states end by themselves
    case UnitState::stopping:
    case UnitState::active: return {};
  }
  return {};
}

std::optional<TargetSlot> again_of(const ConvergeInput& in, const Text& generation) {
  const auto at = in.seen.generations.find(generation.view());
  if (at == in.seen.generations.end()) return std::nullopt;
  return target_again(*at->second.manifest, *in.journal.order, in.target.arch, in.seen.resolv_conf);
}

std::size_t recent_repairs(const SlotRecord& record, WallTime now) {
  return static_cast<std::size_t>(
      std::count_if(record.repairs.begin(), record.repairs.end(), [&](WallTime at) { return at + repair_window > now && at <= now; }));
}

std::string prefetch_key(const api::Artifact& artifact) { return "prefetch " + artifact.sha256.str(); }

void report(const ConvergeInput& in, ConvergePlan& out) {
  if (in.target.is_foreign) return report_refusal(in, out);
  if (!is_wiping(in))
    for (const auto& t : in.target.slots)
      if (t.slot != machine_files_slot) out.packages.push_back(report_of(in, t));
  for (const auto& record : in.journal.slots) {
    if (!is_wiping(in) && (record.slot == machine_files_slot || in.target.find(record.slot) != nullptr)) continue;
    api::PackageReport r;
    // A host that reports no package counts as wiped. So while the machine's own files are being removed, they are reported as a package.
    r.name = record.slot == machine_files_slot ? Text("machine-files") : record.slot;
    r.actual = actual_of(in, &record);
    set_state(r, State::applying, reason::removing);
    const auto* memory = memory_of(in, record.slot.view());
    if (memory != nullptr && memory->last_error)
      set_state(r, State::failed, memory->last_error->reason, "can't be removed yet: " + memory->last_error->message);
    out.packages.push_back(std::move(r));
  }
  for (const auto& r : in.journal.requests) out.requests.push_back({.id = r.id, .state = r.state, .message = r.message});
  conditions(in, out);
  out.settled = !out.step && std::all_of(out.packages.begin(), out.packages.end(), [](const auto& r) { return r.state == State::ready; });
}

}  // namespace endstate::agent
