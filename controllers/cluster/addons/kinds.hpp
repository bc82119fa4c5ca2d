// Finds the URL of a kind's objects. Kubernetes' own kinds are built in. Others are known from their CRDs, or queried from the cluster.
#pragma once
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "reconcile/kube/kind.hpp"

namespace endstate::addons {

struct GroupKind {
  std::string group, kind;
  friend auto operator<=>(const GroupKind&, const GroupKind&) = default;
};
struct KindLocation {  // where the API has the objects of a kind
  std::string plural;
  bool namespaced = true;
};
std::optional<KindLocation> builtin_place(std::string_view group, std::string_view kind);  // nullopt: not one of Kubernetes' own kinds

inline constexpr std::size_t max_kinds = 512;  // of all add-ons; the number is limited because kinds are never removed

// Contains kinds without a C++ type, whose objects are only written. Writes, logs and metrics refer to a kind by its address, so this
// object must live as long as the program. May be used on any thread.
class Kinds {
 public:
  Kinds() = default;
  Kinds(const Kinds&) = delete;
  Kinds& operator=(const Kinds&) = delete;
  // Returns null if there are too many kinds.
  const reconcile::Kind* get(std::string_view group, std::string_view version, std::string_view kind, const KindLocation& place);

 private:
  struct Entry {
    std::string group, version, plural, kind;
    reconcile::Resource resource;
    reconcile::Kind described;
  };
  std::mutex mutex_;
  std::deque<Entry> entries_;  // never moved
  std::map<std::string, const Entry*, std::less<>> by_name_;
};

}  // namespace endstate::addons
