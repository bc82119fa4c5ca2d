#include "src/agent/seed_command.hpp"

#include <algorithm>
#include <fstream>
#include <iostream>
#include <sstream>
#include <thread>

#include "reconcile/parse/decode.hpp"
#include "src/agent/linux_host.hpp"
#include "src/agent/state/journal_file.hpp"

namespace endstate::agent {
namespace {

constexpr std::chrono::minutes longest_seed{30};

int refuse_seed(const std::string& why) {
  std::cerr << "endstate-agent: " << why << "\n";
  return 1;
}

reconcile::Now present() {
  reconcile::Now now;
  now.wall = std::chrono::time_point_cast<WallTime::duration>(std::chrono::system_clock::now());
  now.mono = MonoTime(std::chrono::steady_clock::now().time_since_epoch());
  return now;
}

}  // namespace

int seed_command(const AgentCommandLine& options, const reconcile::Log& log) {
  std::ostringstream text;
  text << std::ifstream(options.seed).rdbuf();
  reconcile::Pool pool;
  auto spec = reconcile::decode<api::HostAssignmentSpec>(text.str(), pool);
  if (!spec) return refuse_seed(options.seed + ": " + spec.error().message);
  const auto host = linux_host({.root = options.root}, systemd_services(options.systemd_options));
  if (const auto journal = read_journal(*host); journal && !journal->machine_uid.empty())
    return refuse_seed("this host runs a Machine already");
  spec->machine_uid = {};
  const Order order{.uid = "seed", .spec = std::move(*spec), .prefetch = {}};
  Engine engine(*host, options.engine);
  for (const auto end = present().mono + longest_seed; present().mono < end;) {
    const auto round = engine.round(order, present());
    if (round.error) return refuse_seed(round.error->message);
    for (const auto& event : round.events) log(event.warning ? reconcile::Level::warning : reconcile::Level::info, event.note, {});
    if (round.did) continue;
    if (round.plan.settled) return 0;
    const auto& packages = round.plan.packages;
    if (const auto failed = std::ranges::find(packages, api::PackageState::failed, &api::PackageReport::state); failed != packages.end())
      return refuse_seed("package " + failed->name.str() + ": " + failed->message.str());
    std::this_thread::sleep_for(round.plan.again - present().mono);
  }
  return refuse_seed("the packages aren't installed after " + std::to_string(longest_seed.count()) + " minutes");
}

}  // namespace endstate::agent
