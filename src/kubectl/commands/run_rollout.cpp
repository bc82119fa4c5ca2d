#include "reconcile/json/encode.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/world.hpp"
#include "src/kubectl/commands/run.hpp"
#include "src/kubectl/commands/verbs.hpp"
#include "src/kubectl/text/history.hpp"
#include "src/kubectl/text/progress.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using namespace std::chrono_literals;
using reconcile::Code;
using Verdict = Progress::Verdict;

constexpr auto look_period = 1s;
constexpr int max_lost_looks = 30;  // consecutive failed reads while the API server can't be reached
constexpr int max_tries = 8;        // the status of a set changes every second during a rollout, so a write may conflict and is tried again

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

int status(const Session& s, const RolloutArgs& args) {
  const auto began = s.client.mono();
  std::string last;
  int lost = 0;
  while (true) {
    const auto set = s.client.get<api::MachineSet>(s.name_space, args.target.name);
    if (!set) {
      const auto& error = set.error();
      const bool may_come_back = error.code == Code::unavailable || error.code == Code::maybe_done || error.code == Code::throttled;
      if (!args.watch || !may_come_back || ++lost > max_lost_looks) return s.fail(error);
    } else {
      lost = 0;
      const auto p = progress_of(**set);
      if (p.line != last && args.output.empty()) s.out << "machineset/" << args.target.name << " " << plain(p.line) << std::endl;
      last = p.line;
      const bool over = p.verdict == Verdict::complete || (p.verdict == Verdict::failed && !(args.watch && is_on_the_way_back(**set)));
      const bool late = args.timeout > 0s && s.client.mono() - began >= args.timeout;
      if (over || late || !args.watch) {
        if (!args.output.empty()) s.out << reconcile::encode(RolloutReport{p.verdict, p.line, (*set)->status}) << "\n";
        if (over || !args.watch) return exit_code_of(p.verdict);
        return s.fail("not over after " + reconcile::format_duration(args.timeout) + " (--timeout)", exit_code::pending);
      }
    }
    s.client.sleep(look_period);
  }
}

reconcile::Result<std::vector<Recorded>> revisions_of(const Session& s, const api::MachineSet& set) {
  auto objects = World(s.client, {}).revisions(set);
  if (!objects) return reconcile::fail(std::move(objects.error()));
  return recorded(set, *objects);
}

int history(const Session& s, const RolloutArgs& args) {
  const auto set = s.client.get<api::MachineSet>(s.name_space, args.target.name);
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

reconcile::Result<std::string> send(const Session& s, const RolloutArgs& args, const WriteDecision& decision) {
  return s.client.send(
      {.verb = decision.json_patch ? reconcile::Verb::json_patch : reconcile::Verb::merge_patch,
       .resource = &reconcile::resource_of<api::MachineSet>,
       .name_space = s.name_space,
       .name = args.target.name,
       .query = reconcile::encode_query({{"fieldManager", field_manager}, {"dryRun", args.dry_run == DryRun::server ? "All" : ""}}),
       .body = decision.body});
}

int write(const Session& s, const RolloutArgs& args) {
  std::string refused_version;
  for (int tries = 1;; ++tries) {
    const auto set = s.client.get<api::MachineSet>(s.name_space, args.target.name);
    if (!set) return s.fail(set.error());
    std::vector<Recorded> revisions;
    if (args.verb == RolloutVerb::undo) {
      auto all = revisions_of(s, **set);
      if (!all) return s.fail(all.error());
      revisions = std::move(*all);
    }
    const auto decision = decide(args, **set, revisions);
    if (decision.what == WriteDecision::What::refused) return s.fail(decision.message, exit_code::no);
    if (decision.what == WriteDecision::What::nothing) {
      s.out << plain(decision.message) << "; nothing to do\n";
      return exit_code::good;
    }
    if (args.dry_run == DryRun::client) {
      s.out << plain(decision.message) << " (client dry run: nothing was sent)\n" << decision.body << "\n";
      return exit_code::good;
    }
    const auto done = send(s, args, decision);
    if (done) {
      s.out << plain(decision.message) << (args.dry_run == DryRun::server ? " (server dry run: nothing is stored)" : "") << "\n";
      return exit_code::good;
    }
    // Another write may have happened in between. A merge patch then fails with a conflict, a JSON patch with an invalid request because
    // its test failed (k8s.io/apiserver's patch.go doesn't say which test). If the same version is rejected twice, that is a real error.
    const bool moved = done.error().code == Code::conflict ||
                       (decision.json_patch && done.error().code == Code::invalid && (*set)->metadata.resource_version != refused_version);
    refused_version = (*set)->metadata.resource_version.str();
    if (!moved || tries >= max_tries) return s.fail(done.error());
    s.client.sleep(std::chrono::milliseconds(50 * tries));
  }
}

}  // namespace

int run_rollout(const Session& session, const RolloutArgs& args) {
  switch (args.verb) {
    case RolloutVerb::status: return status(session, args);
    case RolloutVerb::history: return history(session, args);
    default: return write(session, args);
  }
}

}  // namespace endstate::kubectl
