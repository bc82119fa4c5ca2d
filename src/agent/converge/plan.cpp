#include "src/agent/converge/plan.hpp"

#include <algorithm>

#include "src/agent/converge/attempt.hpp"
#include "src/agent/converge/leftovers.hpp"
#include "src/agent/converge/report.hpp"
#include "src/agent/converge/unneeded.hpp"
#include "src/agent/types/backoff.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

// Returns whether two generations differ in something that a running process may have read.
bool generations_differ(const Seen& seen, const Text& a, const Text& b) {
  const auto& x = seen.generations.find(a.view());
  const auto& y = seen.generations.find(b.view());
  if (x == seen.generations.end() || y == seen.generations.end()) return true;
  const auto alike = [](const ManifestEntry& p, const ManifestEntry& q) {
    return p.path == q.path && p.mode == q.mode && p.sha256 == q.sha256 && p.target == q.target;
  };
  if (!(x->second.manifest->folders == y->second.manifest->folders)) return true;
  const auto& p = x->second.manifest->entries;
  const auto& q = y->second.manifest->entries;
  const auto& s = x->second.manifest->system;
  const auto& t = y->second.manifest->system;
  const bool same_package = s && t ? s->format == t->format && s->name == t->name && s->version == t->version : !s && !t;
  return !same_package || !std::equal(p.begin(), p.end(), q.begin(), q.end(), alike);
}

bool has_later_patches(const ConvergeInput& in, const TargetSlot& t) {
  const auto slot = in.seen.slots.find(t.slot.view());
  return slot != in.seen.slots.end() && returns_to_earlier_patches(slot->second.spec, t.spec);
}

std::int64_t starts_of(const ConvergeInput& in, const Text& what) {
  for (const auto& p : in.journal.preparations)
    if (p.what == what) return p.starts;
  return 0;
}

Text free_id(const ConvergeInput& in, const TargetSlot& t) {
  for (std::size_t n = 1;; ++n) {  // tries at most one more than there are generations
    auto id = t.key.str() + "-" + std::to_string(n);
    if (!in.seen.generations.contains(id) && !in.seen.leftovers.contains("generations/" + id)) return Text(id);
  }
}

// The order was withdrawn or is refused. A change whose files are being switched is brought to its end, and drift is repaired.
bool is_halted(const ConvergeInput& in) { return in.journal.withdrawn || in.target.is_foreign; }

// Returns why an attempt that hasn't changed a file yet is dropped, or null if it goes on.
const char* why_dropped(const ConvergeInput& in, const SlotRecord& record) {
  if (record.attempt->phase != InstallPhase::prepare) return nullptr;
  if (is_halted(in)) return "its order doesn't hold any more";
  if (in.target.keeps) return "the node is given back";
  const bool is_wanted = !is_wiping(in) && in.target.find(record.slot) != nullptr;
  return record.attempt->work == Work::remove && is_wanted ? "it is wanted again" : nullptr;
}

bool is_at_rest(const ConvergeInput& in, const Attempt& a) {
  return is_halted(in) && a.work == Work::remove && a.phase == InstallPhase::finish && a.tries > 0;
}

class Planning {
 public:
  explicit Planning(const ConvergeInput& in) : in_(in), again_(in.now.mono + look_period) {}

  ConvergePlan run() {
    ConvergePlan out;
    if (in_.journal.order) {
      out.step = next();
      report(in_, out);
    } else {
      out.step = tidy();
    }
    out.again = again_;
    return out;
  }

 private:
  std::optional<ConvergeStep> next() {
    for (const auto& record : in_.journal.slots)
      if (record.attempt && !is_at_rest(in_, *record.attempt)) return go_on(record);
    if (!is_halted(in_)) {
      if (auto step = do_requests()) return step;
      if (is_wiping(in_)) return wipe();
      if (auto step = remove_unwanted()) return step;
    }
    if (auto step = get_ready()) return step;
    if (auto step = bring_in()) return step;
    if (auto step = repair()) return step;
    if (auto step = check_boot()) return step;
    if (auto step = is_halted(in_) ? std::nullopt : prefetch()) return step;
    return tidy();
  }

  // ---- an attempt that is under way ----

  std::optional<ConvergeStep> go_on(const SlotRecord& record) {
    const auto& a = *record.attempt;
    const bool forward = a.work == Work::install || a.work == Work::update;
    const auto* t = is_wiping(in_) ? nullptr : in_.target.find(record.slot);
    if (const auto* why = why_dropped(in_, record)) return drop(record, why);
    if (t == nullptr && a.work != Work::remove && !in_.target.keeps && !is_halted(in_))
      return begin(record.slot, Work::remove, {}, {}, true, "it is not wanted any more");
    const bool superseded = t != nullptr && manifest_key(in_, a.to) != t->key;
    if (superseded && forward && a.phase == InstallPhase::prepare) return drop(record, "another version is wanted");
    if (superseded && forward) return begin(record.slot, Work::revert, record.good, {}, true, "another version is wanted");
    // Installing a new agent version restarts the agent several times, so the limit is higher for its slot. The starts of a trial are also
    // counted by the first version (own_version.hpp).
    const auto limit = record.slot == agent_slot ? 2 * max_starts + max_trial_starts : max_starts;
    if (forward && a.starts > limit) {
      auto step = begin(record.slot, Work::revert, record.good, a.order, true, "it was begun too often");
      step.failure = PackageFailure{.order = a.order,
                                    .version = version_of(a.to),
                                    .reason = reason::interrupted,
                                    .message = "the agent or the host died " + std::to_string(limit) + " times while it was installed"};
      return step;
    }
    if (a.work == Work::revert)
      if (auto step = find_another_way(record, t)) return step;
    if (waits(record.slot)) return std::nullopt;
    return ConvergeStep{.what = Do::phase,
                        .slot = record.slot,
                        .why = std::string(reconcile::name_of(a.work)) + ", " + std::string(reconcile::name_of(a.phase))};
  }

  // If the version to restore is damaged, or the Revert is stuck, a newer order replaces it. Without one, a damaged version is staged
  // again.
  std::optional<ConvergeStep> find_another_way(const SlotRecord& record, const TargetSlot* wanted) {
    const auto& a = *record.attempt;
    const auto generation = in_.seen.generations.find(a.to.view());
    const bool damaged = !a.to.empty() && (generation == in_.seen.generations.end() || !generation->second.damage.empty());
    if (wanted != nullptr && (damaged || is_stuck(a)) && is_wanted_now(*wanted)) {
      if (auto step = get(*wanted)) return step;
      const auto to = staged_generation(in_, *wanted);
      if (!to.empty() && unmet_requirement(in_, *wanted).empty())
        return begin(record.slot, record.good.empty() ? Work::install : Work::update, to, wanted->order, true,
                     "the rollback is blocked, and another version is wanted");
    }
    const auto again = damaged ? again_of(in_, a.to) : std::nullopt;
    if (!again) return std::nullopt;
    const auto whole = staged_generation(in_, *again);
    if (whole.empty()) return get(*again, true);
    auto step = begin(record.slot, Work::revert, whole, a.order, a.restart, "the version to go back to was damaged, and is whole again");
    step.attempt->starts = a.starts + 1;
    return step;
  }

  // ---- requests ----

  std::optional<ConvergeStep> do_requests() {
    for (const auto& r : in_.journal.requests) {
      if (r.state != api::RequestState::pending && r.state != api::RequestState::running) continue;
      if (is_running_wipe(r)) continue;                                              // wipe() continues it
      if (is_recovery(r) && !end_of_recovery(in_.journal, in_.memory, r)) continue;  // get_ready() and repair() continue it
      if (waits("request " + r.id.str())) return std::nullopt;
      return ConvergeStep{.what = Do::request, .slot = r.slot, .request = r.id.str(), .why = std::string(reconcile::name_of(r.type))};
    }
    return std::nullopt;
  }

  // ---- removing ----

  // The agent's own package goes last, and only from a clean host: the version that takes over may know less of wiping.
  std::optional<ConvergeStep> wipe() {
    const auto& slots = in_.journal.slots;
    if (in_.target.keeps && !slots.empty()) return leave(slots.back());
    for (auto r = slots.rbegin(); r != slots.rend(); ++r)
      if (r->slot != agent_slot) return remove(*r);
    if (!leftovers_of(in_).empty()) {
      for (const auto& s : in_.journal.skipped)
        if (!s.again.empty() && !waits(s.slot)) return ConvergeStep{.what = Do::hooks_again, .slot = s.slot, .why = "they were skipped"};
      if (!in_.target.is_reset) return tidy();
    }
    if (!slots.empty()) return remove(slots.back());
    const bool owned = !in_.journal.machine_uid.empty();
    const bool asked = std::any_of(in_.journal.requests.begin(), in_.journal.requests.end(), is_running_wipe);
    if (owned || asked) return ConvergeStep{.what = Do::forget, .why = "nothing is left"};
    return tidy();
  }

  std::optional<ConvergeStep> remove_unwanted() {
    for (auto r = in_.journal.slots.rbegin(); r != in_.journal.slots.rend(); ++r)
      if (in_.target.find(r->slot) == nullptr) return remove(*r);
    return std::nullopt;
  }

  std::optional<ConvergeStep> remove(const SlotRecord& record) {
    if (waits(record.slot)) return std::nullopt;
    return begin(record.slot, Work::remove, {}, {}, true, "it is not wanted any more");
  }

  std::optional<ConvergeStep> leave(const SlotRecord& record) {
    if (waits(record.slot)) return std::nullopt;
    return ConvergeStep{.what = Do::leave, .slot = record.slot, .why = "the node is given back"};
  }

  // ---- installing ----

  bool is_wanted_now(const TargetSlot& t) const {  // it must be installed, and may be tried now
    return !is_halted(in_) && !t.error && !is_good(in_, t) && !has_failed(in_, t);
  }

  std::optional<ConvergeStep> get_ready() {
    for (const auto& t : in_.target.slots) {
      const auto damaged = is_good(in_, t) && is_damaged(in_, t) && !repairs_used_up(t.slot);
      if (!is_wanted_now(t) && !damaged) continue;
      if (auto step = get(t)) return step;
    }
    return std::nullopt;
  }

  // Returns the next step to a complete generation of `t`, or nullopt if there is one or the slot must wait. `again`: it was installed
  // before.
  std::optional<ConvergeStep> get(const TargetSlot& t, bool again = false) {
    if (!staged_generation(in_, t).empty() || waits(t.slot)) return std::nullopt;
    ConvergeStep step{.what = Do::stage, .slot = t.slot, .why = t.version.name.str()};
    step.preparing = again ? Text("again " + t.key.str()) : t.order;
    if (starts_of(in_, step.preparing) >= max_starts) {
      if (again) return std::nullopt;
      step.what = Do::abandon;
      step.failure = PackageFailure{.order = t.order,
                                    .version = t.version,
                                    .reason = reason::interrupted,
                                    .message = "the agent or the host died " + std::to_string(max_starts) +
                                               " times while it was fetched and unpacked: it may need more memory than the agent has"};
      return step;
    }
    if (again) step.of = t;
    if (t.artifact && !in_.seen.blobs.contains(t.artifact->sha256.view())) {
      step.what = Do::fetch;
      step.artifact = t.artifact;
      if (is_from_distribution(t.spec)) step.patches = has_later_patches(in_, t) ? api::Install{} : *t.spec.install;
      step.why = t.artifact->url.str();
    } else {
      step.generation = free_id(in_, t);
    }
    return step;
  }

  std::optional<ConvergeStep> bring_in() {
    for (const auto& t : in_.target.slots) {
      if (!is_wanted_now(t)) continue;
      const auto to = staged_generation(in_, t);
      if (to.empty() || !unmet_requirement(in_, t).empty() || waits(t.slot)) continue;
      const auto* record = find_slot(in_.journal, t.slot);
      const bool fresh = record == nullptr || record->good.empty();
      const bool restart = fresh ? !names_only(t.spec) : generations_differ(in_.seen, record->good, to);
      return begin(t.slot, fresh ? Work::install : Work::update, to, t.order, restart, t.version.name.str());
    }
    return std::nullopt;
  }

  // ---- repairing ----

  bool repairs_used_up(const Text& slot) {
    const auto* record = find_slot(in_.journal, slot);
    if (record == nullptr || recent_repairs(*record, in_.now.wall) < max_repairs) return false;
    const auto oldest = *std::min_element(record->repairs.begin(), record->repairs.end());
    wait_until(in_.now.mono + std::chrono::nanoseconds(oldest + repair_window - in_.now.wall));
    return true;
  }

  // Also repairs a version that is no longer the desired one: it stays in use until the desired one can be installed.
  std::optional<ConvergeStep> repair() {
    for (const auto& record : in_.journal.slots) {
      const auto what = drift_of(in_, record);
      if (record.attempt || what.empty() || only_crashes(record) || repairs_used_up(record.slot) || waits(record.slot)) continue;
      const auto* t = in_.target.find(record.slot);
      const bool damaged = !in_.seen.generations.at(record.good.str()).damage.empty();
      const bool is_wanted = t != nullptr && is_good(in_, *t);
      const auto again = damaged && !is_wanted ? again_of(in_, record.good) : std::nullopt;
      const auto to = !damaged ? record.good : is_wanted ? staged_generation(in_, *t) : again ? staged_generation(in_, *again) : Text();
      if (to.empty() && again)
        if (auto step = get(*again, true)) return step;
      if (to.empty()) continue;  // get_ready() stages it, or must wait
      const auto& seen = in_.seen.slots.at(record.slot.str());
      const auto request = recovery_of(record.slot);
      // Running processes may have read the wrong file, so the service is restarted. But the agent must not decide on a restart that needs
      // a drain.
      const bool restart = !request.empty() || ((damaged || seen.file_off) && disruption(seen.spec) <= api::Disruption::restart_service);
      return begin(record.slot, Work::repair, to, request, restart, what);
    }
    return std::nullopt;
  }

  // Returns whether all of a drifted slot is in place, but its service is in a crash loop. systemd starts it anyway, so a repair would only
  // use up those of this hour.
  bool only_crashes(const SlotRecord& record) const {
    const auto& seen = in_.seen.slots.at(record.slot.str());
    const bool intact = in_.seen.generations.at(record.good.str()).damage.empty() && seen.current == record.good && seen.off.empty();
    return intact && seen.unit && seen.unit->crash_loop && recovery_of(record.slot).empty();
  }

  // Returns the id of the request to unpack the slot's package again, or "" if there is none.
  Text recovery_of(const Text& slot) const {
    for (const auto& r : in_.journal.requests)
      if (is_recovery(r) && r.slot == slot) return r.id;
    return {};
  }

  // Comes after repair(), which starts the services that a boot doesn't.
  std::optional<ConvergeStep> check_boot() {
    for (const auto& t : in_.target.slots)
      if (is_good(in_, t) && awaits_boot_check(*find_slot(in_.journal, t.slot), in_.seen) && !waits(t.slot))
        return ConvergeStep{.what = Do::check_boot, .slot = t.slot, .why = t.version.name.str()};
    return std::nullopt;
  }

  // ---- prefetching ----

  std::optional<ConvergeStep> prefetch() {
    for (const auto& a : in_.target.prefetch) {
      const Text key(prefetch_key(a));
      if (in_.seen.blobs.contains(a.sha256.view()) || waits(key.view()) || starts_of(in_, key) >= max_starts) continue;
      ConvergeStep step{.what = Do::prefetch, .artifact = a, .preparing = key, .why = a.url.str()};
      for (const auto& patches : in_.journal.order->prefetch->patches)
        if (a == patches_as_artifact(patches.uid)) step.patches = patches.install;
      return step;
    }
    return std::nullopt;
  }

  // ---- cleaning up ----

  std::optional<ConvergeStep> tidy() {
    auto paths = unneeded_paths(in_);
    if (!paths.empty() && !waits("sweep")) return ConvergeStep{.what = Do::sweep, .paths = std::move(paths), .why = "nothing needs it"};
    if (!in_.seen.reserve && in_.seen.free_bytes > reserve_above && !waits("reserve"))
      return ConvergeStep{.what = Do::reserve, .why = "for a rollback on a full disk"};
    return std::nullopt;
  }

  // ---- helpers ----

  ConvergeStep begin(const Text& slot, Work work, const Text& to, const Text& order, bool restart, std::string why) const {
    const auto phase = work == Work::revert || work == Work::repair ? InstallPhase::change : InstallPhase::prepare;
    ConvergeStep step{.what = Do::begin, .slot = slot, .why = std::move(why)};
    step.attempt = Attempt{.work = work, .phase = phase, .to = to, .order = order, .restart = restart};
    return step;
  }
  static ConvergeStep drop(const SlotRecord& record, std::string why) {
    return {.what = Do::drop, .slot = record.slot, .why = std::move(why)};
  }

  PackageIdentity version_of(const Text& generation) const {
    const auto at = in_.seen.generations.find(generation.view());
    return at == in_.seen.generations.end() ? PackageIdentity{} : at->second.manifest->version;
  }

  bool waits(const std::string_view who) {
    const auto m = in_.memory.find(who);
    if (m == in_.memory.end() || m->second.not_before <= in_.now.mono) return false;
    wait_until(m->second.not_before);
    return true;
  }
  void wait_until(MonoTime when) { again_ = std::min(again_, std::max(when, in_.now.mono + std::chrono::milliseconds(100))); }

  const ConvergeInput& in_;
  MonoTime again_;
};

}  // namespace

std::chrono::nanoseconds backoff_after(int failures) {
  if (failures > fetch_tries) return hopeless_backoff;
  return backoff(failures, first_backoff, last_backoff);
}

ConvergePlan plan(const ConvergeInput& in) { return Planning(in).run(); }

}  // namespace endstate::agent
