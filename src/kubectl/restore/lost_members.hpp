// Puts a revived server into the place of a control plane's lost members, in the meta cluster and in their own.
#pragma once
#include "apis/v1alpha1/cluster.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

struct RevivedServer {
  std::string host, node, address;  // the names of its Host and its Node
  reconcile::WallTime time{};       // members that are older are lost
  bool has_agent = false;
};

// Their own deletion would wait for hosts that are gone, and for the quorum rule. Their Hosts go into maintenance.
Result<void> forget_lost_members(const Session& s, Client& there, const v1alpha1::Cluster& cluster, const RevivedServer& server);
// Reserves the Host for the set, which then takes over the Node. A Host of an earlier installation is created again.
Result<void> offer_server(const Session& s, Client& there, const v1alpha1::Cluster& cluster, const RevivedServer& server);

}  // namespace endstate::kubectl
