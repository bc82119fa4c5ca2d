// Tests how signs reach a Machine's status through the loop, and what they cost.
#include <algorithm>
#include <catch2/catch.hpp>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "apis/v1alpha1/agent_lease.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/machine/loop/testing.hpp"
#include "controllers/repair/loop/alert_book.hpp"

using namespace endstate;
using namespace endstate::machine;
using namespace std::chrono_literals;
using reconcile::resource_of, reconcile::Verb;

namespace {

repair::FiringAlerts disk_is_slow() { return {.error = {}, .alerts = {{"m1", "DiskSlow", "device=sda"}}, .dropped = 0}; }

repair::AlertBook new_book() {
  return repair::AlertBook([](const std::string&, const std::string&) {});
}

struct SignWorld : TestWorld {  // one machine in service
  SignWorld() {
    alerts = &book;
    restart();
    package("k-1");
    host("h1");
    machine("m1", "k-1", "rev1");
    REQUIRE(settle([this] { return running("m1", "rev1"); }, 20));
    steps(10);
    writes = 0;
  }
  void steps(int n) {
    for (int i = 0; i < n; ++i) step();
  }
  std::string signs() const {
    std::string out;
    const auto stored = m("m1");
    for (const auto& s : stored->status.signs) out += (out.empty() ? "" : " ") + s.type.str();
    return out;
  }
  void put(const repair::FiringAlerts& answer, repair::AlertBook& into) { into.put({"default", "p"}, "prom", world.now(), answer); }

  repair::AlertBook book = new_book();
  bool disk_is_full = false;
};

}  // namespace

TEST_CASE_METHOD(SignWorld, "whoever reports it, trouble is a sign within one pass, and a blip costs two writes", "[repair]") {
  std::string type;
  std::function<void(bool)> trouble;
  SECTION("the Node") {
    type = "KernelDeadlock";
    trouble = [&](bool on) {
      patch(resource_of<Node>, {}, "h1", "status",
            R"({"status":{"conditions":[{"type":"Ready","status":"True"},{"type":"KernelDeadlock","status":")" +
                std::string(on ? "True" : "False") + R"("}]}})");
    };
  }
  SECTION("the agent") {
    type = "DiskAlmostFull";
    on_report = [this](const api::Host&, const api::HostAssignment&, api::HostAssignmentStatus& status) {
      status.conditions.clear();
      if (disk_is_full)
        status.conditions.push_back({.type = "DiskAlmostFull",
                                     .status = ConditionStatus::true_,
                                     .reason = "DiskAlmostFull",
                                     .message = "/var",
                                     .last_transition_time = {},
                                     .observed_generation = {}});
    };
    trouble = [this](bool on) { disk_is_full = on; };
  }
  SECTION("a user") {
    type = "RepairRequested";
    trouble = [this](bool on) { annotate("m1", "endstate.dev/remediate-machine", on ? "\"it rattles\"" : "null"); };
  }
  SECTION("an alert") {
    type = "DiskSlow";
    trouble = [this](bool on) { put(on ? disk_is_slow() : repair::FiringAlerts{}, book); };
  }
  trouble(true);
  step();
  CHECK(signs() == type);
  steps(60);
  CHECK(writes == 1);
  trouble(false);
  step();
  CHECK(signs().empty());
  steps(60);
  CHECK(writes == 2);
  CHECK(m("m1")->status.recoveries.size() == (type == "RepairRequested" ? 0U : 1U));  // a user's request makes no machine ill
}

TEST_CASE_METHOD(SignWorld, "a silent agent is a sign, which a new leader keeps until it hears the agent", "[repair]") {
  hosts_state["h1"].alive = false;
  REQUIRE(settle([&] { return !signs().empty(); }, 250));
  CHECK(signs() == "AgentAlive PackagesReady");
  const auto before = m("m1")->status.signs;
  CHECK(writes == 1);
  restart();
  view.sees = {.seen = true, .since = world.wall()};
  steps(170);  // the new process alone couldn't know yet that the agent is silent
  CHECK(writes == 1);
  steps(60);
  CHECK(m("m1")->status.signs == before);
  CHECK(writes == 1);
  hosts_state["h1"].alive = true;
  REQUIRE(settle([&] { return signs().empty(); }, 400));
  CHECK(writes == 2);
}

TEST_CASE_METHOD(SignWorld, "an update succeeds only when the kubelet has renewed its Lease after it", "[machine]") {
  const std::string nodes = "kube-node-lease";
  const std::chrono::seconds ahead(GENERATE(0, -3600, 3600));  // how much the host's clock is ahead of ours
  const auto renewal = [&] { return R"("spec":{"renewTime":")" + reconcile::format_rfc3339_micro(world.wall() + ahead) + "\"}}"; };
  must({.verb = Verb::create,
        .resource = &resource_of<reconcile::Lease>,
        .name_space = nodes,
        .body = R"({"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"h1"},)" + renewal()});
  const auto renew = [&] { patch(resource_of<reconcile::Lease>, nodes, "h1", "", "{" + renewal()); };
  package("k-2", "None");
  update("m1", "k-2", "rev2");
  step();
  renew();  // by the kubelet from before the update
  steps(25);
  REQUIRE(m("m1")->status.operation);
  CHECK(condition("m1", api::condition::node_ready) == "True/Ready");
  CHECK(condition("m1", api::condition::packages_ready) == "False/PackagesPending");
  SECTION("in time") {}
  SECTION("for a new leader") {
    restart();
    steps(3);
    CHECK(m("m1")->status.operation);
  }
  SECTION("after the update has failed at its deadline") {
    REQUIRE(settle([&] { return !m("m1")->status.operation; }, 2000));
    steps(10);
    CHECK(m("m1")->status.last_operation->result == api::OperationResult::failed);
    CHECK_THAT(m("m1")->status.last_operation->message.str(), Catch::Contains("the kubelet hasn't renewed its Lease since"));
  }
  renew();
  REQUIRE(settle([&] { return running("m1", "rev2"); }, 60));
  CHECK(m("m1")->status.last_operation->result == api::OperationResult::succeeded);
}

TEST_CASE_METHOD(SignWorld, "another version in the Node ends an update, if nothing can have restarted that kubelet", "[machine]") {
  must({.verb = Verb::create,
        .resource = &resource_of<reconcile::Lease>,
        .name_space = "kube-node-lease",
        .body = R"({"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"h1"},"spec":{"renewTime":")" +
                reconcile::format_rfc3339_micro(world.wall()) + "\"}}"});
  const auto report = [&](const std::string& version) {
    patch(resource_of<reconcile::Node>, {}, "h1", "status", R"({"status":{"nodeInfo":{"kubeletVersion":")" + version + "\"}}}");
    steps(5);
  };
  report("v1.34.3");
  package("k-2", "None");
  update("m1", "k-2", "rev2");
  bool is_proof = false;
  SECTION("only the kubelet changes") { is_proof = true; }
  SECTION("a new leader doesn't know the version before") {
    steps(5);
    restart();
  }
  SECTION("the update is replaced by the next") {
    steps(5);
    package("k-3", "None");
    update("m1", "k-3", "rev3");
  }
  SECTION("its package may start it earlier, or restart it later") {
    const std::string method = GENERATE("Deb", "Archive");
    const std::string hooks = method == "Deb" ? "[]" : R"([{"name":"a","point":"PostUpdate","command":["/bin/true"]}])";
    must({.verb = Verb::create,
          .resource = &resource_of<api::MachinePackageVersion>,
          .body = R"({"apiVersion":"endstate.dev/v1alpha1","kind":"MachinePackageVersion","metadata":{"name":"k-3"},"spec":{)"
                  R"("packageName":"kubelet","version":"3","disruption":"None","hooks":)" +
                  hooks + R"(,"install":{"method":")" + method +
                  R"(","artifacts":[{"arch":"amd64","url":"https://packages.example/k","sha256":")" + std::string(64, 'a') + R"("}]}}})"});
    update("m1", "k-3", "rev3");
  }
  SECTION("another package changes, too") {
    must({.verb = Verb::create,
          .resource = &resource_of<api::MachinePackageVersion>,
          .body = R"({"apiVersion":"endstate.dev/v1alpha1","kind":"MachinePackageVersion","metadata":{"name":"f-1"},)"
                  R"("spec":{"packageName":"firewall","version":"1","disruption":"None"}})"});
    patch(resource_of<api::Machine>, "default", "m1", "",
          R"({"spec":{"packages":[{"name":"kubelet","versionRef":{"name":"k-2"}},{"name":"firewall","versionRef":{"name":"f-1"}}]}})");
  }
  steps(10);
  REQUIRE(m("m1")->status.operation);
  report("v1.34.4");
  CHECK(m("m1")->status.operation.has_value() != is_proof);
}

TEST_CASE_METHOD(SignWorld, "while kube-controller-manager is down, a dead host's Node is unreachable by its kubelet's Lease", "[repair]") {
  const std::string nodes = "kube-node-lease", id(kubelet_query);
  std::chrono::seconds ahead{0};  // how much the host's clock is ahead of ours
  const auto renewal = [&] {
    return R"("spec":{"leaseDurationSeconds":40,"renewTime":")" + reconcile::format_rfc3339_micro(world.wall() + ahead) + "\"}}";
  };
  must({.verb = Verb::create,
        .resource = &resource_of<reconcile::Lease>,
        .name_space = nodes,
        .body = R"({"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"h1"},)" + renewal()});
  const auto renew = [&] { patch(resource_of<reconcile::Lease>, nodes, "h1", "", "{" + renewal()); };
  steps(1);
  CHECK(asked.count(id) == 0);  // a host that is well costs nothing
  hosts_state["h1"].alive = false;
  SECTION("it is dead, and a new leader doesn't forget that") {
    REQUIRE(settle([&] { return signs() == "AgentAlive NodeReady PackagesReady"; }, 300));
    CHECK(condition("m1", api::condition::node_ready) == "Unknown/KubeletSilent");
    const auto written = writes;
    restart();
    view.sees = {.seen = true, .since = world.wall()};
    steps(30);
    CHECK(writes == written);
    renew();  // the kubelet is back, and the agent isn't
    steps(2);
    CHECK(signs() == "AgentAlive PackagesReady");
  }
  SECTION("only its agent is silent, and its clock was changed after that") {
    ahead = std::chrono::seconds(GENERATE(0, -3600, 3600));
    for (int i = 0; i < 40; ++i) {
      renew();
      steps(10);
      CHECK(signs().find("NodeReady") == std::string::npos);
    }
    CHECK(asked.count(id) == 1);
    CHECK(writes == 1);
  }
  SECTION("the Lease can't be read") {
    query_errors.emplace(id, reconcile::Error{reconcile::Code::forbidden, "not permitted"});
    steps(400);
    CHECK(signs() == "AgentAlive PackagesReady");
  }
}

TEST_CASE_METHOD(SignWorld, "an alert stays a sign until its source has said that it has ended, even if another one never answers",
                 "[repair]") {
  must({.verb = Verb::create,
        .resource = &resource_of<api::RepairPolicy>,
        .name_space = "default",
        .body = R"({"apiVersion":"endstate.dev/v1alpha1","kind":"RepairPolicy","metadata":{"name":"p"},"spec":{"rules":[],)"
                R"("alerts":[{"name":"prom","sourceRef":{"name":"prometheus"}},{"name":"typo","sourceRef":{"name":"promehteus"}}]}})"});
  put(disk_is_slow(), book);
  step();
  REQUIRE(signs() == "DiskSlow");
  CHECK(m("m1")->status.signs.front().reason == "PProm");  // its policy and source
  SECTION("the source fails: soon nobody can say whether the alert still fires, and after a week the sign goes") {
    const repair::FiringAlerts error{.error = "no route to host", .alerts = {}, .dropped = 0};
    put(error, book);
    steps(5);
    CHECK(signs() == "DiskSlow");
    CHECK_FALSE(is_unheard(m("m1")->status.signs.front()));
    steps(90);
    put(error, book);
    steps(10);
    REQUIRE(signs() == "DiskSlow");
    CHECK(is_unheard(m("m1")->status.signs.front()));
    patch(resource_of<api::Machine>, "default", "m1", "status",
          R"({"status":{"signs":[{"type":"DiskSlow","source":"Alert","status":"Unknown","reason":"PProm",)"
          R"("since":"2026-11-01T00:00:00Z","statusSince":"2026-11-01T00:00:00Z"}]}})");
    steps(1);
    CHECK(signs().empty());
  }
  SECTION("a new leader has heard nothing yet, and then only an error") {
    auto next = new_book();
    alerts = &next;
    restart();
    writes = 0;
    steps(5);
    CHECK(writes == 0);  // the source has some seconds to answer
    CHECK(signs() == "DiskSlow");
    put({.error = "no route to host", .alerts = {}, .dropped = 0}, next);
    steps(5);
    CHECK(signs() == "DiskSlow");
    put({}, next);
    steps(1);
    CHECK(signs().empty());
    alerts = &book;
    restart();
  }
  put({}, book);
  steps(1);
  CHECK(signs().empty());
}

TEST_CASE_METHOD(SignWorld, "a sign that a RepairPolicy names has a place, however many others there are", "[repair]") {
  must({.verb = Verb::create,
        .resource = &resource_of<api::RepairPolicy>,
        .name_space = "default",
        .body = R"({"apiVersion":"endstate.dev/v1alpha1","kind":"RepairPolicy","metadata":{"name":"p"},"spec":{"rules":[)"
                R"({"name":"r","when":[{"type":"Bad39"}],"workflow":[]}]}})"});
  std::string conditions = R"({"type":"Ready","status":"True"})";
  for (int i = 0; i < 40; ++i) conditions += R"(,{"type":"Bad)" + std::to_string(i) + R"(","status":"True"})";
  patch(resource_of<Node>, {}, "h1", "status", R"({"status":{"conditions":[)" + conditions + "]}}");
  step();
  CHECK(signs().find("Bad39") != std::string::npos);
  CHECK(m("m1")->status.omitted_signs == 40 - 16);
}

TEST_CASE("a Repair wakes its machine only by what concerns the machine", "[repair]") {
  TestWorld w;
  const auto sources = w.loop->sources();
  const auto source = std::find_if(sources.begin(), sources.end(), [](const auto& s) { return s.kind->resource->kind == "Repair"; });
  REQUIRE(source != sources.end());
  const auto woken = [&](const api::Repair* before, const api::Repair* after) {
    std::string keys;
    source->keys(w.view, "", before, after, [&](const reconcile::Key& key) { keys += key.str(); });
    return keys;
  };
  api::Repair created;
  created.metadata.name = "m1-1";
  created.metadata.name_space = "default";
  created.spec.subject = {.kind = api::RepairSubjectKind::machine, .name = "m1", .uid = "u"};
  CHECK(woken(nullptr, &created).empty());
  auto changed = created;
  SECTION("not what is for people") {
    changed.status.blocked_by = api::BlockedBy{.kind = "RepairPolicy", .name = "p", .reason = "ObserveOnly"};
    CHECK(woken(&created, &changed).empty());
  }
  SECTION("an order") { changed.status.order = api::RepairOrder{.id = "m1-1/0", .step = api::RepairStepType::reboot}; }
  SECTION("isolation") { changed.status.isolated = true; }
  SECTION("the end") { changed.status.phase = api::RepairPhase::recovered; }
  if (!changed.status.blocked_by) {
    CHECK(woken(&created, &changed) == "default/m1");
    CHECK(woken(&changed, nullptr) == "default/m1");  // it was deleted
    changed.spec.subject.kind = api::RepairSubjectKind::control_plane_replica;
    CHECK(woken(&created, &changed).empty());
  }
}

TEST_CASE("new rules wake the machines that have more signs than places, and no others", "[repair]") {
  TestWorld w;
  for (const char* name : {"m1", "m2"}) w.machine(name, "", "rev1");
  w.patch(resource_of<api::Machine>, "default", "m2", "status", R"({"status":{"omittedSigns":3}})");
  const auto sources = w.loop->sources();
  const auto source = std::find_if(sources.begin(), sources.end(), [](const auto& s) { return s.kind->resource->kind == "RepairPolicy"; });
  REQUIRE(source != sources.end());
  REQUIRE(static_cast<bool>(source->keys));
  const auto woken = [&](const api::RepairPolicy* before, const api::RepairPolicy* after) {
    std::string keys;
    source->keys(w.view, "", before, after, [&](const reconcile::Key& key) { keys += key.str(); });
    return keys;
  };
  api::RepairPolicy before;
  before.metadata.name_space = "default";
  CHECK(woken(nullptr, &before) == "default/m2");
  auto after = before;
  after.status.machines = 2;
  CHECK(woken(&before, &after).empty());
  after.spec.rules.emplace_back().when.emplace_back().type = "DiskSlow";
  CHECK(woken(&before, &after) == "default/m2");
  CHECK(woken(&after, nullptr).empty());
}

namespace {

// Caches of a fleet. An index is built when it is first asked for, as in the real caches.
class FleetView final : public reconcile::View {
 public:
  reconcile::MonoTime now{};

  template <class T>
  void put(T object) {
    const auto key = object.metadata.key();
    objects_[&reconcile::kind_of<T>].insert_or_assign(key, std::make_shared<T>(std::move(object)));
    indexes_.clear();
  }

 protected:
  Ref<void> get_any(std::string_view, const reconcile::Kind& kind, std::string_view name_space, std::string_view name) const override {
    const auto all = objects_.find(&kind);
    if (all == objects_.end()) return nullptr;
    const auto it = all->second.find({Text(name_space), Text(name)});
    return it == all->second.end() ? nullptr : it->second;
  }
  std::vector<Ref<void>> list_any(std::string_view, const reconcile::Kind& kind, std::string_view name_space) const override {
    std::vector<Ref<void>> out;
    if (const auto all = objects_.find(&kind); all != objects_.end())
      for (const auto& [key, object] : all->second)
        if (name_space.empty() || key.name_space == name_space) out.push_back(object);
    return out;
  }
  std::vector<Ref<void>> index_any(std::string_view, const reconcile::Index& index, std::string_view value) const override {
    const auto placed = indexes_.try_emplace(std::pair(index.kind, std::string(index.name)));
    ByValue& listed = placed.first->second;
    if (placed.second)
      for (const auto& object : list_any("", *index.kind, {}))
        index.values(object.get(), [&](std::string_view v) { listed[std::string(v)].push_back(object); });
    const auto found = listed.find(value);
    return found == listed.end() ? std::vector<Ref<void>>() : found->second;
  }
  bool synced_any(std::string_view, const reconcile::Kind&) const override { return true; }
  reconcile::MonoTime seen_any(std::string_view, const reconcile::Kind&, std::string_view, std::string_view) const override {
    return now - 30s;  // all agents renew their Leases
  }
  std::chrono::nanoseconds lag_any(std::string_view, const reconcile::Kind&) const override { return {}; }

 private:
  using ByValue = std::map<std::string, std::vector<Ref<void>>, std::less<>>;
  std::map<const reconcile::Kind*, std::map<reconcile::Key, Ref<void>>> objects_;
  mutable std::map<std::pair<const reconcile::Kind*, std::string>, ByValue> indexes_;
};

// Adds a machine in service with its Host, HostAssignment, Node and Lease.
void put_machine(FleetView& view, int number) {
  const std::string n = std::to_string(number), machine = "m-" + n, host = "h-" + n;
  const auto made = reconcile::WallTime(1'700'000'000s);
  const api::Agent agent{.version = "1", .boot_id = "b1"};

  api::Machine m;
  m.metadata = {.name = machine, .name_space = "default", .uid = "uid-" + machine, .resource_version = "5", .generation = 1};
  m.metadata.labels = {{"endstate.dev/revision", "rev1"}};
  m.metadata.finalizers = {"endstate.dev/machine"};
  m.spec.cluster_name = "c";
  m.spec.packages = {{"kubelet", {"k-1"}}};
  m.status.node_ref = {host, "uid-node-" + n};
  m.status.boot_id = "b1";
  m.status.last_operation = {.id = "g", .type = api::OperationType::create, .revision = "rev1"};
  view.put(m);

  api::Host h;
  h.metadata = {.name = host, .name_space = "default", .uid = "uid-" + host, .resource_version = "7"};
  h.metadata.finalizers = {"endstate.dev/claimed"};
  h.spec.consumer_ref = {.kind = "Machine", .name_space = "default", .name = machine, .uid = m.metadata.uid};
  h.status.phase = api::HostPhase::ready;
  h.status.agent = agent;
  view.put(h);

  api::HostAssignment a;
  a.metadata = {
      .name = h.metadata.uid, .name_space = {}, .uid = "uid-a-" + n, .resource_version = "8", .generation = 1, .creation_timestamp = made};
  a.metadata.annotations = {{"endstate.dev/machine", "default/" + machine}};
  a.spec = {.state = api::AssignmentState::active, .machine_uid = m.metadata.uid, .node_name = host, .revision = "rev1", .grant_id = "g"};
  a.spec.packages.push_back({.name = "kubelet", .version = {"k-1", "uid-k-1", "d"}, .spec = {}});
  a.status.observed_generation = 1;
  a.status.observed_revision = "rev1";
  a.status.agent = agent;
  a.status.packages.push_back({.name = "kubelet", .actual = {}, .state = api::PackageState::ready});
  view.put(a);

  Node node;
  node.metadata = {.name = host, .name_space = {}, .uid = "uid-node-" + n, .resource_version = "9"};
  node.metadata.annotations = {{"endstate.dev/machine", "default/" + machine}, {"endstate.dev/machine-uid", m.metadata.uid.view()}};
  node.metadata.labels = {{"endstate.dev/cluster-name", "c"}};
  node.spec.provider_id = Text("metal://" + n);
  node.status.conditions.push_back({.type = "Ready", .status = ConditionStatus::true_});
  for (const char* type : {"MemoryPressure", "DiskPressure", "PIDPressure", "NetworkUnavailable", "KernelDeadlock", "ReadonlyFilesystem"})
    node.status.conditions.push_back({.type = type, .status = ConditionStatus::false_});
  view.put(node);

  reconcile::Lease lease;
  lease.metadata.name = api::agent_lease_name(h.metadata.uid);
  lease.metadata.name_space = api::system_namespace;
  view.put(lease);
}

}  // namespace

TEST_CASE("10,000 machines that are well cause no writes within an hour", "[repair]") {
  constexpr int size = 10'000;
  FleetView view;
  api::Cluster cluster;
  cluster.metadata.name = "c";
  cluster.metadata.name_space = "default";
  view.put(cluster);
  api::MachinePackageVersion package;
  package.metadata.name = "k-1";
  package.metadata.uid = "uid-k-1";
  view.put(package);
  for (int i = 0; i < size; ++i) put_machine(view, i);

  const auto book = new_book();
  const MachineLoop loop(&book);
  const reconcile::Memory memory;
  std::vector<api::Machine> stored;  // with the statuses that the first passes write
  int writes = 0;
  const auto pass_all = [&](std::chrono::minutes time) {
    view.now = reconcile::MonoTime(24h + time);
    const reconcile::Snapshot snapshot{view, {view.now, reconcile::WallTime(1'700'100'000s) + time}, memory, {}};
    for (int i = 0; i < size; ++i) {
      const reconcile::Key key{"default", "m-" + std::to_string(i)};
      const auto out = loop.observe(snapshot, key)();
      writes += static_cast<int>(out.actions.size());
      if (!out.status || !out.status->changed) continue;
      ++writes;
      stored.push_back(*view.get<api::Machine>("", key.name_space, key.name));
      stored.back().status = *out.status->status.as<api::MachineStatus>();
    }
  };
  pass_all(0min);
  REQUIRE(writes == size);  // their statuses, and nothing else
  for (auto& m : std::exchange(stored, {})) view.put(std::move(m));
  writes = 0;
  for (const auto time : {1min, 30min, 60min}) pass_all(time);
  CHECK(writes == 0);
}
