#include "e2e/sim/releases/team.hpp"

#include "apis/v1alpha1/metric_source.hpp"

namespace endstate::sim {
namespace {

using nlohmann::json;
using reconcile::resource_of;

constexpr reconcile::Resource team_policies{"admissionregistration.k8s.io", "v1", "validatingadmissionpolicies",
                                            "ValidatingAdmissionPolicy", false};
constexpr reconcile::Resource team_bindings{"admissionregistration.k8s.io", "v1", "validatingadmissionpolicybindings",
                                            "ValidatingAdmissionPolicyBinding", false};
constexpr seconds approvers_look{45};

json pause_patch(bool on) { return {{"metadata", {{"annotations", {{api::annotation::paused, on ? json("by a person") : json()}}}}}}; }
json wave_labels(std::size_t wave) { return {{"tier", wave_names.at(wave)}}; }
std::string gate_name(const api::WaveStatus& wave) { return wave.name.str() + "/" + std::string(reconcile::name_of(*wave.gate)); }

}  // namespace

// Every second cluster has a connection of its own, by which it can be out of sight.
void ReleaseTeam::install_cluster(std::uint32_t index) {
  const std::size_t wave = index == 0 ? 0 : index < 3 ? 1 : 2;
  const auto name = "c" + std::to_string(index);
  stage_.truth.clusters.push_back({.name = name, .wave = wave, .waves = {wave}, .recreates = index == stage_.setup.recreating});
  auto cluster = cluster_manifest({.own_cluster = index % 2 == 1});
  cluster["metadata"] = {{"name", name}, {"labels", wave_labels(wave)}};
  cluster["spec"]["channelRef"] = {{"name", the_channel}};
  stage_.site.create(resource_of<api::Cluster>, cluster);
  const json pool{{"pool", name}}, slot{{"name", "kubelet"}, {"fromChannel", true}};
  const json canary{{"name", "canary"}, {"updated", 1}, {"pause", {{"type", "Duration"}, {"seconds", 40}}}};
  const json rollout{{"type", index == stage_.setup.recreating ? "Recreate" : "InPlace"},
                     {"machineTimeoutSeconds", 300},
                     {"steps", json::array({canary, {{"name", "all"}, {"updated", "100%"}}})}};
  const json machine{{"metadata", {{"labels", pool}}}, {"spec", {{"packages", json::array({slot})}}}};
  stage_.site.create(
      resource_of<api::MachineSet>,
      {{"metadata", {{"name", name}}},
       {"spec",
        {{"clusterName", name}, {"replicas", 2}, {"selector", {{"matchLabels", pool}}}, {"rollout", rollout}, {"template", machine}}}});
}

void ReleaseTeam::install() {
  auto& site = stage_.site;
  for (const char* name : {"approvals.endstate.dev", "releases.endstate.dev"}) {
    site.create(team_policies, {{"metadata", {{"name", name}}}});
    site.create(team_bindings, {{"metadata", {{"name", name}}}, {"spec", {{"validationActions", {"Deny"}}}}});
  }
  site.create(resource_of<api::MetricSource>, metric_source_manifest());
  site.create(resource_of<api::ChangeBudget>, {{"metadata", {{"name", the_budget}}}, {"spec", {{"clusterSelector", json::object()}}}});
  site.fails_requests = [this](std::string_view query) { return fails_requests(query); };
  for (std::uint32_t i = 0; i < stage_.setup.clusters; ++i) install_cluster(i);
  release(Flaw::none);
  site.create(resource_of<api::ReleaseChannel>, channel_manifest());
  approve_in_time();
}

json ReleaseTeam::channel_manifest() const {
  const auto& setup = stage_.setup;
  const json check{{"name", "errors"},
                   {"sourceRef", {{"name", "prometheus"}}},
                   {"query", "errors_$(cluster)_"},
                   {"operator", "LessOrEqual"},
                   {"threshold", "0.01"},
                   {"intervalSeconds", 20},
                   {"count", 2}};
  json waves = json::array();
  for (std::size_t i = 0; i < wave_names.size(); ++i)
    waves.push_back({{"name", wave_names[i]},
                     {"clusterSelector", {{"matchLabels", wave_labels(i)}}},
                     {"maxConcurrent", setup.wave_concurrent},
                     {"soakSeconds", setup.soak.count()},
                     {"progressDeadlineSeconds", 600},
                     {"checks", json::array({check})}});
  waves[1]["approval"] = {{"after", true}, {"group", "sre"}};
  waves[2]["approval"] = {{"before", true}, {"group", "sre"}};
  const auto number = stage_.truth.release;
  const json slot{{"name", "kubelet"}, {"versionRef", {{"name", package_of_release(number)}}}};
  return {
      {"metadata", {{"name", the_channel}}},
      {"spec",
       {{"release", {{"id", "r" + std::to_string(number)}, {"author", "alice"}, {"attempt", attempt_}, {"packages", json::array({slot})}}},
        {"waves", waves},
        {"onFailure", {{"action", setup.on_failure}, {"maxClusters", 0}}}}}};
}

bool ReleaseTeam::fails_requests(std::string_view query) const {
  const auto& truth = stage_.truth;
  for (const auto& [name, assignment] : stage_.records.assignments.all) {
    const auto* machine = stage_.records.machine_on(assignment.spec.node_name);
    if (machine == nullptr || query.find("_" + machine->spec.cluster_name.str() + "_") == std::string_view::npos) continue;
    const auto wave = std::ranges::find(truth.clusters, machine->spec.cluster_name.view(), &ClusterTruth::name)->wave;
    for (std::size_t i = 0; i < truth.releases.size(); ++i) {
      const auto flaw = truth.releases[i].flaw;
      const bool shows = flaw == Flaw::errors_everywhere || (flaw == Flaw::errors_from_canary && wave > 0);
      if (shows && !assignment.spec.packages.empty() && assignment.spec.packages[0].version.name == package_of_release(i)) return true;
    }
  }
  return false;
}

// ---- releases ----

void ReleaseTeam::release(Flaw flaw) {
  constexpr const char* texts[] = {"is good", "can't be installed", "fails requests", "fails requests, but not in the wave test"};
  auto& all = stage_.truth.releases;
  const auto number = all.size();
  all.push_back({.flaw = flaw});
  stage_.site.create(resource_of<api::MachinePackageVersion>,
                     package_manifest(package_of_release(number), "kubelet", releases[flaw == Flaw::install_fails ? 3 : 0]));
  if (flaw == Flaw::none) good_.push_back(number);
  stage_.tell("r" + std::to_string(number) + " is released, and " + texts[static_cast<std::size_t>(flaw)]);
  push(number);
}

void ReleaseTeam::push(std::size_t release) {
  in_git_ = release;
  apply_from_git();
}

void ReleaseTeam::apply_from_git() {
  stage_.truth.release = in_git_;
  stage_.site.patch(resource_of<api::ReleaseChannel>, the_channel, {{"spec", channel_manifest()["spec"]}});
}

// As `kubectl endstate release undo` does it.
void ReleaseTeam::undo() {
  const auto* channel = stage_.records.channels.find(the_channel);
  if (channel == nullptr || channel->status.history.empty() || channel->status.observed_generation != channel->metadata.generation) return;
  const auto& history = channel->status.history;
  const auto target = std::find_if(history.rbegin(), history.rend(), [&](const api::ReleaseRecord& r) {
    return r.result == api::ChannelResult::complete && !r.undone && r.release.id != channel->spec.release.id;
  });
  if (target == history.rend() || history.back().way_back) return;
  stage_.truth.release = number_in(target->release.id);
  stage_.tell("a person undoes " + channel->spec.release.id.str() + ", back to " + target->release.id.str());
  stage_.site.patch(resource_of<api::ReleaseChannel>, the_channel, {{"spec", channel_manifest()["spec"]}});
}

// As the admission policy demands it, a decision names the hash of the present generation.
bool ReleaseTeam::decide(const api::WaveStatus& wave, const char* decision) {
  const auto& channel = *stage_.records.channels.find(the_channel);
  if (channel.status.observed_generation != channel.metadata.generation) return false;
  stage_.tell("r" + std::to_string(stage_.truth.release) + ", " + gate_name(wave) + ": " + decision);
  return stage_.site.create(resource_of<api::Approval>, {{"metadata", {{"name", "decision-" + std::to_string(++decisions_)}}},
                                                         {"spec",
                                                          {{"channel", {{"name", the_channel}, {"uid", channel.metadata.uid.view()}}},
                                                           {"releaseHash", channel.status.release_hash.view()},
                                                           {"wave", wave.name.view()},
                                                           {"gate", reconcile::name_of(*wave.gate)},
                                                           {"decision", decision},
                                                           {"approvedBy", "bob"}}}});
}

void ReleaseTeam::approve_in_time() {
  stage_.after(approvers_look, [this] { approve_in_time(); });
  const auto* channel = stage_.records.channels.find(the_channel);
  if (channel == nullptr) return;
  const auto waves = channel->status.waves;
  for (const auto& wave : waves)
    if (wave.phase == api::WavePhase::waiting_for_approval && decide(wave, "Approve"))
      stage_.truth.releases[stage_.truth.release].approved.insert(gate_name(wave));
}

void ReleaseTeam::reject() {
  const auto* channel = stage_.records.channels.find(the_channel);
  if (channel == nullptr || channel->status.waves.empty() || !channel->status.waves.back().gate) return;
  if (const auto wave = channel->status.waves.back(); decide(wave, "Reject"))
    stage_.truth.releases[stage_.truth.release].is_rejected = true;
}

// ---- words and losses ----

void ReleaseTeam::say(const std::string& word, const Step& step, const std::string& text, const std::function<void(bool)>& write) {
  if (!stage_.truth.words.emplace(word, stage_.now()).second) return;
  stage_.tell(text + " for " + clock_text(step.lasts));
  write(true);
  stage_.after(step.lasts, [this, word, write] {
    stage_.truth.words.erase(word);
    write(false);
  });
}

void ReleaseTeam::disturb_cluster(const Step& step) {
  auto& all = stage_.truth.clusters;
  const auto* cued = stage_.subject();
  const auto index = cued != nullptr ? number_in(cued->spec.cluster_name) : step.who % all.size();
  auto& c = all[step.move == Move::cluster_out_of_sight && index % 2 == 0 ? (index == 0 ? 1 : index - 1) : index];
  const auto patch = [this, &c](const json& changes) { stage_.site.patch(resource_of<api::Cluster>, c.name, changes); };
  if (step.move == Move::pause_cluster)
    return say("pause " + c.name, step, c.name + " is paused", [patch](bool on) { patch(pause_patch(on)); });
  c.interrupted = std::max(c.interrupted, stage_.now() + step.lasts);
  if (step.move == Move::cluster_out_of_sight)
    return trouble(stage_, stage_.site.troubles.unseen[c.name], step, c.name + " is out of sight");
  if (step.move == Move::leave_channel) {
    c.is_forgotten = true;
    return say("leave " + c.name, step, c.name + " leaves the channel", [patch](bool on) {
      patch({{"spec", {{"channelRef", on ? json() : json{{"name", the_channel}}}}}});
    });
  }
  const auto other = (c.wave + 1 + step.how % 2) % wave_names.size();
  say("move " + c.name, step, c.name + " is in the wave " + std::string(wave_names[other]), [patch, &c, other, own = c.wave](bool on) {
    c.waves.insert(c.wave = on ? other : own);
    patch({{"metadata", {{"labels", wave_labels(c.wave)}}}});
  });
}

void ReleaseTeam::disturb_node(const Step& step) {
  const auto* cued = stage_.subject();
  const bool has_host = cued != nullptr && cued->status.host_ref;
  const auto index = has_host ? stage_.index_of(cued->status.host_ref->name) : step.who % stage_.setup.hosts();
  const auto host = stage_.truth.hosts[index].name;
  if (step.move == Move::cordon)
    return say("cordon " + host, step, host + " is cordoned", [this, host](bool on) {
      stage_.truth.host(host)->last_uncordoned = stage_.now();
      stage_.site.patch(resource_of<reconcile::Node>, host, {{"spec", {{"unschedulable", on ? json(true) : json()}}}});
    });
  stage_.tell("the Node " + host + " isn't Ready for " + clock_text(step.lasts));
  break_host(stage_, index, "NodeNotReady", step.lasts);
}

void ReleaseTeam::forget(const Step& step) {
  auto& site = stage_.site;
  auto& all = stage_.truth.clusters;
  for (auto& c : all)
    if (step.move != Move::lose_turn || &c == &all[step.who % all.size()]) {
      c.is_forgotten = c.is_forgotten || step.move != Move::lose_channel_status;
      c.interrupted = std::max(c.interrupted, stage_.now() + step.lasts);
    }
  if (step.move == Move::lose_turn) {
    stage_.tell("the turn of " + all[step.who % all.size()].name + " is lost");
    site.patch(resource_of<api::Cluster>, all[step.who % all.size()].name, {{"status", {{"channel", nullptr}}}}, "status");
  } else if (step.move == Move::lose_channel_status) {
    stage_.tell("the channel's status is lost");
    site.patch(resource_of<api::ReleaseChannel>, the_channel, {{"status", nullptr}}, "status");
  } else if (!stage_.truth.words.contains("pause channel")) {
    say("no channel", step, "the channel is deleted", [this, &site](bool on) {
      on ? site.remove(resource_of<api::ReleaseChannel>, the_channel) : site.create(resource_of<api::ReleaseChannel>, channel_manifest());
    });
  }
}

void ReleaseTeam::act(const Step& step) {
  auto& site = stage_.site;
  switch (step.move) {
    case Move::release: return release(step.how < good_releases ? Flaw::none : static_cast<Flaw>(1 + step.how % 3));
    case Move::revert:
      if (good_.size() > 1 && good_.back() == stage_.truth.release) good_.pop_back();
      stage_.tell("the channel goes back to r" + std::to_string(good_.back()) + " in Git");
      return push(good_.back());
    case Move::undo: return undo();
    case Move::apply_from_git: stage_.tell("r" + std::to_string(in_git_) + " is applied from Git again"); return apply_from_git();
    case Move::host_breaks:
    case Move::cordon: return disturb_node(step);
    case Move::retry_release:
      stage_.tell("the attempt is raised");
      ++attempt_;
      return push(stage_.truth.release);
    case Move::reject_release: return reject();
    case Move::pause_channel:
      if (stage_.truth.words.contains("no channel")) return;
      return say("pause channel", step, "the channel is paused",
                 [&site](bool on) { site.patch(resource_of<api::ReleaseChannel>, the_channel, pause_patch(on)); });
    case Move::freeze:
      return say("freeze", step, "there is a freeze", [&site](bool on) {
        site.patch(resource_of<api::ChangeBudget>, the_budget, {{"spec", {{"schedules", on ? freeze_schedules() : json()}}}});
      });
    case Move::pause_cluster:
    case Move::cluster_out_of_sight:
    case Move::leave_channel:
    case Move::move_to_wave: return disturb_cluster(step);
    case Move::lose_turn:
    case Move::lose_channel_status:
    case Move::recreate_channel: return forget(step);
    default: cause_fault(stage_, step);
  }
}

}  // namespace endstate::sim
