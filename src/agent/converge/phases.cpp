#include "src/agent/converge/phases.hpp"

#include <algorithm>

#include "reconcile/parse/decode.hpp"
#include "src/agent/converge/member_data.hpp"
#include "src/agent/host/process.hpp"
#include "src/agent/packages/kernel.hpp"
#include "src/agent/packages/patches.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

using Wait = std::optional<std::chrono::nanoseconds>;

Result<api::MachinePackageVersionSpec> spec_of(const PackageManifest& manifest) {
  reconcile::Pool pool;
  return reconcile::decode<api::MachinePackageVersionSpec>(manifest.spec.raw, pool, reconcile::UnknownWords::kept);  // as in change.cpp
}

Error bad(std::string_view why, std::string message) { return {Code::unavailable, std::move(message), {}, std::string(why)}; }

// Returns the end of a command's output, to be added to a message.
std::string tail(const std::string& output) {
  const auto text = last_words(output);
  return text.empty() ? "" : ": " + text;
}

std::vector<std::string> argv_of(const std::vector<Text>& command) {
  std::vector<std::string> argv;
  argv.reserve(command.size());
  for (const auto& word : command) argv.push_back(word.str());
  return argv;
}

std::optional<api::HookPoint> hook_point(Work work, InstallPhase phase) {
  const bool before = phase == InstallPhase::prepare;
  switch (work) {
    case Work::install: return before ? api::HookPoint::pre_install : api::HookPoint::post_install;
    case Work::update: return before ? api::HookPoint::pre_update : api::HookPoint::post_update;
    case Work::remove: return before ? api::HookPoint::pre_uninstall : api::HookPoint::post_uninstall;
    case Work::repair:
    case Work::revert: return std::nullopt;
  }
  return std::nullopt;
}

// Returns the hooks of a point by priority. Hooks with the same priority keep the order of the spec.
std::vector<const api::Hook*> hooks_of(const api::MachinePackageVersionSpec& spec, api::HookPoint point) {
  std::vector<const api::Hook*> hooks;
  for (const auto& h : spec.hooks)
    if (h.point == point) hooks.push_back(&h);
  std::stable_sort(hooks.begin(), hooks.end(), [](const auto* a, const auto* b) { return priority(*a) < priority(*b); });
  return hooks;
}

Result<void> run_hooks_at(HostSystem& host, const api::MachinePackageVersionSpec& spec, api::HookPoint point) {
  for (const auto* hook : hooks_of(spec, point))
    if (auto ran = run_hook(host, *hook); !ran) return ran;
  return {};
}

bool has_units(const PackageManifest& manifest) {
  if (manifest.system) return true;  // its units are in the folders of the distribution
  return std::any_of(manifest.entries.begin(), manifest.entries.end(),
                     [](const ManifestEntry& e) { return e.path.view().find("/systemd/system/") != std::string_view::npos; });
}

Result<Wait> probe_services(HostSystem& host, const std::set<std::string>& units, SlotMemory& memory, MonoTime now) {
  for (const auto& unit : units) {
    auto info = host.unit(unit);
    if (!info) return fail(info.error());
    if (info->state == UnitState::active) continue;
    memory.up_since.reset();
    const bool failed = info->state == UnitState::failed;
    if (!failed && ++memory.probe_failures["/service"] < service_tries) return Wait(std::chrono::seconds(1));
    const auto output = host.unit_output(unit);
    return fail(bad(reason::service_failed,
                    unit + (failed ? " has failed: " : " doesn't come up: ") + info->detail + (output.empty() ? "" : "; " + output)));
  }
  if (!memory.up_since) memory.up_since = now;
  if (now - *memory.up_since >= service_settles) return Wait();
  return Wait(service_settles - (now - *memory.up_since));
}

Result<std::string> ask(HostSystem& host, const api::Probe& probe) {  // empty: the probe has succeeded
  if (!probe.pull_image.empty()) {
    const auto pulled = host.pull_image(probe.pull_image.str(), timeout(probe));
    if (!pulled && pulled.error().code == Code::cancelled) return fail(pulled.error());
    return pulled ? std::string() : pulled.error().message;
  }
  if (!probe.http_url.empty()) {
    auto status = host.http_status(probe.http_url.str(), timeout(probe));
    if (!status && status.error().code == Code::cancelled) return fail(status.error());
    if (!status) return status.error().message;
    return *status >= 200 && *status < 300 ? std::string() : probe.http_url.str() + " answers " + std::to_string(*status);
  }
  auto ended = host.run({.argv = argv_of(probe.command), .timeout = timeout(probe)});
  if (!ended && ended.error().code == Code::cancelled) return fail(ended.error());
  if (!ended) return ended.error().message;
  if (ended->timed_out) return "no end within " + std::to_string(timeout(probe).count()) + " s";
  return ended->code == 0 ? std::string() : "ended with " + std::to_string(ended->code) + tail(ended->output);
}

}  // namespace

PhaseContext context_of(const SlotRecord& record, const Seen& seen) {
  PhaseContext context{.record = record, .all = {}};
  for (const auto& [id, generation] : seen.generations) {
    if (generation.manifest->slot != record.slot) continue;
    context.all.push_back(generation.manifest.get());
    if (record.attempt->to == id) context.to = generation.manifest.get();
    if (record.good == id) context.good = generation.manifest.get();
    if (record.unfinished == id && (record.was_started || !hooks_at(*generation.manifest, api::HookPoint::pre_install).empty()))
      context.unfinished = generation.manifest.get();
    const auto spec = record.good == id || record.attempt->to == id || record.attempt->work == Work::revert
                          ? spec_of(*generation.manifest)
                          : api::MachinePackageVersionSpec{};
    for (const auto& [name, other] : seen.slots)
      if (spec && !other.unit_name.empty() && std::ranges::count(spec->restarts, other.spec.package_name) > 0)
        context.restarts.insert(other.unit_name);
  }
  return context;
}

std::vector<api::Hook> hooks_at(const PackageManifest& manifest, api::HookPoint point) {
  std::vector<api::Hook> hooks;
  if (const auto spec = spec_of(manifest))
    for (const auto* hook : hooks_of(*spec, point)) hooks.push_back(*hook);
  return hooks;
}

std::vector<api::Hook> uninstall_hooks(const PhaseContext& context) {
  const auto* of = context.good != nullptr ? context.good : context.unfinished;
  return of == nullptr ? std::vector<api::Hook>() : hooks_at(*of, *hook_point(Work::remove, context.record.attempt->phase));
}

Result<void> run_hook(HostSystem& host, const api::Hook& hook) {
  const bool uninstalls = hook.point == api::HookPoint::pre_uninstall || hook.point == api::HookPoint::post_uninstall;
  auto ended = host.run({.argv = argv_of(hook.command), .timeout = timeout(hook), .is_hook = true, .guards_rm = uninstalls});
  if (!ended && ended.error().code == Code::cancelled) return fail(ended.error());
  if (on_failure(hook) == api::HookFailure::ignore) return {};
  if (!ended) return fail(bad(reason::hook_failed, "hook " + hook.name.str() + ": " + ended.error().message));
  if (ended->timed_out)
    return fail(bad(reason::hook_failed, "hook " + hook.name.str() + " did not end within " + std::to_string(timeout(hook).count()) +
                                             " s and was killed" + tail(ended->output)));
  if (ended->code != 0)
    return fail(bad(reason::hook_failed, "hook " + hook.name.str() + " ended with " + std::to_string(ended->code) + tail(ended->output)));
  return {};
}

Result<void> run_uninstall_hooks(HostSystem& host, const std::vector<api::Hook>& hooks) {
  if (hooks.empty()) return {};
  return keeping_member_data(host, [&]() -> Result<void> {
    for (const auto& hook : hooks)
      if (auto ran = run_hook(host, hook); !ran) return ran;
    return {};
  });
}

Result<void> run_hooks(HostSystem& host, const PhaseContext& context) {
  const auto& attempt = *context.record.attempt;
  if (attempt.work == Work::remove) return run_uninstall_hooks(host, uninstall_hooks(context));
  const auto point = hook_point(attempt.work, attempt.phase);
  if (!point || context.to == nullptr) return {};
  auto spec = spec_of(*context.to);
  if (!spec) return fail(spec.error());
  return run_hooks_at(host, *spec, *point);
}

namespace {

// Returns the job that makes the service run the new version, or nullopt if none is needed.
std::optional<UnitJob> job_for(const api::PackageService& service, UnitState state, const Attempt& attempt) {
  // The earlier version's service may be failing and waiting for its next automatic restart.
  if (state != UnitState::active) return attempt.restart ? UnitJob::restart : UnitJob::start;
  if (!attempt.restart) return std::nullopt;
  if (is_requested(attempt)) return UnitJob::restart;  // onUpdate is about new versions
  switch (on_update(service)) {
    case api::OnUpdate::restart: return UnitJob::restart;
    case api::OnUpdate::reload: return UnitJob::reload;
    case api::OnUpdate::none: return std::nullopt;
  }
  return std::nullopt;
}

}  // namespace

Result<void> start_service(HostSystem& host, const PhaseContext& context) {
  if (std::any_of(context.all.begin(), context.all.end(), [](const PackageManifest* m) { return has_units(*m); }))
    if (auto reloaded = host.reload_units(); !reloaded) return reloaded;
  // A service that doesn't start must not keep a host from being released.
  if (const auto& attempt = *context.record.attempt; attempt.restart)
    for (const auto& other : context.restarts)
      if (auto done = host.unit_job(other, UnitJob::restart); !done && attempt.work != Work::remove) return done;
  if (context.to == nullptr) return {};
  auto spec = spec_of(*context.to);
  if (!spec) return fail(spec.error());
  if (!spec->service) return {};
  const auto unit = spec->service->unit.str();
  auto info = host.unit(unit);
  if (!info) return fail(info.error());
  const auto job = job_for(*spec->service, info->state, *context.record.attempt);
  if (!job) return {};
  if (*job != UnitJob::reload)
    if (auto ran = run_hooks_at(host, *spec, api::HookPoint::pre_start); !ran) return ran;
  return host.unit_job(unit, *job);
}

Result<bool> enter_version(const SlotRecord& record, const OwnVersion& own) {
  const auto& to = record.attempt->to;
  const bool of_this = own.trial && own.trial->to == to && !to.empty();
  if (of_this && !own.trial->failed.empty()) {
    auto error = bad(reason::agent_not_confirmed, own.trial->failed.str());
    if (!own.trial->late) error.code = Code::invalid;
    return fail(std::move(error));
  }
  return own.running != to;
}

Result<Wait> confirm_version(const SlotRecord& record, const OwnVersion& own) {
  const bool on_trial = own.trial && own.trial->to == record.attempt->to;
  if (!on_trial || own.confirmed) return Wait();
  return Wait(std::chrono::seconds(1));  // no limit here, because the watchdog ends a trial that takes too long
}

const PatchPlan* patches_to_apply(const PhaseContext& context) {
  const auto work = context.record.attempt->work;
  if (context.to == nullptr || !context.to->patches || (work != Work::install && work != Work::update)) return nullptr;
  if (context.good != nullptr)
    if (const auto from = spec_of(*context.good), to = spec_of(*context.to); from && to && returns_to_earlier_patches(*from, *to))
      return nullptr;
  return &*context.to->patches;
}

bool needs_boot(HostSystem& host, const PhaseContext& context) {
  const auto work = context.record.attempt->work;
  if (context.to == nullptr || (work != Work::install && work != Work::update)) return false;
  const auto spec = spec_of(*context.to);
  if (!spec || disruption(*spec) != api::Disruption::reboot_if_needed) return spec && disruption(*spec) == api::Disruption::reboot;
  const auto* patches = patches_to_apply(context);
  if (context.to->patches && (patches == nullptr || patches->is_idle())) return false;  // then the Node wasn't drained
  return (patches != nullptr && brings_kernel(*patches)) || wants_reboot(host);  // a fixed kernel may have the name of the running one
}

Result<Wait> probe(HostSystem& host, const PhaseContext& context, SlotMemory& memory, MonoTime now) {
  if (context.to == nullptr) return Wait();
  auto spec = spec_of(*context.to);
  if (!spec) return fail(spec.error());
  std::set<std::string> units;
  if (context.record.attempt->restart) units.insert(context.restarts.begin(), context.restarts.end());
  if (spec->service) units.insert(spec->service->unit.str());
  if (!units.empty()) {
    auto up = probe_services(host, units, memory, now);
    if (!up || *up) return up;
  }
  if (context.record.attempt->work == Work::revert) return Wait();  // its probes don't matter, because the version was Ready before
  for (const auto& p : spec->probes) {
    auto failure = ask(host, p);
    if (!failure) return fail(failure.error());
    if (failure->empty()) {
      memory.probe_failures[p.name.str()] = 0;
      continue;
    }
    if (++memory.probe_failures[p.name.str()] < failure_threshold(p)) return Wait(period(p));
    return fail(bad(reason::package_probe_failed, "probe " + p.name.str() + " failed " + std::to_string(failure_threshold(p)) +
                                                      " times in a row, the last time: " + *failure));
  }
  return Wait();
}

}  // namespace endstate::agent
