#include "controllers/cluster/addons/plan.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/addons.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/addons/conditions.hpp"
#include "controllers/cluster/addons/ownership.hpp"
#include "controllers/cluster/addons/pruner.hpp"
#include "controllers/cluster/addons/settings.hpp"
#include "controllers/cluster/addons/shared_fields.hpp"
#include "controllers/cluster/addons/workloads.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::addons {
namespace {

namespace reason = api::reason;
using nlohmann::json;
using reconcile::MonoTime, reconcile::Text, reconcile::text_at;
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
    const auto invalid = parsed->settings_error ? reason::addon_settings_invalid : reason::addon_invalid;
    return line(parsed->error.empty() ? reason::addon_failed : invalid, "add-on " + a.name.str() + ": " + a.message.str());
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
  explicit AddonPlanner(const AddonsSnapshot& s)
      : s_(s), memory_(*s.memory), now_(s.now.mono), connection_(connection_of(*s.cluster)), uid_(s.cluster->metadata.uid.str()) {}

  AddonsPlan run() {
    out_.plan.queries = s_.secrets;
    for (const auto& a : *s_.addons) addon(a);
    prune();
    if (s_.version)
      for (auto& a : out_.addons) a.package_version = s_.version->metadata.name;
    out_.conditions = {addons_ready(s_, out_.addons)};
    write_addons_status(s_, workloads_changed_, out_);
    out_.plan.status->first = out_.plan.status->changed && grown_;
    return std::move(out_);
  }

 private:
  // ---- state ----

  std::string mark_of_all(const WantedObject& o) const { return mark_of_object(*s_.cluster, o.group, o.kind, o.name_space, o.name); }
  std::string mark(const WantedObject& o) const { return mark_of_all(o) + o.hash; }
  // Returns when this version of the object was applied, or nullopt if it wasn't, or if it was replaced or pruned after that.
  std::optional<MonoTime> applied(const WantedObject& o) const {
    const auto all = mark_of_all(o);
    auto newest = memory_.done.end();
    for (auto it = memory_.done.lower_bound(all); it != memory_.done.end() && it->first.starts_with(all); ++it)
      if (newest == memory_.done.end() || it->second > newest->second) newest = it;
    return newest == memory_.done.end() || newest->first != mark(o) ? std::nullopt : std::optional(newest->second);
  }
  // Returns the error of the last pass for this object, or "" if there was none.
  std::string failure(const WantedObject& o, const reconcile::Kind& place) const {
    for (const auto& f : memory_.failures)
      if (f.resource == place.resource && f.verb == reconcile::Verb::apply && f.key == key(o, place)) return explained(f.error);
    return {};
  }
  std::string explained(const reconcile::Error& error) const {
    const bool lacks_rights = error.code == reconcile::Code::forbidden && !s_.version;
    return (lacks_rights ? "if endstate lacks rights, apply the output of `kubectl endstate addon rights` to that cluster: " : "") +
           error.message;
  }
  static reconcile::Key key(const WantedObject& o, const reconcile::Kind& place) {
    return {place.resource->namespaced && o.name_space.empty() ? Text(o.home) : Text(o.name_space), o.name};
  }
  // The period differs a little between clusters, so that those created together aren't repaired together.
  std::chrono::milliseconds period_of(const ParsedAddon& a) const {
    if (a.name == api::builtin_addon && has_no_ready_machine(*s_.cluster)) return urgent_period;
    return period - std::chrono::seconds(std::hash<std::string>{}(uid_) % 120);
  }

  // ---- applying ----

  void addon(const ParsedAddon& a) {
    for (const auto& o : a.objects) {
      wanted_.insert(o.id());
      if (!o.place && o.name_space.empty()) wanted_.insert(o.id(o.home));  // in case its kind turns out to be namespaced
    }
    api::AddonStatus status{.name = a.name, .state = api::AddonState::applied, .hash = {}, .message = {}, .objects = {}};
    const auto* old = entry_named(s_.cluster->status.addons, a.name);
    if (old) status.hash = old->hash, status.objects = old->objects, status.health = old->health;
    status.rollout = rollout_of(a, old);
    if (!a.error.empty()) {
      failed(status, a.error);
      unread_ = true;
    } else if (!a.waits.empty()) {
      status.state = api::AddonState::pending;
      status.message = "waits " + a.waits;
      unread_ = true;
      if (status.rollout) look_at(now_ + 5s);
    } else if (!claim(a, status)) {
      if (status.state == api::AddonState::applied) status.state = api::AddonState::pending;
      pending_ = true;
    } else {
      // An earlier operator has applied it completely. The hash leaves out an AddonVersion's Secrets, so there its rollout says so.
      const bool reported = old && old->hash == a.hash && (!status.rollout || status.rollout->result == api::AddonResult::complete);
      apply(a, status, reported);
    }
    out_.addons.push_back(std::move(status));
  }
  std::optional<api::AddonProgress> rollout_of(const ParsedAddon& a, const api::AddonStatus* old) const {
    const auto* settings = in_force(*s_.cluster, a.name);
    if (settings == nullptr || version_of(*settings).empty()) return std::nullopt;
    api::AddonProgress begun{.version = version_of(*settings), .revision = revision_of(*settings)};
    if (old && old->rollout) begun.daemon_sets = old->rollout->daemon_sets;
    return old && old->rollout && old->rollout->revision == begun.revision ? *old->rollout : begun;
  }

  static bool is_listed(const WantedObject& o, const reconcile::Kind& place, const api::AddonStatus& status) {
    const auto id = o.id(key(o, place).name_space.view());
    return std::ranges::any_of(status.objects, [&](const auto& x) { return id_of(x) == id; });
  }
  bool has_room(const api::AddonStatus& status) {  // if not, then after another object was pruned
    if (status.objects.size() >= api::max_addon_objects) full_.insert(status.name);
    return status.objects.size() < api::max_addon_objects;
  }
  void list(const WantedObject& o, const reconcile::Kind& place, api::AddonStatus& status) {
    status.objects.push_back({o.api_version, o.kind, place.resource->plural, key(o, place).name_space, o.name});
    grown_ = true;
  }
  // Lists the new objects that are free, and returns whether all are listed. Those of unknown kinds are checked when they are written.
  bool claim(const ParsedAddon& a, api::AddonStatus& status) {
    bool all = true;
    for (const auto& o : a.objects) {
      if (!a.spares_others || !o.place || is_listed(o, *o.place, status)) continue;
      if (has_room(status) && is_free(o, *o.place, status))
        list(o, *o.place, status);
      else
        all = false;
    }
    return all;
  }
  bool is_free(const WantedObject& o, const reconcile::Kind& place, api::AddonStatus& status) {
    if (o.is_implied) return true;
    const auto id = "owner of " + o.id();
    const auto fact = memory_.facts.find(id);
    const bool is_known = fact != memory_.facts.end();
    const bool is_absent = is_known && !fact->second.body && fact->second.body.error().code == reconcile::Code::not_found;
    const auto owner = is_known && fact->second.body ? other_owner_of(*fact->second.body) : "";
    if (is_absent || (is_known && fact->second.body && owner.empty())) {
      look_at(now_ + 200ms);
      return true;
    }
    if (owner_checks_++ >= max_owner_checks) return false;
    out_.plan.queries.push_back({.id = id,
                                 .cluster = connection_,
                                 .resource = place.resource,
                                 .name_space = key(o, place).name_space.str(),
                                 .name = o.name,
                                 .max_age = 10s});
    look_at(now_ + (is_known ? 11s : 200ms));
    if (is_known)
      failed(status, o.text() + (owner.empty() ? ": " + explained(fact->second.body.error())
                                               : " belongs to " + owner + ": remove it there, or give the add-on `takeOwnership: true`"));
    return false;
  }

  void apply(const ParsedAddon& a, api::AddonStatus& status, bool reported) {
    bool all = true;
    auto phase = AddonPhase::admission;  // the first one that isn't complete
    for (const auto& o : a.objects)
      if (!applied(o)) phase = std::min(phase, o.phase), all = false;
    for (const auto& o : a.objects) {
      const auto* place = o.place ? o.place : query_kind(o, status);
      if (!place) continue;
      const auto done = o.place || is_listed(o, *place, status) ? applied(o) : std::nullopt;
      if (done && is_workload(o.api_version, o.kind)) workloads_changed_ = std::max(workloads_changed_, *done);
      const auto why = failure(o, *place);
      if (!why.empty() && !keeps_versions(o, *place, status)) failed(status, o.text() + ": " + why);
      if (done && now_ < *done + period_of(a)) {
        look_at(*done + period_of(a));
        continue;
      }
      if (o.phase > phase || !is_served(o)) continue;
      if (!a.spares_others || is_listed(o, *place, status) || is_free(o, *place, status)) write(o, *place, status);
    }
    if (all && status.state == api::AddonState::applied) {
      status.hash = a.hash;
    } else if (status.state == api::AddonState::applied && !reported) {
      status.state = api::AddonState::pending;
    }
    pending_ = pending_ || !all;
    if (all && status.rollout) by_themselves_.insert(status.name);
  }
  void failed(api::AddonStatus& status, const std::string& why) const {
    if (status.state == api::AddonState::failed) return;
    status.state = api::AddonState::failed;
    status.message = cut(why, 1024);
  }
  // Returns whether the kind is served. If a CRD in one of the add-ons defines it, that must have been applied a moment ago.
  bool is_served(const WantedObject& o) {
    for (const auto& a : *s_.addons)
      for (const auto& crd : a.objects) {
        if (crd.defines != o.group_kind()) continue;
        const auto done = applied(crd);
        if (done && now_ >= *done + settles) return true;
        if (done) look_at(*done + settles);
        return false;
      }
    return true;
  }
  // Queries the URL of a kind that no CRD in the add-ons defines. Returns null if the cluster doesn't know it (yet).
  const reconcile::Kind* query_kind(const WantedObject& o, api::AddonStatus& status) {
    const auto id = "kinds of " + o.api_version;
    const auto* place = found_kind(o, id);
    // If the kind is unknown, it is queried again soon, because someone else may create its CRD.
    out_.plan.queries.push_back({.id = id,
                                 .cluster = connection_,
                                 .path = (o.group.empty() ? "/api/" : "/apis/") + o.api_version,
                                 .max_age = place ? std::chrono::milliseconds(period) : 30s});
    if (place && !place->resource->namespaced && !o.name_space.empty()) {
      failed(status, o.text() + ": a " + o.kind + " has no namespace: leave it out");
      return nullptr;
    }
    if (!place && memory_.facts.contains(id)) {
      failed(status, o.text() + ": the cluster knows no " + o.kind + " of " + o.api_version + ": its CRD must be there first");
      look_at(now_ + 30s);
    }
    return place;
  }
  const reconcile::Kind* found_kind(const WantedObject& o, const std::string& id) const {
    const auto fact = memory_.facts.find(id);
    if (fact == memory_.facts.end() || !fact->second.body) return nullptr;
    const auto list = json::parse(*fact->second.body, nullptr, false);
    if (!list.is_object() || !list.contains("resources") || !list["resources"].is_array()) return nullptr;
    for (const auto& r : list["resources"]) {
      const auto name = text_at(r, "name");
      if (text_at(r, "kind") != o.kind || name.empty() || name.find('/') != std::string::npos) continue;
      const auto namespaced = r.find("namespaced");
      return s_.kinds->get(o.group, o.version, o.kind, {name, namespaced == r.end() || *namespaced != json(false)});
    }
    return nullptr;
  }
  void write(const WantedObject& o, const reconcile::Kind& place, api::AddonStatus& status) {
    const auto space = key(o, place).name_space;
    const bool there = is_listed(o, place, status);
    if (!there && !has_room(status)) return;
    if (out_.plan.actions.size() >= max_actions) {
      look_at(now_ + 200ms);
      return;
    }
    const bool keeps = keeps_versions(o, place, status);
    const auto body = there && (keeps || may_be_shared(o)) ? own_part(o, place, keeps) : std::optional(o.body);
    if (!body) return;
    if (!there) list(o, place, status);
    out_.plan.actions.push_back({.operation = reconcile::write::Apply{reconcile::Value::raw(*body)},
                                 .kind = &place,
                                 .cluster = connection_,
                                 .name_space = space,
                                 .name = o.name,
                                 .why = "an add-on of its package",
                                 .mark = mark(o)});
    // After a success the next phase may begin. After an error the runtime's backoff repeats the write first, and then this does.
    look_at(now_ + (failure(o, place).empty() ? std::chrono::milliseconds(200) : std::chrono::milliseconds(30s)));
  }

  // A failed version may have added a version to a CRD, which the last good one can't take away. It must still get to its workloads.
  bool keeps_versions(const WantedObject& o, const reconcile::Kind& place, const api::AddonStatus& status) const {
    const auto* past = entry_named(s_.cluster->status.control_plane.addon_rollouts, status.name);
    return status.rollout && past != nullptr && past->last_good && revision_of(*past->last_good) == status.rollout->revision &&
           (failure(o, place).find("status.storedVersions") != std::string::npos || memory_.facts.contains("versions of " + o.id()));
  }
  // Returns nothing until the object has been read. If it can't be, the apply reports why.
  std::optional<std::string> own_part(const WantedObject& o, const reconcile::Kind& place, bool keeps_versions) {
    const auto id = (keeps_versions ? "versions of " : "owners of ") + o.id();
    out_.plan.queries.push_back({.id = id,
                                 .cluster = connection_,
                                 .resource = place.resource,
                                 .name_space = key(o, place).name_space.str(),
                                 .name = o.name,
                                 .max_age = 2s});
    const auto fact = memory_.facts.find(id);
    if (fact != memory_.facts.end() && now_ < fact->second.at + 10s) {
      if (!fact->second.body) return o.body;
      const auto& stored = *fact->second.body;
      return without_fields_of_others(keeps_versions ? with_stored_versions(o.body, stored) : o.body, stored);
    }
    look_at(now_ + 200ms);
    return std::nullopt;
  }

  // ---- pruning ----

  bool is_wanted(const Text& addon) const {
    return std::ranges::any_of(*s_.addons, [&](const ParsedAddon& a) { return addon == a.name; });
  }
  void prune() {
    for (const auto& old : s_.cluster->status.addons)
      if (!is_wanted(old.name))
        out_.addons.push_back(
            {.name = old.name, .state = api::AddonState::pending, .hash = {}, .message = {}, .objects = old.objects, .health = old.health});
    if (unread_) return;
    for (const auto& set : s_.cluster->status.control_plane.addons)
      if (!enabled(set) && (set.version_ref || set.from_channel)) by_themselves_.insert(set.name);
    const bool all_applied = !pending_ && !grown_;
    AddonPruner pruner(s_, out_.plan);
    for (auto& a : out_.addons)
      if (all_applied || full_.contains(a.name) || by_themselves_.contains(a.name))
        std::erase_if(a.objects, [&](const api::AddonObject& o) {
          return wanted_.contains(id_of(o)) ? !is_wanted(a.name) : pruner.is_gone(a, o);  // a namespace may be another add-on's, too
        });
    std::erase_if(out_.addons, [&](const api::AddonStatus& a) {
      return a.objects.empty() && (all_applied || by_themselves_.contains(a.name)) && !is_wanted(a.name);
    });
  }
  void look_at(MonoTime when) { look_again_after(out_.plan, when - now_); }

  const AddonsSnapshot& s_;
  const reconcile::Memory& memory_;
  MonoTime now_;
  std::string connection_, uid_;
  AddonsPlan out_;
  std::set<std::string> wanted_;
  std::set<Text> full_;           // add-ons whose lists in the status have no place for another object
  std::set<Text> by_themselves_;  // those with AddonVersions that are applied or disabled: their pruning waits for no other
  MonoTime workloads_changed_{};
  std::size_t owner_checks_ = 0;
  bool unread_ = false;  // the objects of some add-on are unknown
  bool pending_ = false, grown_ = false;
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

Text package_of(const api::Cluster& cluster) {
  const auto& now = cluster.status.control_plane.package_version;
  if (now.empty() || (cluster.spec.package_version && cluster.spec.package_version->name == now)) return now;
  const auto& history = cluster.status.history;
  const auto last =
      std::find_if(history.rbegin(), history.rend(), [](const api::Release& r) { return r.result == api::ReleaseResult::complete; });
  return last == history.rend() ? now : last->package_version;
}

bool has_no_ready_machine(const api::Cluster& cluster) {
  const auto& machines = cluster.status.machines;
  return machines && machines->replicas > 0 && machines->ready_replicas == 0;
}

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
