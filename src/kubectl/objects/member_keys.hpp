// The keys of a control plane on machines. Its members get them from one Secret, whose key `keys` has lines "MODE PATH BASE64". Pure.
#pragma once
#include <map>
#include <string>

#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

inline bool is_on_machines(const Json& cluster) { return dig_text(cluster, "spec.controlPlane.type") == "Machines"; }

class MemberKeys {
 public:
  explicit MemberKeys(std::string_view lines);
  static MemberKeys of_secret(const Json& secret);
  static MemberKeys among(const std::vector<Json>& objects);  // of the first Secret that has them

  std::string pki(std::string_view name) const;                               // like "etcd/ca.key"; empty: there is none
  std::string encryption() const;                                             // the EncryptionConfiguration that kubeadm names; the same
  const std::map<std::string, std::string>& files() const { return files_; }  // by their paths
  const std::string& lines() const { return lines_; }

 private:
  std::string lines_;
  std::map<std::string, std::string> files_;
};

// Returns the EncryptionConfiguration that opens a backup of either type, from its objects. Empty: it has none.
std::string encryption_config_among(const std::vector<Json>& objects);

}  // namespace endstate::kubectl
