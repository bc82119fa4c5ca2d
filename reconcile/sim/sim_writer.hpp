// SimWriter is the half of SimApi that writes: it decides how a create, an update, a patch, an apply, a remove or an eviction changes an
// object, and what is refused. SimStorage stores the result (sim_storage.hpp).
//
// Private to SimApi, which says what behaves as in Kubernetes (sim_api.hpp).
#pragma once
#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "reconcile/sim/sim_options.hpp"
#include "reconcile/sim/sim_storage.hpp"

namespace reconcile {

// Returns whether the write is admitted or refused as always, but nothing is stored.
inline bool is_dry_run(const Call& call) { return call.query.find("dryRun=All") != std::string::npos; }

class SimWriter {
 public:
  using Admit = std::function<std::optional<Error>(const Call& call, const std::string& object)>;
  using Evict = std::function<std::optional<Error>(const std::string& pod)>;

  // `admit` and `evict` are SimApi's: references, because a test may set them at any time.
  SimWriter(SimWorld& world, SimStorage& storage, const SimApiOptions& options, const Admit& admit, const Evict& evict)
      : world_(world), storage_(storage), options_(options), admit_(admit), evict_(evict) {}

  Result<std::string> write(const Call& call);  // all verbs except get, list and watch; returns the body of the reply

 private:
  using Shelf = SimStorage::Shelf;
  using ObjectKey = SimStorage::ObjectKey;

  Result<std::string> create(const Call& call);
  Result<std::string> evict(const Call& call);
  Result<std::string> change(const Call& call);
  Result<std::string> store_change(const Call& call, Shelf& shelf, const ObjectKey& key, nlohmann::json after);
  Result<std::string> apply(const Call& call, Shelf& shelf, const ObjectKey& key, nlohmann::json wanted);
  Result<std::string> destroy(const Call& call);
  bool has_status(const Resource& resource) const { return !options_.without_status.contains(resource.plural); }
  std::optional<Error> settle(const Call& call, const nlohmann::json& before, nlohmann::json& after) const;
  std::optional<Error> admitted(const Call& call, const nlohmann::json& object) const;
  nlohmann::json intent(const Call& call, nlohmann::json wanted) const;

  SimWorld& world_;
  SimStorage& storage_;
  const SimApiOptions& options_;
  const Admit& admit_;
  const Evict& evict_;
  std::uint64_t uids_ = 0;
};

}  // namespace reconcile
