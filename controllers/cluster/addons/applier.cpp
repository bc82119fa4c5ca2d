#include "controllers/cluster/addons/applier.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/addons/ownership.hpp"
#include "controllers/cluster/addons/shared_fields.hpp"
#include "controllers/cluster/addons/workloads.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::addons {
namespace {

using reconcile::MonoTime, reconcile::Text;
using namespace std::chrono_literals;

constexpr std::size_t max_owner_checks = 48;  // in one pass

class ManifestApplier {
 public:
  ManifestApplier(AddonPass& pass, const ParsedAddon& addon, api::AddonStatus& status)
      : pass_(pass), addon_(addon), status_(status), helm_ran_(pass.done(pass.mark_of_helm(status.name))) {}

  AppliedSoFar run(bool is_reported) {
    if (const auto conflict = status_.rollout ? pass_.conflict_in(addon_.objects, status_) : ""; !conflict.empty())
      note_failure(status_, conflict);
    else if (!claim())
      note_wait(status_);
    else
      apply(is_reported);
    return out_;
  }

 private:
  std::string mark_of_all(const WantedObject& o) const { return pass_.mark_of(o.group, o.kind, o.name_space, o.name); }
  // Returns when this version of the object was applied, or nullopt if it wasn't, or if it was replaced or pruned after that.
  // Each rollout applies all its objects, because somebody may have deleted one since the last.
  std::optional<MonoTime> applied(const WantedObject& o, bool is_own = true) const {
    const auto all = mark_of_all(o);
    const auto& done = pass_.memory.done;
    auto newest = done.end();
    for (auto it = done.lower_bound(all); it != done.end() && it->first.starts_with(all); ++it)
      if (newest == done.end() || it->second > newest->second) newest = it;
    if (newest == done.end() || !newest->first.starts_with(all + o.hash + (is_own ? occasion_ : "")) || newest->second < helm_ran_)
      return std::nullopt;
    return newest->second;
  }
  std::string failure(const WantedObject& o, const reconcile::Kind& place) const {
    const auto is_apply = [&](const auto& f) { return f.verb == reconcile::Verb::apply && f.key == key(o, place); };
    return std::ranges::any_of(pass_.memory.failures, is_apply) ? pass_.failure_of(place.resource, key(o, place)) : "";
  }
  static reconcile::Key key(const WantedObject& o, const reconcile::Kind& place) {
    return {place.resource->namespaced && o.name_space.empty() ? Text(o.home) : Text(o.name_space), o.name};
  }
  const reconcile::Fact* read(const std::string& id, const WantedObject& o, const reconcile::Kind& place, std::chrono::seconds max_age) {
    return pass_.ask(
        {.id = id, .resource = place.resource, .name_space = key(o, place).name_space.str(), .name = o.name, .max_age = max_age});
  }
  // The period differs a little between clusters, so that those created together aren't repaired together.
  std::chrono::milliseconds own_period() const {
    if (addon_.name == api::builtin_addon && has_no_ready_machine(*pass_.s.cluster)) return urgent_period;
    return period - std::chrono::seconds(std::hash<std::string>{}(pass_.s.cluster->metadata.uid.str()) % 120);
  }
  bool has_room() {
    out_.lacks_room = out_.lacks_room || !pass_.has_room(status_);
    if (out_.lacks_room)
      note_wait(status_, "for room: a cluster's add-ons may have " + std::to_string(api::max_objects_of_addons) + " objects");
    return !out_.lacks_room;
  }

  // Lists the new objects that are free, and returns whether all are listed. Those of unknown kinds are checked when they are written.
  bool claim() {
    bool all = true;
    for (const auto& o : addon_.objects) {
      if (!addon_.spares_others || o.place == nullptr || is_listed(o, status_)) continue;
      if (has_room() && is_free(o, *o.place))
        pass_.list(o, *o.place, status_);
      else
        all = false;
    }
    return all;
  }
  bool is_free(const WantedObject& o, const reconcile::Kind& place) {
    if (o.is_implied) return true;
    const auto id = "owner of " + o.id();
    const auto fact = pass_.memory.facts.find(id);
    const auto* body = fact == pass_.memory.facts.end() ? nullptr : &fact->second.body;
    const auto owner = body != nullptr && *body ? other_owner_of(**body) : "";
    if (body != nullptr && (*body ? owner.empty() : body->error().code == reconcile::Code::not_found)) {
      pass_.look_in(next_step);
      return true;
    }
    if (++checks_ > max_owner_checks / 4 && pass_.owner_checks >= max_owner_checks) return false;
    ++pass_.owner_checks;
    read(id, o, place, 10s);
    if (body == nullptr) return false;
    pass_.look_in(11s);
    note_failure(status_,
                 o.text() + (owner.empty() ? ": " + pass_.explained(body->error().message)
                                           : " belongs to " + owner + ": remove it there, or give the add-on `takeOwnership: true`"));
    return false;
  }

  void apply(bool is_reported) {
    bool all = true;
    auto phase = AddonPhase::admission;  // the first one that isn't complete
    for (const auto& o : addon_.objects)
      if (!applied(o)) phase = std::min(phase, o.phase), all = false;
    for (const auto& o : addon_.objects) {
      const auto* place = o.place != nullptr ? o.place : served_kind(o);
      if (place == nullptr) continue;
      const auto done = o.place != nullptr || is_listed(o, status_) ? applied(o) : std::nullopt;
      if (done && (is_workload(o.api_version, o.kind) || (status_.rollout && is_custom(o.group, o.kind))))
        pass_.workloads_changed = std::max(pass_.workloads_changed, *done);
      for (auto& listed : status_.objects)  // its former API version may no longer be served
        if (done && is_same(listed, o)) listed.api_version = o.api_version;
      const auto why = failure(o, *place);
      if (!why.empty() && !keeps_versions(o, *place)) note_failure(status_, o.text() + ": " + why);
      if (done && pass_.now < *done + own_period()) {
        pass_.look_in(*done + own_period() - pass_.now);
        continue;
      }
      if (o.phase > phase || !is_served(o)) continue;
      if (!addon_.spares_others || is_listed(o, status_) || is_free(o, *place)) write(o, *place);
    }
    if (all && status_.state == api::AddonState::applied)
      status_.hash = addon_.hash;
    else if (!is_reported)
      note_wait(status_);
    out_.is_complete = all;
  }
  // If a CRD in one of the add-ons defines the kind, that must have been applied a moment ago.
  bool is_served(const WantedObject& o) {
    if (!is_custom(o.group, o.kind)) return true;
    for (const auto& a : *pass_.s.addons)
      for (const auto& crd : a.objects) {
        if (crd.defines.kind != o.kind || crd.defines.group != o.group || (&a != &addon_ && defines(o))) continue;
        const auto done = applied(crd, &a == &addon_);
        if (done && pass_.now < *done + settles) pass_.look_in(*done + settles - pass_.now);
        return done ? pass_.now >= *done + settles : &a != &addon_ && status_.rollout.has_value();
      }
    return true;
  }
  bool defines(const WantedObject& o) const { return std::ranges::count(addon_.objects, o.group_kind(), &WantedObject::defines) > 0; }
  // For a kind that no CRD in the add-ons defines. Returns null if the cluster doesn't know it (yet).
  const reconcile::Kind* served_kind(const WantedObject& o) {
    const auto place = pass_.place_of(o);
    if (place.kind != nullptr && !place.kind->resource->namespaced && !o.name_space.empty()) {
      note_failure(status_, o.text() + ": a " + o.kind + " has no namespace: leave it out");
      return nullptr;
    }
    if (place.kind == nullptr && place.is_answered) {
      note_failure(status_, o.text() + ": the cluster knows no " + o.kind + " of " + o.api_version + ": its CRD must be there first");
      pass_.look_in(6s);
    }
    return place.kind;
  }
  void write(const WantedObject& o, const reconcile::Kind& place) {
    const bool there = is_listed(o, status_);
    if (!there && !has_room()) return;
    const bool has_failed = !failure(o, place).empty(), keeps = keeps_versions(o, place);
    // Objects that are refused again and again leave room for the other add-ons.
    if (pass_.plan.actions.size() >= max_actions && ++writes_ > max_actions / 16) return pass_.look_in(next_step);
    if (!has_all_fields(o, place)) return;
    const auto body = (there && (keeps || may_be_shared(o))) || sets_pod_security(o) ? own_part(o, place, keeps) : std::optional(o.body);
    if (!body) return;
    if (!there) pass_.list(o, place, status_);
    pass_.plan.actions.push_back({.operation = reconcile::write::Apply{reconcile::Value::raw(*body)},
                                  .kind = &place,
                                  .cluster = pass_.connection,
                                  .name_space = key(o, place).name_space,
                                  .name = o.name,
                                  .why = "an add-on of its package",
                                  .mark = mark_of_all(o) + o.hash + occasion_});
    // After a success the next phase may begin. After an error the runtime's backoff repeats the write first, and then this does.
    pass_.look_in(has_failed ? 30s : next_step);
  }

  // Takes over what a former installer has set, so that the apply removes what this version lacks. What may hold a user's data keeps
  // its fields: a Secret, and a ConfigMap that the version leaves empty.
  bool has_all_fields(const WantedObject& o, const reconcile::Kind& place) {
    if (holds_data(o.kind) || o.kind == "Secret" || (o.kind == "ConfigMap" && o.keys.empty())) return true;
    if (!addon_.takes_over || status_.rollout->result == api::AddonResult::complete || applied(o)) return true;
    const auto mark = pass_.mark_of("fields " + o.group, o.kind, o.name_space, o.name) + occasion_;
    if (pass_.done(mark)) return true;
    pass_.look_in(next_step);
    const auto* fact = ++field_checks_ > max_owner_checks / 2 ? nullptr : read("managers of " + o.id(), o, place, 2s);
    if (fact == nullptr) return false;
    if (!fact->body) {
      const bool is_absent = fact->body.error().code == reconcile::Code::not_found;
      if (!is_absent) note_failure(status_, o.text() + ": " + pass_.explained(fact->body.error().message));
      return is_absent;
    }
    const auto managers = with_fields_of_installers(*fact->body);
    if (managers.empty()) return true;
    const bool has_raced = std::ranges::any_of(pass_.memory.failures, [&](const auto& f) {
      return f.error.code == reconcile::Code::conflict && f.resource == place.resource && f.key == key(o, place);
    });
    if (const auto why = pass_.failure_of(place.resource, key(o, place)); !why.empty() && !has_raced)
      note_failure(status_, o.text() + ": " + why);
    const auto stored = nlohmann::json::parse(*fact->body, nullptr, false);
    reconcile::write::Patch patch;
    patch.changes.set({"metadata", "managedFields"}, reconcile::Value::raw(managers));
    pass_.write({.operation = std::move(patch),
                 .kind = &place,
                 .name_space = key(o, place).name_space,
                 .name = o.name,
                 .resource_version = reconcile::text_at(reconcile::value_at(stored, "/metadata"), "resourceVersion"),
                 .why = "its add-on takes it over",
                 .mark = mark});
    return false;
  }

  // A failed version may have added a version to a CRD, which the last good one can't take away. It must still get to its workloads.
  bool keeps_versions(const WantedObject& o, const reconcile::Kind& place) const {
    return o.kind == "CustomResourceDefinition" && pass_.is_rollback(status_) &&
           (failure(o, place).find("status.storedVersions") != std::string::npos || pass_.memory.facts.contains("versions of " + o.id()));
  }
  // Returns nothing until the object has been read. If it can't be, the apply reports why.
  std::optional<std::string> own_part(const WantedObject& o, const reconcile::Kind& place, bool keeps_versions) {
    const auto* fact = read((keeps_versions ? "versions of " : "owners of ") + o.id(), o, place, 2s);
    if (fact == nullptr || pass_.now >= fact->at + 10s) {
      pass_.look_in(next_step);
      return std::nullopt;
    }
    if (!fact->body) return o.body;
    return without_fields_of_others(keeps_versions ? with_stored_versions(o.body, *fact->body) : o.body, *fact->body);
  }

  AddonPass& pass_;
  const ParsedAddon& addon_;
  api::AddonStatus& status_;
  const std::optional<MonoTime> helm_ran_;
  const std::string occasion_ = occasion_of(status_);
  AppliedSoFar out_;
  std::size_t checks_ = 0, field_checks_ = 0, writes_ = 0;
};

}  // namespace

AppliedSoFar apply_manifests(AddonPass& pass, const ParsedAddon& addon, api::AddonStatus& status, bool is_reported) {
  return ManifestApplier(pass, addon, status).run(is_reported);
}

}  // namespace endstate::addons
