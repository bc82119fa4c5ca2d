// Finds what is installed with the plugin: the agent's bundle (hack/agent_bundle.sh), the image, and the programs that it runs.
#pragma once
#include "reconcile/base/result.hpp"
#include "src/kubectl/ssh/script.hpp"

namespace endstate::kubectl {

// Reads --agent, or else the bundle that is installed with this program for --arch. With --agent-sha256, no file is needed.
reconcile::Result<AgentBundle> load_agent_bundle(const SetupArgs& args);

// Returns the path of endstate's image as an archive: `given`, or the one that is installed with this plugin.
reconcile::Result<std::string> find_image_archive(const std::string& given, std::string_view arch);

std::string_view own_architecture();  // a GOARCH

}  // namespace endstate::kubectl
