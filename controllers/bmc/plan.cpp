#include "controllers/bmc/plan.hpp"

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/hardware.hpp"
#include "controllers/bmc/check.hpp"
#include "controllers/bmc/pass.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/repairs.hpp"

namespace endstate::bmc {
namespace {

constexpr std::chrono::minutes login_rests_while_ill{15};

bool has_outdated_check(const api::Host& host) { return !host.spec.bmc && host.status.bmc && host.status.bmc->check; }

// After a pause, the machine loop moves the deadline of the operation first.
bool is_paused_now(const BmcSnapshot& s) {
  return s.machine && (is_paused(*s.machine) || (s.cluster && is_paused(*s.cluster)) ||
                       reconcile::is_true(s.machine->status.conditions, api::condition::paused));
}

// The reason and message of a failed operation stay until the next one.
void record_check(PowerPass& p, const reconcile::Result<System>& system) {
  if (system) p.bmc.health = system->health;
  if (!p.bmc.health.empty() && p.bmc.health != p.known.health)
    p.out.events.push_back({.warning = true,
                            .reason = api::reason::bmc_warns,
                            .action = "CheckBMC",
                            .note = "its BMC says that the health of the server is " + p.bmc.health.str(),
                            .regarding = {}});
  const auto& check = p.bmc.check.emplace(check_of(p.s, system));
  const bool is_good = check.reason == check_passed;
  if (!is_good && (!p.known.check || !(p.known.check->reason == check.reason)))
    p.out.events.push_back({.warning = true, .reason = check.reason, .action = "CheckBMC", .note = check.message, .regarding = {}});
  if (p.bmc.result == api::BmcResult::failed || (is_good && p.bmc.reason.empty())) return;
  p.bmc.reason = is_good ? reconcile::Text() : check.reason;
  p.bmc.message = is_good ? reconcile::Text() : check.message;
}

void record_power(PowerPass& p, api::PowerState power) {
  p.bmc.power = power;
  if (power != api::PowerState::off && p.bmc.off_again_time != reconcile::WallTime{}) p.bmc.off_time = p.bmc.off_again_time = {};
}

void watch_power(PowerPass& p) {
  reconcile::look_again(p.out.again, look_while_ill);
  const auto system = p.read(BmcReader(p.s, look_while_ill, login_rests_while_ill));
  if (!system) return;
  if (*system) record_power(p, (*system)->power);
  record_check(p, *system);
}

// Off isn't recorded: nothing would read the power of a free Host again, and its next Machine would begin with the sign PoweredOff.
void run_check(PowerPass& p) {
  const auto system = p.read(reader_for_check(p.s));
  if (!system) return;
  p.out.queries.clear();  // so the runtime drops the answers
  if (*system && (*system)->power != api::PowerState::off) record_power(p, (*system)->power);
  record_check(p, *system);
}

}  // namespace

bool needs_plan(const BmcSnapshot& s) { return is_power_wanted(s) || s.is_check_due || has_outdated_check(*s.host); }

reconcile::Plan plan(const BmcSnapshot& s) {
  PowerPass p(s);
  const auto* op = s.machine ? operation_by_bmc(*s.machine) : nullptr;
  const bool is_over = op && p.known.operation_id == op->id && p.known.result != api::BmcResult::none;
  if (op && !is_over) {
    if (!is_paused_now(s)) carry_out(p, *op);
  } else if (is_on_due(p.host)) {
    // A person who pauses a Machine or takes a Host into maintenance may have their hands in it.
    if (is_paused_now(s) || is_in_maintenance(p.host))
      reconcile::look_again(p.out.again, look_while_ill);
    else
      give_power_back(p);
  } else if (is_watched(s)) {
    if (!is_paused_now(s)) watch_power(p);
  } else if (s.is_check_due) {
    run_check(p);
  } else if (has_outdated_check(p.host)) {
    p.bmc.check.reset();
    p.bmc.health = {};
    if (p.bmc.result != api::BmcResult::failed) p.explain({}, {});
  }
  if (p.bmc == p.known) {
    p.out.events.clear();  // users have been told already
    return std::move(p.out);
  }
  p.out.status = reconcile::new_status(reconcile::kind_of<api::Host>, p.host.metadata, HostBmcStatus{p.bmc}, true);
  p.out.status->first = !p.out.actions.empty();
  return std::move(p.out);
}

}  // namespace endstate::bmc
