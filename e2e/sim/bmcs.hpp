// The baseboard management controllers of the fleet's hosts: as much of Redfish as the power needs. Their quirks are played in
// controllers/bmc/loop/simulation_test.cpp.
#pragma once
#include <map>
#include <string>

#include "reconcile/sim/sim_world.hpp"
#include "src/fleet/fleet.hpp"

namespace endstate::sim {

inline constexpr std::string_view bmc_range = "10.1.0.0/16";
inline std::string bmc_address(std::uint32_t host) { return "https://10.1.0." + std::to_string(host + 1); }

class Bmcs {
 public:
  Bmcs(reconcile::SimWorld& world, fleet::Fleet& hosts) : world_(world), hosts_(hosts) {}

  reconcile::Result<reconcile::HttpAnswer> answer(const reconcile::HttpCall& call);

  int down = 0;                         // counts the steps during which none of them answers
  std::map<std::uint32_t, int> resets;  // by host: how often it was told to switch the power

 private:
  reconcile::SimWorld& world_;
  fleet::Fleet& hosts_;
};

}  // namespace endstate::sim
