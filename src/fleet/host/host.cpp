#include "src/fleet/host/host.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "apis/v1alpha1/agent_lease.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/transport/api_error.hpp"
#include "reconcile/transport/url.hpp"

namespace endstate::fleet {
namespace {

using namespace std::chrono_literals;
using reconcile::Call, reconcile::Code, reconcile::Error, reconcile::Result, reconcile::Verb;

constexpr std::string_view inventory_manager = "endstate-fleet-inventory";

constexpr bool is_lease(Topic topic) { return topic == Topic::agent_lease || topic == Topic::node_lease || topic == Topic::free_lease; }

Call inventory_call(const SimulatedHostFacts& facts) {
  v1alpha1::Host host;
  host.metadata.name = facts.name;
  host.metadata.name_space = facts.name_space;
  host.spec.address = facts.address;
  auto& hardware = host.spec.hardware;
  hardware.idc = facts.idc;
  hardware.rack = facts.rack;
  hardware.serial_number = facts.serial_number;
  hardware.vendor = "Simulated";
  hardware.model = facts.model;
  // `status` is left out, because the API server ignores it here (it is a subresource).
  return {.verb = Verb::create,
          .resource = &reconcile::resource_of<v1alpha1::Host>,
          .name_space = facts.name_space,
          .query = "fieldManager=" + std::string(inventory_manager),
          .body = reconcile::encode_object("endstate.dev/v1alpha1", "Host", reconcile::type_of<v1alpha1::Host>, &host, "status")};
}

Call enrolment_call(const Platform& platform) {
  const auto& facts = platform.facts;
  v1alpha1::Host host;
  host.metadata.name = facts.name;
  host.metadata.name_space = facts.name_space;
  host.metadata.uid = platform.uid;
  host.status.phase = v1alpha1::HostPhase::ready;
  host.status.agent = platform.agent();
  host.status.capacity = facts.capacity;
  return {.verb = Verb::apply,
          .resource = &reconcile::resource_of<v1alpha1::Host>,
          .name_space = facts.name_space,
          .name = facts.name,
          .subresource = "status",
          .query = reconcile::apply_query(inventory_manager),
          .body = reconcile::encode_object("endstate.dev/v1alpha1", "Host", reconcile::type_of<v1alpha1::Host>, &host, "spec")};
}

}  // namespace

HostModel::HostModel(SimulatedHostFacts facts, std::shared_ptr<const Settings> settings)
    : platform_(std::move(facts), std::move(settings)) {}

// ---- objects of the API server ----

void HostModel::saw_host(const v1alpha1::Host* host) {
  // Another change may have been made just before our enrolment. Its event comes later than the reply to ours, and must not undo that.
  if (host != nullptr && is_older(host->metadata.resource_version, awaited_version_)) return;
  awaited_version_ = {};  // from now on the watch is right, also if it goes back because etcd was restored
  shown_version_ = host != nullptr ? host->metadata.resource_version : Text();
  listed_ = true;
  registered_ = host != nullptr;
  if (host == nullptr) return;
  known_ = true;
  platform_.uid = host->metadata.uid;
  enrolled_ = host->status.phase != v1alpha1::HostPhase::registered;
  if (!agent_.assigned() && host->status.agent && !host->status.agent->boot_id.empty())
    platform_.boot_id = host->status.agent->boot_id.str();
}

void HostModel::saw_assignment(const Assignment* assignment, Now now) { agent_.saw_assignment(platform_, kubelet_, assignment, now); }

void HostModel::saw_node(const SeenNode& node, Now now) { kubelet_.saw_node(platform_, node, flight(Topic::node).busy, now); }

void HostModel::saw_node_go(const Text& node_uid, Now now) { kubelet_.saw_node_go(platform_, node_uid, now); }

void HostModel::set_faults(Faults faults) {
  const auto has = [](const std::vector<Fault>& all, const Fault& f) { return std::find(all.begin(), all.end(), f) != all.end(); };
  std::erase_if(faults.all, [&](const Fault& f) { return !f.takes(platform_.facts.seed); });
  std::erase_if(platform_.healed, [&](const Fault& f) { return !has(faults.all, f); });
  std::erase_if(faults.all, [&](const Fault& f) { return has(platform_.healed, f); });
  platform_.faults = std::move(faults);
}

void HostModel::switch_power(bool on, Now now) {
  if (std::exchange(platform_.on, on) || !on) return;
  platform_.heal(Cure::reboot);
  agent_.reboot(platform_, kubelet_, now);
}

// ---- what the host does ----

void HostModel::advance(Now now) {
  if (agent_works()) agent_.work(platform_, kubelet_, now);
  work_reboots(now);
  if (const bool fails = has(FaultKind::disk_fails); fails != platform_.disk_has_failed.value_or(false)) {
    platform_.disk_has_failed = fails;
    agent_.lease.due = free_lease_.due = now.mono;
  }
  kubelet_.work(platform_, kubelet_may_run(), now);
  agent_.update_report(platform_, now);
}

void HostModel::work_reboots(Now now) {
  const auto* fault = platform_.packages.find(platform_.faults, FaultKind::reboots);
  if (fault == nullptr || platform_.has(FaultKind::host_down)) {
    reboot_at_.reset();
    return;
  }
  if (reboot_at_ && *reboot_at_ <= now.mono) {
    agent_.reboot(platform_, kubelet_, now);
    reboot_at_.reset();
  }
  if (!reboot_at_) reboot_at_ = now.mono + fault->every;
}

bool HostModel::serves() const { return runs_pods() && kubelet_.node_is_ready(platform_) && !agent_.served_revision().empty(); }

HostState HostModel::state() const {
  if (!registered_) return HostState::unregistered;
  if (platform_.has(FaultKind::host_down)) return HostState::down;
  if (!agent_works()) return HostState::silent;
  if (!agent_.assigned() && !agent_.owns_disk()) return HostState::free;
  if (agent_.clears_host()) return HostState::releasing;
  if (platform_.packages.any_failed()) return HostState::failed;
  if (!platform_.packages.all_ready()) return HostState::installing;
  if (platform_.kubelet_slot() == nullptr) return HostState::ready;  // a host without a kubelet has no Node
  const auto& node = kubelet_.node();
  if (node.exists && kubelet_.node_is_ready(platform_) && node.reported == kubelet_.desired_status(platform_)) return HostState::ready;
  return node.was_ready ? HostState::not_ready : HostState::joining;
}

// ---- writes ----

bool HostModel::due(Topic topic) const {
  const auto& node = kubelet_.node();
  switch (topic) {
    case Topic::inventory: return listed_ && !registered_ && !known_;
    case Topic::enrolment: return registered_ && !enrolled_;
    case Topic::report: return agent_.assigned() && agent_works() && agent_.has_news();
    case Topic::agent_lease: return agent_.assigned() && agent_works() && !platform_.uid.empty();
    case Topic::node: return kubelet_runs() && !node.exists;
    case Topic::node_status: return kubelet_runs() && node.exists && node.reported != kubelet_.desired_status(platform_);
    case Topic::node_lease: return kubelet_runs() && node.exists && !node.uid.empty();
    case Topic::free_lease:
      return platform_.settings->free_leases && is_enrolled() && agent_works() && (!agent_.assigned() || free_lease_.known);
  }
  return false;
}

MonoTime HostModel::due_at(Topic topic) const {
  auto at = flight(topic).not_before;
  if (is_lease(topic) && !(topic == Topic::free_lease && agent_.assigned())) at = std::max(at, lease(topic).due);
  if (topic == Topic::node) at = std::max(at, kubelet_.node().register_at);
  return at;
}

bool HostModel::wants(Topic topic, MonoTime now) const { return !flight(topic).busy && due(topic) && due_at(topic) <= now; }

bool HostModel::can_wait(Topic topic) const { return is_lease(topic) && lease(topic).known; }

MonoTime HostModel::next(MonoTime now) const {
  auto first = MonoTime::max();
  const auto consider = [&](MonoTime at) {
    if (at > now) first = std::min(first, at);
  };
  if (agent_works()) {
    consider(platform_.packages.next());
    consider(agent_.next(now));
  }
  if (reboot_at_) consider(*reboot_at_);
  if (kubelet_runs()) consider(kubelet_.next());
  for (std::size_t i = 0; i < topic_count; ++i) {
    const auto topic = static_cast<Topic>(i);
    if (!flight(topic).busy && due(topic)) consider(due_at(topic));
  }
  return first;
}

Call HostModel::take(Topic topic, Now now) {
  auto& f = flight(topic);
  f.busy = true;
  if (topic == Topic::report) f.sent = agent_.desired_report();
  if (topic == Topic::free_lease) f.sent = agent_.assigned() ? 0 : 1;
  if (topic == Topic::node || topic == Topic::node_status) f.sent = kubelet_.desired_status(platform_);
  return call(topic, now);
}

Call HostModel::call(Topic topic, Now now) const {
  switch (topic) {
    case Topic::inventory: return inventory_call(platform_.facts);
    case Topic::enrolment: return enrolment_call(platform_);
    case Topic::report: return agent_.report_call(platform_);
    case Topic::agent_lease: return agent_.renew_call(platform_, now);
    case Topic::node: return kubelet_.create_call(platform_, now);
    case Topic::node_status: return kubelet_.status_call(platform_, now);
    case Topic::node_lease: return kubelet_.renew_call(platform_, now);
    case Topic::free_lease: return free_lease_call(now);
  }
  return {};
}

// The operator deletes the Lease of a real host when that has joined its cluster. A simulated one has no certificate to show that by.
Call HostModel::free_lease_call(Now now) const {
  const auto name = v1alpha1::free_lease_name(platform_.uid);
  if (agent_.assigned())
    return {.verb = Verb::remove,
            .resource = &reconcile::resource_of<Lease>,
            .name_space = std::string(v1alpha1::system_namespace),
            .name = name};
  return lease_call(free_lease_,
                    {.field_manager = inventory_manager,
                     .name_space = v1alpha1::system_namespace,
                     .name = name,
                     .holder = platform_.facts.name,
                     .owner = {},
                     .report = report_of(platform_)},
                    *platform_.settings, now);
}

// ---- results of writes ----

void HostModel::put_back(Topic topic) { flight(topic).busy = false; }

void HostModel::done(Topic topic, const Result<void>& result, const Reply& reply, Now now) {
  flight(topic).busy = false;
  if (result) {
    flight(topic).failures = 0;
    flight(topic).not_before = {};
    went_well(topic, reply, now);
  } else {
    went_wrong(topic, result.error(), now);
  }
}

void HostModel::went_well(Topic topic, const Reply& reply, Now now) {
  switch (topic) {
    case Topic::inventory: known_ = true; break;
    case Topic::enrolment:
      enrolled_ = true;
      if (is_older(shown_version_, reply.resource_version)) awaited_version_ = reply.resource_version;
      break;
    case Topic::report:
      agent_.report_written(flight(topic).sent);
      if (kubelet_.lease.known && platform_.packages.all_ready()) {
        kubelet_.lease.awaited = now.mono;
        kubelet_.lease.due = std::min(kubelet_.lease.due, now.mono + 1s);
      }
      break;
    case Topic::node:
    case Topic::node_status:
      // The watch may have shown the Node's deletion before this reply.
      if (topic == Topic::node || kubelet_.node().exists) kubelet_.node_written(platform_, flight(topic).sent, reply);
      break;
    case Topic::free_lease:
      if (flight(topic).sent == 0) {
        free_lease_ = {};
        break;
      }
      [[fallthrough]];
    case Topic::agent_lease:
    case Topic::node_lease: {
      auto& l = lease(topic);
      auto& random = platform_.random;
      const auto period = std::chrono::nanoseconds(platform_.settings->lease_period);
      // The first renewal is at a random time in the second half of the period. Otherwise hosts that joined together would always renew
      // together.
      l.due = now.mono + (l.known ? random.between(period * 9 / 10, period * 11 / 10) : random.between(period / 2, period));
      // A real kubelet renews every 10 s, and an update waits for that. The simulated ones are slower, except after their agent's report.
      if (l.awaited != MonoTime{}) l.due = std::min(l.due, now.mono + std::max<std::chrono::nanoseconds>(2 * (now.mono - l.awaited), 1s));
      l.known = true;
      break;
    }
  }
}

void HostModel::went_wrong(Topic topic, const Error& error, Now now) {
  auto& f = flight(topic);
  const bool first = f.failures == 0;
  f.failures = static_cast<std::uint8_t>(std::min(f.failures + 1, 7));
  const auto wait = platform_.random.between(1s, 1250ms) * (1U << (f.failures - 1U));  // 1 s .. 80 s
  f.not_before = now.mono + wait;
  if (error.reason == reconcile::undeclared_field) {
    platform_.settings->old_schema = true;
    if (first) f.not_before = now.mono;
  } else if (error.code == Code::exists) {
    if (topic == Topic::inventory) known_ = true;
    if (topic == Topic::node) kubelet_.node_exists();
    if (is_lease(topic)) lease(topic).known = true;
    if (first) f.not_before = now.mono;
  } else if (error.code == Code::not_found) {
    if (topic == Topic::node_status) kubelet_.node_gone(platform_, now);
    if (is_lease(topic) && lease(topic).known) {
      lease(topic).known = false;
      if (first) f.not_before = now.mono;
    }
  } else if (error.code == Code::conflict && topic == Topic::node_status) {
    kubelet_.node_replaced();
  }
}

}  // namespace endstate::fleet
