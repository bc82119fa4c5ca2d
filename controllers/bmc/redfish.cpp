#include "controllers/bmc/redfish.hpp"

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <utility>

#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/cut.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/plan/http.hpp"

namespace endstate::bmc {

namespace reason = api::reason;
using nlohmann::json;
using reconcile::Code, reconcile::Error, reconcile::Fact, reconcile::fail, reconcile::lower, reconcile::Result, reconcile::text_at;

namespace {

constexpr std::size_t max_answer = 256u << 10;  // bytes; a System with many links has 60 KiB
constexpr std::size_t max_path = 512;
constexpr int max_depth = 24;  // of JSON; a System has less than 10 levels

struct Device {
  reconcile::ObjectMeta metadata;
};
consteval auto describe(const Device*) {
  return reconcile::object("A computer system of a BMC.", reconcile::field<&Device::metadata>("metadata", "The name of its Host."));
}
constexpr reconcile::Resource resource(const Device*) { return {"redfish.dmtf.org", "v1", "computersystems", "ComputerSystem"}; }

Error problem(std::string_view why, std::string message) { return {Code::unavailable, std::move(message), {}, std::string(why)}; }

json object_at(const json& object, const char* key) {
  const auto it = object.find(key);
  return it != object.end() && it->is_object() ? *it : json::object();
}
std::vector<std::string> texts_at(const json& object, const char* key) {
  std::vector<std::string> out;
  const auto it = object.find(key);
  if (it == object.end() || !it->is_array()) return out;
  for (const auto& text : *it)
    if (text.is_string()) out.push_back(text.get<std::string>());
  return out;
}

// Returns what an answer without a System means, or nullopt if it is a good one.
std::optional<Error> error_of(const Fact& fact) {
  if (!fact.body) return problem(reason_of(fact.body.error()), fact.body.error().message);
  const std::string status = "the BMC answered HTTP " + std::to_string(fact.status);
  if (fact.status == 200) return std::nullopt;
  if (fact.status == 429 || fact.status == 408 || fact.status >= 500) return problem(reason::bmc_unreachable, status);
  if (fact.status == 401) return problem(reason::bmc_refused, status + ": check the Secret in spec.bmc.secretRef");
  if (fact.status == 403)
    return problem(reason::bmc_refused,
                   status + ": check the role of the user in spec.bmc.secretRef, and whether its password has expired");
  if (fact.status == 404) return problem(reason::bmc_refused, status + ": check spec.bmc.address and spec.bmc.systemID");
  const bool redirect = fact.status >= 300 && fact.status < 400;
  return problem(reason::bmc_refused,
                 redirect ? status + ", a redirect to another scheme, host or port, or a second one: check spec.bmc.address" : status);
}

struct RedfishAnswer {
  json object = json::object();
  std::optional<Error> error{};
};
RedfishAnswer read_answer(const Fact& fact) {
  RedfishAnswer out;
  out.error = error_of(fact);
  if (out.error) return out;
  out.object = reconcile::parse_untrusted(*fact.body, max_depth);
  if (!out.object.is_object()) out.error = problem(reason::bmc_refused, "the answer isn't Redfish's JSON: check spec.bmc.address");
  return out;
}

// Returns whether a link is a path. It is appended to the address of the BMC, so it can't lead to another server if it begins with a slash.
bool is_own_path(std::string_view link) {
  return link.starts_with('/') && link.size() <= max_path &&
         std::all_of(link.begin(), link.end(), [](char c) { return c > ' ' && c < 0x7f && c != '\\'; });
}
Error foreign(std::string_view link) {
  return problem(reason::bmc_refused, "the BMC's answer has a link that isn't a path of its own: " + std::string(cut(link, 100)));
}

api::PowerState power_of(std::string_view state) {
  if (state == "On") return api::PowerState::on;
  if (state == "Off") return api::PowerState::off;
  return state == "PoweringOn" || state == "PoweringOff" ? api::PowerState::changing : api::PowerState::unknown;
}

std::string_view trimmed(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  return text;
}

BootOverride boot_in(const json& resource, const Fact& fact, std::string path) {
  const json boot = object_at(resource, "Boot");
  const auto targets = texts_at(boot, "BootSourceOverrideTarget@Redfish.AllowableValues");
  // The header is what the server compares with. Many have no ETag in the body, or another one.
  auto etag = fact.etag.empty() ? text_at(resource, "@odata.etag") : fact.etag;
  if (etag.size() > max_path || std::any_of(etag.begin(), etag.end(), [](char c) { return c < ' ' || c >= 0x7f; })) etag.clear();
  return {.path = std::move(path),
          .etag = std::move(etag),
          .target = text_at(boot, "BootSourceOverrideTarget"),
          .enabled = text_at(boot, "BootSourceOverrideEnabled"),
          .mode = text_at(boot, "BootSourceOverrideMode"),
          .allows_pxe = targets.empty() ? boot.contains("BootSourceOverrideTarget")
                                        : std::find(targets.begin(), targets.end(), "Pxe") != targets.end()};
}

// Returns a serial number for a comparison, or "" if it is a text that firmware gives to many machines. These differ in their spaces and
// dots: "To Be Filled By O.E.M.", "To be filled by O.E.M".
std::string serial_of(std::string_view text) {
  constexpr std::string_view fillers[] = {
      "0123456789", "123456789", "1234567890",   "chassisserialnumber", "default",         "defaultstring", "empty",
      "invalid",    "na",        "none",         "notapplicable",       "notavailable",    "notspecified",  "null",
      "oem",        "serial",    "serialnumber", "systemserialnumber",  "tobefilledbyoem", "unknown"};
  const std::string out = lower(trimmed(text));
  std::string bare = out;
  std::erase_if(bare, [](char c) { return static_cast<unsigned char>(c) < 0x80 && !(c >= '0' && c <= '9') && !(c >= 'a' && c <= 'z'); });
  if (bare.find_first_not_of(bare.substr(0, 1)) == std::string::npos) return {};  // "00000000", or nothing at all
  return std::find(std::begin(fillers), std::end(fillers), bare) == std::end(fillers) ? out : std::string();
}

// Returns the 32 digits of a UUID, or "" if it isn't one, or is one that firmware gives to all machines.
std::string digits_of(std::string_view uuid) {
  std::string out = lower(trimmed(uuid));
  std::erase(out, '-');
  const bool valid =
      out.size() == 32 && std::all_of(out.begin(), out.end(), [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); });
  if (!valid || out.find_first_not_of(out.front()) == std::string::npos) return {};
  const bool is_filler = out == "03000200040005000006000700080009" || out == "00020003000400050006000700080009";
  return is_filler ? std::string() : out;
}
// Returns the same UUID with its first three fields in the other byte order (SMBIOS 7.2.1).
std::string swapped(std::string_view digits) {
  constexpr std::size_t bytes[] = {3, 2, 1, 0, 5, 4, 7, 6};
  std::string out;
  for (const auto byte : bytes) out.append(digits.substr(2 * byte, 2));
  return out.append(digits.substr(16));
}

}  // namespace

const reconcile::Kind device_kind = reconcile::kind_of<Device>;

reconcile::HttpQuery request(const api::Host& host, std::string_view method, std::string_view path) {
  const auto& bmc = *host.spec.bmc;
  const auto& name_space = host.metadata.name_space;
  std::string address = bmc.address.str();
  while (address.ends_with('/')) address.pop_back();
  reconcile::HttpQuery out;
  out.method = method;
  out.url = address + std::string(path);
  if (bmc.secret_ref)
    out.login =
        reconcile::HttpLogin{name_space.str(), bmc.secret_ref->name.str(), address + "/redfish/v1/SessionService/Sessions", login_rests};
  if (bmc.ca_ref) out.ca = reconcile::KeyRef{name_space.str(), bmc.ca_ref->name.str(), "ca.crt"};
  out.max_bytes = max_answer;
  out.verify = !bmc.skip_tls_verify.value_or(false);
  out.inside = true;
  out.timeout = api::timeout(bmc);
  out.follow_redirect = true;
  return out;
}

std::string_view reason_of(const Error& error) {
  if (error.reason == reconcile::http_error::not_allowed) return reason::bmc_not_allowed;
  if (error.reason == reconcile::http_error::bad_certificate) return reason::bmc_refused;
  // These come from the Secret or the ConfigMap that the Host refers to, or from a request that can't be sent as it is.
  const bool wrong = error.code == Code::invalid || error.code == Code::not_found || error.code == Code::forbidden;
  return wrong ? reason::bmc_refused : reason::bmc_unreachable;
}

Result<std::vector<std::string>> read_members(const Fact& systems) {
  const auto answer = read_answer(systems);
  if (answer.error) return fail(*answer.error);
  const auto members = answer.object.find("Members");
  if (members == answer.object.end() || !members->is_array() || members->empty())
    return fail(problem(reason::bmc_refused, "the BMC lists no systems: check spec.bmc.address"));
  if (members->size() > max_systems)
    return fail(problem(reason::bmc_mismatch, "the BMC has " + std::to_string(members->size()) + " systems: set spec.bmc.systemID"));
  std::vector<std::string> paths;
  for (const auto& member : *members) {
    auto path = text_at(member, "@odata.id");
    if (!is_own_path(path)) return fail(foreign(path));
    if (std::find(paths.begin(), paths.end(), path) == paths.end()) paths.push_back(std::move(path));
  }
  return paths;
}

Result<System> read_system(const Fact& system) {
  const auto answer = read_answer(system);
  if (answer.error) return fail(*answer.error);
  const json& object = answer.object;
  System out;
  out.boot = boot_in(object, system, text_at(object, "@odata.id"));
  if (!is_own_path(out.boot.path)) return fail(foreign(out.boot.path));
  out.uuid = text_at(object, "UUID");
  out.serial_number = text_at(object, "SerialNumber");
  if (lower(text_at(object, "Manufacturer")).starts_with("dell")) out.service_tag = text_at(object, "SKU");  // elsewhere it is a model
  out.power = power_of(text_at(object, "PowerState"));
  for (const char* key : {"Health", "HealthRollup"})
    if (const auto health = text_at(object_at(object, "Status"), key); health == "Warning" || health == "Critical") out.health = health;
  const json action = object_at(object_at(object, "Actions"), "#ComputerSystem.Reset");
  out.reset_path = text_at(action, "target");
  if (!out.reset_path.empty() && !is_own_path(out.reset_path)) return fail(foreign(out.reset_path));
  out.reset_types = texts_at(action, "ResetType@Redfish.AllowableValues");
  out.settings_path = text_at(object_at(object_at(object, "@Redfish.Settings"), "SettingsObject"), "@odata.id");
  if (!is_own_path(out.settings_path) || out.settings_path == out.boot.path) out.settings_path.clear();
  return out;
}

std::optional<BootOverride> read_settings(const Fact& settings, const System& system) {
  const auto answer = read_answer(settings);
  if (answer.error || !object_at(answer.object, "Boot").contains("BootSourceOverrideTarget")) return std::nullopt;
  return boot_in(answer.object, settings, system.settings_path);
}

bool has_serial_number(const api::Host& host) { return !serial_of(host.spec.hardware.serial_number.view()).empty(); }

std::string mismatch(const System& system, const api::Host& host) {
  const auto quoted = [](std::string_view text) { return "'" + std::string(cut(text, 64)) + "'"; };
  const auto given = host.spec.hardware.serial_number.view();
  const auto serial = serial_of(given), number = serial_of(system.serial_number), tag = serial_of(system.service_tag);
  if (!serial.empty() && (!number.empty() || !tag.empty())) {
    if (serial == number || serial == tag) return {};
    return "the system of this BMC has the serial number " + quoted(system.serial_number) +
           (tag.empty() ? "" : " and the service tag " + quoted(system.service_tag)) + ", and the Host has " + quoted(given) +
           ": check spec.bmc.address and spec.hardware.serialNumber";
  }
  const std::string_view reported = host.status.agent ? host.status.agent->system_uuid.view() : std::string_view();
  const auto own = digits_of(reported);
  if (own.empty() && !serial.empty())
    return "it isn't known whether the system of this BMC is the Host, because it has no serial number, and the Host's agent has reported "
           "no UUID";
  if (own.empty())
    return "it isn't known whether the system of this BMC is the Host, because neither its agent nor spec.hardware.serialNumber gives a "
           "number that only this machine has";
  const auto theirs = digits_of(system.uuid);
  if (own == theirs || (!theirs.empty() && own == swapped(theirs))) return {};
  return "the system of this BMC has the UUID " + quoted(system.uuid) + ", and the Host has " + quoted(reported) +
         ": check spec.bmc.address" + (serial.empty() ? ", or set spec.hardware.serialNumber" : "");
}

std::optional<reconcile::Action> reset(const api::Host& host, const System& system, std::string_view type, std::string why) {
  const auto& types = system.reset_types;
  const auto allows = [&](std::string_view one) { return types.empty() || std::find(types.begin(), types.end(), one) != types.end(); };
  if (type == power_on && !allows(type)) type = "ForceOn";
  if (system.reset_path.empty() || !allows(type)) return std::nullopt;
  auto out = reconcile::write::request(
      device_kind, host.metadata.key(),
      {.to = request(host, "POST", system.reset_path), .body = "{\"ResetType\":" + reconcile::quote(type) + "}"}, std::move(why));
  out.guarded = true;
  return out;
}

reconcile::Action override_boot(const api::Host& host, const BootOverride& boot, bool from_network, bool with_mode) {
  json wanted{{"BootSourceOverrideEnabled", from_network ? "Once" : "Disabled"},
              {"BootSourceOverrideTarget", from_network ? "Pxe" : "None"}};
  if (with_mode && !boot.mode.empty()) wanted["BootSourceOverrideMode"] = boot.mode;
  auto out =
      reconcile::write::request(device_kind, host.metadata.key(),
                                {.to = request(host, "PATCH", boot.path), .body = json{{"Boot", wanted}}.dump(), .if_match = boot.etag},
                                from_network ? "boot from the network once" : "don't boot from the network");
  out.guarded = true;
  return out;
}

}  // namespace endstate::bmc
