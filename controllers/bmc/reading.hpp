// BmcReader finds the Host's System in the answers of its BMC, and lists the queries for the next ones. Pure.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "controllers/bmc/snapshot.hpp"

namespace endstate::bmc {

// Returns the networks of the pods and Services of the Host's Cluster. Each request takes them to the runtime, which resolves names and
// checks the address of each connection.
std::vector<std::string> cluster_networks(const BmcSnapshot& s);

class BmcReader {
 public:
  // Good answers are asked for again each `period`. `rest`: see HttpLogin::rest_after_refusal. The Host must have a spec.bmc.
  BmcReader(const BmcSnapshot& s, std::chrono::milliseconds period, std::chrono::seconds rest = login_rests)
      : s_(s), period_(period), rest_(rest) {}

  // Returns the System that is the Host, or why there is none (Error::reason as in redfish.hpp), or nullopt if an answer is missing.
  std::optional<reconcile::Result<System>> system();
  const reconcile::Fact* ask(std::string_view path);  // returns the last answer, or null

  std::vector<reconcile::Query> queries;
  reconcile::MonoTime at{};    // when the answer came on which the result of system() rests
  reconcile::WallTime time{};  // the same moment in whole seconds

 private:
  std::optional<reconcile::Result<System>> choose(const std::vector<std::string>& paths);
  reconcile::Result<System> own_system(const reconcile::Fact& answer) const;
  void remember(const reconcile::Fact& answer);
  std::chrono::milliseconds retry() const;

  const BmcSnapshot& s_;
  std::chrono::milliseconds period_;
  std::chrono::seconds rest_;
};

}  // namespace endstate::bmc
