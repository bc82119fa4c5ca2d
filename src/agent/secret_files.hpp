// SecretFiles reads the copy of the Secrets that this host's packages refer to (apis/v1alpha1/secret_files.hpp). They stay in memory, and
// reach the disk only as the files of these packages. To be used on the Env's thread only.
#pragma once
#include <functional>
#include <memory>
#include <set>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/base/env.hpp"
#include "src/agent/state/target.hpp"

namespace endstate::agent {

class SecretFiles {
 public:
  SecretFiles(reconcile::Env& env, Text host_uid, std::function<void()> arrived)
      : env_(env), host_uid_(std::move(host_uid)), arrived_(std::move(arrived)) {}

  void follow(const api::HostAssignmentSpec& spec);  // asks until it has all that this needs, and forgets the rest
  std::shared_ptr<const SecretContents> contents() const { return contents_; }

 private:
  void ask();
  void take(std::string_view secret);

  reconcile::Env& env_;
  Text host_uid_;
  std::function<void()> arrived_;
  std::set<std::string> wanted_;
  std::shared_ptr<const SecretContents> contents_ = std::make_shared<SecretContents>();
  int tries_ = 0;
  reconcile::Handle call_, timer_;
};

}  // namespace endstate::agent
