#include "e2e/sim/director.hpp"

namespace endstate::sim {
namespace {

std::string for_time(seconds time) { return " for " + clock_text(time); }

// A third of the time it is one that is broken already, if there is any. After a cue it is mostly that of the cue.
std::uint32_t choose_host(const Stage& stage, const Step& step) {
  const auto* cued = stage.subject();
  if (cued != nullptr && cued->status.host_ref && (step.who % 3 != 1 || step.move == Move::host_heals))
    return stage.index_of(cued->status.host_ref->name);
  const auto& hosts = stage.truth.hosts;
  const auto broken = std::ranges::find_if(hosts, [](const HostTruth& h) { return h.faults > 0 && !h.dead; });
  if (step.who % 3 == 0 && broken != hosts.end()) return static_cast<std::uint32_t>(broken - hosts.begin());
  return step.who / 3 % stage.setup.hosts();
}

void heal(Stage& stage, std::uint32_t index) {
  auto& host = stage.truth.hosts[index];
  if (host.dead || host.faults == 0) return;
  stage.tell(host.name + " heals");
  host.faults = 0;
  ++host.healings;
  stage.site.hosts().set_fault(index, std::nullopt);
}

void break_several(Stage& stage, const Step& step) {
  const auto count = 2 + step.how % 6;
  stage.tell("the Nodes of " + std::to_string(count) + " hosts from " + stage.truth.hosts[step.who % stage.setup.hosts()].name +
             " on aren't Ready" + for_time(step.lasts));
  for (std::uint32_t i = 0; i < count; ++i) break_host(stage, (step.who + i) % stage.setup.hosts(), "NodeNotReady", step.lasts);
}

void fail_rack(Stage& stage, const Step& step, std::string_view fault, const char* words) {
  const auto rack = step.who % stage.setup.racks;
  stage.tell(stage.site.hosts().host(rack).facts().rack + words + for_time(step.lasts));
  for (auto index = rack; index < stage.setup.hosts(); index += stage.setup.racks) break_host(stage, index, fault, step.lasts);
}

void harm_leader(Stage& stage, const Step& step) {
  const auto leader = stage.site.leader();
  if (!leader) return;
  if (step.move == Move::leader_frozen) {
    stage.tell("the leader is frozen" + for_time(step.lasts));
    stage.truth.last_disturbed = std::max(stage.truth.last_disturbed, stage.now() + step.lasts);
    return stage.site.freeze_operator(*leader, step.lasts);
  }
  stage.tell("the leader is killed, and stays away" + for_time(step.lasts));
  stage.site.kill_operator(*leader);
  stage.after(step.lasts, [&stage, replica = *leader] { stage.site.start_operator(replica); });
}

// A restore brings back cordons that a person has ended since. endstate leaves them, and names them; in the end somebody reads that.
void end_restored_cordon(Stage& stage, const std::string& host) {
  const auto is_forgotten = [&stage, host] {
    const auto* node = stage.records.nodes.find(host);
    return node != nullptr && node->spec.unschedulable.value_or(false) && !node->metadata.annotations.has(api::annotation::cordon) &&
           !stage.truth.words.contains("cordon " + host);
  };
  stage.after(std::chrono::hours(2), [&stage, host, is_forgotten] {
    if (!is_forgotten()) return;
    stage.tell("a person uncordons " + host);
    stage.truth.host(host)->last_uncordoned = stage.now();
    stage.site.patch(reconcile::resource_of<reconcile::Node>, host, {{"spec", {{"unschedulable", nullptr}}}});
  });
}

// As docs/restore-etcd.md does it, with revisions that go on growing. The Nodes are then written once, as their kubelets would.
void restore(Stage& stage, const std::shared_ptr<const reconcile::SimApi::Saved>& snapshot, seconds age) {
  auto& server = stage.site.business();
  if (stage.site.troubles.api_down > 0) return;
  stage.tell("the cluster's etcd is restored from the snapshot that is " + clock_text(age) + " old");
  const auto version = server.version();
  server.restore(snapshot);
  while (server.version() <= version) server.forget_history();
  stage.records.follow(stage.site.meta, server);
  stage.truth.last_restored = stage.now();
  std::erase_if(stage.truth.words, [](const auto& word) { return word.first.starts_with("cordon "); });
  for (auto& host : stage.truth.hosts) {
    host.last_harmed = stage.now();
    if (host.last_uncordoned != never) end_restored_cordon(stage, host.name);
    stage.site.patch(reconcile::resource_of<reconcile::Node>, host.name,
                     {{"metadata", {{"annotations", {{"example.com/restored", std::to_string(version)}}}}}});
  }
}

}  // namespace

void break_host(Stage& stage, std::uint32_t index, std::string_view fault, std::optional<seconds> lasts) {
  auto& host = stage.truth.hosts[index];
  if (host.dead) return;
  stage.site.hosts().set_fault(index, fleet::parse_fault(fault).value());
  ++host.faults;
  host.last_harmed = host.fault_began = stage.now();
  host.reboot_heals = fault.find("heals=") != std::string_view::npos && !fault.starts_with("HostDown");
  host.dead = !lasts;
  if (!lasts) return;
  stage.after(*lasts, [&stage, &host, index, healings = host.healings] {
    if (host.healings == healings && --host.faults == 0) stage.site.hosts().set_fault(index, std::nullopt);
  });
}

void trouble(Stage& stage, int& count, const Step& step, const std::string& text) {
  stage.tell(text + for_time(step.lasts));
  ++count;
  stage.site.apply_troubles();
  stage.after(step.lasts, [&stage, &count] {
    --count;
    stage.site.apply_troubles();
    if (&count == &stage.site.troubles.api_down && count == 0) stage.records.follow(stage.site.meta, stage.site.business());
  });
}

bool cause_fault(Stage& stage, const Step& step) {
  auto& troubles = stage.site.troubles;
  const auto index = choose_host(stage, step);
  const auto& name = stage.truth.hosts[index].name;
  switch (step.move) {
    case Move::host_breaks:
      stage.tell(name + " has the fault " + std::string(host_faults[step.how]) + for_time(step.lasts));
      break_host(stage, index, host_faults[step.how], step.lasts);
      return true;
    case Move::host_dies:
      stage.tell(name + " dies for good");
      break_host(stage, index, "HostDown", std::nullopt);
      return true;
    case Move::host_heals: heal(stage, index); return true;
    case Move::several_break: break_several(stage, step); return true;
    case Move::rack_fails: fail_rack(stage, step, "HostDown", " has no network"); return true;
    case Move::rack_loses_disks: fail_rack(stage, step, "DiskFails", " has a failed disk in each host"); return true;
    case Move::disk_fails:
      stage.tell(name + " has a failed disk" + for_time(step.lasts));
      break_host(stage, index, "DiskFails", step.lasts);
      return true;
    case Move::network_loses: trouble(stage, troubles.lossy, step, "the operators' network loses requests and replies"); return true;
    case Move::cluster_out_of_sight: trouble(stage, troubles.out_of_sight, step, "the operators can't reach the cluster"); return true;
    case Move::api_server_down: trouble(stage, troubles.api_down, step, "the cluster's API server is down"); return true;
    case Move::pods_protected: trouble(stage, troubles.pods_protected, step, "a PodDisruptionBudget forbids evictions"); return true;
    case Move::bmcs_down: trouble(stage, stage.site.bmcs().down, step, "no BMC answers"); return true;
    case Move::prometheus_down:
      stage.truth.metrics_down = std::max(stage.truth.metrics_down, stage.now() + step.lasts);
      trouble(stage, troubles.prometheus_down, step, "Prometheus is down");
      return true;
    case Move::leader_killed:
    case Move::leader_frozen: harm_leader(stage, step); return true;
    case Move::cluster_restored:
      if (stage.setup.own_cluster)
        stage.after(step.lasts, [&stage, snapshot = stage.site.business().save(), age = step.lasts] { restore(stage, snapshot, age); });
      return true;
    default: return false;
  }
}

}  // namespace endstate::sim
