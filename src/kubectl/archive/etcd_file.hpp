// Reads a snapshot of etcd, or a stopped member's database, without etcd. Both are files of bbolt, whose bucket "key" has each revision
// of each key (go.etcd.io/bbolt/internal/common, and server/storage/mvcc of etcd).
#pragma once
#include <functional>
#include <string>
#include <string_view>

#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

class EtcdFile {
 public:
  explicit EtcdFile(const std::string& path);
  EtcdFile(const EtcdFile&) = delete;
  EtcdFile& operator=(const EtcdFile&) = delete;
  ~EtcdFile();

  // Returns the revision to which `etcdutl snapshot restore --bump-revision` adds.
  reconcile::Result<std::int64_t> revision() const;
  // Calls `take` with the newest value of each key that exists. The texts live as long as this object.
  reconcile::Result<void> each_value(const std::function<void(std::string_view key, std::string_view value)>& take) const;
  // Returns an entry of a ConfigMap of Kubernetes. Fails if it is missing or encrypted.
  reconcile::Result<std::string> config_map_entry(const std::string& name_space, const std::string& name, std::string_view key) const;

 private:
  std::string_view bytes_;  // mapped; empty if the file can't be read
};

}  // namespace endstate::kubectl
