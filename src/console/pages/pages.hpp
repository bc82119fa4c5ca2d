// The JSON of the console's pages (openapi.yaml). Each is a function of the part of the picture that the viewer may read, so it can't
// tell of anything else.
#pragma once
#include "src/console/pages/reply.hpp"

namespace endstate::console {

// Answers 404 for what doesn't exist, and equally for what the viewer may not read.
Ref<ApiReply> page_of(const FleetPicture& picture, const PageAddress& address);

json attention_in(const FleetPicture& picture);                                // attention.cpp: what needs a person, the worst first
ApiReply hosts_page(const FleetPicture& picture, const PageAddress& address);  // hosts.cpp
json calendar_page(const FleetPicture& picture);                               // calendar.cpp

std::string_view state_of(const api::Host& host);
// For a Host in maintenance: why nobody may switch it off yet. Else "".
std::string why_not_ready_for_work(const FleetPicture& p, const api::Host& h);

// Returns when the cluster was last seen, or nullopt if it is in sight or was never connected.
std::optional<WallTime> out_of_sight_since(const api::Cluster& cluster);

}  // namespace endstate::console
