// Adapts a child to the stored object. Kubernetes refuses a whole apply if it changes an immutable field, so for such fields the stored
// values are requested again. Pure.
#pragma once
#include <optional>
#include <set>
#include <string>

#include "controllers/cluster/hosted/children/children.hpp"
#include "reconcile/plan/writes.hpp"

namespace endstate::cluster {

struct Fitted {
  ChildObject child;
  std::string lost;  // the requested change that can't be made, for people; empty: none
};
Fitted fit(const ChildObject& wanted, const reconcile::Json& there);

// Server-side apply doesn't remove what an object was created with, because the creation remains an owner of those fields. If the stored
// Service or workload has something that endstate gave it and no longer wants, this returns the patch that must come before the apply.
std::optional<reconcile::write::Operation> removal(const ChildObject& wanted, const reconcile::ObjectMeta& there,
                                                   const reconcile::Json& spec);

// A mark identifies an apply by what was sent and by the version of the object. If the apply has succeeded and the object still differs,
// another writer (such as a mutating webhook) has changed it, and the same apply would be repeated for ever without effect.
inline constexpr std::string_view child_mark = "child/";
std::string mark_of(const ChildObject& wanted, const reconcile::ObjectMeta& there);
// Adds the mark of an apply that has succeeded after those in `applied`. Only the newest mark of each object is kept: an object that went
// to another version and back must be written again, though its generation may be the same (annotations don't increase it).
void remember(std::set<std::string, std::less<>>& applied, std::string_view mark);

}  // namespace endstate::cluster
