// MemberWatch reports whether the member of a kubeadm control plane on this host works: the condition MemberHealthy. etcd's /health makes
// a linearizable read, so it also fails without a quorum. A host without etcd's static pod has no such condition.
#pragma once
#include <optional>

#include "apis/v1alpha1/common.hpp"
#include "reconcile/base/time.hpp"
#include "src/agent/host/host.hpp"

namespace endstate::agent {

class MemberWatch {
 public:
  explicit MemberWatch(HostSystem& host) : host_(host) {}

  // After one failure the condition is Unknown, after two False. `has_changed`: the agent has worked on the host since the last look.
  const std::optional<v1alpha1::Condition>& look(reconcile::MonoTime now, bool has_changed);

 private:
  std::string trouble(const std::string& etcd_manifest);

  HostSystem& host_;
  std::optional<reconcile::MonoTime> looked_;
  std::optional<v1alpha1::Condition> condition_;
};

}  // namespace endstate::agent
