#include "src/agent/lone_commands.hpp"

#include <algorithm>
#include <fstream>
#include <iostream>
#include <sstream>
#include <thread>

#include "reconcile/parse/decode.hpp"
#include "src/agent/health/hardware.hpp"
#include "src/agent/host/node_modules.hpp"
#include "src/agent/state/journal_file.hpp"

namespace endstate::agent {
namespace {

constexpr std::chrono::minutes longest_seed{30}, longest_reset{15};

int refuse_lone_command(const std::string& why) {
  std::cerr << "endstate-agent: " << why << "\n";
  return 1;
}

reconcile::Now present() {
  reconcile::Now now;
  now.wall = std::chrono::time_point_cast<WallTime::duration>(std::chrono::system_clock::now());
  now.mono = MonoTime(std::chrono::steady_clock::now().time_since_epoch());
  return now;
}

Round logged_round(Engine& engine, const Order& order, const reconcile::Log& log) {
  auto round = engine.round(order, present());
  for (const auto& event : round.events) log(event.warning ? reconcile::Level::warning : reconcile::Level::info, event.note, {});
  return round;
}

}  // namespace

int seed_command(const AgentCommandLine& options, const reconcile::Log& log) {
  std::ostringstream text;
  text << std::ifstream(options.seed).rdbuf();
  reconcile::Pool pool;
  auto spec = reconcile::decode<api::HostAssignmentSpec>(text.str(), pool);
  if (!spec) return refuse_lone_command(options.seed + ": " + spec.error().message);
  const auto host = host_of(options);
  if (const auto journal = read_journal(*host); journal && !journal->machine_uid.empty())
    return refuse_lone_command("this host runs a Machine already");
  spec->machine_uid = {};
  const Order order{.uid = "seed", .spec = std::move(*spec), .prefetch = {}};
  Engine engine(*host, options.engine);
  for (const auto end = present().mono + longest_seed; present().mono < end;) {
    const auto round = logged_round(engine, order, log);
    if (round.error) return refuse_lone_command(round.error->message);
    if (round.did) continue;
    if (round.plan.settled) return 0;
    const auto& packages = round.plan.packages;
    if (const auto failed = std::ranges::find(packages, api::PackageState::failed, &api::PackageReport::state); failed != packages.end())
      return refuse_lone_command("package " + failed->name.str() + ": " + failed->message.str());
    std::this_thread::sleep_for(round.plan.again - present().mono);
  }
  return refuse_lone_command("the packages aren't installed after " + std::to_string(longest_seed.count()) + " minutes");
}

int health_command(const AgentCommandLine& options) {
  const auto faults = find_hardware_faults(*host_of(options));
  for (const auto& text : faults.failed) std::cout << "failed: " << text << "\n";
  for (const auto& text : faults.degraded) std::cout << "degraded: " << text << "\n";
  for (const auto& text : faults.hung) std::cout << "hung: " << text << "\n";
  if (!faults.unknown.empty()) return refuse_lone_command(*faults.unknown.begin());
  return faults.failed.empty() && faults.degraded.empty() && faults.hung.empty() ? 0 : 1;
}

int modules_command(const AgentCommandLine& options) {
  const auto missing = missing_node_modules(*linux_host({.root = options.root}, nullptr));
  return missing.empty() ? 0 : refuse_lone_command("the running kernel lacks " + missing + ": install its modules, or boot another one");
}

int reset_command(const AgentCommandLine& options, const reconcile::Log& log) {
  const auto host = host_of(options);
  const auto journal = read_journal(*host);
  if (!journal) return refuse_lone_command(journal.error().message);
  if (journal->slots.empty() && journal->skipped.empty()) return 0;
  auto order = journal->order.value_or(Order{});
  order.spec.state = options.reset == "keep" ? api::AssignmentState::orphaned : api::AssignmentState::released;
  order.spec.requests = {};
  order.prefetch.reset();
  auto settings = options.engine;
  settings.is_reset = true;
  Engine engine(*host, settings);
  engine.confirm();
  std::string why;
  for (const auto end = present().mono + longest_reset; present().mono < end;) {
    const auto round = logged_round(engine, order, log);
    if (round.error) return refuse_lone_command(round.error->message);
    if (engine.journal().slots.empty() && !round.did) {
      for (const auto& hooks : engine.journal().skipped)
        std::cout << "skipped: slot " << hooks.slot.view() << ": " << hooks.message.view() << std::endl;
      return 0;
    }
    for (const auto& package : round.plan.packages)
      if (!package.message.empty()) why = "; package " + package.name.str() + ": " + package.message.str();
    if (!round.did) std::this_thread::sleep_for(round.plan.again - present().mono);
  }
  return refuse_lone_command("the packages aren't removed after " + std::to_string(longest_reset.count()) + " minutes" + why);
}

}  // namespace endstate::agent
