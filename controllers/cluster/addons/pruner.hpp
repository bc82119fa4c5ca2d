// Deletes the objects that no add-on has any more (plan.hpp says when), and names objects for the plan and for the runtime. Pure.
#pragma once
#include "controllers/cluster/addons/snapshot.hpp"

namespace endstate::addons {

std::string id_of(const api::AddonObject& object);  // as WantedObject::id()
// The beginning of the marks of its writes. An object without a namespace has `default` here, because the manifest and the status may
// differ in that.
std::string mark_of_object(const api::Cluster& cluster, std::string_view group, std::string_view kind, std::string_view space,
                           std::string_view name);
void look_again_after(reconcile::Plan& plan, std::chrono::nanoseconds time);  // at least 200 ms

class AddonPruner {
 public:
  AddonPruner(const AddonsSnapshot& s, reconcile::Plan& plan);

  // Returns whether an object can be removed from the status: it was deleted, or it must stay, or it has another owner now. Otherwise it is
  // deleted.
  bool is_gone(const api::AddonStatus& a, const api::AddonObject& o);

 private:
  const reconcile::Kind* kind_of(const api::AddonObject& o) const;
  void remove(const api::AddonObject& o, const reconcile::Kind& kind, const std::string& uid);

  const AddonsSnapshot& s_;
  reconcile::Plan& plan_;
  const std::string connection_;
  std::size_t asked_ = 0;
};

}  // namespace endstate::addons
