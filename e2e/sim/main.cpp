// whole_sim plays seeds of the simulation, and tells the story of those that break an invariant. run.sh starts it.
#include <CLI/CLI.hpp>
#include <ctime>
#include <iostream>
#include <map>

#include "e2e/sim/play.hpp"

namespace {

using namespace endstate::sim;

const std::map<std::string, Story (*)(std::uint64_t)> story_kinds{
    {"machines", story_of},        {"releases", release_story_of}, {"limits", limits_story_of},    {"minimal", minimal_story_of},
    {"members", members_story_of}, {"pools", pools_story_of},      {"hardware", hardware_story_of}};

struct SimOptions {
  std::uint64_t first = 1, count = 1, stride = 1;
  int stories = 1;
  bool tell = false, whole = false, blind = false;
  std::string blindfold, kind = "machines";
  Watching watching;
};

void tell(const Story& story, const Outcome& outcome) {
  std::cout << describe(story.setup) << '\n';
  for (const auto& line : outcome.lines) std::cout << line << '\n';
  if (const auto& v = outcome.violation) std::cout << clock_text(v->at) << "  BROKEN (" << v->invariant << "): " << v->text << '\n';
}

// Returns the number of seeds that have failed.
std::uint64_t play_seeds(const SimOptions& options) {
  std::uint64_t failed = 0, played = 0;
  seconds simulated{};
  ExcuseCounts excused{};
  for (auto seed = options.first; seed < options.first + options.count; seed += options.stride, ++played) {
    auto story = story_kinds.at(options.kind)(seed);
    auto outcome = play(story, options.watching);
    simulated += outcome.simulated;
    for (std::size_t i = 0; i < excused.size(); ++i) excused[i] += outcome.excused[i];
    if (const auto v = outcome.violation) {
      std::cout << "not ok - seed " << seed << (options.kind == "machines" ? "" : " of " + options.kind) << " breaks '" << v->invariant
                << "': " << v->text << std::endl;
      if (std::cmp_greater(++failed, options.stories)) continue;
      if (!options.whole) {
        story = shrink(story, *v, options.watching.blindfold);
        outcome = play(story, options.watching);
      }
    }
    if (outcome.violation || options.tell) tell(story, outcome);
  }
  for (std::size_t i = 0; i < excused.size(); ++i)
    if (excused[i] > 0) std::cout << "excused " << excuse_names[i] << ' ' << excused[i] << '\n';
  const double cpu = static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
  std::cout << "played " << played << " failed " << failed << " simulated " << simulated.count() << " cpu " << cpu << std::endl;
  return failed;
}

bool is_found(const Blindfold& blindfold) {
  constexpr std::uint64_t most_seeds = 100;
  const auto what =
      "the judge finds '" + std::string(blindfold.invariant) + "' broken by the blindfold '" + std::string(blindfold.name) + "'";
  for (auto seed = blindfold.first_seed; seed < blindfold.first_seed + most_seeds; ++seed) {
    const auto story = story_kinds.at(std::string(blindfold.kind))(seed);
    if (blindfold.needs_dead_host && !(story.setup.bmcs && std::ranges::count(story.steps, Move::host_dies, &Step::move) > 0)) continue;
    const auto violation = play(story, {.blindfold = &blindfold}).violation;
    if (!violation || violation->invariant != blindfold.invariant) continue;
    std::cout << "ok - " << what << ", at seed " << seed << ": " << violation->text << std::endl;
    return true;
  }
  std::cout << "not ok - " << what << std::endl;
  return false;
}

// Returns whether the simulation itself can be trusted.
bool check_itself(const std::string& only) {
  const auto first = play(story_of(1)), second = play(story_of(1));
  const bool same = first.trace == second.trace && first.lines == second.lines;
  std::cout << (same ? "ok" : "not ok") << " - a seed replays exactly" << std::endl;
  const auto is_missed = [&](const Blindfold& b) { return (only.empty() || b.name == only) && !is_found(b); };
  return std::ranges::count_if(blindfolds, is_missed) == 0 && same;
}

}  // namespace

int main(int argc, char** argv) {
  SimOptions options;
  CLI::App app("Plays the whole operator in a simulated world");
  app.add_option("--first", options.first, "The first seed");
  app.add_option("--count", options.count, "How many seeds");
  app.add_option("--stride", options.stride, "Plays only each Nth of them, so that N processes can share them")->check(CLI::PositiveNumber);
  app.add_option("--stories", options.stories, "How many failing seeds are shrunk and told");
  app.add_option("--kind", options.kind, "Of the stories")->check(CLI::IsMember(story_kinds));
  app.add_flag("--tell", options.tell, "Tells the story of a good seed, too");
  app.add_flag("--whole", options.whole, "Doesn't shrink");
  app.add_flag("--log", options.watching.log, "Adds the operators' log to the story");
  auto* dump = app.add_option("--dump", options.watching.dump, "Ends the story with the objects that contain this text");
  app.add_option("--dump-at", options.watching.dump_at, "Also shows them at this second of the story")->needs(dump);
  app.add_flag("--check-itself", options.blind, "Shows that a seed replays, and that the judge can fail");
  app.add_option("--blindfold", options.blindfold, "Plays the seeds with it. With --check-itself: only this one");
  CLI11_PARSE(app, argc, argv);
  if (const auto* named = std::ranges::find(blindfolds, options.blindfold, &Blindfold::name); named != std::end(blindfolds))
    options.watching.blindfold = named;
  return (options.blind ? check_itself(options.blindfold) : play_seeds(options) == 0) ? 0 : 1;
}
