#include "controllers/bmc/check.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/cut.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::bmc {
namespace {

using std::chrono::seconds;

// Before a first query, the runtime drops the answers to other settings, and a Secret that is applied with the Host arrives.
constexpr seconds check_settles{1};

// Must not change with a new version of endstate, or all BMCs are checked again.
std::string digest_of_settings(const BmcSnapshot& s) {
  const auto& host = *s.host;
  const auto& bmc = *host.spec.bmc;
  const auto name = [](const std::optional<api::NameRef>& ref) { return ref ? ref->name.str() : std::string(); };
  const bool by_uuid = !has_serial_number(host) && host.status.agent;
  return reconcile::hash_of(bmc.address.str() + "\n" + bmc.system_id.str() + "\n" + name(bmc.secret_ref) + "\n" + name(bmc.ca_ref) + "\n" +
                            (bmc.skip_tls_verify.value_or(false) ? "unverified\n" : "\n") +
                            (bmc.timeout ? std::to_string(bmc.timeout->count()) : "") + (s.ranges.empty() ? "\nno ranges\n" : "\n\n") +
                            host.spec.hardware.serial_number.str() + "\n" + (by_uuid ? host.status.agent->system_uuid.str() : ""));
}

const api::BmcCheck* stored_check(const api::Host& host) {
  return host.status.bmc && host.status.bmc->check ? &*host.status.bmc->check : nullptr;
}

}  // namespace

BmcReader reader_for_check(const BmcSnapshot& s) { return {s, last_repeat, s.is_check_repeated ? last_repeat : login_rests}; }

api::BmcCheck check_of(const BmcSnapshot& s, const reconcile::Result<System>& system) {
  api::BmcCheck out;
  out.digest = digest_of_settings(s);
  out.time = std::chrono::floor<seconds>(s.now.wall);
  if (!system) {
    out.reason = system.error().reason;
    out.message = cut(system.error().message, 1'024);
  } else if (!reset(*s.host, *system, force_off, {}) || !reset(*s.host, *system, power_on, {})) {
    out.reason = api::reason::bmc_refused;
    out.message = "the BMC doesn't offer to switch the Host off and on (ResetType ForceOff and On)";
  } else {
    out.reason = check_passed;
    if (!system->boot.allows_pxe && system->settings_path.empty())
      out.message = "it offers no boot from the network (Pxe), which Reinstall needs";
  }
  const auto* stored = stored_check(*s.host);
  if (!stored || !(stored->digest == out.digest) || !(stored->reason == out.reason)) return out;
  // The errors of a connection have times and addresses, which change with each try.
  return stored->message == out.message || out.reason == api::reason::bmc_unreachable ? *stored : out;
}

std::optional<reconcile::MonoTime> CheckQueue::take_turn(const reconcile::Key& key, BmcSnapshot& s) {
  const auto* stored = stored_check(*s.host);
  const bool is_idle = s.host->spec.bmc && !s.host->metadata.deleting() && !is_power_wanted(s);
  auto digest = is_idle ? digest_of_settings(s) : std::string();
  const bool is_same = stored && stored->digest == digest;
  if (!is_idle || (is_same && s.ranges.empty())) {
    forget(key);
    return std::nullopt;
  }
  const auto now = s.now.mono;
  const auto failing = is_same ? std::chrono::floor<seconds>(s.now.wall - stored->time) : seconds(0);
  const bool has_passed = is_same && stored->reason == check_passed;
  const auto pause = has_passed ? seconds(health_repeat) : std::clamp(failing / 4, first_repeat, last_repeat);
  auto& turn = waiting_[key];
  if (turn.digest != digest || turn.has_passed != has_passed)
    turn = {.digest = std::move(digest), .at = now + (is_same ? pause : check_settles), .has_passed = has_passed};
  if (now >= turn.at && !turn.is_given) {
    auto& last = last_[is_same ? 2 : stored ? 1 : 0];
    turn.at = last = std::max(now, last + (is_same ? between_repeats : between_checks));
    turn.is_given = true;
  }
  if (now < turn.at) return turn.at;
  s.is_check_due = true;
  s.is_check_repeated = is_same;
  if (!reader_for_check(s).system()) return std::nullopt;
  turn.at = now + pause;  // for a failure, or if the result isn't stored
  turn.is_given = false;
  return turn.at;
}

}  // namespace endstate::bmc
