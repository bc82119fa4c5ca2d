// Carries out the operation in a Machine's lock by the BMC of its Host. plan.hpp describes the steps.
#include <algorithm>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/bmc/fenced_host.hpp"
#include "controllers/bmc/pass.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/common/machine_permit.hpp"
#include "controllers/common/operation_name.hpp"
#include "controllers/enrolment/token_life.hpp"

namespace endstate::bmc {

namespace reason = api::reason;
using api::PowerState, reconcile::WallTime;
using Step = api::RepairStepType;

namespace {

constexpr std::string_view no_network_boot = "the BMC can't make the Host boot from the network (Pxe)";

// An error that only a user can mend. All others may be caused by the state of the Host, which is read again.
bool is_final(const reconcile::Error& error) {
  return error.code == reconcile::Code::forbidden || error.reason == reconcile::http_error::not_allowed ||
         error.reason == reconcile::http_error::bad_certificate;
}

class PowerOperation {
 public:
  PowerOperation(PowerPass& p, const api::Operation& op)
      : p_(p),
        s_(p.s),
        bmc_(p.bmc),
        op_(op),
        total_(op.deadline - op.start_time),
        left_(total_ - elapsed(op.start_time, s_.now.wall, s_.gaps)) {}

  void step() {
    if (!(bmc_.operation_id == op_.id)) begin();
    may_be_off_ = may_be_off();
    if (!may_be_off_ && bmc_.requests) bmc_.on_due_time = {};  // the only ForceOff was refused for good
    reconcile::look_again(p_.out.again, look_again);
    if (!p_.host.spec.bmc && !s_.ranges.empty()) return give_up(reason::no_bmc, "the Host has no spec.bmc");
    if (s_.ranges.empty()) return give_up(reason::bmc_not_allowed, "this operator has no --bmc-ranges, so it calls no BMC");
    if (p_.failure && is_final(*p_.failure)) give_up(reason_of(*p_.failure), p_.failure->message);
    if (bmc_.result != api::BmcResult::none) return;
    if (is_needless()) return step_back();
    const auto system = p_.read(BmcReader(s_, look_again));
    if (!system || p_.read_time < op_.start_time)  // an answer from before the operation says nothing about it
      return is_late() ? fail(reason::bmc_unreachable, urgent("the BMC hasn't answered")) : wait_for_answer();
    if (!*system) return unreadable((*system).error());
    const bool was_waiting = bmc_.reason == reason::bmc_unreachable || bmc_.reason == reason::waiting_for_connection;
    if (was_waiting || (!bmc_.reason.empty() && !has_failed_last() && !is_abandoned())) p_.explain({}, {});
    bmc_.power = (*system)->power;
    if (is_needless()) return step_back();
    if (op_.step == Step::evict)
      switch_off(**system);
    else
      switch_off_and_on(**system);
  }

 private:
  // What an earlier operation has left behind is taken over: a Host that may be off, and a boot override that may be set.
  void begin() {
    const auto& old = p_.known;
    bmc_ = api::BmcStatus{};
    bmc_.power = old.power;
    bmc_.operation_id = op_.id;
    bmc_.check = old.check;
    bmc_.on_due_time = old.on_due_time;
    if (op_.step != Step::evict && is_fenced(p_.host)) bmc_.on_due_time = old.off_again_time;  // also if the BMC doesn't answer now
    if (old.boot_requests && old.result != api::BmcResult::done && op_.step != Step::reinstall) bmc_.boot_requests = 0;
    p_.failure = nullptr;
  }
  // The first status of an operation is written together with what the BMC says.
  void wait_for_answer() {
    if (!(p_.known.operation_id == op_.id)) bmc_ = p_.known;
  }
  void unreadable(const reconcile::Error& error) {
    if (error.reason != reason::bmc_unreachable) return give_up(error.reason, error.message);
    if (is_late()) return fail(error.reason, urgent(error.message));
    p_.explain(error.reason, urgent(error.message));
  }

  // Returns whether a request has failed, and none was accepted since. Then the reason stays although the BMC can be read: otherwise users
  // would be told again at each try.
  bool has_failed_last() const {
    return s_.failed && std::max({p_.accepted(force_off).last, p_.accepted(power_on).last, p_.accepted("Pxe").last}) < *s_.failed;
  }
  // Returns whether this operation may have switched the Host off. Requests are counted in the status before they are sent, so a new leader
  // knows it, too. Only if the first one has just been refused for good, the Host is as it was.
  bool may_be_off() const {
    const auto sent = bmc_.requests.value_or(0);
    const bool is_as_before = sent == 1 && p_.failure && is_final(*p_.failure);
    return bmc_.off_time != WallTime{} || (sent > 0 && !is_as_before);
  }
  // Returns whether the host has come back before any request was sent, as when the same outage has cut off the host and its BMC. The BMC
  // only stands in for a silent agent. This is decided here and not by the machine loop, which can't know that no request is on its way.
  bool is_needless() const {
    if (op_.step == Step::reinstall || may_be_off_ || bmc_.power == PowerState::off || bmc_.on_due_time != WallTime{}) return false;
    const auto& conditions = s_.machine->status.conditions;
    const auto* node = reconcile::find_condition(conditions, api::condition::node_ready);
    return reconcile::is_true(conditions, api::condition::agent_alive) && node && node->status != api::ConditionStatus::unknown;
  }
  void step_back() {
    bmc_.result = api::BmcResult::failed;
    bmc_.reason = reason::superseded;
    bmc_.message = "the host answers again, so its power isn't switched";
  }
  bool is_abandoned() const { return op_.step == Step::reinstall && bmc_.network_boot == false; }

  // Kubernetes deletes the pods of a Host that is off, and detaches their volumes. Some BMCs always say Off, or say it until they have
  // started. So Off counts only after the BMC has answered ForceOff in this operation: then even a Host that was running is off. A refusal
  // counts, too, because many BMCs refuse to switch off what is off. If the answer was lost, another request gets one.
  void switch_off(const System& system) {
    if (system.power != PowerState::off) {
      bmc_.off_time = bmc_.off_refused_time = {};
      return demand(system, force_off);
    }
    if (bmc_.off_time == WallTime{}) {
      if (p_.failure && is_refusal(*p_.failure)) bmc_.off_refused_time = std::chrono::floor<std::chrono::seconds>(s_.now.wall);
      const auto sent = p_.accepted(force_off);
      if (sent.count == 0 && bmc_.off_refused_time == WallTime{}) return demand(system, force_off);
      if (p_.read_at < sent.last + off_again || p_.read_time < bmc_.off_refused_time + off_again) return;
      bmc_.off_time = p_.read_time;
    }
    if (p_.read_time < bmc_.off_time + off_again) return;
    bmc_.off_again_time = p_.read_time;
    bmc_.on_due_time = {};
    succeed("the Host is off");
  }

  void switch_off_and_on(const System& system) {
    const bool installs = op_.step == Step::reinstall;
    if (bmc_.off_time == WallTime{}) {
      if (system.power != PowerState::off) {
        if (!reset(p_.host, system, power_on, {})) return give_up(reason::bmc_refused, "the BMC can't switch the Host on (ResetType On)");
        if (installs && !system.boot.allows_pxe) {
          const NetworkBoot boot(p_, system);
          if (!boot.is_read() && !is_late()) return;
          if (!boot.is_offered()) return give_up(reason::bmc_refused, std::string(no_network_boot));
        }
        return demand(system, force_off);
      }
      bmc_.off_time = p_.read_time;
    }
    if (system.power == PowerState::on) return p_.read_time > bmc_.off_time ? end(installs) : void();
    if (bmc_.on_due_time == WallTime{}) bmc_.on_due_time = bmc_.off_time;
    if (is_boot_settled(system) || is_late()) demand(system, power_on);
  }
  void end(bool installs) {
    bmc_.on_due_time = {};
    if (!installs) return succeed("the Host was switched off and on");
    // A version of endstate that had no networkBoot sent On together with the override.
    const bool is_older = !bmc_.network_boot && !bmc_.boot_requests && bmc_.requests.value_or(0) > 1;
    if (bmc_.network_boot == true || is_older) return succeed("the Host was switched on to boot from the network");
    const auto why = !bmc_.network_boot    ? "somebody else has switched it on too early"
                     : bmc_.reason.empty() ? no_network_boot
                                           : last_message();
    fail(reason::bmc_refused, "the Host is on again, but isn't installed: " + std::string(why));
  }

  // Returns whether the Host may be switched on, because it will boot as it should. Once On was accepted, the override isn't set again:
  // the firmware may have used it up, and a second one would wipe the Host at its next boot.
  bool is_boot_settled(const System& system) {
    if (p_.accepted(power_on).count > 0 || (bmc_.network_boot == true && system.power != PowerState::off)) return true;
    if (op_.step != Step::reinstall) return !bmc_.boot_requests || !NetworkBoot(p_, system).take_back();
    NetworkBoot boot(p_, system);
    if (!is_abandoned()) {
      if (!s_.sight.seen && s_.now.wall - bmc_.off_time > off_unseen_for)
        abandon("its cluster can't be seen, and may need this Host");
      else if (boot.is_read() && boot.is_set())
        return true;
      else
        set_boot(boot);
    }
    return is_abandoned() && (!bmc_.boot_requests || !boot.take_back());
  }
  void set_boot(const NetworkBoot& boot) {
    if (p_.failure) {
      bmc_.reason = {};
      p_.explain(reason::bmc_refused, urgent("the boot from the network wasn't set: " + p_.failure->message));
    }
    const bool is_over = bmc_.boot_requests.value_or(0) >= max_overrides && !boot.may_still_show();
    if (boot.is_read() && !boot.is_offered()) return abandon(std::string(no_network_boot));
    if (is_over || left_ < reserve(on_again_before))
      return abandon(bmc_.reason == reason::bmc_refused ? std::string(last_message())
                     : p_.accepted("Pxe").count > 0     ? "the BMC accepts the boot from the network, but doesn't show it"
                                                        : "no time was left to set the boot from the network");
    if (!boot.is_read() || boot.may_still_show() || p_.is_too_early() || is_out_of_sight()) return;
    p_.send(boot.next_request(true), "Pxe");
    ask_guard(false);
  }
  void abandon(const std::string& message) {
    bmc_.network_boot = false;
    bmc_.reason = {};
    p_.explain(reason::bmc_refused, urgent(message));
  }

  // Requests that power state, unless an earlier request may still have its effect. A Host that hangs while it shuts down or starts is
  // Changing for ever, so that is waited for only for a while. But after On, a self-test may take many minutes.
  void demand(const System& system, std::string_view type) {
    if (const auto* error = p_.failure; error && error->http_status != 0 && error->http_status != 429 && error->http_status != 503)
      p_.explain(reason::bmc_refused, type == power_on ? urgent(error->message) : error->message);
    const auto [count, last] = p_.accepted(type);
    const bool is_changing = system.power == PowerState::changing;
    const bool is_unchanged = count == 0 ? !is_changing || total_ - left_ >= reserve(unchanged_for)
                                         : p_.read_at >= last + unchanged_for && !(is_changing && type == power_on);
    if ((is_unchanged && count >= max_requests) || is_late()) {
      const std::string why(count > 0 || bmc_.reason.empty() ? reason::power_unchanged : bmc_.reason.view());
      return fail(why, unchanged(type, count));
    }
    if (!is_unchanged || p_.is_too_early() || (type == force_off && left_ < reserve(on_again_before))) return;
    send(system, type);
  }
  // On ends an interruption, so it is sent even if the cluster is out of sight: its API server may run on this Host. But an installation
  // wipes the Host, so that waits as ForceOff does.
  void send(const System& system, std::string_view type) {
    const bool installs = type == power_on && op_.step == Step::reinstall && !is_abandoned();
    const bool is_forced = type == power_on && !installs;
    if (!is_forced && is_out_of_sight()) return;
    auto action = reset(p_.host, system, type, std::string(type) + " for operation " + op_.id.str());
    if (!action) return give_up(reason::bmc_refused, "the BMC doesn't support ResetType " + std::string(type));
    if (installs) prepare_installation();
    if (type == force_off) bmc_.on_due_time = std::chrono::floor<std::chrono::seconds>(s_.now.wall);
    p_.send(std::move(*action), type);
    ask_guard(is_forced);
    if (bmc_.reason.empty()) p_.explain({}, std::string(type) + " is sent at " + reconcile::format_rfc3339(s_.now.wall));
  }
  bool is_out_of_sight() {
    if (s_.sight.seen) return false;
    p_.explain(reason::waiting_for_connection, urgent("its power isn't switched while its cluster can't be seen"));
    if (may_be_off_) p_.warn();
    return true;
  }
  // The request that the machine loop has made for this operation, so it has the same id.
  void ask_guard(bool is_forced) {
    p_.out.permit = machine_permit(*s_.machine, &p_.host, operation_name(op_), op_.revision, op_.attempt, op_.start_time);
    p_.out.permit->forced = is_forced;
  }
  // The site's installer finds the token in the Host's namespace, and the Host enrols with it. The annotation has the same value each time,
  // so the same request makes no second token. The token lasts as long as the step may.
  void prepare_installation() {
    bmc_.network_boot = true;
    const auto wanted = api::enrolment::wanted;
    if (p_.host.metadata.annotations.get(wanted).starts_with(op_.id.view())) return;
    const auto life = std::max(std::chrono::ceil<std::chrono::seconds>(total_), api::enrolment::token_life);
    const auto request = life == api::enrolment::token_life ? op_.id.str() : enrolment::with_token_life(op_.id.str(), life);
    p_.out.actions.push_back(
        reconcile::write::annotate(reconcile::kind_of<api::Host>, p_.host.metadata, wanted, request, "it enrols again"));
  }

  // ---- results ----

  std::chrono::microseconds reserve(std::chrono::seconds most) const { return std::min<std::chrono::microseconds>(most, total_ / 4); }
  bool is_late() const { return left_ <= reserve(report_before); }

  std::string_view last_message() const {
    const auto last = bmc_.message.view();
    return last.starts_with(perhaps_off) ? last.substr(perhaps_off.size()) : last;
  }
  std::string unchanged(std::string_view type, std::size_t count) const {
    std::string out = "the power is " + std::string(reconcile::name_of(bmc_.power)) + " after " + std::to_string(count) +
                      " accepted requests of " + std::string(type);
    if (!last_message().empty()) out.append("; last: ").append(last_message());
    return type == power_on || count > 0 ? urgent(out) : out;
  }
  void succeed(std::string_view message) {
    bmc_.result = api::BmcResult::done;
    p_.explain({}, message);
  }
  // Ends the operation, because only a user can mend this. But if it may have left the Host off, it is tried until the deadline: the user
  // may mend it in time, and is told at once.
  void give_up(std::string_view why, const std::string& message) {
    if (!may_be_off_ || is_late()) return fail(why, urgent(message));
    if (bmc_.reason == why) return;
    p_.explain(why, urgent(message));
    p_.warn();
  }
  std::string urgent(const std::string& message) const { return may_be_off_ ? std::string(perhaps_off) + message : message; }
  void fail(std::string_view why, const std::string& message) {
    p_.out.actions.clear();
    p_.out.permit.reset();
    bmc_.result = api::BmcResult::failed;
    bmc_.reason = why;
    bmc_.message = cut(message, 1'024);
    p_.warn();
  }

  PowerPass& p_;
  const BmcSnapshot& s_;
  api::BmcStatus& bmc_;
  const api::Operation& op_;
  const std::chrono::microseconds total_, left_;
  bool may_be_off_ = false;
};

}  // namespace

void carry_out(PowerPass& p, const api::Operation& op) { PowerOperation(p, op).step(); }

}  // namespace endstate::bmc
