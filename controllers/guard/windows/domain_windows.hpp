// DomainWindows counts the operations that were started in windows of scope FailureDomain. A big cluster has some hundred domains, so the
// buckets are coarser (a 12th of the window; buckets.hpp explains the effect), and they are stored packed: for each limit and duration one
// string with the counts of all domains, and one table with the domains' names. Pure.
//
//   counts of a window  for each domain with counts: the number of domains skipped since the last one, a bit mask of its non-empty buckets,
//                       and the count of each of those; all of them as LEB128 numbers (seven bits per byte), in base64
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/windows/buckets.hpp"

namespace endstate::guard {

inline constexpr std::int64_t domain_parts = 12;       // buckets per window
inline constexpr std::size_t max_domain_rows = 3'000;  // windows times domains, per cluster
inline constexpr std::size_t max_domain_windows = 64;  // as documented for the field

class DomainWindows {
 public:
  // Converts windows that an older version stored separately (LedgerWindow::domain), and removes them from `ledger`.
  explicit DomainWindows(v1alpha1::GuardLedgerStatus& ledger);

  std::int64_t used(const reconcile::Text& budget, const reconcile::Text& limit, std::chrono::seconds duration,
                    const reconcile::Text& domain, reconcile::WallTime now) const;
  std::int64_t fullest(const reconcile::Text& budget, const reconcile::Text& limit, std::chrono::seconds duration,
                       reconcile::WallTime now) const;  // the highest count of all domains
  // Returns the latest time at which the oldest counted operation can have started, or nullopt if there is none.
  std::optional<reconcile::WallTime> oldest(const reconcile::Text& budget, const reconcile::Text& limit, std::chrono::seconds duration,
                                            const reconcile::Text& domain) const;
  // Returns false if there is no room for another window or domain.
  bool add(const reconcile::Text& budget, const reconcile::Text& limit, std::chrono::seconds duration, const reconcile::Text& domain,
           reconcile::WallTime at, std::int64_t times);
  bool has(const reconcile::Text& budget, const reconcile::Text& limit, std::chrono::seconds duration) const {
    return windows_.contains({budget, limit, duration.count()});
  }
  // Returns the buckets of the longest window of that limit, each with its domain.
  std::vector<std::pair<reconcile::Text, v1alpha1::LedgerBucket>> longest(const reconcile::Text& budget,
                                                                          const reconcile::Text& limit) const;
  // Reverts an add() in all windows of that limit.
  void take_back(const reconcile::Text& budget, const reconcile::Text& limit, const reconcile::Text& domain, reconcile::WallTime at);
  // Removes windows that are no longer used, and domains that no longer exist.
  void keep(
      const std::function<bool(const reconcile::Text& budget, const reconcile::Text& limit, std::chrono::seconds duration)>& is_asked_for,
      const std::function<bool(const reconcile::Text& domain)>& is_there);
  bool pull_back(reconcile::WallTime now);
  void drop_old(reconcile::WallTime now);
  void clear() { windows_.clear(); }
  void store(v1alpha1::GuardLedgerStatus& ledger) const;

 private:
  using Buckets = std::vector<v1alpha1::LedgerBucket>;
  using Name = std::tuple<reconcile::Text, reconcile::Text, std::int64_t>;  // budget, limit, seconds
  using Rows = std::unordered_map<reconcile::Text, Buckets>;                // by domain
  const Buckets* find(const reconcile::Text& budget, const reconcile::Text& limit, std::chrono::seconds duration,
                      const reconcile::Text& domain) const;
  std::size_t rows() const;
  void read(const v1alpha1::LedgerDomainWindows& window, const std::vector<reconcile::Text>& domains);

  std::map<Name, Rows> windows_;
};

}  // namespace endstate::guard
