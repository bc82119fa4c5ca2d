// Reads the flags of `create cluster` whose values have a syntax of their own, or name a file.
#pragma once
#include "reconcile/base/result.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/args/cluster_args.hpp"
#include "src/kubectl/objects/own_addons.hpp"

namespace endstate::kubectl {

using MakeAddons = reconcile::Result<OwnAddons> (*)(const CreateClusterArgs& args);

struct ClusterRequest {
  CreateClusterArgs args;
  std::string name_space;
  // As in the objects; null if the flags don't give them.
  Json endpoint{}, host_selector{}, addons{};
  std::string authentication{};  // the configuration for the issuer of the flags; empty: they name none
  std::vector<Json> addon_versions{};
};

// Returns Code::invalid with a line for each wrong flag.
reconcile::Result<ClusterRequest> read_cluster_request(const CreateClusterArgs& args, const std::string& name_space);

// Returns a LabelSelector for a text in the syntax of kubectl's -l: a=b, a==b, a!=b, a in (b,c), a notin (b,c), a, !a.
reconcile::Result<Json> read_label_selector(std::string_view text);

bool is_switched_off(const Json& cluster_addons, std::string_view addon);

}  // namespace endstate::kubectl
