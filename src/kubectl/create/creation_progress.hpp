// Says how far a new cluster is, from the status of its objects. Pure.
#pragma once
#include <map>

#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

struct CreationProgress {
  bool control_plane_ready = false, workers_ready = false;
  std::map<std::string, std::string> lines;  // what ("control plane", "host h1") -> its state
  std::vector<std::string> stalled;          // what needs a person, each with its page in the runbook
  bool waits_for_balancer = false;
};

// `set` is null until the operator has made it.
CreationProgress creation_progress(const Json& cluster, const Json& set, const std::vector<Json>& machines);

}  // namespace endstate::kubectl
