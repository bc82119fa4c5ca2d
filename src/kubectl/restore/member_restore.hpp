// Restores the etcd of a control plane on machines. There may be no API to work through, so it goes by ssh. All members have the restored
// data beside their own before the first one is stopped.
#pragma once
#include <set>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/kubeadm_node.hpp"
#include "src/kubectl/client/session.hpp"
#include "src/kubectl/input/temporary_folder.hpp"
#include "src/kubectl/objects/member_keys.hpp"
#include "src/kubectl/ssh/remote.hpp"

namespace endstate::kubectl {

// None but run() changes anything.
class MemberRestore {
 public:
  MemberRestore(const Session& s, const RestoreClusterArgs& args, const v1alpha1::Cluster& cluster, std::vector<RemoteJob> members);

  Result<void> fetch();  // to this machine
  const MemberKeys& keys() const { return keys_; }
  std::string snapshot() const;  // its path

  Result<void> compare();  // the backup with the members
  // Returns where they keep their former data.
  Result<std::string> run();

  // Starts a step of the agent on each (src/agent/kubeadm/steps.hpp).
  Result<std::vector<RemoteJob>> on_members(const char* step, const std::string& doing, const v1alpha1::kubeadm::RestoreRequest& request);

 private:
  const Session& s_;
  const RestoreClusterArgs& args_;
  const v1alpha1::Cluster& cluster_;
  SetupArgs ssh_;
  const std::vector<RemoteJob> members_;
  MemberKeys keys_{""};
  std::string encryption_;  // of the backup
  TemporaryFolder folder_;
  v1alpha1::kubeadm::RestoreRequest request_;
  std::map<std::string, std::string> archs_;  // of the members whose architecture isn't this machine's
};

// Returns the name of a key among `used` that the backup's EncryptionConfiguration has, and the member's lacks; or "". Pure.
std::string missing_key(const std::set<std::string>& used, const std::string& of_backup, const std::string& of_member);

}  // namespace endstate::kubectl
