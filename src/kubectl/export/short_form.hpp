// Makes the short form of a running Cluster, and checks it with the operator's plan. Pure.
#pragma once
#include "controllers/topology/snapshot.hpp"
#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

struct ShortForm {
  Json manifest;
  std::vector<std::string> notes{};  // what isn't as short as it could be, and why
};
// `stored` is the snapshot's Cluster as the API server has it. An error says why no form can be applied now without changing a machine.
reconcile::Result<ShortForm> short_form(const Json& stored, const topology::TopologySnapshot& s);

}  // namespace endstate::kubectl
