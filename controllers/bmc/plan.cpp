#include "controllers/bmc/plan.hpp"

#include <algorithm>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/bmc/ranges.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/common/machine_permit.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/network.hpp"
#include "controllers/common/operation_name.hpp"
#include "controllers/common/repairs.hpp"
#include "reconcile/plan/http.hpp"

namespace endstate::bmc {

namespace reason = api::reason;
using api::PowerState, reconcile::kind_of, reconcile::WallTime;
using Step = api::RepairStepType;
using std::chrono::microseconds, std::chrono::milliseconds;

namespace {

constexpr std::string_view force_off = "ForceOff", on = "On";  // ResetType
constexpr milliseconds early{1'000};                           // an answer is a little younger than the period when the next query is due
constexpr milliseconds list_lasts{3'600'000};
constexpr std::size_t max_message = 1'024;
constexpr std::string_view perhaps_off = "the Host may be off because of this operation: ";

// Returns whether the power is read although no operation asks for it.
bool is_watched(const BmcSnapshot& s) {
  if (s.ranges.empty() || !s.host->spec.bmc || !s.machine || s.machine->metadata.deleting() || !was_in_service(*s.machine)) return false;
  const auto& known = s.host->status.bmc;
  return s.sight.seen && (is_agent_silent(*s.machine) || (known && known->power == PowerState::off));
}

// After a pause, the machine loop moves the deadline of the operation first.
bool is_paused_now(const BmcSnapshot& s) {
  return is_paused(*s.machine) || (s.cluster && is_paused(*s.cluster)) ||
         reconcile::is_true(s.machine->status.conditions, api::condition::paused);
}

// An error that only a user can mend. All others may be caused by the state of the Host, which is read again.
bool is_final(const reconcile::Error& error) {
  return error.code == reconcile::Code::forbidden || error.reason == reconcile::http_error::not_allowed ||
         error.reason == reconcile::http_error::bad_certificate;
}
// Returns whether the BMC has refused to change the power, as many do if it has the wanted state already.
bool is_refusal(const reconcile::Error& error) { return error.http_status == 400 || error.http_status == 409; }

// Returns the networks of the pods and Services of the Host's Cluster. Each request takes them to the runtime, which resolves names and
// checks the address of each connection.
std::vector<std::string> cluster_networks(const BmcSnapshot& s) {
  std::vector<std::string> out;
  if (!s.cluster || !s.cluster->spec.cluster_network) return out;
  const auto& network = *s.cluster->spec.cluster_network;
  for (const auto* blocks : {&network.pods.cidr_blocks, &network.services.cidr_blocks})
    for (const auto& block : *blocks) out.push_back(block.str());
  return out;
}

// Returns why no BMC can be at that IP address, or "". The runtime would refuse it, too, but doesn't know what the network is for.
std::string refused_address(const BmcSnapshot& s) {
  const auto address = host_in(s.host->spec.bmc->address);
  for (const auto& block : cluster_networks(s))
    if (in_range(block, address) && !is_allowed(address, s.ranges, {block}))
      return "the address " + std::string(address) + " is in " + block +
             ", a network of the cluster's pods or Services: --bmc-ranges must name a part of that network if a BMC is really there";
  return {};
}

std::string mark_of(const api::Operation& op, std::string_view type) { return op.id.str() + "/" + std::string(type) + "/"; }

struct Accepted {
  std::size_t count = 0;
  reconcile::MonoTime last{};
};
// Returns the requests of that operation that the BMC has accepted from this leader.
Accepted accepted(const BmcSnapshot& s, const api::Operation& op, std::string_view type) {
  Accepted out;
  const auto mark = mark_of(op, type);
  for (auto it = s.accepted.lower_bound(mark); it != s.accepted.end() && it->first.starts_with(mark); ++it) {
    ++out.count;
    out.last = std::max(out.last, it->second);
  }
  return out;
}

class PowerPlanner {
 public:
  explicit PowerPlanner(const BmcSnapshot& s) : s_(s), host_(*s.host), known_(host_.status.bmc.value_or(api::BmcStatus())), bmc_(known_) {}

  reconcile::Plan make() {
    const auto* op = s_.machine ? operation_by_bmc(*s_.machine) : nullptr;
    const bool is_over = op && known_.operation_id == op->id && known_.result != api::BmcResult::none;
    if (op && !is_over) {
      if (!is_paused_now(s_)) carry_out(*op);
    } else if (is_watched(s_) && !is_paused_now(s_)) {
      watch();
    }
    if (bmc_ == known_) {
      out_.events.clear();  // users have been told already
      return std::move(out_);
    }
    out_.status = reconcile::new_status(kind_of<api::Host>, host_.metadata, HostBmcStatus{bmc_}, true);
    out_.status->first = !out_.actions.empty();
    return std::move(out_);
  }

 private:
  // ---- reading ----

  // Asks for that path again when the answer is as old as `period`, or as `retry` if it was an error. Returns the last answer, or null if
  // there is none.
  const reconcile::Fact* ask(std::string_view path, milliseconds period, milliseconds retry) {
    reconcile::Query query;
    query.http = request(host_, "GET", path);
    query.http->reserved = cluster_networks(s_);
    query.id = query.http->url;
    const auto known = s_.facts.find(query.id);
    const bool is_bad = known != s_.facts.end() && (!known->second.body || known->second.status != 200);
    query.max_age = is_bad ? retry : period;
    out_.queries.push_back(std::move(query));
    return known == s_.facts.end() ? nullptr : &known->second;
  }
  // Returns the Host's System as it was read last, or why it can't be read, or nullopt if there is no answer yet.
  std::optional<reconcile::Result<System>> read(milliseconds period) {
    if (const auto why = refused_address(s_); !why.empty()) {
      read_time_ = s_.now.wall;
      return reconcile::Result<System>(reconcile::fail({reconcile::Code::invalid, why, {}, std::string(reason::bmc_not_allowed)}));
    }
    const auto id = host_.spec.bmc->system_id.view();
    const reconcile::Fact none{};
    const auto retry = std::max<milliseconds>(period, after_failure - early);
    const auto* systems = id.empty() ? ask(systems_path, list_lasts, retry) : &none;
    if (!systems) return std::nullopt;
    remember(*systems);
    const auto path = find_system(*systems, id);
    if (!path) return reconcile::Result<System>(reconcile::fail(path.error()));
    const auto* answer = ask(*path, period, retry);
    if (!answer) return std::nullopt;
    remember(*answer);
    return read_system(*answer);
  }
  void remember(const reconcile::Fact& answer) {
    read_at_ = answer.at;
    read_time_ = std::chrono::floor<std::chrono::seconds>(answer.time);
  }

  // ---- while no operation asks for anything ----

  void watch() {
    reconcile::look_again(out_.again, look_while_ill);
    const auto system = read(look_while_ill - early);
    if (!system) return;
    const bool failed = bmc_.result == api::BmcResult::failed;  // then the reason is that of the operation
    std::string_view why;
    std::string message;
    if (!*system) {
      why = (*system).error().reason;
      message = (*system).error().message;
    } else if (message = mismatch(**system, host_); !message.empty()) {
      why = reason::bmc_mismatch;
    } else {
      bmc_.power = (*system)->power;
      if (bmc_.power != PowerState::off && bmc_.off_again_time != WallTime{}) bmc_.off_time = bmc_.off_again_time = {};
    }
    if (!failed && (!why.empty() || !bmc_.reason.empty())) explain(why, message);
  }

  // ---- an operation ----

  void carry_out(const api::Operation& op) {
    if (!(bmc_.operation_id == op.id)) {
      bmc_ = api::BmcStatus{};
      bmc_.power = known_.power;
      bmc_.operation_id = op.id;
    }
    total_ = op.deadline - op.start_time;
    left_ = total_ - elapsed(op.start_time, s_.now.wall, s_.gaps);
    failure_ = last_failure(op);
    may_be_off_ = may_be_off(op);
    reconcile::look_again(out_.again, look_again);
    if (s_.ranges.empty()) return give_up(reason::bmc_not_allowed, "this operator has no --bmc-ranges, so it calls no BMC");
    if (!host_.spec.bmc) return give_up(reason::no_bmc, "the Host has no spec.bmc");
    if (failure_ && is_final(*failure_)) give_up(reason_of(*failure_), failure_->message);
    if (bmc_.result != api::BmcResult::none) return;
    const auto system = read(look_again - early);
    if (!system || read_time_ < op.start_time)  // an answer from before the operation says nothing about it
      return is_late() ? fail(reason::bmc_unreachable, urgent("the BMC hasn't answered")) : wait_for_answer();
    if (!*system) return unreadable((*system).error());
    if (const auto why = mismatch(**system, host_); !why.empty()) return give_up(reason::bmc_mismatch, why);
    const bool was_waiting = bmc_.reason == reason::bmc_unreachable || bmc_.reason == reason::waiting_for_connection;
    if (was_waiting || (!bmc_.reason.empty() && !has_failed_last(op))) explain({}, {});
    bmc_.power = (*system)->power;
    if (op.step == Step::evict)
      switch_off(op, **system);
    else
      switch_off_and_on(op, **system);
  }
  // The first status of an operation is written together with what the BMC says.
  void wait_for_answer() { bmc_ = known_; }
  void unreadable(const reconcile::Error& error) {
    if (error.reason != reason::bmc_unreachable) return give_up(error.reason, error.message);
    if (is_late()) return fail(error.reason, urgent(error.message));
    explain(error.reason, urgent(error.message));
  }

  // Returns why a request to the BMC failed in the last pass, or null.
  const reconcile::Error* last_failure(const api::Operation& op) const {
    const auto it = std::find_if(s_.failures.begin(), s_.failures.end(), [](const auto& f) { return f.resource == device_kind.resource; });
    return it != s_.failures.end() && known_.operation_id == op.id ? &it->error : nullptr;
  }
  // Returns whether a request has failed, and none was accepted since. Then the reason stays although the BMC can be read: otherwise users
  // would be told again at each try.
  bool has_failed_last(const api::Operation& op) const {
    return s_.failed && std::max(accepted(s_, op, force_off).last, accepted(s_, op, on).last) < *s_.failed;
  }
  // Returns whether this operation may have switched the Host off. Requests are counted in the status before they are sent, so a new leader
  // knows it, too. Only if the first one has just been refused for good, the Host is as it was.
  bool may_be_off(const api::Operation& op) const {
    if (!(known_.operation_id == op.id)) return false;
    const auto sent = known_.requests.value_or(0);
    const bool is_as_before = sent == 1 && failure_ && is_final(*failure_);
    return known_.off_time != WallTime{} || (sent > 0 && !is_as_before);
  }

  // Kubernetes deletes the pods of a Host that is off, and detaches their volumes. Some BMCs always say Off, or say it until they have
  // started. So Off counts only after the BMC has answered ForceOff in this operation: then even a Host that was running is off. A refusal
  // counts, too, because many BMCs refuse to switch off what is off. If the answer was lost, another request gets one.
  void switch_off(const api::Operation& op, const System& system) {
    if (system.power != PowerState::off) {
      bmc_.off_time = bmc_.off_refused_time = {};
      return demand(op, system, force_off);
    }
    if (bmc_.off_time == WallTime{}) {
      if (failure_ && is_refusal(*failure_)) bmc_.off_refused_time = std::chrono::floor<std::chrono::seconds>(s_.now.wall);
      const auto sent = accepted(s_, op, force_off);
      if (sent.count == 0 && bmc_.off_refused_time == WallTime{}) return demand(op, system, force_off);
      if (read_at_ < sent.last + off_again || read_time_ < bmc_.off_refused_time + off_again) return;
      bmc_.off_time = read_time_;
    }
    if (read_time_ < bmc_.off_time + off_again) return;
    bmc_.off_again_time = read_time_;
    succeed("the Host is off");
  }

  void switch_off_and_on(const api::Operation& op, const System& system) {
    const bool installs = op.step == Step::reinstall;
    if (bmc_.off_time == WallTime{}) {
      if (system.power != PowerState::off) {
        if (!reset(host_, system, on, {})) return give_up(reason::bmc_refused, "the BMC can't switch the Host on (ResetType On)");
        if (installs && !system.can_boot_pxe)
          return give_up(reason::bmc_refused, "the BMC can't make the Host boot from the network (Pxe)");
        return demand(op, system, force_off);
      }
      bmc_.off_time = read_time_;
    }
    if (system.power != PowerState::on) return demand(op, system, on);
    if (read_time_ > bmc_.off_time) succeed(installs ? "the Host boots from the network" : "the Host was switched off and on");
  }

  // Requests that power state, unless an earlier request may still have its effect.
  void demand(const api::Operation& op, const System& system, std::string_view type) {
    if (failure_ && is_refusal(*failure_)) explain(reason::bmc_refused, type == on ? urgent(failure_->message) : failure_->message);
    const auto [count, last] = accepted(s_, op, type);
    const bool is_unchanged = count == 0 ? system.power != PowerState::changing : read_at_ >= last + unchanged_for;
    if ((is_unchanged && count >= max_requests) || is_late()) {
      fail(count > 0 || bmc_.reason.empty() ? reason::power_unchanged : bmc_.reason.view(), unchanged(type, count));
      // Some BMCs always report On. The Host may be off all the same, so it gets one On as soon as the failure is stored.
      if (type == force_off && may_be_off_ && op.step != Step::evict) send(op, system, on, false);
      return;
    }
    if (!is_unchanged || is_too_early() || (type == force_off && left_ < reserve(on_again_before))) return;
    send(op, system, type, type == on && op.step == Step::reinstall);
  }
  // On ends an interruption, so it is sent even if the cluster is out of sight: its API server may run on this Host. But an installation
  // (`installs`) wipes the Host, so that waits as ForceOff does.
  void send(const api::Operation& op, const System& system, std::string_view type, bool installs) {
    const bool is_forced = type == on && !installs;
    if (!s_.sight.seen && !is_forced) {
      explain(reason::waiting_for_connection, urgent("its power isn't switched while its cluster can't be seen"));
      if (may_be_off_) warn();
      return;
    }
    auto action = reset(host_, system, type, std::string(type) + " for operation " + op.id.str());
    if (!action) return give_up(reason::bmc_refused, "the BMC doesn't support ResetType " + std::string(type));
    if (installs && !prepare_installation(op, system)) return;
    action->stage = 1;
    action->mark = mark_of(op, type) + std::to_string(accepted(s_, op, type).count + 1);
    send(std::move(*action));
    // The request that the machine loop has made for this operation, so it has the same id.
    out_.permit = machine_permit(*s_.machine, &host_, operation_name(op), op.revision, op.attempt, op.start_time);
    out_.permit->forced = is_forced;
    // With this number, the status differs each time, so it is always stored at the version that was read before anything is sent.
    bmc_.requests = bmc_.requests.value_or(0) + 1;
    if (bmc_.reason.empty()) explain({}, std::string(type) + " is sent at " + reconcile::format_rfc3339(s_.now.wall));
  }
  // Only a reading that is newer than the last attempt says whether another one is needed.
  bool is_too_early() const {
    if (s_.now.mono - read_at_ > fresh_for) return true;
    return s_.failed && (s_.now.mono < *s_.failed + after_failure || read_at_ <= *s_.failed);
  }
  std::string unchanged(std::string_view type, std::size_t count) const {
    std::string out = "the power is " + std::string(reconcile::name_of(bmc_.power)) + " after " + std::to_string(count) +
                      " accepted requests of " + std::string(type);
    auto last = bmc_.message.view();
    if (last.starts_with(perhaps_off)) last.remove_prefix(perhaps_off.size());
    if (!last.empty()) out.append("; last: ").append(last);
    return type == on || count > 0 ? urgent(out) : out;
  }

  void send(reconcile::Action request) {
    std::get<reconcile::write::HttpRequest>(request.operation).to.reserved = cluster_networks(s_);
    out_.actions.push_back(std::move(request));
  }

  // The site's installer finds the token in the Host's namespace, and the Host enrols with it. The annotation has the same value each time,
  // so the same request makes no second token.
  bool prepare_installation(const api::Operation& op, const System& system) {
    auto boot = boot_from_network_once(host_, system);
    if (!boot) {
      give_up(reason::bmc_refused, "the BMC can't make the Host boot from the network (Pxe)");
      return false;
    }
    send(std::move(*boot));
    const auto wanted = api::enrolment::wanted;
    if (!(host_.metadata.annotations.get(wanted) == op.id.view()))
      out_.actions.push_back(reconcile::write::annotate(kind_of<api::Host>, host_.metadata, wanted, op.id, "it enrols again"));
    return true;
  }

  // ---- results ----

  microseconds reserve(std::chrono::seconds most) const { return std::min<microseconds>(most, total_ / 4); }
  bool is_late() const { return left_ <= reserve(report_before); }

  // Keeps the message as long as the reason is the same, because numbers in it would change with each answer.
  void explain(std::string_view why, std::string_view message) {
    if (!why.empty() && bmc_.reason == why) return;
    bmc_.reason = why;
    bmc_.message = cut(message, max_message);
  }
  void succeed(std::string_view message) {
    bmc_.result = api::BmcResult::done;
    explain({}, message);
  }
  // Ends the operation, because only a user can mend this. But if it may have left the Host off, it is tried until the deadline: the user
  // may mend it in time, and is told at once.
  void give_up(std::string_view why, const std::string& message) {
    if (!may_be_off_ || is_late()) return fail(why, urgent(message));
    if (bmc_.reason == why) return;
    explain(why, urgent(message));
    warn();
  }
  std::string urgent(const std::string& message) const { return may_be_off_ ? std::string(perhaps_off) + message : message; }
  void fail(std::string_view why, const std::string& message) {
    out_.actions.clear();
    out_.permit.reset();
    bmc_.result = api::BmcResult::failed;
    bmc_.reason = why;
    bmc_.message = cut(message, max_message);
    warn();
  }
  void warn() {
    out_.events.push_back({.warning = true, .reason = bmc_.reason, .action = "SwitchPower", .note = bmc_.message, .regarding = {}});
  }

  const BmcSnapshot& s_;
  const api::Host& host_;
  const api::BmcStatus known_;  // as it is stored
  api::BmcStatus bmc_;
  reconcile::Plan out_;
  reconcile::MonoTime read_at_{};  // when the BMC's last answer came; read_time_ is the same moment in whole seconds
  WallTime read_time_{};
  // Of the operation:
  microseconds total_{0}, left_{0};
  const reconcile::Error* failure_ = nullptr;  // of a request in the last pass
  bool may_be_off_ = false;
};

}  // namespace

const api::Operation* operation_by_bmc(const api::Machine& machine) {
  const auto& op = machine.status.operation;
  return op && is_repair(*op) && op->by_bmc.value_or(false) ? &*op : nullptr;
}

bool needs_plan(const BmcSnapshot& s) { return (s.machine && operation_by_bmc(*s.machine)) || is_watched(s); }

reconcile::Plan plan(const BmcSnapshot& s) { return PowerPlanner(s).make(); }

}  // namespace endstate::bmc
