// Says whether a restore may begin, and whether its nodes are back. Pure.
#pragma once
#include <string>

#include "controllers/restore/snapshot.hpp"

namespace endstate::restore {

// Returns why this restore can't be carried out, from what is known without its file; or "".
std::string why_refused(const RestoreSnapshot& s);
std::string target_of(const RestoreSnapshot& s);  // empty: it isn't clear
const v1alpha1::EtcdSnapshot* named_snapshot(const RestoreSnapshot& s);

// Returns what the control plane lacks for a restore, as in a new meta cluster that is still making its objects; or "".
std::string what_is_missing(const RestoreSnapshot& s);
// Returns why the cluster's API server can't take data that this version of Kubernetes has written, or "".
std::string why_unreadable(const RestoreSnapshot& s, std::string_view written_by);

// Of the nodes that were alive when the data was saved.
struct NodesBack {
  std::size_t back = 0, expected = 0;
  bool is_enough() const { return back * 10 >= expected * 9; }
};
NodesBack count_nodes(const std::vector<reconcile::WallTime>& leases, const v1alpha1::ClusterRestore& restore);

}  // namespace endstate::restore
