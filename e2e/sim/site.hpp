// Site is the simulated world: API servers, two replicas of the real operator, the fleet's hosts, and a Prometheus. It has no will of its
// own: director.hpp makes things happen in it.
#pragma once
#include <array>
#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>

#include "controllers/package/adding.hpp"
#include "e2e/sim/blindfold.hpp"
#include "e2e/sim/bmcs.hpp"
#include "e2e/sim/story.hpp"
#include "reconcile/sim/sim_fence.hpp"
#include "src/fleet/fleet.hpp"

namespace endstate::sim {

inline constexpr std::string_view the_namespace = "default", the_cluster = "blue", the_set = "web", the_policy = "default",
                                  the_budget = "fleet";
inline constexpr std::string_view neighbours[] = {"amber", "azure", "coral", "cyan"};  // Hosted Clusters without machines

// Faults of the operators' surroundings. Each counts the steps that cause it now.
struct Troubles {
  int lossy = 0, out_of_sight = 0, api_down = 0, prometheus_down = 0, pods_protected = 0;
  std::map<std::string, int> unseen{};  // out_of_sight for one of several clusters, by its name
};

class Site {
 public:
  Site(const Story& story, const Blindfold* blindfold, reconcile::Log log);
  const Blindfold* blindfold() const { return blindfold_; }  // null: the operator reads the truth
  ~Site();
  Site(const Site&) = delete;
  Site& operator=(const Site&) = delete;

  reconcile::SimWorld world;
  reconcile::SimApi meta{
      world,
      {.history = 300,
       .without_status = {"configmaps", "secrets", "leases", "controllerrevisions", "events", "serviceaccounts", "fences"}}};
  reconcile::SimApi& business() { return setup_.own_cluster ? own_ : meta; }
  fleet::Fleet& hosts() { return *hosts_; }
  Bmcs& bmcs() { return bmcs_; }

  Troubles troubles;
  std::function<bool(std::string_view query)> fails_requests;              // if it is set, it answers the queries for errors
  package::Catalog catalog;                                                // of the operators that start from now on
  std::function<std::string(std::string_view connection)> server_version;  // if it is set, it answers /version
  void apply_troubles();
  void start_operator(std::size_t replica);
  std::optional<std::size_t> leader() const;  // the replica that has written the Lease last, if it runs
  void kill_operator(std::size_t replica);
  void freeze_operator(std::size_t replica, seconds time);

  // During a write: the operator that has sent it, or "". `holder` is the one that has written the Lease last.
  std::string writer, holder;

  // Writes as a user. An object that has gone meanwhile is no error, and so these return whether they did it.
  bool create(const reconcile::Resource& resource, const nlohmann::json& object);
  bool apply(const reconcile::Resource& resource, const nlohmann::json& object);
  bool patch(const reconcile::Resource& resource, std::string_view name, const nlohmann::json& changes, std::string subresource = {});
  bool remove(const reconcile::Resource& resource, std::string_view name);

 private:
  struct Replica;
  class Door;
  class HostsDoor;
  bool request(reconcile::Call call);
  bool is_protected(const std::string& pod);
  reconcile::Result<reconcile::HttpAnswer> answer_http(const reconcile::HttpCall& call);
  reconcile::Result<reconcile::HttpAnswer> answer_query(const reconcile::HttpCall& call) const;

  Setup setup_;
  const Blindfold* blindfold_;
  reconcile::Log log_;
  reconcile::SimApi own_{world, {.history = 300}};
  std::map<std::string_view, reconcile::SimApi> of_neighbours_;
  reconcile::SimFence fence_;
  reconcile::SimEnv hosts_env_{world, "fleet"};
  std::unique_ptr<fleet::Fleet> hosts_;
  Bmcs bmcs_;
  std::vector<std::unique_ptr<reconcile::SimServer>> doors_;  // calls that a dead operator has sent still arrive
  std::array<std::unique_ptr<Replica>, 2> replicas_;
  std::map<std::string, reconcile::MonoTime> first_evicted_;  // by the uid of a slow pod
  int started_ = 0;
  bool api_is_down_ = false;
};

}  // namespace endstate::sim
