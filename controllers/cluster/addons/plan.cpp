#include "controllers/cluster/addons/plan.hpp"

#include <algorithm>
#include <set>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/addons.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/addons/applier.hpp"
#include "controllers/cluster/addons/conditions.hpp"
#include "controllers/cluster/addons/gate.hpp"
#include "controllers/cluster/addons/pruner.hpp"
#include "controllers/cluster/addons/release.hpp"
#include "controllers/cluster/addons/settings.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/catalog_addons.hpp"

namespace endstate::addons {
namespace {

namespace reason = api::reason;
using reconcile::MonoTime, reconcile::Text;
using namespace std::chrono_literals;

// Returns what is wrong with settings that belong to no add-on of the version, or "".
std::string unknown_addon(const AddonsSnapshot& s) {
  if (!s.version) return {};
  const auto& all = s.version->spec.addons;
  for (const auto& set : s.cluster->status.control_plane.addons) {
    if (set.version_ref || set.from_channel) continue;
    if (std::any_of(all.begin(), all.end(), [&](const api::Addon& a) { return a.name == set.name; })) continue;
    const auto& listed = s.cluster->spec.addons;  // the status also has disabled add-ons that the spec no longer names
    if (std::none_of(listed.begin(), listed.end(), [&](const api::ClusterAddon& a) { return a.name == set.name; })) continue;
    std::string names;
    for (const auto& a : all) names += (names.empty() ? ", only " : ", ") + a.name.str();
    return "ClusterPackageVersion " + s.version->metadata.name.str() + " has no add-on " + set.name.str() + names +
           ": correct the Cluster's spec.addons";
  }
  return {};
}

api::Condition addons_ready(const AddonsSnapshot& s, const std::vector<api::AddonStatus>& addons) {
  const auto line = [&](std::string_view why, const std::string& message) {
    const auto status = why == reason::ready ? api::ConditionStatus::true_ : api::ConditionStatus::false_;
    return cluster_condition(*s.cluster, api::condition::addons_ready, status, why, message, s.now.wall);
  };
  for (const auto& a : addons) {
    if (a.state != api::AddonState::failed) continue;
    const auto parsed = std::find_if(s.addons->begin(), s.addons->end(), [&](const ParsedAddon& x) { return a.name == x.name; });
    const bool is_invalid = parsed != s.addons->end() && !parsed->error.empty();
    const auto why = !is_invalid ? reason::addon_failed : parsed->settings_error ? reason::addon_settings_invalid : reason::addon_invalid;
    return line(why, "add-on " + a.name.str() + ": " + a.message.str());
  }
  if (const auto why = unknown_addon(s); !why.empty()) return line(reason::addon_settings_invalid, why);
  if (!settings_in_force(*s.cluster))
    return line(reason::applying_addons, "the edit of spec.addons waits for the permit ControlPlaneUpdate");
  for (const auto& a : addons)
    if (a.state == api::AddonState::pending)
      return line(reason::applying_addons,
                  "add-on " + a.name.str() + (a.message.empty() ? " is being applied or pruned" : " " + a.message.str()));
  return line(reason::ready, {});
}

// Adds the conditions about pods, and the write of the status. `out` has the add-ons and the condition AddonsReady.
void write_addons_status(const AddonsSnapshot& s, MonoTime workloads_changed, AddonsPlan& out) {
  for (auto& c : pod_conditions(s, out.addons, workloads_changed, out.plan)) out.conditions.push_back(std::move(c));
  const auto& stored = s.cluster->status;
  bool changed = !(out.addons == stored.addons);
  for (const auto type : {api::condition::addons_ready, api::condition::addons_available, api::condition::addons_restarted}) {
    const auto *old = reconcile::find_condition(stored.conditions, type), *now = reconcile::find_condition(out.conditions, type);
    changed = changed || (old && now ? !(*old == *now) : old != now);
  }
  out.plan.status = reconcile::new_status(reconcile::kind_of<api::Cluster>, s.cluster->metadata,
                                          ClusterAddonsStatus{out.addons, out.conditions}, changed);
}

class AddonPlanner {
 public:
  explicit AddonPlanner(const AddonsSnapshot& s) : s_(s), pass_(s) {}

  AddonsPlan run() {
    pass_.plan.queries = s_.secrets;
    for (const auto& a : *s_.addons) pass_.addons.push_back(begun(a));
    const auto wanted = pass_.addons.size();
    for (const auto& old : s_.cluster->status.addons)
      if (std::ranges::count(*s_.addons, old.name.view(), &ParsedAddon::name) == 0)
        pass_.addons.push_back({.name = old.name,
                                .objects = old.objects,
                                .health = old.health,
                                .release = old.release,
                                .removal_admitted = old.removal_admitted});
    std::vector<AppliedSoFar> applied;
    applied.reserve(wanted);
    for (std::size_t i = 0; i < wanted; ++i) applied.push_back(roll_out((*s_.addons)[i], pass_.addons[i]));
    for (std::size_t i = 0; i < wanted; ++i)
      if (applied[i].lacks_room || (applied[i].is_complete && (pass_.addons[i].rollout || is_package_applied_)))
        prune(pass_, pass_.addons[i], [&](const api::AddonObject& o) { return !is_wanted(o, pass_.addons[i]); });
    std::set<Text> removed;
    for (std::size_t i = wanted; i < pass_.addons.size(); ++i)
      if (remove(pass_.addons[i])) removed.insert(pass_.addons[i].name);

    AddonsPlan out{.plan = std::move(pass_.plan), .addons = std::move(pass_.addons), .conditions = {}};
    std::erase_if(out.addons, [&](const api::AddonStatus& a) { return removed.contains(a.name); });
    for (auto& a : out.addons) a.package_version = package_behind(a);
    for (const auto& version : s_.unstored) {
      auto& action = out.plan.actions.emplace_back(reconcile::write::create(version, "it is an add-on of the catalog"));
      std::get<reconcile::write::Create>(action.operation).or_exists = true;
    }
    out.conditions = {addons_ready(s_, out.addons)};
    write_addons_status(s_, pass_.workloads_changed, out);
    out.plan.status->first = out.plan.status->changed && pass_.is_lock;
    return out;
  }

 private:
  Text package_behind(const api::AddonStatus& addon) const {
    const auto* old = entry_named(s_.cluster->status.addons, addon.name);
    const auto is_lacking = [&](const api::AddonVersion& version) {
      return version.spec.addon_name == addon.name && lacks_catalog_version(*s_.cluster, addon, version.metadata.name);
    };
    return old != nullptr && std::ranges::any_of(s_.of_catalog, is_lacking) ? old->package_version
           : s_.version                                                     ? s_.version->metadata.name
                                                                            : Text();
  }
  api::AddonStatus begun(const ParsedAddon& a) const {
    api::AddonStatus out{.name = a.name, .state = api::AddonState::applied};
    const auto* old = entry_named(s_.cluster->status.addons, a.name);
    if (old != nullptr) out.hash = old->hash, out.objects = old->objects, out.health = old->health, out.release = old->release;
    const auto* settings = in_force(*s_.cluster, a.name);
    if (settings == nullptr || version_of(*settings).empty()) return out;
    out.system_secrets = versions_with_system_secret(*s_.cluster, a.name);
    out.rollout = {.version = version_of(*settings), .revision = revision_of(*settings)};
    if (const auto* before = old != nullptr && old->rollout ? &*old->rollout : nullptr; before && before->revision == out.rollout->revision)
      out.rollout = *before;
    else if (before != nullptr)  // pods may have read what an unfinished rollout has changed
      out.rollout->daemon_sets = before->daemon_sets, out.rollout->restarts = before->restarts;
    // endstate 0.2 had no admission, and gave a rollout no start time.
    if (old != nullptr && old->rollout == out.rollout && old->rollout->start_time == reconcile::WallTime{} && !old->hash.empty())
      out.rollout->admitted = true;
    if (out.rollout->start_time != reconcile::WallTime{}) return out;
    out.rollout->start_time = std::chrono::floor<std::chrono::seconds>(s_.now.wall);
    if (old == nullptr || !has_catalog_version(*settings)) return out;
    if (!old->rollout && old->hash == a.hash) out.rollout->admitted = true;  // it has these objects from its package already
    const bool follows_failure = is_on_trial(*s_.cluster, *old) && old->rollout->result != api::AddonResult::complete;
    if (follows_failure && !out.health.problem.empty()) out.health.since = out.rollout->start_time;
    return out;
  }

  AppliedSoFar roll_out(const ParsedAddon& a, api::AddonStatus& status) {
    AppliedSoFar out;
    if (!a.error.empty()) {
      note_failure(status, a.error);
    } else if (!a.waits.empty()) {
      note_wait(status, a.waits);
      if (status.rollout) pass_.look_in(5s);
    } else if (a.chart) {
      install_chart(pass_, a, status);
    } else if (status.release && !status.rollout) {
      note_failure(status, "its Helm release must be removed first: give the add-on its versionRef and `enabled: false`");
    } else if (status.release) {
      leave_release(pass_, a, status);
    } else {
      out = apply(a, status);
    }
    if (status.rollout && status.state == api::AddonState::applied) restart_readers(pass_, status);
    if (!has_own_settings(status.name) && !out.is_complete) is_package_applied_ = false;
    return out;
  }
  AppliedSoFar apply(const ParsedAddon& a, api::AddonStatus& status) {
    const auto before = a.former && !a.former->chart ? std::optional<WantedObjects>(a.former->objects) : std::nullopt;
    // Nothing runs yet of an add-on that was never applied.
    if (!admit(pass_, a, status, a.objects, before || !status.hash.empty() ? before : WantedObjects())) return {};
    // The hash leaves out an AddonVersion's Secrets, so there its rollout says whether all was applied.
    const bool is_complete = !status.rollout || status.rollout->result == api::AddonResult::complete;
    if (!is_complete && pass_.is_rollback(status)) prune_webhooks(pass_, status, a.objects);
    return apply_manifests(pass_, a, status, status.hash == a.hash && (is_complete || !has_own_settings(status.name)));
  }

  bool has_own_settings(const Text& addon) const {
    const auto* settings = in_force(*s_.cluster, addon);
    return settings != nullptr && (settings->version_ref || settings->from_channel) && !has_catalog_version(*settings);
  }
  // A chart has its objects only in the status.
  bool is_wanted(const api::AddonObject& o, const api::AddonStatus& lister) const {
    const auto is_it = [&](const api::AddonObject& x) { return x.name == o.name && x.kind == o.kind && x.name_space == o.name_space; };
    return std::ranges::any_of(*s_.addons, [&](const ParsedAddon& a) { return is_among(o, a.objects); }) ||
           std::ranges::any_of(pass_.addons, [&](const auto& a) {
             return &a != &lister && a.release && a.rollout && std::ranges::any_of(a.objects, is_it);
           });
  }
  // Returns whether nothing is left to do.
  bool remove(api::AddonStatus& status) {
    const auto* settings = in_force(*s_.cluster, status.name);
    if (settings != nullptr && settings->orphan.value_or(false)) {
      const auto runs = s_.helm.find(status.name.view());
      if (runs == s_.helm.end() || !runs->second.writing.is_running) return true;
      note_wait(status, "for the end of Helm's run");
      pass_.look_in(1s);
      return false;
    }
    if (status.release && settings == nullptr) {
      note_wait(status, "for its entry in spec.addons, without which a Helm release isn't removed");
      return false;
    }
    std::erase_if(status.objects, [&](const api::AddonObject& o) { return is_wanted(o, status); });  // such as a shared namespace
    const bool is_due = has_own_settings(status.name) || is_package_applied_;
    const bool may_prune =
        status.release ? uninstall_release(pass_, status) : is_due && (settings == nullptr || admit_removal(pass_, status));
    return may_prune && prune(pass_, status, [](const api::AddonObject&) { return true; });
  }

  const AddonsSnapshot& s_;
  AddonPass pass_;
  bool is_package_applied_ = true;  // all add-ons of the ClusterPackageVersion
};

// While nothing may be applied, only the conditions about pods change.
AddonsPlan only_report(const AddonsSnapshot& s) {
  const auto* ready = reconcile::find_condition(s.cluster->status.conditions, api::condition::addons_ready);
  const bool connecting = s.connection.reachable == api::ConditionStatus::unknown && s.connection.message.empty();  // after a start
  if (!ready || connecting) return {};
  AddonsPlan out{.plan = {}, .addons = s.cluster->status.addons, .conditions = {*ready}};
  out.plan.queries = s.secrets;
  write_addons_status(s, {}, out);
  return out;
}

}  // namespace

bool has_templates(const api::ClusterPackageVersion& version) {
  const auto& all = version.spec.addons;
  return std::any_of(all.begin(), all.end(), [](const api::Addon& a) { return a.templated.value_or(false); });
}

AddonsPlan plan_in_full(const AddonsSnapshot& s) {
  if (!s.addons || s.cluster->metadata.deleting()) return {};
  const bool reachable = s.connection.known && s.connection.reachable == api::ConditionStatus::true_;
  return reachable && !is_paused(*s.cluster) ? AddonPlanner(s).run() : only_report(s);
}

reconcile::Plan plan(const AddonsSnapshot& snapshot) { return plan_in_full(snapshot).plan; }

}  // namespace endstate::addons
