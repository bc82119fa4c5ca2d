#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "e2e/sim/director.hpp"
#include "reconcile/kube/workloads.hpp"

namespace endstate::sim {

using nlohmann::json;
using reconcile::resource_of;

namespace {

json annotation_if(bool on, std::string_view key) { return annotation(key, on ? json("by a person") : json()); }

}  // namespace

void People::install() {
  auto& site = stage_.site;
  site.create(resource_of<reconcile::Secret>,
              {{"metadata", {{"name", "bmc"}}}, {"data", {{"username", "cm9vdA=="}, {"password", "cA=="}}}});
  for (std::uint32_t i = 0; stage_.setup.bmcs && i < stage_.setup.hosts(); ++i)
    site.patch(resource_of<api::Host>, stage_.truth.hosts[i].name,
               {{"spec", {{"bmc", {{"address", bmc_address(i)}, {"secretRef", {{"name", "bmc"}}}}}}}});
  site.create(resource_of<api::Cluster>, cluster_manifest(stage_.setup));
  site.create(resource_of<api::MetricSource>, metric_source_manifest());
  if (!stage_.setup.is_minimal) site.create(resource_of<api::ChangeBudget>, budget_manifest(stage_.setup));
  site.create(resource_of<api::RepairPolicy>, policy_manifest());
  Versions first;
  for (const std::string slot : {"firmware", "kernel", "kubelet"}) {
    const auto& release = slot == "kubelet" ? releases[0] : releases[2];
    const auto& name = first[slot] = slot + "-0";
    site.create(resource_of<api::MachinePackageVersion>, package_manifest(name, slot, release));
    stage_.truth.versions[name] = &release;
  }
  good_.push_back(first);
  push(first);
  stage_.truth.replicas = stage_.setup.machines;
  site.patch(resource_of<api::MachineSet>, the_set, {{"spec", {{"replicas", stage_.truth.replicas}}}});
  answer_set();
  answer_drains();
}

void People::act(const Step& step) {
  if (cause_fault(stage_, step) || stage_.site.troubles.api_down > 0) return;
  switch (step.move) {
    case Move::release: return release(releases[step.how]);
    case Move::revert:
      if (good_.size() > 1 && good_.back() == stage_.truth.wanted) good_.pop_back();
      stage_.tell("the last release is reverted in Git");
      return push(good_.back());
    case Move::apply_from_git:  // a number of replicas that the set hasn't begun to follow would be lost
      if (stage_.records.set().status.desired_replicas != stage_.truth.replicas) return;
      stage_.tell("the set is applied from Git again, which has no replicas");
      stage_.site.patch(resource_of<api::MachineSet>, the_set, {{"spec", {{"replicas", nullptr}}}});
      return push(stage_.truth.wanted);
    case Move::edit_labels:
      stage_.tell("a label of the Nodes is edited");
      ++shift_;
      return push(stage_.truth.wanted);
    case Move::longer_drains:
      if (stage_.truth.drains_raised != never) return;
      stage_.tell("drains get more time");
      stage_.truth.drains_raised = stage_.now();
      stage_.truth.edit_unseen = stage_.now() - stage_.truth.set_forgot < seconds(30);
      return push(stage_.truth.wanted);
    case Move::scale: return scale(step);
    case Move::abort:
    case Move::retry:
    case Move::promote: return steer(step);
    case Move::start_repair: return start_repair(step);
    case Move::cancel_repair:
    case Move::delete_repair: return end_repair(step);
    case Move::acknowledge: return acknowledge(step);
    case Move::remove_finalizer: return remove_finalizer(step);
    default: return step.lasts > seconds(0) ? forbid(step) : lose(step);
  }
}

// ---- edits ----

// A kernel comes with its firmware, so two packages need the reboot.
void People::release(const Release& release) {
  Versions versions = good_.back();
  const auto number = std::to_string(++releases_);
  for (auto& [slot, name] : versions) {
    if (slot != release.slot && !(slot == "firmware" && release.slot == "kernel")) continue;
    name = slot;
    name += "-" + number;
    stage_.site.create(resource_of<api::MachinePackageVersion>, package_manifest(name, slot, release));
    stage_.truth.versions[name] = slot == release.slot ? &release : &releases[2];
  }
  if (release.fault.empty()) good_.push_back(versions);
  stage_.tell(std::string(release.slot) + "-" + number + " is released: " + std::string(release.text));
  push(versions);
}

void People::push(const Versions& versions) {
  stage_.truth.wanted = versions;
  const auto drain = stage_.truth.drains_raised == never ? drain_limit : longer_drain_limit;
  stage_.site.apply(resource_of<api::MachineSet>, set_manifest(stage_.setup, versions, shift_, drain));
}

void People::scale(const Step& step) {
  auto& truth = stage_.truth;
  truth.replicas = stage_.setup.machines - 6 + step.how % 9;
  truth.scaled = stage_.now();
  stage_.tell("the set is scaled to " + std::to_string(truth.replicas));
  stage_.site.patch(resource_of<api::MachineSet>, the_set, {{"spec", {{"replicas", truth.replicas}}}});
}

// As the plugin does it: only what can have an effect. Nobody promotes a bad release.
void People::steer(const Step& step) {
  auto& truth = stage_.truth;
  const auto& set = stage_.records.set();
  const std::string revision = set.status.update_revision.str();
  if (set.status.observed_generation != set.metadata.generation || set.status.current_revision == revision) return;
  const bool rejected = std::ranges::any_of(set.status.rejected_revisions, [&](const auto& r) { return r.revision == revision; });
  const bool bad = std::ranges::any_of(truth.wanted, [&](const auto& slot) { return truth.is_bad(slot.second); });
  const auto request = [&](std::string_view key, const std::string& text) {
    stage_.tell("a person " + text + " revision " + revision);
    stage_.site.patch(resource_of<api::MachineSet>, the_set, annotation(key, revision + "@" + std::to_string(++requests_)));
  };
  if (step.move == Move::promote && !bad && !rejected) request(api::annotation::promote, "promotes");
  if (step.move == Move::retry && rejected) {
    truth.words.erase("abort " + revision);
    request(api::annotation::retry, "retries");
  }
  if (step.move == Move::abort && !rejected) {
    truth.words["abort " + revision] = stage_.now();
    truth.ever_aborted.insert(revision);
    request(api::annotation::reject, "aborts");
  }
}

// ---- words that forbid something for a while ----

void People::until_done(const std::function<bool()>& write) {
  if (stage_.site.troubles.api_down == 0 && write()) return;
  if (stage_.site.troubles.api_down > 0) stage_.after(seconds(10), [this, write] { until_done(write); });
}

void People::say(const std::string& word, const Step& step, const std::string& text, const std::function<bool(bool)>& write) {
  if (stage_.truth.words.contains(word) || !write(true)) return;
  stage_.tell(text + " for " + clock_text(step.lasts));
  stage_.truth.words[word] = stage_.now();
  stage_.after(step.lasts, [this, word, write] {
    stage_.truth.words.erase(word);
    until_done([write] { return write(false); });
  });
}

void People::forbid(const Step& step) {
  auto& site = stage_.site;
  if (step.move == Move::pause_set)
    say("pause set", step, "the set is paused",
        [&site](bool on) { return site.patch(resource_of<api::MachineSet>, the_set, annotation_if(on, api::annotation::paused)); });
  if (step.move == Move::pause_cluster)
    say("pause cluster", step, "the Cluster is paused",
        [&site](bool on) { return site.patch(resource_of<api::Cluster>, the_cluster, annotation_if(on, api::annotation::paused)); });
  if (step.move == Move::freeze)
    say("freeze", step, "the budget freezes updates, deletions and repairs", [&site](bool on) {
      return site.patch(resource_of<api::ChangeBudget>, the_budget, {{"spec", {{"schedules", on ? freeze_schedules() : json()}}}});
    });
  if (step.move == Move::observe_only)
    say("observe", step, "the policy only observes", [&site](bool on) {
      return site.patch(resource_of<api::RepairPolicy>, the_policy, {{"spec", {{"mode", on ? "Observe" : "Act"}}}});
    });
  const auto* machine = choose_machine(step);
  if (machine == nullptr) return;
  const auto name = machine->metadata.name.str(), host = machine->status.host_ref->name.str();
  if (step.move == Move::maintenance)
    say("maintenance " + host, step, host + " is in maintenance",
        [&site, host](bool on) { return site.patch(resource_of<api::Host>, host, maintenance_patch(on)); });
  if (step.move == Move::skip_remediation)
    say("skip " + machine->metadata.uid.str(), step, name + " on " + host + " must not be repaired", [&site, name](bool on) {
      return site.patch(resource_of<api::Machine>, name, annotation_if(on, api::annotation::skip_remediation));
    });
  const auto* node = stage_.records.nodes.find(host);
  if ((step.move != Move::cordon && step.move != Move::planned_reboot) || node == nullptr || node->spec.unschedulable.value_or(false))
    return;
  say("cordon " + host, step, "a person cordons " + host, [this, &site, host](bool on) {
    if (!on) stage_.truth.host(host)->last_uncordoned = stage_.now();
    return site.patch(resource_of<reconcile::Node>, host, {{"spec", {{"unschedulable", on ? json(true) : json()}}}});
  });
  if (step.move == Move::planned_reboot)
    stage_.after(seconds(70), [this, host, away = step.lasts - seconds(100)] {
      stage_.tell("the person stops the kubelet of " + host + " for " + clock_text(away));
      break_host(stage_, stage_.index_of(host), "NodeNotReady", away);
    });
}

// ---- single objects ----

// Half of the time it is one to which something is happening, if there is any.
const api::Machine* People::choose_machine(const Step& step) const {
  if (const auto* cued = stage_.subject(); cued != nullptr && cued->status.host_ref) return cued;
  std::vector<const api::Machine*> all, busy;
  for (const auto& [name, m] : stage_.records.machines.all) {
    if (!m.status.host_ref || m.metadata.deleting()) continue;
    all.push_back(&m);
    if (m.status.operation || !m.status.signs.empty() || m.status.revision != stage_.records.set().status.current_revision)
      busy.push_back(&m);
  }
  const auto& among = step.how % 2 == 0 && !busy.empty() ? busy : all;
  return among.empty() ? nullptr : among[step.who % among.size()];
}

void People::lose_set_status() {
  auto& truth = stage_.truth;
  if (!stage_.records.set().spec.replicas) return;  // the status is the only record of its size
  stage_.tell("the set's status is lost");
  truth.set_forgot = stage_.now();
  truth.edit_unseen = truth.edit_unseen || stage_.now() - truth.drains_raised < seconds(30);
  if (stage_.excuses(Excuse::no_record, truth.revisions_deleted != never))
    std::erase_if(truth.words, [](const auto& word) { return word.first.starts_with("abort "); });
  stage_.site.patch(resource_of<api::MachineSet>, the_set, {{"status", nullptr}}, "status");
}

void People::lose(const Step& step) {
  if (step.move == Move::delete_ledger) stage_.truth.ledger_deleted = stage_.now();
  auto& site = stage_.site;
  if (step.move == Move::delete_ledger) {
    if (stage_.now().time_since_epoch() < std::chrono::minutes(11)) return;  // a new Cluster gets empty windows (LedgerMissing.md)
    stage_.tell("the GuardLedger is deleted");
    site.remove(resource_of<api::GuardLedger>, the_cluster);
    return;
  }
  if (step.move == Move::lose_set_status) return lose_set_status();
  if (step.move == Move::lose_all_statuses) {
    lose_set_status();
    stage_.tell("the statuses of all Machines are lost");
    for (auto& host : stage_.truth.hosts) host.last_harmed = stage_.now();  // as for the loss of a single one
    for (const auto& text : site.meta.list(resource_of<api::Machine>))
      site.patch(resource_of<api::Machine>, json::parse(text)["metadata"].value("name", ""), {{"status", nullptr}}, "status");
    return;
  }
  if (step.move == Move::delete_revisions) {
    stage_.tell("the set's ControllerRevisions are deleted");
    stage_.truth.revisions_deleted = stage_.now();
    if (stage_.excuses(Excuse::no_record, stage_.truth.set_forgot != never))
      std::erase_if(stage_.truth.words, [](const auto& word) { return word.first.starts_with("abort "); });
    for (const auto& text : site.meta.list(resource_of<reconcile::ControllerRevision>))
      site.remove(resource_of<reconcile::ControllerRevision>, json::parse(text)["metadata"].value("name", ""));
    return;
  }
  const auto* chosen = choose_machine(step);
  if (chosen == nullptr) return;
  const api::Machine machine = *chosen;
  const auto name = machine.metadata.name.str(), host = machine.status.host_ref->name.str();
  stage_.truth.host(host)->last_harmed = stage_.now();
  if (step.move == Move::delete_machine) {
    stage_.tell("a person deletes " + name + " on " + host);
    stage_.truth.deleted.insert(machine.metadata.uid.str());
    site.remove(resource_of<api::Machine>, name);
  } else if (step.move == Move::delete_node) {
    stage_.tell("the Node " + host + " is deleted");
    stage_.truth.host(host)->node_deleted = stage_.now();
    stage_.truth.words.erase("cordon " + host);
    site.remove(resource_of<reconcile::Node>, host);
  } else if (step.move == Move::delete_assignment) {
    stage_.tell("the HostAssignment of " + host + " is deleted");
    site.remove(resource_of<api::HostAssignment>, machine.status.host_ref->uid);
  } else {
    stage_.tell("the status of " + name + " on " + host + " is lost");
    site.patch(resource_of<api::Machine>, name, {{"status", nullptr}}, "status");
  }
}

}  // namespace endstate::sim
