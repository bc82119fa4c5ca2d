// HostedNetwork: whom Hosted control planes may call, how they may be exposed, and who may read their metrics. The operator's flags, for
// all Clusters. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace endstate::cluster {

// Ranges are "CIDR" or "CIDR,EXCEPT,...": a range without the ranges after it, which must lie inside it.
struct HostedNetwork {
  std::vector<std::string> egress;  // what API servers may call, on any port, besides etcd and kubelets: webhooks, issuers of tokens
  std::vector<std::string> hosts;   // where they find kubelets (port 10250); empty: anywhere
  std::string metrics_from;         // who may read etcd's metrics: a JSON list of NetworkPolicyPeers; empty: no one
  std::vector<std::string> exposure_types{"LoadBalancer", "NodePort"};  // that Clusters may use; "None" stands for an empty list
  std::vector<std::string> exposure_annotations{};                      // keys that they may set; a prefix ends with * or /
};

// Splits "CIDR,EXCEPT,...".
struct RangeParts {
  std::string cidr;
  std::vector<std::string> except;
};
RangeParts split_range(const std::string& range);

bool allows_annotation(const HostedNetwork& network, std::string_view key);

// What is wrong with the flags, for people; empty: nothing.
std::string refusal(const HostedNetwork& network);

}  // namespace endstate::cluster
