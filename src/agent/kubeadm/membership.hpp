// Plans how a node joins its cluster, and how it is reset. Pure.
#pragma once
#include "src/agent/kubeadm/changes.hpp"
#include "src/agent/kubeadm/facts.hpp"

namespace endstate::agent::kubeadm {

// Fails for a host that must not join.
Result<bool> must_join(const NodeFacts& facts);
bool has_remains_of_attempt(const NodeFacts& facts);  // then it is reset first

struct JoinToken {
  std::string id, secret, expires;
};
Changes plan_join(const NodeFacts& facts, const JoinToken& token);
Changes plan_end_of_join(const NodeFacts& facts);

// kubeadm's own reset would delete etcd's data whether or not the member could leave. `copy` is as in etcd_data.hpp.
Result<Changes> plan_reset(const NodeFacts& facts, const std::string& copy);
Result<Changes> plan_leave(const NodeFacts& facts, const std::string& copy);

// Also for a revival.
Changes plan_shared_files(const std::vector<SharedFile>& files, bool static_pods);
std::string registration_of(const given::NodeSettings& settings, std::string_view kind, std::string_view patches,
                            const std::string& token = {});

}  // namespace endstate::agent::kubeadm
