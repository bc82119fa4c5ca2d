// The JSON of the console's pages (openapi.yaml). Each is a function of the part of the picture that the viewer may read, so it can't
// tell of anything else.
#pragma once
#include "controllers/model/problems.hpp"
#include "src/console/pages/reply.hpp"

namespace endstate::console {

// Answers 404 for what doesn't exist, and equally for what the viewer may not read.
Ref<ApiReply> page_of(const FleetPicture& picture, const PageAddress& address);

json backups_page(const FleetPicture& picture);   // backups.cpp
json calendar_page(const FleetPicture& picture);  // calendar.cpp
json classes_page(const FleetPicture& picture);   // classes.cpp

// problems.cpp
json attention_in(const FleetPicture& picture);  // what needs a person, the worst first
json attention_in(const FleetPicture& picture, const api::Cluster& cluster);
bool is_troubled(const FleetPicture& picture, const api::Cluster& cluster);  // by more than a risk, or a change that is held
json server_problem_json(const FleetPicture& picture, const Ref<api::Host>& host, const Ref<api::Machine>& machine);

// hosts.cpp
ApiReply hosts_page(const FleetPicture& picture, const PageAddress& address);
json host_page(const FleetPicture& picture, const Ref<api::Host>& host);

json search_page(const FleetPicture& picture, const std::string& typed);  // search.cpp

}  // namespace endstate::console
