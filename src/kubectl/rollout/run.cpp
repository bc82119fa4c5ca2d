#include "src/kubectl/rollout/run.hpp"

#include <nlohmann/json.hpp>
#include <sstream>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/names.hpp"
#include "controllers/common/machine_state.hpp"
#include "reconcile/json/encode.hpp"
#include "src/kubectl/client/effect.hpp"
#include "src/kubectl/client/world.hpp"
#include "src/kubectl/steering/steer.hpp"
#include "src/kubectl/text/history.hpp"
#include "src/kubectl/text/progress.hpp"
#include "src/kubectl/text/text.hpp"
#include "src/kubectl/wait/operator_pulse.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using namespace std::chrono_literals;
using reconcile::Code;
using Verdict = Progress::Verdict;

constexpr auto look_period = 1s;
constexpr int max_lost_looks = 30;  // consecutive failed reads while the API server can't be reached

// What `status -o json` prints.
struct RolloutReport {
  Verdict verdict{};
  std::string message;
  api::MachineSetStatus status;
};
consteval auto describe(const RolloutReport*) {
  using S = RolloutReport;
  return reconcile::object("The state of a rollout.", reconcile::field<&S::verdict>("verdict", "The verdict."),
                           reconcile::field<&S::message>("message", "The same for people.", {.required = true}),
                           reconcile::field<&S::status>("status", "The set's status.", {.required = true}));
}

bool is_on_the_way_back(const api::MachineSet& set) {
  return set.status.rollout && set.status.rollout->phase == api::RolloutPhase::rolling_back;
}

// Until the operator has passed an edit of a pool on, its set reports the rollout before that. `cluster` was read before the set.
std::optional<Progress> progress_of_pool(const api::Cluster& cluster, const api::MachineSet& set) {
  const auto pool = set.metadata.labels.get(api::label::pool);
  const auto& resolved = cluster.status.resolved;
  const auto& pools = cluster.spec.workers;
  if (std::ranges::none_of(pools, [&](const auto& one) { return one.name == pool; }) || cluster.metadata.deleting()) return std::nullopt;
  if (!resolved || resolved->observed_generation != cluster.metadata.generation)
    return Progress{Verdict::going, "waits for the operator to see the last edit of its Cluster"};
  if (std::ranges::any_of(resolved->written_pools, [&](const auto& one) { return one == pool; })) return std::nullopt;
  const auto* stalled = reconcile::find_condition(cluster.status.conditions, api::condition::stalled);
  if (resolved->problem) return Progress{Verdict::failed, "doesn't get its Cluster's edit: " + resolved->problem->message.str()};
  if (is_paused(cluster)) return Progress{Verdict::waits, "gets its Cluster's edit when the Cluster is resumed"};
  if (stalled != nullptr && stalled->status == api::ConditionStatus::true_ && stalled->observed_generation == cluster.metadata.generation)
    return Progress{Verdict::failed, "doesn't get its Cluster's edit: " + stalled->message.str()};
  return Progress{Verdict::going, "waits for its Cluster: " + resolved->progress.str()};
}

struct SetAndProgress {
  Ref<api::MachineSet> set;
  Progress progress;
};
Result<SetAndProgress> look_at_set(const Session& s, const std::string& name) {
  auto set = s.client.get<api::MachineSet>(s.name_space, name);
  Ref<api::Cluster> cluster;
  if (set && (*set)->metadata.labels.has(api::label::pool)) {
    auto read = s.client.get<api::Cluster>(s.name_space, (*set)->spec.cluster_name);
    if (!read && read.error().code == Code::forbidden)
      read.error().message.insert(0, "only its Cluster says whether the set of a pool has the last edit: ");
    if (!read && read.error().code != Code::not_found) return reconcile::fail(read.error());
    cluster = read.value_or(nullptr);
    set = s.client.get<api::MachineSet>(s.name_space, name);
  }
  if (!set) return reconcile::fail(set.error());
  const auto of_pool = cluster ? progress_of_pool(*cluster, **set) : std::nullopt;
  return SetAndProgress{*set, of_pool ? *of_pool : progress_of(**set)};
}

int status(const Session& s, const RolloutArgs& args, const std::string& name, const std::string& title, reconcile::MonoTime began,
           OperatorPulse& pulse) {
  std::string last;
  int lost = 0;
  while (true) {
    const auto seen = look_at_set(s, name);
    if (!seen) {
      const auto& error = seen.error();
      const bool may_come_back = error.code == Code::unavailable || error.code == Code::maybe_done || error.code == Code::throttled;
      if (!args.watch || !may_come_back || ++lost > max_lost_looks) return s.fail(error);
    } else {
      lost = 0;
      const auto p = pulse.confirmed(seen->progress);
      if (p.line != last && args.output.empty()) s.out << title << " " << plain(p.line) << std::endl;
      last = p.line;
      const bool over = p.verdict == Verdict::complete || (p.verdict == Verdict::failed && !(args.watch && is_on_the_way_back(*seen->set)));
      const bool late = args.timeout > 0s && s.client.mono() - began >= args.timeout;
      if (over || late || !args.watch) {
        if (!args.output.empty()) s.out << reconcile::encode(RolloutReport{p.verdict, p.line, seen->set->status}) << "\n";
        if (over || !args.watch) return exit_code_of(p.verdict);
        return s.fail("not over after " + reconcile::format_duration(args.timeout) + " (--timeout)", exit_code::pending);
      }
    }
    s.client.sleep(look_period);
  }
}

int history(const Session& s, const RolloutArgs& args, const std::string& name) {
  const auto set = s.client.get<api::MachineSet>(s.name_space, name);
  if (!set) return s.fail(set.error());
  const auto revisions = revisions_of(s, **set);
  if (!revisions) return s.fail(revisions.error());
  if (args.revision) {
    const auto one = history_of(**set, *revisions, *args.revision);
    if (!one) return s.fail(one.error().message, exit_code::no);
    s.out << (args.output == "json" ? history_json(**set, *revisions, args.revision) : *one);
  } else {
    s.out << (args.output == "json" ? history_json(**set, *revisions) : history_table(**set, *revisions, s.client.now()));
  }
  return exit_code::good;
}

// For programs, several sets are one list, in which each has its namespace and name.
int show_rollouts(const Session& s, const RolloutArgs& args, const std::vector<ScopedObject>& sets) {
  const bool is_list = args.targets.size() > 1 || args.targets.front().name.empty(), collects = is_list && !args.output.empty();
  const auto began = s.client.mono();
  auto items = nlohmann::ordered_json::array();
  int code = exit_code::good;
  OperatorPulse pulse(s.client);
  for (const auto& set : sets) {
    std::ostringstream collected;
    const Session one{s.client, set.name_space, collects ? collected : s.out, s.err};
    const auto title = "machineset/" + set.name + (args.scope.all_namespaces ? " in " + set.name_space : "");
    if (is_list && !collects && args.verb == RolloutVerb::history) s.out << (&set == &sets.front() ? "" : "\n") << title << "\n";
    code = worse_exit_code(
        code, args.verb == RolloutVerb::status ? status(one, args, set.name, title, began, pulse) : history(one, args, set.name));
    if (collected.view().empty()) continue;
    items.push_back({{"namespace", set.name_space}, {"name", set.name}});
    items.back().update(nlohmann::ordered_json::parse(collected.str()));
  }
  if (collects) s.out << "{\"items\":" << items.dump() << "}\n";
  return code;
}

}  // namespace

int run_rollout(const Session& s, const RolloutArgs& args) {
  const auto objects = objects_in(s, args.targets, args.scope);
  if (!objects) return fail_to_list(s, args.scope, objects.error());
  const bool reads = args.verb == RolloutVerb::status || args.verb == RolloutVerb::history;
  if (objects->empty()) {
    const auto none = "there is no " + args.targets.front().kind + scope_text(s, args.scope);
    if (!reads || (args.verb == RolloutVerb::status && !args.scope.selector.empty())) return s.fail(none, exit_code::no);
    s.err << "note: " << none << "\n";
  }
  return reads ? show_rollouts(s, args, *objects) : steer_rollouts(s, args, *objects);
}

}  // namespace endstate::kubectl
