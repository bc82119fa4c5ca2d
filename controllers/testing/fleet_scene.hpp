// A fleet as values, for this folder's tests and for plan_bench. Its sets have the packages of their turn only when a test says so.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "controllers/channel/preview/effects.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::channel::testing {

using namespace std::chrono_literals;
using Names = std::vector<std::string>;

template <class T>
T& edit(Ref<T>& object) {
  auto copy = std::make_shared<T>(*object);
  object = copy;
  return *copy;
}

struct FleetScene {
  ChannelSnapshot s{.name = "stable", .now = std::chrono::sys_days(std::chrono::year(2026) / 11 / 23)};
  ChannelPlan last{};
  std::map<std::string, int> writes{};  // by Cluster
  bool has_policies = true;
  WallTime policies_since = s.now - 1h;
  std::function<std::string(const std::string& url)> metric = [](const std::string&) { return "0"; };  // "": no answer

  // Each wave selects the Clusters whose names begin with its own. They run k-1.33.1, and so does the first release.
  explicit FleetScene(const Names& waves = {"test", "prod"}, const Names& clusters = {"test-a", "prod-a", "prod-b"}) {
    for (const char* version : {"1.29.1", "1.33.0", "1.33.1", "1.33.2", "1.33.3", "1.34.1"}) {
      s.packages.push_back(std::make_shared<api::MachinePackageVersion>(api::MachinePackageVersion{
          .metadata = {.name = std::string("k-") + version}, .spec = {.package_name = "kubelet", .version = version}}));
      s.control_planes.push_back(std::make_shared<api::ClusterPackageVersion>(api::ClusterPackageVersion{
          .metadata = {.name = std::string("v") + version}, .spec = {.kubernetes_version = std::string("v") + version}}));
    }
    s.metric_sources.push_back(
        std::make_shared<api::MetricSource>(api::MetricSource{.metadata = {.name = "prometheus", .name_space = "endstate-system"}}));
    s.channel = std::make_shared<api::ReleaseChannel>(api::ReleaseChannel{.metadata = {.name = "stable", .uid = "uid-1", .generation = 1}});
    for (const auto& wave : waves) spec().waves.push_back({.name = wave, .cluster_selector = {.match_labels = {{"tier", wave}}}});
    release("1.33.1");
    for (const auto& name : clusters) join(name);
  }

  api::ReleaseChannelSpec& spec() { return edit(s.channel).spec; }
  const api::ReleaseChannelStatus& status() const { return s.channel->status; }
  const api::ReleaseRecord& record() const { return status().history.back(); }
  api::Cluster& cluster(std::string_view name) {
    return edit(*std::ranges::find(s.clusters, name, [](const auto& c) { return c->metadata.name.view(); }));
  }
  api::MachineSet& set(std::string_view name) {
    return edit(*std::ranges::find(s.sets, name, [](const auto& c) { return c->metadata.name.view(); }));
  }
  api::ChannelTurn turn(std::string_view name) { return cluster(name).status.channel.value_or(api::ChannelTurn{}); }
  std::string why() const { return reconcile::find_condition(status().conditions, api::condition::ready)->reason.str(); }
  std::string message() const { return reconcile::find_condition(status().conditions, api::condition::ready)->message.str(); }
  bool is_stalled() const { return reconcile::is_true(status().conditions, api::condition::stalled); }
  std::string subscribed(std::string_view name) {
    return reconcile::find_condition(cluster(name).status.conditions, api::condition::subscribed)->reason.str();
  }

  void release(const std::string& version) {
    spec().release = {.id = version, .author = "alice", .packages = {{"kubelet", {"k-" + version}}}};
  }
  void release_with_control_plane(const std::string& version) {
    release(version);
    spec().release.control_plane = {{"v" + version}};
  }

  void join(const std::string& name, const std::string& version = "1.33.1") {
    api::Cluster c{.metadata = {.name = name, .name_space = "default", .labels = {{"tier", name.substr(0, name.find('-'))}}}};
    c.spec.control_plane.type = api::ControlPlaneType::external;
    c.spec.channel_ref = api::NameRef{"stable"};
    c.status.observed_generation = 1;
    c.status.control_plane.version = "v1.33.5";
    c.status.conditions = {{.type = api::condition::connected, .status = api::ConditionStatus::true_}};
    s.clusters.push_back(std::make_shared<api::Cluster>(std::move(c)));
    api::MachineSet set{.metadata = {.name = name, .name_space = "default"}, .spec = {.cluster_name = name}};
    set.spec.template_.spec.packages = {{.name = "kubelet", .from_channel = true}};
    const std::vector<api::PackageSlot> has{{"kubelet", {"k-" + version}}};
    set.status.replicas = set.status.ready_replicas = 3;
    set.status.channel = {.packages = has, .current_packages = has, .reached = true};
    set.status.rollout = api::RolloutStatus{.phase = api::RolloutPhase::complete};
    s.sets.push_back(std::make_shared<api::MachineSet>(std::move(set)));
  }
  void make_hosted(std::string_view name) {
    auto& c = cluster(name);
    c.spec.control_plane.type = api::ControlPlaneType::hosted;
    c.spec.package_version = api::PackageVersionRef{.from_channel = true};
    c.status.control_plane.package_version = "v1.33.1";
  }
  void set_sight(std::string_view name, bool seen) {
    const auto value = seen ? api::ConditionStatus::true_ : api::ConditionStatus::false_;
    reconcile::set_condition(cluster(name).status.conditions, {.type = api::condition::connected, .status = value}, s.now);
  }
  void decide(const std::string& user, const std::string& wave, api::WaveGate gate = api::WaveGate::before,
              api::ApprovalDecision decision = api::ApprovalDecision::approve) {
    const api::ObjectMeta meta{.name = "approval-" + std::to_string(s.approvals.size()) + user, .creation_timestamp = s.now};
    s.approvals.push_back(std::make_shared<api::Approval>(
        api::Approval{meta, {{"stable", s.channel->metadata.uid}, status().release_hash, wave, gate, decision, user, "fine"}}));
  }
  // The set of that Cluster has tried the versions of its turn, and has gone back.
  void reject_in(std::string_view name) {
    const auto packages = turn(name).release.packages;
    auto& status = set(name).status;
    status.channel->packages = packages;
    status.channel->reached = false;
    status.update_revision = "bad";
    status.rejected_revisions = {{.revision = "bad", .message = "a machine failed", .time = s.now}};
  }

  // Plans until nothing changes.
  void settle() {
    for (int i = 0; i < 50; ++i) {
      if (s.channel) s.release_hash = reconcile::hash_of(approved_text(s.channel->spec));
      last = plan_in_full(s);
      for (const auto& action : last.plan.actions) ++writes[action.name.str()];
      carry_out(last, s);
      if (!answer_queries() && last.plan.actions.empty() && !(last.plan.status && last.plan.status->changed)) return;
    }
    throw std::logic_error("the plan doesn't come to rest");
  }
  void wait(std::chrono::seconds time) {
    s.now += time;
    settle();
  }
  // Returns the Clusters that are changing.
  Names changing() {
    Names out;
    for (const auto& c : s.clusters) {
      const auto* own = turn_of(*c);
      if (own != nullptr && own->result == api::TurnResult::none &&
          !(has_control_plane(*c) && has_packages(*sets_in(s, c->metadata.key()).front(), own->release)))
        out.push_back(c->metadata.name.str());
    }
    return out;
  }
  void finish(const std::string& name) {
    s.now += 10s;
    reach_turn({"default", name}, s);
    settle();
  }
  // Lets every Cluster finish that gets a turn. Returns them in their order.
  Names finish_all() {
    Names order;
    for (wait(10s); !changing().empty();) finish(order.emplace_back(changing().front()));
    return order;
  }

 private:
  bool answer_queries() {
    bool any = false;
    for (const auto& query : last.plan.queries) {
      const auto old = s.facts.find(query.id);
      if (old != s.facts.end() && s.now - old->second.time < query.max_age) continue;
      auto& fact = s.facts[query.id] = {.time = s.now, .status = 200};
      any = true;
      if (!query.http && has_policies)
        fact.body = R"({"metadata":{"creationTimestamp":")" + reconcile::format_rfc3339(policies_since) +
                    R"("},"spec":{"validationActions":["Deny"]}})";
      else if (const auto value = query.http ? metric(query.http->url) : ""; !value.empty())
        fact.body = R"({"status":"success","data":{"resultType":"scalar","result":[0,")" + value + R"("]}})";
      else
        fact = {.body = reconcile::fail(reconcile::Code::not_found, "not found"), .time = s.now};
    }
    return any;
  }
};

// A scene whose first release is complete.
inline FleetScene released(FleetScene scene = FleetScene()) {
  scene.finish_all();
  scene.writes.clear();
  return scene;
}

}  // namespace endstate::channel::testing
