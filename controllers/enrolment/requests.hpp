// Plans the answers to the certificate requests of one host. This part gathers the facts about the host, and asks its cluster for those
// that are missing; rules.hpp judges each request by them. Pure.
#pragma once
#include <cstdint>
#include <string>

#include "controllers/enrolment/draft.hpp"
#include "controllers/enrolment/input.hpp"

namespace endstate::enrolment {

// Adds the answers and the queries to `out`. `identity` is the number of the host's last enrolment, or 0 if it has none.
void plan_requests(const EnrolmentInput& in, std::int64_t identity, WallTime now, EnrolmentDraft& out);

// Returns whether an agent of this host has already been let into the business cluster.
bool has_reported(const EnrolmentInput& in);
// Says why that cluster lets no new agent in. Returns "" if it does.
std::string not_isolated(const EnrolmentInput& in);
// Returns whether the one-time token in that Secret can be used now. `secret` is null if there is none.
bool is_valid(const reconcile::Secret* secret, WallTime now);

}  // namespace endstate::enrolment
