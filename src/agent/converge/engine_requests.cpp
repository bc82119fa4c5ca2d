// Requests of the HostAssignment: actions that a host does once. Each ends as Done or Failed, also if the agent is killed at any step.
#include <algorithm>

#include "reconcile/base/strings.hpp"
#include "src/agent/converge/attempt.hpp"
#include "src/agent/converge/engine.hpp"
#include "src/agent/converge/phases.hpp"
#include "src/agent/converge/report.hpp"
#include "src/agent/converge/secret_text.hpp"

namespace endstate::agent {
namespace {

void end_request(RequestRecord& r, const Result<void>& result) {
  r.state = result ? api::RequestState::done : api::RequestState::failed;
  r.message = result ? Text() : Text(reconcile::cut(result.error().message, 1000));
}

Error no_package_in(const Text& slot) { return {Code::not_found, "no package is installed in the slot '" + slot.str() + "'"}; }

// Does what a repair does at its phase Start: the hooks PreStart run first.
Result<void> restart_units(const EngineState& state, const RequestRecord& r, const Seen& seen) {
  const bool all = r.type == api::RequestType::restart;
  bool any = false;
  for (const auto& record : state.journal.slots) {
    if (record.good.empty() || (!all && record.slot != r.slot)) continue;
    const auto slot = seen.slots.find(record.slot.view());
    if (slot == seen.slots.end() || slot->second.unit_name.empty()) continue;
    any = true;
    auto asked = record;
    asked.attempt = Attempt{.work = Work::repair, .phase = InstallPhase::start, .to = record.good, .order = r.id, .restart = true};
    if (auto done = start_service(state.host, context_of(asked, seen)); !done)
      return fail(without_secret_files(state.host, seen, done.error()));
  }
  if (any || all) return {};
  const auto* record = find_slot(state.journal, r.slot);
  if (record == nullptr || record->good.empty()) return fail(no_package_in(r.slot));
  return fail(Code::invalid, "the package in the slot '" + r.slot.str() + "' has no service");
}

// The package must be unpacked from a whole artifact. So other copies of the version are removed, which would be used instead, and an
// artifact that was damaged on the disk, which is then fetched again.
Result<void> discard_copies(const EngineState& state, const std::string& arch, const std::string& generation, const Seen& seen) {
  const auto at = seen.generations.find(generation);
  if (at == seen.generations.end()) return {};
  const PackageManifest& manifest = *at->second.manifest;
  const auto slot = seen.slots.find(manifest.slot.view());
  for (const auto& [id, other] : seen.generations) {
    const bool in_effect = id == generation || (slot != seen.slots.end() && slot->second.current == id);
    if (in_effect || other.manifest->key != manifest.key) continue;
    if (auto gone = state.host.remove_tree(generation_path(id, {})); !gone) return gone;
  }
  const auto again = target_again(manifest, *state.journal.order, arch);
  if (!again || !again->artifact || !seen.blobs.contains(again->artifact->sha256.view())) return {};
  const auto blob = blob_path(again->artifact->sha256);
  const auto digest = state.host.sha256(blob);
  return digest && again->artifact->sha256 == *digest ? Result<void>() : state.host.remove(blob);
}

}  // namespace

Result<void> Engine::request(const ConvergeStep& step, const Seen& seen, Now now) {
  auto next = state_.journal;
  auto& r = *std::find_if(next.requests.begin(), next.requests.end(), [&](const auto& x) { return x.id == step.request; });
  switch (r.type) {
    case api::RequestType::reboot: return reboot(r, next, seen, now);
    case api::RequestType::restart:
    case api::RequestType::restart_service: return restart(r, next, seen);
    case api::RequestType::recover_package: return recover(r, next, seen);
    case api::RequestType::wipe: break;
  }
  r.state = api::RequestState::running;
  return state_.save(next);
}

// ---- Reboot ----

Result<void> Engine::reboot(RequestRecord& r, const Journal& next, const Seen& seen, Now now) {
  auto& memory = state_.memory["request " + r.id.str()];
  if (r.state == api::RequestState::running && r.boot_id != seen.boot_id) {
    end_request(r, {});
    return state_.save(next);
  }
  if (memory.failures >= reboot_tries) {
    end_request(r, fail(Code::unavailable, "the host was asked to reboot " + std::to_string(reboot_tries) + " times, and is still up"));
    return state_.save(next);
  }
  r.state = api::RequestState::running;
  r.boot_id = Text(seen.boot_id);
  if (auto saved = state_.save(next); !saved) return saved;
  const auto how = memory.failures + 1 < reboot_tries ? Shutdown::orderly : Shutdown::forced;
  if (auto asked = state_.host.reboot(how); !asked) return asked;
  ++memory.failures;  // counts the requested reboots
  memory.not_before = now.mono + reboot_wait;
  return {};
}

// ---- Restart, RestartService ----

// The start is stored first, so that a restart over which the host dies each time is given up, and doesn't follow every boot.
Result<void> Engine::restart(RequestRecord& r, const Journal& next, const Seen& seen) {
  if (r.starts >= max_starts) {
    end_request(r, fail(Code::unavailable, "the agent or the host died " + std::to_string(max_starts) + " times over it"));
    return state_.save(next);
  }
  ++r.starts;
  r.state = api::RequestState::running;
  if (auto saved = state_.save(next); !saved) return saved;
  auto done = restart_units(state_, r, seen);
  if (!done && done.error().code == Code::cancelled) {  // the next agent does it, and this start doesn't count
    --r.starts;
    (void)state_.save(next);
    return done;
  }
  end_request(r, done);
  return state_.save(next);
}

// ---- RecoverPackage ----

// Condemns the installed generation. It counts as damaged from then on (Observer::look), so the plan stages another one from the artifact
// and changes the slot to it, as for drift. The plan calls this again when that is over.
Result<void> Engine::recover(RequestRecord& r, Journal& next, const Seen& seen) {
  if (is_recovery(r)) {
    const auto end = end_of_recovery(state_.journal, state_.memory, r);
    if (!end) return {};
    end_request(r, *end);
    return state_.save(next);
  }
  auto* record = find_slot(next, r.slot);
  if (record == nullptr || record->good.empty()) {
    end_request(r, fail(no_package_in(r.slot)));
    return state_.save(next);
  }
  if (auto gone = discard_copies(state_, settings_.arch, record->good.str(), seen); !gone) {
    end_request(r, gone);
    return state_.save(next);
  }
  record->repairs.clear();  // they limit what the agent does by itself
  r.state = api::RequestState::running;
  // A generation that is gone from the disk is staged again anyway, perhaps with the same id, so that there is nothing to wait for.
  if (seen.generations.contains(record->good.view())) r.condemned = record->good;
  if (auto saved = state_.save(next); !saved) return saved;
  state_.memory.erase(r.slot.str());  // earlier failures neither delay nor end the recovery
  return {};
}

}  // namespace endstate::agent
