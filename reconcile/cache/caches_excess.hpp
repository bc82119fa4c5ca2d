// Limits the memory that the objects of one connection can use: others control what its API server contains. Private to caches_*.cpp.
#pragma once
#include <set>

#include "reconcile/cache/caches.hpp"

namespace reconcile {

class Caches::Limiter {
 public:
  explicit Limiter(Caches& all) : all_(all) {}

  // Whatever has a limit has a pool of its own, which goes with its watches.
  std::shared_ptr<Pool> pool_for(const std::string& cluster, const Resource& resource) const;
  std::map<std::string, CacheUsage, std::less<>> usage() const;
  // Also called while a list is being received, so that a list without an end is cut off.
  void check(const std::string& cluster);
  // Returns true if the connection is cut off. `what` is then watched with its other kinds, when it is tried again.
  bool postpones(const std::string& cluster, const Watched& what);
  void forget(const std::string& cluster);

 private:
  struct CutOff {
    std::vector<Watched> what;
    Handle timer;  // of the next try
  };

  bool is_open_to_hosts(const Resource& resource) const;
  void check_open_kinds();
  void warn_of(const std::string& cluster, const CacheUsage& usage);
  void cut_off(const std::string& cluster, const std::string& why);

  Caches& all_;
  std::map<std::string, CutOff, std::less<>> cut_off_;  // connections that exceeded a limit
  std::set<std::string, std::less<>> warned_;           // connections that are near one
  std::map<const Kind*, Handle> resting_;               // kinds of the meta cluster that exceeded a limit, with the timer of the next try
};

}  // namespace reconcile
