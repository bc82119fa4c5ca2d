// What the parts of the add-ons' plan share in one pass: the plan so far, the new status.addons, and ways to ask and to write. Pure.
#pragma once
#include <span>

#include "controllers/cluster/addons/snapshot.hpp"

namespace endstate::addons {

inline constexpr std::chrono::milliseconds next_step{200};

using WantedObjects = std::span<const WantedObject>;

std::string group_of(const api::AddonObject& object);
bool is_same(const api::AddonObject& listed, const WantedObject& wanted);  // whatever their API versions
bool is_among(const api::AddonObject& listed, WantedObjects wanted);
bool is_listed(const WantedObject& wanted, const api::AddonStatus& status);
const WantedObject* counterpart(const WantedObject& object, WantedObjects others);  // null: there is none
bool is_custom(std::string_view group, std::string_view kind);                      // probably of a CRD
std::string occasion_of(const api::AddonStatus& status);                            // identifies its present rollout
void note_failure(api::AddonStatus& status, const std::string& why);                // the first one counts
void note_wait(api::AddonStatus& status, const std::string& what = {});             // unless it has failed

class AddonPass {
 public:
  explicit AddonPass(const AddonsSnapshot& snapshot);

  const AddonsSnapshot& s;
  const reconcile::Memory& memory;
  const reconcile::MonoTime now;
  const std::string connection;
  reconcile::Plan plan;
  std::vector<api::AddonStatus> addons;
  bool is_lock = false;  // the status must be stored before the actions
  reconcile::MonoTime workloads_changed{};
  std::size_t owner_checks = 0, prune_checks = 0;

  void look_in(std::chrono::nanoseconds time);  // at least next_step
  // Adds a query of the cluster. Returns null until it is answered.
  const reconcile::Fact* ask(reconcile::Query query);
  // Says whether this is the add-on's last good version, to which it returns.
  bool is_rollback(const api::AddonStatus& status) const;
  std::string explained(const std::string& refusal) const;
  // Returns why the last pass couldn't write the object, or "".
  std::string failure_of(const reconcile::Resource* resource, const reconcile::Key& key) const;

  const reconcile::Kind* kind_of(const api::AddonObject& object) const;
  struct Place {
    const reconcile::Kind* kind = nullptr;
    bool is_answered = true;  // false: the cluster hasn't said yet whether it knows the kind
  };
  Place place_of(const WantedObject& object);
  bool has_room(const api::AddonStatus& status) const;
  std::string lack_of_room(WantedObjects more, const api::AddonStatus& status) const;  // "": there is room
  void list(const WantedObject& object, const reconcile::Kind& place, api::AddonStatus& status);
  // Returns a refusal if another add-on has one of the objects that this one doesn't have yet, or "".
  std::string conflict_in(WantedObjects objects, const api::AddonStatus& status) const;

  // The beginning of the marks of an object's writes.
  std::string mark_of(std::string_view group, std::string_view kind, std::string_view space, std::string_view name) const;
  std::optional<reconcile::MonoTime> done(const std::string& mark) const;
  std::string mark_of_helm(const reconcile::Text& addon) const { return mark_of("helm", "", "", addon.view()); }
  bool write(reconcile::Action action);  // false: there are too many in this pass
  // Sends this until it has succeeded once for this `occasion`, and returns when that was. An object that doesn't exist needs none.
  std::optional<reconcile::MonoTime> once(api::AddonStatus& status, const api::AddonObject& object, reconcile::write::Operation operation,
                                          const std::string& occasion, const char* why);
};

}  // namespace endstate::addons
