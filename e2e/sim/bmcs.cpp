#include "e2e/sim/bmcs.hpp"

#include <nlohmann/json.hpp>

namespace endstate::sim {

reconcile::Result<reconcile::HttpAnswer> Bmcs::answer(const reconcile::HttpCall& call) {
  using nlohmann::json;
  using reconcile::HttpAnswer;
  if (down > 0) return reconcile::fail(reconcile::Code::unavailable, "connect: timed out");
  const auto path = call.url.find("/redfish/");
  const auto index = static_cast<std::uint32_t>(std::stoul(call.url.substr(call.url.rfind('.', path) + 1)) - 1);
  const std::string system = "/redfish/v1/Systems/1";
  if (call.url.ends_with("/Systems")) return HttpAnswer{200, json{{"Members", json::array({{{"@odata.id", system}}})}}.dump(), {}};
  if (call.method == "GET") {
    const auto& host = hosts_.host(index);
    const json state{{"@odata.id", system},
                     {"SerialNumber", host.facts().serial_number},
                     {"PowerState", host.is_on() ? "On" : "Off"},
                     {"Actions", {{"#ComputerSystem.Reset", {{"target", system + "/Actions/ComputerSystem.Reset"}}}}}};
    return HttpAnswer{200, state.dump(), {}};
  }
  const std::string reset = json::parse(call.body).value("ResetType", "");
  ++resets[index];
  world_.post(world_.now() + world_.between(std::chrono::seconds(1), std::chrono::seconds(5)),
              [this, index, on = reset == "On"] { hosts_.switch_power(index, on); });
  if (world_.with_probability(100)) return reconcile::fail(reconcile::Code::maybe_done, "the reply was lost");
  return HttpAnswer{204, "", {}};
}

}  // namespace endstate::sim
