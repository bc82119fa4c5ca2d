// NameResolver knows the addresses of DNS names without ever waiting for them. Each look-up has a thread of its own, because getaddrinfo
// blocks and can't be cancelled.
#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "controllers/cluster/addons/kubernetes_service.hpp"
#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"

namespace endstate::addons {

inline constexpr std::chrono::seconds resolve_limit{15};  // a look-up that takes longer counts as failed until it ends
inline constexpr std::size_t max_look_ups = 16;           // at the same time; further ones wait

// Asks the system's resolver, and blocks.
reconcile::Result<std::vector<std::string>> system_addresses(const std::string& name);

class NameResolver {
 public:
  using LookUp = std::function<reconcile::Result<std::vector<std::string>>(const std::string& name)>;
  // `look_up` is called on other threads, possibly after this object is gone. Copies of a resolver share what they know.
  explicit NameResolver(LookUp look_up = system_addresses);
  // Returns what is known, and starts a look-up if the last one began resolve_period ago.
  NameAnswer operator()(const std::string& name, reconcile::MonoTime now) const;

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
};

}  // namespace endstate::addons
