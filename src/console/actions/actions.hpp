// Carries out actions. Each one is a command of the plugin, run in this process with the viewer's credentials: so it decides the same, and
// RBAC, admission policies and the audit log apply to the viewer.
#pragma once
#include "src/console/model/viewers.hpp"
#include "src/console/pages/reply.hpp"

namespace endstate::console {

// Changes nothing. The reply has a digest of what the action would do.
ApiReply preview_action(Viewer& viewer, const json& request);
// If the request has a digest, and the action would now do something else, it answers 409 with the new preview.
ApiReply run_action(Viewer& viewer, const json& request);
// Returns which rights of actions the viewer has in a namespace.
ApiReply rights_of(Viewer& viewer, const std::string& name_space);

}  // namespace endstate::console
