#include "e2e/sim/play.hpp"

#include <map>
#include <utility>

#include "e2e/sim/director.hpp"
#include "e2e/sim/members/judge.hpp"
#include "e2e/sim/members/team.hpp"
#include "e2e/sim/pools/judge.hpp"
#include "e2e/sim/pools/team.hpp"
#include "e2e/sim/releases/judge.hpp"
#include "e2e/sim/releases/team.hpp"

namespace endstate::sim {
namespace {

using namespace std::chrono_literals;

constexpr seconds tick{5};
constexpr seconds stays_settled = 10min;
constexpr seconds time_to_settle = 6h;  // the sample policy repairs a machine once an hour, and calls a person after three times

template <class Actors, class Referee>
class Performance {
 public:
  Performance(const Story& story, const Watching& watching)
      : story_(story), watching_(watching), stage_(story, watching.blindfold, log()), people_(stage_), judge_(stage_) {
    stage_.is_verbose = watching.log;
  }

  Outcome run() {
    auto violation = begin();
    if (!violation) violation = perform();
    if (!watching_.dump.empty()) dump();
    return {std::move(violation), std::chrono::floor<seconds>(stage_.now().time_since_epoch()), stage_.site.world.trace(),
            std::move(stage_.lines), stage_.excused};
  }

 private:
  reconcile::Log log() {
    if (!watching_.log) return reconcile::no_log();
    return [this](reconcile::Level, std::string_view message, std::initializer_list<reconcile::LogField> fields) {
      std::string line = "        " + std::string(message);
      for (const auto& f : fields) line.append(" ").append(f.key).append("=").append(f.value);
      stage_.tell(line);
    };
  }

  // Returns false if an invariant is broken meanwhile.
  bool run_until(MonoTime end) {
    while (!judge_.violation() && stage_.now() < end) {
      const bool is_before_dump = stage_.time() < seconds(watching_.dump_at);
      stage_.site.world.run_for(std::min<std::chrono::nanoseconds>(tick, end - stage_.now()));
      if (is_before_dump && stage_.time() >= seconds(watching_.dump_at)) dump();
      run_kubernetes(stage_);
      judge_.look();
      follow_cues();
    }
    return !judge_.violation();
  }

  void act(const Step& step) {
    people_.act(step);
    quiet_ = std::max(quiet_, stage_.now() + step.lasts);
  }

  void act_on(const Step& step, const std::string& machine) {
    stage_.cued = machine;
    act(step);
    stage_.cued.clear();
  }

  void act_at_cue(const Step& step, const std::string& machine) {
    if (step.delay == 0s) return act_on(step, machine);
    quiet_ = std::max(quiet_, stage_.now() + step.delay);
    stage_.after(step.delay, [this, step, machine] { act_on(step, machine); });
  }

  void follow_cues() {
    std::map<Cue, std::string> found;  // before any of the steps changes that
    for (const auto& step : waiting_)
      if (!found.contains(step.cue)) found[step.cue] = find_cue(stage_, step.cue);
    for (const auto& step : std::exchange(waiting_, {})) {
      if (!found[step.cue].empty())
        act_at_cue(step, found[step.cue]);
      else if (stage_.time() < step.at + longest_cue)
        waiting_.push_back(step);
    }
  }

  std::optional<Violation> begin() {
    auto& site = stage_.site;
    for (std::uint32_t i = 0; i < story_.setup.hosts(); ++i) stage_.truth.hosts.push_back({.name = site.hosts().host(i).facts().name});
    stage_.records.follow(site.meta, site.business());
    site.world.run_for(5s);  // until the fleet has created its Hosts
    people_.install();
    site.start_operator(0);
    site.start_operator(1);
    if (!run_until(stage_.now() + Actors::time_to_install)) return judge_.violation();
    if (auto violation = judge_.unfinished()) return violation;
    site.patch(reconcile::resource_of<reconcile::Node>, stage_.records.nodes.all.begin()->first,
               {{"metadata", {{"annotations", {{"example.com/marked", "for a blindfold"}}}}}});
    stage_.began = stage_.now();
    stage_.lines.clear();
    return std::nullopt;
  }

  std::optional<Violation> perform() {
    for (const auto& step : story_.steps) {
      if (!run_until(stage_.began + step.at)) return judge_.violation();
      if (step.cue == Cue::none)
        act(step);
      else
        waiting_.push_back(step);
    }
    for (MonoTime settled = stage_.now(); stage_.now() < std::max(settled, quiet_) + stays_settled;) {
      if (!run_until(stage_.now() + 1min)) return judge_.violation();
      auto violation = judge_.unfinished();
      if (violation && stage_.now() > std::max(quiet_, stage_.began) + time_to_settle) return violation;
      if (violation) settled = stage_.now();
    }
    return std::nullopt;
  }

  void dump() {
    using reconcile::resource_of;
    auto& site = stage_.site;
    const auto add = [&](const reconcile::SimApi& server, const reconcile::Resource& resource) {
      for (auto& text : server.list(resource))
        if (text.find(watching_.dump) != std::string::npos) stage_.lines.push_back(std::move(text));
    };
    for (const auto* kind : {&resource_of<api::Cluster>, &resource_of<api::MachineSet>, &resource_of<api::Machine>, &resource_of<api::Host>,
                             &resource_of<api::Repair>, &resource_of<api::ReleaseChannel>})
      add(site.meta, *kind);
    add(site.business(), resource_of<api::HostAssignment>);
    add(site.business(), resource_of<reconcile::Node>);
  }

  const Story& story_;
  const Watching& watching_;
  Stage stage_;
  Actors people_;
  Referee judge_;
  std::vector<Step> waiting_;  // for their cues
  MonoTime quiet_{};           // when the last step has ended
};

}  // namespace

Outcome play(const Story& story, const Watching& watching) {
  if (story.setup.pools) return Performance<PoolTeam, PoolJudge>(story, watching).run();
  if (story.setup.members) return Performance<MemberTeam, MemberJudge>(story, watching).run();
  return story.setup.clusters > 0 ? Performance<ReleaseTeam, ReleaseJudge>(story, watching).run()
                                  : Performance<People, Judge>(story, watching).run();
}

// Leaves out halves, quarters and so on, and at last single steps, as delta debugging does (Zeller and Hildebrandt, 2002).
Story shrink(Story story, const Violation& violation, const Blindfold* blindfold) {
  std::erase_if(story.steps, [&](const Step& step) { return step.at > violation.at; });
  for (auto size = std::ssize(story.steps) / 2; size > 0; size /= 2) {
    for (std::ptrdiff_t first = 0; first < std::ssize(story.steps);) {
      Story shorter = story;
      shorter.steps.erase(shorter.steps.begin() + first, shorter.steps.begin() + std::min(first + size, std::ssize(story.steps)));
      const auto found = play(shorter, {.blindfold = blindfold}).violation;
      if (found && found->invariant == violation.invariant)
        story = std::move(shorter);
      else
        first += size;
    }
  }
  return story;
}

}  // namespace endstate::sim
