// The plan for a Host's credentials: one-time tokens, the hand-over when a Machine claims the Host, the certificates that it gets, and what
// it may read. Pure. docs/decisions/0010-enrolment.md describes the whole process.
//
// If no user has enrolled a Host, this plan does nothing for it, unless it is a second Host of one server.
#pragma once
#include <vector>

#include "controllers/enrolment/input.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::enrolment {

// Returns whether the Host has enrolled, or a user has requested a token for it.
bool is_managed(const api::Host& host);

reconcile::Plan plan(const EnrolmentInput& in);

// What is left in endstate-system after a Host was deleted, or was created again with another uid.
struct HostRemains {
  std::vector<Ref<reconcile::Secret>> secrets;
  std::vector<Ref<reconcile::Role>> roles;
  std::vector<Ref<reconcile::RoleBinding>> bindings;
  bool empty() const { return secrets.empty() && roles.empty() && bindings.empty(); }
};
reconcile::Plan plan_remains(const HostRemains& remains);

}  // namespace endstate::enrolment
