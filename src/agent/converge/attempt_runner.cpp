#include "src/agent/converge/attempt_runner.hpp"

#include <algorithm>

#include "reconcile/base/strings.hpp"
#include "src/agent/converge/attempt.hpp"
#include "src/agent/converge/change.hpp"
#include "src/agent/converge/kernel_trial.hpp"
#include "src/agent/converge/secret_text.hpp"
#include "src/agent/packages/boot_once.hpp"
#include "src/agent/packages/kernel.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

OwnVersion own_version(const Seen& seen, bool confirmed) { return {seen.agent_generation, seen.trial, confirmed}; }

std::string name_of_version(const PackageManifest* manifest) {
  return manifest == nullptr ? std::string("nothing") : manifest->version.name.str();
}

bool has_uninstall_hooks(const Seen& seen, const Text& generation) {
  const auto at = seen.generations.find(generation.view());
  return at != seen.generations.end() && (!hooks_at(*at->second.manifest, api::HookPoint::pre_uninstall).empty() ||
                                          !hooks_at(*at->second.manifest, api::HookPoint::post_uninstall).empty());
}

void note_skipped(Journal& journal, const PhaseContext& context, const Error& error) {
  SkippedHooks skipped{.slot = context.record.slot, .message = Text(reconcile::cut(error.message, 900))};
  if (context.record.attempt->phase == InstallPhase::finish) skipped.again = uninstall_hooks(context);
  std::erase_if(journal.skipped, [&](const auto& s) { return s.slot == skipped.slot && s.again.empty() == skipped.again.empty(); });
  journal.skipped.push_back(std::move(skipped));
}

}  // namespace

Result<void> AttemptRunner::begin(const ConvergeStep& step) {
  auto next = engine_.journal;
  auto* record = find_slot(next, step.slot);
  if (record == nullptr) {
    next.slots.push_back(SlotRecord{.slot = step.slot});
    record = &next.slots.back();
  }
  record->attempt = step.attempt;
  if (step.attempt->work == Work::install && has_uninstall_hooks(seen_, step.attempt->to)) record->unfinished = step.attempt->to;
  if (step.failure) record->failure = step.failure;
  if (step.attempt->work == Work::repair) {
    std::erase_if(record->repairs, [&](WallTime at) { return at + repair_window <= now_.wall || at > now_.wall; });
    record->repairs.push_back(now_.wall);
    out_.events.push_back({true, std::string(reason::drifted), "slot " + step.slot.str() + ": " + step.why + "; it is put right"});
  }
  engine_.memory[step.slot.str()] = {};
  return engine_.save(next);
}

Result<void> AttemptRunner::run_phase(const ConvergeStep& step) {
  auto next = engine_.journal;
  auto& record = *find_slot(next, step.slot);
  auto& memory = engine_.memory[step.slot.str()];
  Result<void> done;
  switch (record.attempt->phase) {
    case InstallPhase::prepare:
      done = bring_back_unfinished(next, record);
      if (done) done = run_hooks(engine_.host, context_of(record, seen_));
      if (done) done = before_kernel_change(engine_.host, context_of(record, seen_));
      break;
    case InstallPhase::finish:
      done = run_hooks(engine_.host, context_of(record, seen_));
      if (done) done = after_kernel_change(engine_.host, context_of(record, seen_), next, seen_);
      break;
    case InstallPhase::change: done = change_over(engine_.host, record, seen_, [&] { return engine_.save(next); }); break;
    case InstallPhase::start:
      if (record.slot == agent_slot) {
        auto other = enter_version(record, own_version(seen_, engine_.confirmed));
        out_.begin_again = other && *other;
        if (out_.begin_again) {
          if (seen_.trial && seen_.trial->to == record.attempt->to) (void)copy_journal(engine_.host);
          return {};
        }
        if (!other) done = fail(other.error());
      } else {
        done = start_service(engine_.host, context_of(record, seen_));
      }
      memory.up_since.reset();
      break;
    case InstallPhase::probe: {
      auto wait = probe_slot(record, memory);
      if (wait && *wait) {
        memory.not_before = now_.mono + **wait;
        return {};
      }
      if (!wait) done = fail(wait.error());
      break;
    }
  }
  if (!done && done.error().code == Code::cancelled) return done;
  if (!done) return phase_failed(step.slot.str(), without_secret_files(engine_.host, seen_, done.error()));
  memory.failures = 0;
  return end_phase(next, record, context_of(record, seen_));
}

// The Revert has taken away the files of the failed installation, and its hooks PreUninstall may need them. Its service isn't started.
Result<void> AttemptRunner::bring_back_unfinished(Journal& journal, SlotRecord& record) {
  if (record.attempt->work != Work::remove || !record.was_started || uninstall_hooks(context_of(record, seen_)).empty()) return {};
  auto installing = record;
  installing.attempt->to = record.unfinished;
  const auto save = [&] {
    record = installing;
    record.attempt->to = {};
    return engine_.save(journal);
  };
  const auto done = change_over(engine_.host, installing, seen_, save);
  return !done && done.error().code == Code::cancelled ? done : save();  // the hooks may do without the files
}

Result<void> AttemptRunner::run_skipped(const Text& slot) {
  auto next = engine_.journal;
  const auto skipped = std::ranges::find_if(next.skipped, [&](const SkippedHooks& s) { return s.slot == slot && !s.again.empty(); });
  if (auto ran = run_uninstall_hooks(engine_.host, skipped->again); !ran) return ran;
  next.skipped.erase(skipped);
  out_.events.push_back({false, "Removed", "slot " + slot.str() + ": its hooks have succeeded at last"});
  return engine_.save(next);
}

Result<std::optional<std::chrono::nanoseconds>> AttemptRunner::probe_slot(const SlotRecord& record, SlotMemory& memory) {
  if (record.slot == agent_slot) {
    auto wait = confirm_version(record, own_version(seen_, engine_.confirmed));
    if (!wait || *wait) return wait;
  }
  const auto context = context_of(record, seen_);
  const bool repairs_unbooted = record.attempt->work == Work::repair && awaits_boot(record, seen_);
  if (needs_boot(engine_.host, context) || repairs_unbooted) return std::nullopt;  // check_after_boot() probes it
  return probe(engine_.host, context, memory, now_.mono);
}

Result<void> AttemptRunner::check_after_boot(const TargetSlot& target) {
  auto next = engine_.journal;
  auto& record = *find_slot(next, target.slot);
  auto asked = record;
  asked.attempt = Attempt{.work = Work::update, .phase = InstallPhase::probe, .to = record.good};
  const auto context = context_of(asked, seen_);
  auto& memory = engine_.memory[target.slot.str()];
  auto checked = record.keeps_kernel ? Result<void>() : check_kernel(engine_.host, *context.to, pinned_kernel(next, seen_));
  if (checked) {
    const auto wait = probe(engine_.host, context, memory, now_.mono);
    if (wait && *wait) {
      memory.not_before = now_.mono + **wait;
      return {};
    }
    if (!wait) checked = fail(wait.error());
  }
  if (checked && are_others_booted(next, record)) checked = end_boot_trial(engine_.host, true);
  if (!checked && checked.error().code == Code::cancelled) return checked;
  record.installed_in_boot = checked ? Text() : Text(seen_.boot_id);
  record.failure.reset();
  if (!checked) {
    const auto error = without_secret_files(engine_.host, seen_, checked.error());
    record.failure = PackageFailure{.order = target.order,
                                    .version = target.version,
                                    .reason = error.reason.empty() ? Text(reason::install_failed) : Text(error.reason),
                                    .message = "after the reboot: " + std::string(reconcile::cut(error.message, 900))};
    out_.events.push_back({true, record.failure->reason.str(), "slot " + target.slot.str() + ", " + record.failure->message.str()});
  }
  memory = {};
  return engine_.save(next);
}

Result<void> AttemptRunner::end_phase(Journal& journal, SlotRecord& record, const PhaseContext& context) {
  const auto work = record.attempt->work;
  const auto slot = record.slot;
  const bool installs = (work == Work::install || work == Work::update) && record.attempt->phase == InstallPhase::probe;
  if (installs) record.installed_in_boot = needs_boot(engine_.host, context) ? Text(seen_.boot_id) : Text();
  if (installs) record.keeps_kernel = returns_to_former_kernel(engine_.host, context);
  if (const auto why = installs ? why_no_way_back(engine_.host, context) : ""; !why.empty())
    out_.events.push_back(
        {true, std::string(reason::no_boot_once), "slot " + slot.str() + ": if its kernel doesn't boot, the host won't return: " + why});
  const auto is_of_slot = [&](const SkippedHooks& s) { return s.slot == slot; };
  if (installs) std::erase_if(journal.skipped, is_of_slot);  // what they have left is this package's again
  const auto ending = advance(record);
  if (ending == Ending::removed) std::erase_if(journal.slots, [&](const SlotRecord& r) { return r.slot == slot; });
  if (auto saved = engine_.save(journal); !saved) return saved;
  if (ending == Ending::goes_on) return {};
  engine_.memory.erase(slot.str());
  const auto what = "slot " + slot.str() + ": ";
  if (work == Work::install || work == Work::update)
    out_.events.push_back({false, "Installed", what + name_of_version(context.to) + " is installed"});
  if (work == Work::revert) out_.events.push_back({true, "Reverted", what + "back to " + name_of_version(context.to)});
  const bool has_skipped = std::ranges::any_of(journal.skipped, is_of_slot);
  if (work == Work::remove) out_.events.push_back({false, "Removed", what + (has_skipped ? "a hook was skipped" : "nothing is left")});
  return {};
}

Result<void> AttemptRunner::phase_failed(const std::string& slot, const Error& error) {
  auto next = engine_.journal;  // as it was last stored, with what the phase has recorded before its changes
  auto& record = *find_slot(next, slot);
  if (error.reason == reason::disk_full)
    if (auto gone = engine_.host.remove(state_path("reserve")); !gone) return gone;  // a Revert needs space
  const auto context = context_of(record, seen_);
  const auto version = context.to == nullptr ? PackageIdentity{} : context.to->version;
  const auto work = record.attempt->work;
  const auto tries = std::max<std::int64_t>(engine_.memory[slot].failures, record.attempt->tries) + 1;
  const auto before = record;
  if (!give_up(record, error, static_cast<int>(tries), version)) {  // the phase will be tried again
    record.attempt->tries = tries;
    (void)engine_.save(next);  // the disk may be full; then the count is lost
    return fail(error);
  }
  if (work == Work::remove) note_skipped(next, context_of(before, seen_), error);
  const bool was_late = error.reason == reason::agent_not_confirmed && error.code != Code::invalid;
  if (was_late && record.failure && record.failure->attempts == 1) record.failure->again = now_.wall + trial_again;
  out_.events.push_back({true, error.reason.empty() ? std::string(reason::install_failed) : error.reason,
                         "slot " + slot + ", " + name_of_version(context.to) + ": " + error.message});
  if (record.attempt || (work != Work::remove && (record.failure || !record.good.empty() || !record.unfinished.empty()))) {
    if (auto saved = engine_.save(next); !saved) return saved;
  } else {
    std::erase_if(next.slots, [&](const SlotRecord& r) { return r.slot == slot; });
    if (auto saved = engine_.save(next); !saved) return saved;
  }
  engine_.memory[slot] = {};
  if (work == Work::repair) engine_.memory[slot].repair_error = error.message;
  return {};
}

}  // namespace endstate::agent
