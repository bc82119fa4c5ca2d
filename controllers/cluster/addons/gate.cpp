#include "controllers/cluster/addons/gate.hpp"

#include <algorithm>

#include "controllers/cluster/addons/workloads.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::addons {
namespace {

constexpr reconcile::Resource claims_resource{"", "v1", "persistentvolumeclaims", "PersistentVolumeClaim"};

using OwnedObjects = std::vector<const reconcile::ObjectMeta*>;

// What the garbage collector deletes with an object.
class Dependents {
 public:
  // Returns false until all is known.
  bool read(AddonPass& pass, api::AddonStatus& status) {
    bool all = read(pass, status, claims_resource, claims_);
    for (const auto& resource : workload_resources) all = read(pass, status, resource, workloads_) && all;
    return all;
  }
  bool has_workload(const api::AddonObject& o) const {
    return std::ranges::any_of(workloads_, [&](const auto* workload) { return owns(o, *workload); });
  }
  // Other custom resources aren't read, so one that owns a claim counts as a dependent of all those in its API group and namespace.
  std::string claim_uids(const api::AddonObject& o) const {
    const auto group = group_of(o) + "/";
    const bool may_own_others = is_custom(group_of(o), o.kind.view());
    const auto may_own = [&](const reconcile::ObjectMeta& meta) {
      const auto is_of_its_group = [&](const auto& owner) { return owner.kind != o.kind && owner.api_version.view().starts_with(group); };
      return owns(o, meta) || (may_own_others && (o.name_space.empty() || o.name_space == meta.name_space) &&
                               std::ranges::any_of(meta.owner_references, is_of_its_group));
    };
    const auto is_its_workload = [&](const auto& owner) {
      return std::ranges::any_of(workloads_, [&](const auto* workload) { return workload->uid == owner.uid && may_own(*workload); });
    };
    std::string out;
    for (const auto* claim : claims_)
      if (may_own(*claim) || std::ranges::any_of(claim->owner_references, is_its_workload)) out += claim->uid.view();
    return out;
  }

 private:
  static bool read(AddonPass& pass, api::AddonStatus& status, const reconcile::Resource& resource, OwnedObjects& out) {
    const auto& kind = *pass.s.kinds->get(resource.group, resource.version, resource.kind, {std::string(resource.plural)});
    const auto* fact = pass.ask({.id = "owned " + std::string(resource.plural),
                                 .resource = &resource,
                                 .max_age = std::chrono::seconds(20),
                                 .items = &kind,
                                 .keep = [&kind](const void* item) { return !kind.meta(item).owner_references.empty(); }});
    if (fact == nullptr) return false;
    if (!fact->body) note_failure(status, "what it would delete is unknown: " + pass.explained(fact->body.error().message));
    for (const auto& item : fact->items) out.push_back(&kind.meta(item.get()));
    return fact->body.has_value();
  }

  OwnedObjects claims_, workloads_;
};

bool is_listed_workload(const api::AddonObject& o) { return is_workload(o.api_version.view(), o.kind.view()); }

// A confirmation ends with a hash of the entry and of the claims that go, so one that stays in Git holds for no other loss.
bool is_confirmed(const api::ClusterAddon& settings, const std::string& loss, const std::string& claim_uids, api::AddonStatus& status) {
  constexpr std::size_t longest_loss = 384;
  const auto hash = reconcile::hash_of(revision_of(settings) + (enabled(settings) ? "" : "removal") + claim_uids);
  const reconcile::Text name = std::string(reconcile::cut(loss, longest_loss)) + " (" + hash + ")";
  if (std::ranges::contains(settings.confirm_deletion, name)) return true;
  if (!std::ranges::contains(status.unconfirmed, name)) status.unconfirmed.push_back(name);
  return false;
}

// A version that is replaced before its end may have deleted an object that the status still lists. Returns nullopt until it is known.
std::optional<bool> is_deleted(AddonPass& pass, const api::AddonObject& o) {
  const auto* kind = pass.kind_of(o);
  if (kind == nullptr) return false;
  const auto* fact = pass.ask({.id = "is deleted: " + o.api_version.str() + " " + text_of(o),
                               .resource = kind->resource,
                               .name_space = o.name_space.str(),
                               .name = o.name.str(),
                               .max_age = std::chrono::seconds(3)});
  if (fact == nullptr) return std::nullopt;
  return !fact->body && fact->body.error().code == reconcile::Code::not_found;
}

// Returns what runs the add-on's pods, if the change leaves nothing that does.
std::vector<const api::AddonObject*> last_pods(const api::AddonStatus& status, const Dependents& dependents, WantedObjects after,
                                               WantedObjects before) {
  if (std::ranges::any_of(after, &WantedObject::has_pods)) return {};
  std::vector<const api::AddonObject*> out;
  for (const auto& o : status.objects) {
    const bool remains = stays(o) || is_among(o, after), makes_workloads = dependents.has_workload(o);
    if (remains && makes_workloads) return {};
    const auto had_pods = [&](const WantedObject& x) { return x.has_pods && is_same(o, x); };
    if (remains ? std::ranges::any_of(before, had_pods) : makes_workloads || is_listed_workload(o)) out.push_back(&o);
  }
  return out;
}

// Returns false until the objects' dependents are known, and while a loss isn't confirmed.
bool may_lose(AddonPass& pass, api::AddonStatus& status, WantedObjects after, WantedObjects before) {
  const auto is_lost = [&](const api::AddonObject& o) { return !stays(o) && !is_among(o, after); };
  Dependents dependents;
  if (std::ranges::any_of(status.objects, is_lost) && !dependents.read(pass, status)) return false;
  const bool is_rollback = pass.is_rollback(status);
  const auto& settings = *in_force(*pass.s.cluster, status.name);
  bool may_lose_claims = true, may_lose_pods = true, is_known = true;
  const auto may_go = [&](const api::AddonObject& o) {
    const auto deleted = is_deleted(pass, o);
    is_known = is_known && deleted.has_value();
    return deleted.value_or(true) || is_confirmed(settings, text_of(o), dependents.claim_uids(o), status);
  };
  for (auto& o : status.objects) {
    if (!is_lost(o) || dependents.claim_uids(o).empty()) continue;
    if (is_rollback)
      o.kept = true;
    else if (!may_go(o))
      may_lose_claims = false;
  }
  if (!is_rollback && status.rollout)
    for (const auto* o : last_pods(status, dependents, after, before)) may_lose_pods = may_go(*o) && may_lose_pods;
  if (!is_known) status.unconfirmed.clear();  // a part of the list would be confirmed in vain
  if (status.unconfirmed.empty()) return is_known;
  std::string text = may_lose_pods     ? "PersistentVolumeClaims"
                     : may_lose_claims ? "all its pods"
                                       : "PersistentVolumeClaims and all its pods";
  for (const auto& name : status.unconfirmed) text += (&name == status.unconfirmed.data() ? " would go with " : ", ") + name.str();
  note_wait(status, "for a confirmation, because " + text);
  pass.look_in(workloads_period);
  return false;
}

bool needs_restart(const WantedObject& workload, WantedObjects after, std::optional<WantedObjects> before) {
  const auto is_changed = [&](const WantedObject& o) {
    const auto* old = before ? counterpart(o, *before) : nullptr;
    return old == nullptr || old->content != o.content;
  };
  if (before && is_changed(workload)) return false;  // its pods are replaced anyway
  return std::ranges::any_of(workload.reads, [&](const std::string& read) {
    const auto slash = read.find('/');
    const auto* source = counterpart(
        {.kind = read.substr(0, slash), .name_space = workload.name_space, .name = read.substr(slash + 1), .home = workload.home}, after);
    return source != nullptr && !source->content.empty() && is_changed(*source);
  });
}

}  // namespace

bool is_admitted(const api::AddonStatus& status) {
  return !status.rollout || status.rollout->admitted.value_or(false) || status.rollout->result == api::AddonResult::complete;
}

bool admit(AddonPass& pass, const ParsedAddon& addon, api::AddonStatus& status, WantedObjects after, std::optional<WantedObjects> before) {
  if (is_admitted(status)) return true;
  auto& rollout = *status.rollout;
  const auto* past = entry_named(pass.s.cluster->status.control_plane.addon_rollouts, status.name);
  const bool has_worked = before && past != nullptr && past->last_good;
  note_wait(status);
  const auto conflict = pass.conflict_in(after, status);
  if (!conflict.empty()) note_failure(status, conflict);
  if (!conflict.empty() || !may_lose(pass, status, after, has_worked ? *before : WantedObjects())) return false;
  for (auto& o : status.objects) {
    const auto wanted = std::ranges::find_if(after, [&](const WantedObject& x) { return is_same(o, x); });
    if (wanted == after.end()) continue;
    o.api_version = wanted->api_version;
    o.kept = wanted->is_kept ? std::optional(true) : std::nullopt;
    if (needs_restart(*wanted, after, before) && std::ranges::count(rollout.restarts, reconcile::Text(text_of(o))) == 0)
      rollout.restarts.emplace_back(text_of(o));
  }
  rollout.admitted = true;
  if (addon.is_irreversible) rollout.irreversible = true;
  pass.look_in(next_step);
  return false;
}

bool may_drop_values(AddonPass& pass, api::AddonStatus& status, const std::vector<std::string>& keys) {
  const auto& settings = *in_force(*pass.s.cluster, status.name);
  std::string names;
  for (const auto& key : keys)
    if (!is_confirmed(settings, "value " + key, "", status)) names += (names.empty() ? "" : ", ") + key;
  if (!names.empty()) note_wait(status, "for a confirmation, because its Helm release would lose the values " + names);
  return names.empty();
}

// It is checked once, because the claims, and with them the names of the confirmations, change while the objects go.
bool admit_removal(AddonPass& pass, api::AddonStatus& status) {
  if (!status.removal_admitted && may_lose(pass, status, {}, {})) status.removal_admitted = true;
  return status.removal_admitted.has_value();
}

void restart_readers(AddonPass& pass, api::AddonStatus& status) {
  auto& rollout = *status.rollout;
  if (rollout.result == api::AddonResult::complete) rollout.restarts.clear();
  const auto time = reconcile::format_rfc3339(rollout.start_time);
  for (const auto& o : status.objects) {
    if (rollout.restarts.empty() || std::ranges::count(rollout.restarts, reconcile::Text(text_of(o))) == 0) continue;
    reconcile::write::Patch patch;
    patch.changes.set({"spec", "template", "metadata", "annotations", "kubectl.kubernetes.io/restartedAt"}, reconcile::Text(time));
    const auto done = pass.once(status, o, std::move(patch), time, "its configuration has changed");
    pass.workloads_changed = std::max(pass.workloads_changed, done.value_or(reconcile::MonoTime()));
    if (!done) note_wait(status);
  }
}

}  // namespace endstate::addons
