// Redfish (DMTF DSP0266) as data: the requests to a baseboard management controller, and what its answers mean. Pure.
//
// Only what every BMC has is used: the collection of systems, ComputerSystem.Reset with ForceOff and On, and Boot.BootSourceOverride.
// Answers are untrusted: whatever they contain, no request goes to another authority than the address in Host.spec.bmc.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/base/result.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::bmc {

namespace api = endstate::v1alpha1;

// The kind of the requests that change something. It is in no API server: the runtime only needs a name for its metrics and errors.
extern const reconcile::Kind device_kind;

// The boot override of a System, or of its Settings object.
struct BootOverride {
  std::string path, etag;             // of that resource
  std::string target, enabled, mode;  // BootSourceOverrideTarget and so on; empty: it doesn't say
  bool allows_pxe = false;
  bool is_pxe() const { return target == "Pxe" && enabled != "Disabled"; }  // some BMCs show Once as Continuous
};

struct System {
  std::string uuid, serial_number;
  std::string service_tag;  // Dell's serial number, which iDRAC has in SKU; its SerialNumber is that of the mainboard
  api::PowerState power{};
  std::string reset_path;                // of the action; empty: it has none
  std::vector<std::string> reset_types;  // that the BMC allows; empty: it doesn't say
  BootOverride boot;
  std::string settings_path;  // of the Settings object (DSP0266, "Settings resource"); empty: it has none
  std::string health{};       // Warning or Critical; empty: OK, or it doesn't say
};

inline constexpr std::string_view force_off = "ForceOff", power_on = "On";  // ResetType
inline constexpr std::size_t max_systems = 16;                              // among which the Host's is searched
// A BMC that has refused a password doesn't get it again for at least so long: BMCs count wrong passwords for up to a minute.
inline constexpr std::chrono::seconds login_rests{65};
inline constexpr std::string_view systems_path = "/redfish/v1/Systems";  // of the collection

// The Host must have a spec.bmc. `path` begins with a slash.
reconcile::HttpQuery request(const api::Host& host, std::string_view method, std::string_view path);

// Error::reason of these functions is BmcRefused, BmcUnreachable, BmcNotAllowed or BmcMismatch. Only BmcUnreachable may pass by itself.
reconcile::Result<std::vector<std::string>> read_members(const reconcile::Fact& systems);  // their paths; at least one
reconcile::Result<System> read_system(const reconcile::Fact& system);
// Returns nullopt if the Settings object can't be read, or has no boot override: then that of the System is the one to write.
std::optional<BootOverride> read_settings(const reconcile::Fact& settings, const System& system);
// The same for a request that got no answer from the BMC: BmcRefused, BmcUnreachable or BmcNotAllowed.
std::string_view reason_of(const reconcile::Error& error);

// Returns why this System isn't the Host, or "" if it is. It must have the serial number of spec.hardware. If one of the two has none, it
// must have the UUID that the agent reported. Some firmware stores the first three fields of a UUID in the other byte order: both are
// accepted. Numbers that firmware gives to many machines count as none ("To Be Filled By O.E.M."). Without anything to compare it isn't the
// Host.
std::string mismatch(const System& system, const api::Host& host);

bool has_serial_number(const api::Host& host);

// Returns a guarded action, or nullopt if the BMC says that it doesn't support it. `type` is force_off or power_on.
std::optional<reconcile::Action> reset(const api::Host& host, const System& system, std::string_view type, std::string why);
// Returns a guarded action that sets one boot from the network, or takes it back. `with_mode` repeats the present BootSourceOverrideMode,
// which AMI's firmware demands and other firmware refuses.
reconcile::Action override_boot(const api::Host& host, const BootOverride& boot, bool from_network, bool with_mode);

}  // namespace endstate::bmc
