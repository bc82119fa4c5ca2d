// Has every object of some resources in a cluster written again, so that it is stored with the present key. Pure.
//
// An empty patch does that: the API server writes an object that it has read with another key, although nothing changes
// (k8s.io/apiserver storage/etcd3, GuaranteedUpdate). The objects take turns by resource, namespace and name, so the progress is one name,
// and it passes an object only when that was written or is gone. Of the lists only the names are kept.
#pragma once
#include <string>
#include <vector>

#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

inline constexpr std::string_view all_rewritten = "all";

struct RewritePlan {
  std::string progress;  // "RESOURCE/NAMESPACE/NAME", or all_rewritten
  std::vector<reconcile::Query> queries{};
  std::vector<reconcile::Action> actions{};
  std::string failure{};
};
// `progress` is that of the last pass; empty: the pass is the first.
RewritePlan plan_rewrite(const HostedInput& input, const EncryptionState& state, std::string_view progress);

RewriteFacts read_rewrite(const reconcile::Memory& memory);
bool is_rewrite(const reconcile::Outcome& failure);

}  // namespace endstate::cluster
