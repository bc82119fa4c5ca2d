// plan_bench: measures the CPU time of planning and the number of writes of a rollout, without an API server. Prints one row per figure,
// like e2e/bench/run.sh. It never fails because a machine is slow.
//
//   PLAN_BENCH_MACHINES  number of machines in the measured plans (default 10000)
//   PLAN_BENCH_ROLLOUT   number of machines in the simulated rollout (default 2000; 0: none; 10000 takes minutes)
#include <malloc.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/fleet.hpp"
#include "controllers/guard/windows/domain_windows.hpp"
#include "controllers/repair/diagnosis/diagnosis.hpp"
#include "controllers/repair/plan.hpp"
#include "controllers/testing/fleet_scene.hpp"
#include "e2e/bench/table_world.hpp"
#include "reconcile/json/encode.hpp"

namespace {

using namespace endstate;
using namespace std::chrono_literals;

double cpu_ms() {
  timespec t{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
  return static_cast<double>(t.tv_sec) * 1e3 + static_cast<double>(t.tv_nsec) / 1e6;
}

// Evicts everything else from the CPU caches: 64 MiB is more than the last level has.
void cool_down() {
  static std::vector<char> block(64U << 20U);
  for (std::size_t i = 0; i < block.size(); i += 64) block[i] = static_cast<char>(block[i] + 1);
}

// Returns the median of the CPU times, because other processes use the machine too.
double measure(bool cold, const std::function<void()>& work) {
  std::vector<double> times;
  for (int i = 0; i < 15; ++i) {
    if (cold) cool_down();
    const auto began = cpu_ms();
    work();
    times.push_back(cpu_ms() - began);
  }
  std::sort(times.begin(), times.end());
  return times[times.size() / 2];
}

void row(double value, double target, const char* unit, const char* text) {
  std::printf("  %-46s %9.2f %-12s target <= %-7g ratio %.2f\n", text, value, unit, target, value / target);
}

void plan_rows(const bench::TableWorld& world, const std::string& when) {
  const auto snapshot = world.set_snapshot();
  const auto once = [&] { (void)machine_set::plan(snapshot); };
  row(measure(false, once), 5, "ms", ("plan of the set, " + when + ", warm").c_str());
  row(measure(true, once), 5, "ms", ("plan of the set, " + when + ", cold").c_str());
}

// A release through 1,000 clusters in four waves, with checks, in which a tenth of a wave changes at once.
void channel_rows() {
  using namespace channel::testing;
  const Names waves{"test", "canary", "early", "prod"};
  Names clusters;
  for (std::size_t i = 0; i < 1'000; ++i)
    clusters.push_back(waves[i < 10 ? 0 : i < 50 ? 1 : i < 250 ? 2 : 3] + "-" + std::to_string(1'000 + i));
  std::ranges::sort(clusters);
  auto fleet = released(FleetScene(waves, clusters));
  for (auto& wave : fleet.spec().waves) {
    wave.max_concurrent = reconcile::IntOrPercent{10, true};
    wave.checks = {
        {.name = "errors", .source_ref = {"prometheus"}, .query = "errors", .operator_ = v1alpha1::CheckOperator::less, .threshold = "1"}};
  }
  fleet.release("1.33.2");
  double slowest = 0;
  for (fleet.wait(10s); fleet.status().phase != v1alpha1::ChannelPhase::complete; fleet.wait(60s)) {
    for (const auto& name : fleet.changing()) channel::reach_turn({"default", name}, fleet.s);
    slowest = std::max(slowest, measure(false, [&] { (void)channel::plan(fleet.s); }));
  }
  int writes = 0;
  for (const auto& [name, count] : fleet.writes) writes = std::max(writes, count);
  row(slowest, 5, "ms", "slowest plan of a channel, 1000 clusters");
  row(writes, 2, "writes", "of the channel for one cluster and release");
}

// The input of a busy guard: 500 operations under way, 300 failure domains, every bucket of every window filled (also of those with scope
// FailureDomain), and a breaker that counts failures.
struct GuardScene {
  GuardScene(const bench::TableWorld& world, std::size_t machines) : snapshot(world.guard_snapshot()) {
    auto budget = *snapshot.budgets.front();
    budget.spec.max_unavailable = reconcile::IntOrPercent{100, true};  // no refusal ends the evaluation early
    budget.spec.limits.front().max_concurrent = reconcile::IntOrPercent{100, true};
    budget.spec.breaker = v1alpha1::Breaker{.failures = v1alpha1::FailureLimit{100'000, 3600s}};
    auto by_domain = budget.spec.limits.front();
    by_domain.name = "racks";
    by_domain.scope = v1alpha1::LimitScope::failure_domain;
    budget.spec.limits.push_back(by_domain);
    snapshot.budgets.front() = std::make_shared<v1alpha1::ChangeBudget>(budget);
    for (std::size_t i = 0; i < snapshot.machines.size(); ++i) {
      auto m = *snapshot.machines[i];
      m.status.failure_domain = reconcile::Text("idc-a/rack-" + std::to_string(i % 300));
      m.status.operation.reset();
      if (i < std::min<std::size_t>(500, machines / 4))
        m.status.operation = v1alpha1::Operation{.id = world.request(i).id(),
                                                 .type = v1alpha1::OperationType::update,
                                                 .revision = "another",
                                                 .start_time = snapshot.now,
                                                 .deadline = snapshot.now + 1h};
      snapshot.machines[i] = std::make_shared<v1alpha1::Machine>(std::move(m));
    }
    fleet = guard::count({.cluster = snapshot.object, .machines = snapshot.machines, .hosts = {}, .assignments = {}});
    snapshot.fleet = &fleet;
    snapshot.ledger = {};
    fill(budget);
    for (std::size_t i = 0; i < 50; ++i) {
      requests.push_back(world.request(machines - 1 - i));
      requests.back().domain = snapshot.machines[machines - 1 - i]->status.failure_domain;
    }
  }
  void fill(const v1alpha1::ChangeBudget& budget) {
    guard::DomainWindows domains(snapshot.ledger);
    const auto now = snapshot.now;
    for (const auto& limit : budget.spec.limits)
      for (const auto& w : limit.windows)
        if (v1alpha1::scope(limit) == v1alpha1::LimitScope::cluster) {
          v1alpha1::LedgerWindow window{.budget = budget.metadata.name, .limit = limit.name, .duration = w.duration};
          for (int b = 59; b >= 0; --b) window.buckets.push_back({now - w.duration * b / 60, 10});
          snapshot.ledger.windows.push_back(std::move(window));
        } else {
          for (int domain = 0; domain < 300; ++domain)
            for (int b = 11; b >= 0; --b)
              domains.add(budget.metadata.name, limit.name, w.duration, "idc-a/rack-" + std::to_string(domain), now - w.duration * b / 12,
                          1);
        }
    domains.store(snapshot.ledger);
  }
  guard::GuardSnapshot snapshot;
  guard::GuardedFleet fleet;
  std::vector<reconcile::PermitRequest> requests;
};

void guard_rows(const bench::TableWorld& world, std::size_t machines) {
  GuardScene scene(world, machines);
  const auto once = [&] { (void)guard::decide(scene.snapshot, scene.requests); };
  row(measure(false, once), 5, "ms", "guard: 50 requests, 500 under way, warm");
  row(measure(true, once), 5, "ms", "guard: 50 requests, 500 under way, cold");
  const auto decision = guard::decide(scene.snapshot, scene.requests);
  row(static_cast<double>(reconcile::encode(decision.ledger).size()) / 1024, 64, "KiB", "guard: the account, 300 failure domains");
  std::printf("    %zu of 50 granted, %zu permits, %zu windows of failure domains\n", decision.fresh.size(), decision.ledger.grants.size(),
              decision.ledger.domain_windows.size());
}

// What the repair loop observes: Machines in 300 racks, each with a Host of its own, and a policy that selects all of them. If racks are
// off, all groups of Machines are compared, and one Machine elsewhere needs a Repair, so the limits are counted as well.
struct RepairScene {
  RepairScene(const bench::TableWorld& world, std::size_t racks_off) {
    const auto table = world.guard_snapshot();
    snapshot.now = std::chrono::floor<std::chrono::seconds>(table.now);
    auto cluster = std::make_shared<v1alpha1::Cluster>();
    cluster->metadata.name = "c";
    cluster->metadata.name_space = "default";
    snapshot.cluster = std::move(cluster);
    snapshot.sets = {world.set_snapshot().set};
    snapshot.policies = {policy()};
    std::vector<reconcile::Text> racks;  // equal texts are shared, as in the caches
    for (int i = 0; i < 300; ++i) racks.emplace_back("idc-a/rack-" + std::to_string(i));
    const v1alpha1::Agent agent{.version = "1", .boot_id = "b", .system_uuid = {}, .kernel_version = "6.1"};
    for (std::size_t i = 0; i < table.machines.size(); ++i) {
      auto m = std::make_shared<v1alpha1::Machine>(*table.machines[i]);
      m->status.failure_domain = racks[i % racks.size()];
      m->status.signs.clear();
      if (i % racks.size() < racks_off)
        silence(*m, 60s);
      else if (racks_off > 0 && i == 50)
        silence(*m, 600s);
      auto host = std::make_shared<v1alpha1::Host>();
      host->metadata.name_space = m->metadata.name_space;
      host->spec.consumer_ref =
          v1alpha1::ConsumerRef{.kind = "Machine", .name_space = m->metadata.name_space, .name = m->metadata.name, .uid = m->metadata.uid};
      host->status.agent = agent;
      if (!m->status.signs.empty()) snapshot.hosts.emplace(m->metadata.uid, host);
      if (racks_off > 0) snapshot.other_hosts.push_back(std::move(host));  // the loop lists no Hosts while all Machines are well
      snapshot.machines.push_back(std::move(m));
    }
    std::sort(snapshot.machines.begin(), snapshot.machines.end(),
              [](const auto& a, const auto& b) { return a->metadata.name < b->metadata.name; });
  }
  static reconcile::Ref<v1alpha1::RepairPolicy> policy() {
    auto out = std::make_shared<v1alpha1::RepairPolicy>();
    out->metadata.name = "default";
    out->spec.mode = v1alpha1::RepairMode::act;
    auto& rule = out->spec.rules.emplace_back();
    rule.name = "silent";
    rule.when.emplace_back().type = "AgentAlive";
    rule.workflow.emplace_back().step = v1alpha1::RepairStepType::reboot;
    return out;
  }
  void silence(v1alpha1::Machine& m, std::chrono::seconds ago) const {
    m.status.signs.push_back({.type = "AgentAlive",
                              .source = v1alpha1::SignSource::probe,
                              .status = v1alpha1::ConditionStatus::unknown,
                              .reason = {},
                              .message = {},
                              .since = snapshot.now - ago});
  }
  repair::RepairSnapshot snapshot;
};

double heap_mib() {
  const auto heap = mallinfo2();
  return static_cast<double>(heap.uordblks + heap.hblkhd) / (1024 * 1024);
}

// Returns the memory that a pass needs: for the pointers that it observes, for its diagnosis and for its plan, all at the same time.
double memory_of_pass(const repair::RepairSnapshot& snapshot) {
  const auto before = heap_mib();
  const auto observed = snapshot;
  const auto planned = repair::plan_in_full(observed);
  const auto members = repair::members_of(observed);
  return heap_mib() - before;
}

void repair_rows(const bench::TableWorld& world, std::size_t racks_off, const std::string& when) {
  const RepairScene scene(world, racks_off);
  row(measure(false, [&] { (void)repair::diagnose(scene.snapshot); }), 5, "ms", ("repair: diagnosis alone, " + when).c_str());
  const auto once = [&] { (void)repair::plan_in_full(scene.snapshot); };
  row(measure(false, once), 5, "ms", ("repair: plan, " + when + ", warm").c_str());
  row(measure(true, once), 5, "ms", ("repair: plan, " + when + ", cold").c_str());
  row(memory_of_pass(scene.snapshot), 10, "MiB", ("repair: memory of a pass, " + when).c_str());
}

std::size_t from_environment(const char* name, std::size_t otherwise, std::size_t least) {
  const char* given = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): one thread
  return given != nullptr ? std::clamp<std::size_t>(std::strtoull(given, nullptr, 10), least, 100'000) : otherwise;
}

// Runs the rollout until half of the machines are updated. The limit is in simulated time, and is never reached in a correct rollout.
void begin_rollout(bench::TableWorld& world) {
  world.change("v1");
  for (int i = 0; i < 25; ++i) world.tick();  // until the status contains the new revision
  while (world.share_updated() < 0.5 && world.time() < 4h) world.tick();
}

bool simulate_rollout(std::size_t machines) {
  bench::TableWorld world(machines);
  begin_rollout(world);
  while (!world.complete() && world.time() < 4h) world.tick();
  if (!world.complete()) return false;
  const auto& w = world.writes();
  const auto each = [&](std::int64_t n) { return static_cast<double>(n) / static_cast<double>(machines); };
  std::printf("a rollout of a RestartService package over %zu machines, simulated with the plans (%lld s of simulated time):\n", machines,
              static_cast<long long>(std::chrono::floor<std::chrono::seconds>(world.time()).count()));
  row(each(w.total()), 5, "writes", "writes of the operator a machine");
  std::printf("    of these: spec %.2f, lock %.2f, assignment %.2f, progress %.2f, end %.2f, ledger %.3f, set %.3f, others %.4f\n",
              each(w.machine_specs), each(w.machine_locks), each(w.assignments), each(w.machine_progress), each(w.machine_ends),
              each(w.ledger), each(w.set), each(w.others));
  return true;
}

}  // namespace

int main() {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);  // prints each row at once
  const auto machines = from_environment("PLAN_BENCH_MACHINES", 10'000, 100);
  const auto rollout = from_environment("PLAN_BENCH_ROLLOUT", 2'000, 0);
  std::printf("plans over %zu machines, CPU of one thread:\n", machines);
  bench::TableWorld world(machines);
  plan_rows(world, "at rest");
  begin_rollout(world);
  plan_rows(world, "half rolled out");
  guard_rows(world, machines);
  repair_rows(world, 0, "all well");
  repair_rows(world, 3, "3 racks off");
  channel_rows();
  if (rollout > 0 && !simulate_rollout(rollout)) {
    std::fprintf(stderr, "plan_bench: the rollout does not complete\n");
    return 1;
  }
  return 0;
}
