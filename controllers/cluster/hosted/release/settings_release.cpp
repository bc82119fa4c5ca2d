#include "controllers/cluster/hosted/release/settings_release.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/api_server.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/hosted/children/own_settings.hpp"
#include "controllers/cluster/hosted/release/release_state.hpp"
#include "controllers/common/cut.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::cluster {
namespace {

constexpr std::string_view no_settings = "none";  // in status.rejected: their removal has failed

std::string with_settings(std::string_view package, std::string_view id) {
  return package.empty() || id.empty() ? std::string(package) : std::string(package).append(" with settings ").append(id);
}
std::string id_in(std::string_view name) { return name.find(' ') == name.npos ? "" : std::string(name.substr(name.rfind(' ') + 1)); }
std::string_view as_rejected(std::string_view id) { return id.empty() ? no_settings : id; }

void split(v1alpha1::UpgradeStep& step) {
  step.from_settings = id_in(step.from);
  step.to_settings = id_in(step.to);
  step.from = package_in(step.from);
  step.to = package_in(step.to);
}

bool changes_version(const v1alpha1::UpgradeStep& step) { return !is_done(step) && step.from != step.to; }

// The version waits for a person or for the kubelets, and nothing of it has begun.
bool is_version_held(const ReleaseInput& plain, const ReleaseDecision& decision) {
  namespace reason = v1alpha1::reason;
  const std::array reasons{reason::package_not_found, reason::version_skew, reason::downgrade_refused, reason::waiting_for_connection};
  return !plain.current.empty() && plain.wanted != plain.current && decision.problem &&
         std::ranges::count(reasons, decision.problem->reason) > 0 && std::ranges::none_of(plain.steps, changes_version);
}

}  // namespace

std::string OwnSettings::id() const {
  std::string text;
  bool has_any = false;
  for (const auto part : all_parts) {
    const auto own = own_part(components, part);
    has_any = has_any || own != v1alpha1::ComponentSettings{};
    text += reconcile::encode(own);
  }
  return has_any ? files + (files.empty() ? "" : "-") + std::string(of_components) + reconcile::hash_of(text) : files;
}

bool OwnSettings::agrees_in(ControlPlanePart part, const OwnSettings& other) const {
  return own_part(components, part) == own_part(other.components, part) && (part != ControlPlanePart::api_server || files == other.files);
}

SettingsRelease::SettingsRelease(v1alpha1::ServerSettingsStatus status, const std::optional<OwnSettings>& wanted, OwnSettings running)
    : status_(std::move(status)), wanted_(wanted), running_(std::move(running)) {
  targets_.fill(running_);
  if (wanted && status_.rejected != as_rejected(wanted->id())) status_.rejected = status_.message = {};
}

OwnSettings SettingsRelease::named(const std::string& id) const {
  if (id.find(of_components) == std::string::npos) return {.files = id};
  if (wanted_ && wanted_->id() == id) return *wanted_;
  const auto stored = std::ranges::find(status_.revisions, reconcile::Text(id), &v1alpha1::SettingsRevision::id);
  return {files_in(id), stored != status_.revisions.end() ? stored->components : running_.components};
}

// While the settings are unknown, a release goes on with those that it has. So does an upgrade that runs, which a bad edit mustn't fail.
std::string SettingsRelease::wanted_id(const ReleaseInput& plain) const {
  const auto runs = [](const auto& step) { return changes_version(step) && step.state == v1alpha1::PlanStepState::running; };
  const bool upgrades = std::ranges::any_of(plain.steps, runs) && plain.steps.back().to == plain.wanted && plain.wanted != plain.current &&
                        plain.wanted != plain.rejected;
  if (wanted_ && !upgrades) return wanted_->id();
  if (!status_.rejected.empty()) return status_.rejected == no_settings ? "" : status_.rejected.str();
  if (!std::ranges::all_of(plain.steps, is_done)) return plain.steps.back().to_settings.str();
  return plain.current.empty() || status_.start_time != WallTime{} ? running_.id() : status_.current.str();
}

// A part has all settings that agree with its own. So a release neither touches nor waits for one that it doesn't concern.
void SettingsRelease::join_part(ControlPlanePart part, const std::vector<std::string>& ids, ReleaseInput& in) const {
  auto& now = in.parts[static_cast<std::size_t>(part)];
  const auto has = [&](const std::string& name) { return now.package == package_in(name) && running_.agrees_in(part, named(id_in(name))); };
  const bool goes_on = in.wanted != in.rejected && in.wanted != in.current;
  if (!now.exists) return;
  if (goes_on && has(in.wanted) && has(in.current)) now.settled = true;
  std::vector<std::string> names{goes_on ? in.wanted : in.current, in.current};
  for (const auto& step : in.steps) names.push_back(step.to.str());
  for (const auto& id : ids) names.push_back(with_settings(now.package, id));
  if (const auto found = std::ranges::find_if(names, has); found != names.end()) now.package = *found;
}

ReleaseInput SettingsRelease::joined(ReleaseInput plain) const {
  // Up to format 4, steps don't name their settings.
  if (std::ranges::all_of(plain.steps, [](const auto& step) { return step.from_settings.empty() && step.to_settings.empty(); }))
    for (auto& step : plain.steps) step.from_settings = step.to_settings = status_.current;
  const auto asked = wanted_id(plain), id = status_.rejected.empty() ? asked : status_.current.str();
  const auto spec = with_settings(plain.wanted, asked);
  auto in = std::move(plain);
  in.wanted = with_settings(in.wanted == in.rejected ? in.current : in.wanted, id);
  in.current = with_settings(in.current, status_.current);
  in.rejected.clear();
  if (in.wanted == in.current && spec != in.current) in.wanted = in.rejected = spec;
  std::vector<std::string> ids{id, status_.current.str(), running_.id()};
  for (auto& step : in.steps) {
    ids.insert(ids.end(), {step.from_settings.str(), step.to_settings.str()});
    step.from = with_settings(step.from, step.from_settings);
    step.to = with_settings(step.to, step.to_settings);
  }
  for (const auto part : all_parts) join_part(part, ids, in);
  for (const auto& [name, facts] : std::exchange(in.versions, {}))
    for (const auto& one : ids)
      if (auto [at, is_new] = in.versions.try_emplace(with_settings(name, one), facts); is_new && one != id)
        at->second.line += " with other settings";  // no release goes through it
  if (in.hold) in.hold = [hold = in.hold](std::string_view hop) { return hold(package_in(hop)); };
  return in;
}

ReleaseDecision SettingsRelease::decide(const ReleaseInput& plain) {
  const auto in = joined(plain);
  auto out = plan_release(in);
  const bool has_edit = status_.current != id_in(in.wanted) || !std::ranges::all_of(plain.steps, is_done);
  if (has_edit && is_version_held(plain, out)) {
    auto alone = plain;
    alone.wanted = plain.current;
    auto of_settings = decide(alone);
    if (!of_settings.problem && !of_settings.began) of_settings.problem = out.problem;
    return of_settings;
  }
  out.wanted = package_in(in.wanted);
  out.settings = id_in(in.wanted);
  const bool has_failed = out.end && out.end->result == v1alpha1::ReleaseResult::rejected;
  if (has_failed && status_.current != out.settings) {
    status_.rejected = as_rejected(out.settings);
    status_.message = cut(out.end->message, 800);
  }
  out.rejected = plain.wanted == plain.rejected || (has_failed && out.wanted != plain.current) ? plain.wanted : "";
  for (std::size_t i = 0; i < targets_.size(); ++i) {
    if (!out.targets[i].empty()) targets_[i] = named(id_in(out.targets[i]));
    out.targets[i] = package_in(out.targets[i]);
  }
  status_.current = id_in(out.current);
  out.current = package_in(out.current);
  std::ranges::for_each(out.steps, split);
  keep_revisions(out);
  const bool is_trying = out.phase == ReleasePhase::updating && status_.current != out.settings;
  status_.start_time = !is_trying ? WallTime{} : status_.start_time == WallTime{} ? in.now : status_.start_time;
  if (out.problem && out.problem->reason == v1alpha1::reason::release_rejected && out.rejected.empty())
    out.problem = {v1alpha1::reason::settings_rejected,
                   "the rollout of the control plane's settings failed or was aborted, so they are rolled back until they are edited: " +
                       status_.message.str()};
  return out;
}

void SettingsRelease::keep_revisions(const ReleaseDecision& decision) {
  std::vector<v1alpha1::SettingsRevision> kept;
  const auto keep = [&](const reconcile::Text& id) {
    if (id.view().find(of_components) != std::string_view::npos && std::ranges::count(kept, id, &v1alpha1::SettingsRevision::id) == 0)
      kept.push_back({id, named(id.str()).components});
  };
  keep(status_.current);
  for (const auto& step : decision.steps) {
    keep(step.from_settings);
    keep(step.to_settings);
  }
  status_.revisions = std::move(kept);
}

}  // namespace endstate::cluster
