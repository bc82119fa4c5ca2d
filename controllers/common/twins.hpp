// Hosts with the same address and network are twins: they stand for one server, in whichever namespaces they are. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate {

// Returns a text that twins have in common.
std::string server_at(std::string_view address, std::string_view network);
inline std::string server_of(const v1alpha1::Host& h) { return server_at(h.spec.address, h.spec.network); }

// Returns the Hosts of that server, with the given one.
std::vector<reconcile::Ref<v1alpha1::Host>> hosts_of_server(const reconcile::View& view, const v1alpha1::Host& host);

// Returns whether a Machine uses the Host, or an agent has proved that there is a server behind it.
bool is_established(const v1alpha1::Host& host);
// Returns the twin because of which the Host may neither enrol nor be claimed, or null. Whoever may write Hosts in one namespace can give
// them any address and any status, so no twin counts against an established Host. Against one that was set Ready by hand, a twin from
// another tenant's namespace counts as soon as it is established.
reconcile::Ref<v1alpha1::Host> prevailing_twin(const v1alpha1::Host& host, const std::vector<reconcile::Ref<v1alpha1::Host>>& twins);
// For a message to the readers of `host`, who may not learn what other namespaces have.
std::string twin_for_readers_of(const v1alpha1::Host& host, const v1alpha1::Host& twin);

// Returns the condition Enrolled if it says that the Host has such a twin, else null.
const reconcile::Condition* duplicate_mark(const v1alpha1::Host& host);

}  // namespace endstate
