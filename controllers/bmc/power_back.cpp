// Switches a Host on that an operation has left off. The operation's result stays as it is, and its message says what became of the Host.
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/bmc/pass.hpp"
#include "controllers/common/cut.hpp"

namespace endstate::bmc {
namespace {

constexpr std::chrono::minutes urgent_for{15};  // after this the BMC is asked once a minute

void end_power_back(PowerPass& p) {
  p.bmc.on_due_time = {};
  std::string_view said = p.known.message.view();
  if (said.starts_with(perhaps_off)) said.remove_prefix(perhaps_off.size());
  if (p.bmc.result != api::BmcResult::failed) return p.explain({}, "the operation has ended early, and the Host is on again");
  p.bmc.message = "the Host is on again; the operation has failed: " + std::string(cut(said, 900));
}

void leave_to_person(PowerPass& p, const std::string& why) {
  p.bmc.on_due_time = {};
  if (p.bmc.reason.empty()) p.bmc.reason = api::reason::power_unchanged;
  p.bmc.message = std::string(perhaps_off) + why + ", and endstate doesn't try any more: switch it on by hand";
  p.warn();
}

// A failed operation has told users already.
void report_obstacle(PowerPass& p, std::string_view why, const std::string& message) {
  if (p.bmc.result == api::BmcResult::failed || p.bmc.reason == why) return;
  p.explain(why, std::string(perhaps_off) + message);
  p.warn();
}

}  // namespace

void give_power_back(PowerPass& p) {
  const auto due_for = p.s.now.wall - p.bmc.on_due_time;
  if (due_for > on_due_for) return leave_to_person(p, "it couldn't be switched on for a day");
  const auto period = due_for < urgent_for ? look_again : look_while_ill;
  reconcile::look_again(p.out.again, period);
  if (!p.host.spec.bmc) return report_obstacle(p, api::reason::no_bmc, "the Host has no spec.bmc");
  const auto found = p.read(BmcReader(p.s, period, due_for < urgent_for ? login_rests : urgent_for));
  if (!found || p.read_time < p.bmc.on_due_time) return;
  if (!*found) return report_obstacle(p, found->error().reason, found->error().message);
  const System& system = **found;
  p.bmc.power = system.power;
  if (system.power == api::PowerState::off && p.bmc.off_time == reconcile::WallTime{}) p.bmc.off_time = p.read_time;
  // If Off was never read, ForceOff may still have its effect, or the BMC may always report On. Then one On must be answered first.
  const bool was_off = p.bmc.off_time != reconcile::WallTime{};
  const auto sent = p.accepted(power_on, true);
  if (!was_off && p.read_time < p.bmc.on_due_time + unchanged_for) return;
  const bool is_answered = sent.count > 0 || (p.failure && is_refusal(*p.failure));
  if (system.power == api::PowerState::on && (was_off ? p.read_time > p.bmc.off_time : is_answered)) return end_power_back(p);
  if (p.failure && p.failure->http_status != 0) report_obstacle(p, api::reason::bmc_refused, p.failure->message);
  if (system.power == api::PowerState::off && p.bmc.boot_requests && NetworkBoot(p, system).take_back()) return;
  if (sent.count > 0 && (p.read_at < sent.last + unchanged_for || system.power == api::PowerState::changing)) return;
  if (sent.count >= max_requests) return leave_to_person(p, "its BMC has accepted On three times without effect");
  if (p.is_too_early() || (p.s.failed && p.s.now.mono < *p.s.failed + period)) return;
  auto request = reset(p.host, system, power_on, "On after operation " + p.bmc.operation_id.str());
  if (!request) return report_obstacle(p, api::reason::bmc_refused, "the BMC doesn't support ResetType On");
  p.send(std::move(*request), power_on, true);
}

}  // namespace endstate::bmc
