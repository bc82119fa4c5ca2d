#include "src/kubectl/steering/verbs.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "controllers/machine_set/names.hpp"
#include "reconcile/json/encode.hpp"
#include "src/kubectl/steering/effects.hpp"
#include "src/kubectl/text/history.hpp"
#include "src/kubectl/text/progress.hpp"

using namespace endstate::kubectl;
using reconcile::Text;
namespace api = endstate::v1alpha1;
using What = WriteDecision::What;
using Verdict = Progress::Verdict;

namespace {

api::MachineTemplate template_of(std::string_view version) {
  api::MachineTemplate t;
  t.metadata.labels = {{"pool", "w"}};
  t.spec.packages = {{.name = "kubelet", .version_ref = {version}}};
  return t;
}
std::string canonical(std::string_view version) { return endstate::machine_set::canonical_template(template_of(version)); }

// A rollout from "old" (revision 1) to "new" (revision 2), in its canary step.
api::MachineSet under_way() {
  api::MachineSet set;
  set.metadata.name = "w";
  set.metadata.uid = "u";
  set.metadata.resource_version = "7";
  set.metadata.generation = 2;
  set.spec.replicas = 10;
  set.spec.template_ = template_of("new");
  api::RolloutStep canary, half;
  canary.name = "canary";
  canary.updated = {1, false};
  half.name = "half";
  half.updated = {50, true};
  set.spec.rollout.steps = {canary, half};
  set.status.observed_generation = 2;
  set.status.current_revision = "old";
  set.status.update_revision = "new";
  api::RolloutStatus r;
  r.revision = "new";
  r.step = "canary";
  r.target = 1;
  set.status.rollout = r;
  return set;
}
std::vector<Recorded> both() { return {{1, "old", canonical("old")}, {2, "new", canonical("new")}}; }
api::MachineSet complete() {
  auto set = under_way();
  set.status.current_revision = "new";
  set.status.rollout->phase = api::RolloutPhase::complete;
  set.status.rollout->step = {};
  reconcile::set_condition(set.status.conditions, {.type = "Ready", .status = api::ConditionStatus::true_, .reason = "Ready"}, {});
  return set;
}
void rolling_out(api::MachineSet& set, std::string_view reason, std::string_view message = "m") {
  set.status.rollout->phase = api::RolloutPhase::paused;
  set.status.rollout->message = message;
  set.status.rollout->pause_start_time = reconcile::WallTime(std::chrono::seconds(1));
  reconcile::set_condition(set.status.conditions, {.type = "RollingOut", .status = api::ConditionStatus::true_, .reason = reason}, {});
}
void reject(api::MachineSet& set, std::string_view revision) {
  set.status.rejected_revisions.push_back({.revision = revision, .step = "canary", .reason = "PackageFailed", .message = "exit 1"});
}

WriteDecision decide_on(RolloutVerb verb, const api::MachineSet& set, RolloutArgs args = {}) {
  args.verb = verb;
  return decide(args, set, both());
}
const std::string precondition = R"({"metadata":{"uid":"u","resourceVersion":"7")";

}  // namespace

TEST_CASE("pause adds an annotation, resume removes it", "[verbs]") {
  auto set = under_way();
  auto decision = decide_on(RolloutVerb::pause, set);
  CHECK(decision.what == What::write);
  CHECK(decision.body == precondition + R"(,"annotations":{"endstate.dev/paused":"kubectl endstate rollout pause"}}})");
  CHECK(decide_on(RolloutVerb::resume, set).what == What::nothing);
  set.metadata.annotations.set(api::annotation::paused, "x");
  CHECK(decide_on(RolloutVerb::pause, set).what == What::nothing);
  decision = decide_on(RolloutVerb::resume, set);
  CHECK(decision.body == precondition + R"(,"annotations":{"endstate.dev/paused":null}}})");
}

TEST_CASE("a pause by the spec is recognized, and resume says that the files must be changed too", "[verbs]") {
  auto set = under_way();
  set.spec.paused = true;
  CHECK(decide_on(RolloutVerb::pause, set).what == What::nothing);
  const auto decision = decide_on(RolloutVerb::resume, set);
  CHECK(decision.body == precondition + R"(},"spec":{"paused":null}})");
  CHECK(decision.message.find("files") != std::string::npos);
}

TEST_CASE("promote names revision and step", "[verbs]") {
  auto set = under_way();
  CHECK(decide_on(RolloutVerb::promote, set).what == What::refused);  // the step isn't waiting
  CHECK(decide_on(RolloutVerb::promote, set).message.find("--step canary") != std::string::npos);
  RolloutArgs args;
  args.step = "half";
  CHECK(decide_on(RolloutVerb::promote, set, args).body == precondition + R"(,"annotations":{"endstate.dev/promote":"new/half"}}})");
  args.step = "nowhere";
  CHECK(decide_on(RolloutVerb::promote, set, args).message.find("canary, half, rest") != std::string::npos);
  rolling_out(set, "WaitingForPromotion");
  CHECK(decide_on(RolloutVerb::promote, set).body == precondition + R"(,"annotations":{"endstate.dev/promote":"new/canary"}}})");
  set.metadata.annotations.set(api::annotation::promote, "new/canary");
  CHECK(decide_on(RolloutVerb::promote, set).what == What::nothing);
  set.status.rollout->step = "half";
  args.step = "canary";
  CHECK(decide_on(RolloutVerb::promote, set, args).what == What::nothing);  // that step is over
  CHECK(decide_on(RolloutVerb::promote, complete()).what == What::refused);
}

TEST_CASE("abort and retry write only if there is something to reject or to repeat", "[verbs]") {
  auto set = under_way();
  CHECK(decide_on(RolloutVerb::abort, set).body == precondition + R"(,"annotations":{"endstate.dev/reject":"new"}}})");
  CHECK(decide_on(RolloutVerb::retry, set).what == What::nothing);
  CHECK(decide_on(RolloutVerb::abort, complete()).what == What::refused);
  reject(set, "new");
  set.status.rollout->phase = api::RolloutPhase::rolling_back;
  CHECK(decide_on(RolloutVerb::abort, set).what == What::nothing);
  CHECK(decide_on(RolloutVerb::retry, set).body == precondition + R"(,"annotations":{"endstate.dev/retry":"new"}}})");
  set.status.rollout->phase = api::RolloutPhase::paused;  // more machines than onFailure.maxMachines: a user must decide
  CHECK(decide_on(RolloutVerb::abort, set).what == What::write);
}

TEST_CASE("a request that was handled before is made again with a unique value", "[verbs]") {
  auto set = under_way();
  rolling_out(set, "WaitingForPromotion");
  set.status.handled = {.promote = "new/canary", .reject = "new", .retry = "new@3"};
  CHECK(decide_on(RolloutVerb::promote, set).body == precondition + R"(,"annotations":{"endstate.dev/promote":"new/canary@7"}}})");
  CHECK(decide_on(RolloutVerb::abort, set).body == precondition + R"(,"annotations":{"endstate.dev/reject":"new@7"}}})");
  set.metadata.annotations.set(api::annotation::promote, "new/canary");  // a GitOps tool has restored it
  CHECK(decide_on(RolloutVerb::promote, set).what == What::write);
  set.metadata.annotations.set(api::annotation::promote, "new/canary@7");
  CHECK(decide_on(RolloutVerb::promote, set).what == What::nothing);
  reject(set, "new");
  CHECK(decide_on(RolloutVerb::retry, set).body == precondition + R"(,"annotations":{"endstate.dev/retry":"new@7"}}})");
}

TEST_CASE("an analysis without a clear answer can be tried again", "[verbs]") {
  auto set = under_way();
  CHECK(decide_on(RolloutVerb::retry, set).what == What::nothing);
  reconcile::set_condition(set.status.conditions,
                           {.type = "Stalled", .status = api::ConditionStatus::true_, .reason = "AnalysisInconclusive"}, {});
  CHECK(decide_on(RolloutVerb::retry, set).body == precondition + R"(,"annotations":{"endstate.dev/retry":"new"}}})");
}

TEST_CASE("undo restores exactly the recorded template, and only if the set has not changed", "[verbs]") {
  const auto set = under_way();
  const auto decision = decide_on(RolloutVerb::undo, set);
  CHECK(decision.what == What::write);
  CHECK(decision.json_patch);
  CHECK_THAT(
      decision.body,
      Catch::StartsWith(R"([{"op":"test","path":"/metadata/uid","value":"u"},{"op":"test","path":"/metadata/resourceVersion","value":"7"},)"
                        R"({"op":"replace","path":"/spec/template","value":)" +
                        canonical("old") + "},"));
  CHECK_THAT(decision.body, Catch::Contains(R"(/endstate.dev~1reject","value":")" + set.status.update_revision.str()));
  auto undone = set;
  undone.metadata.annotations.set("endstate.dev/undone-to", set.status.update_revision);
  CHECK(decide_on(RolloutVerb::undo, undone).what == What::nothing);
  RolloutArgs args;
  args.revision = 2;
  CHECK(decide_on(RolloutVerb::undo, set, args).what == What::nothing);
  args.revision = 9;
  CHECK(decide_on(RolloutVerb::undo, set, args).what == What::refused);
  CHECK(decide_on(RolloutVerb::undo, set, args).message.find("1, 2") != std::string::npos);
}

TEST_CASE("undo of a pool's set says what to edit in its Cluster", "[verbs]") {
  auto set = under_way();
  set.spec.cluster_name = "prod";
  set.metadata.labels.set("endstate.dev/pool", "general");
  const auto decision = decide_on(RolloutVerb::undo, set);
  CHECK(decision.what == What::refused);
  CHECK_THAT(decision.message, Catch::Contains("the pool general of Cluster prod"));
}

TEST_CASE("undo of the members' settings says what to edit in their Cluster", "[verbs]") {
  auto set = under_way();
  set.spec.template_.spec.packages.push_back({.name = "control-plane-settings", .version_ref = {"control-plane-settings-a"}});
  const auto decision = decide_on(RolloutVerb::undo, set);
  CHECK(decision.what == What::refused);
  CHECK_THAT(decision.message, Catch::Contains("in spec.controlPlane"));
}

TEST_CASE("undo to a rejected revision needs --force", "[verbs]") {
  auto set = complete();
  reject(set, "old");
  RolloutArgs args;
  args.revision = 1;
  CHECK(decide_on(RolloutVerb::undo, set, args).what == What::refused);
  CHECK(decide_on(RolloutVerb::undo, set, args).message.find("exit 1") != std::string::npos);
  args.force = true;
  CHECK(decide_on(RolloutVerb::undo, set, args).what == What::write);
  CHECK(decide_on(RolloutVerb::undo, set).what == What::refused);  // a rejected revision is never chosen by default
}

TEST_CASE("each verb in each state: it is written, held, refused, or there is nothing to do", "[verbs]") {
  using Set = api::MachineSet;
  const auto at_gate = [](Set& s) { rolling_out(s, "WaitingForPromotion"); };
  const auto annotated = [](Set& s) { s.metadata.annotations.set(api::annotation::paused, ""); };
  const auto going_back = [](Set& s) {
    reject(s, "new");
    s.status.rollout->phase = api::RolloutPhase::rolling_back;
  };
  const auto edited = [](Set& s) { s.metadata.generation = 3; };
  struct Row {
    const char* state;
    std::vector<std::function<void(Set&)>> edits;
    bool cluster_paused;
    const char* outcomes;  // of pause, resume, promote, retry, undo, abort: Written, Held, Refused, Nothing
  };
  const Row rows[] = {
      {"under way", {}, false, "WNRNWW"},
      {"waits for a promotion", {at_gate}, false, "WRWNWW"},
      {"waits for a package", {[](Set& s) { s.status.rollout->phase = api::RolloutPhase::paused; }}, false, "WRRNWW"},
      {"paused", {at_gate, annotated}, false, "NWRNHW"},
      {"paused by the spec", {at_gate, [](Set& s) { s.spec.paused = true; }}, false, "NWRNHW"},
      {"paused by its Cluster", {at_gate}, true, "WRRNHH"},
      {"paused by both", {annotated}, true, "NHRNHH"},
      {"goes back", {going_back}, false, "WNRWWN"},
      {"paused on the way back", {going_back, annotated}, false, "NWRRHW"},
      {"aborted in a pause", {going_back, annotated, [](Set& s) { s.status.rollout->aborted_in_pause = true; }}, false, "RWRRHN"},
      {"onFailure Pause", {going_back, at_gate}, false, "WRRWWW"},
      {"a retry isn't taken yet", {going_back, [](Set& s) { s.metadata.annotations.set(api::annotation::retry, "new"); }}, false, "WNRWWW"},
      {"an abort isn't taken yet", {at_gate, [](Set& s) { s.metadata.annotations.set(api::annotation::reject, "new"); }}, false, "WRRRWN"},
      {"being deleted", {annotated, [](Set& s) { s.metadata.deletion_timestamp = reconcile::WallTime{}; }}, false, "NWRRRR"},
      {"scaled, not seen yet", {at_gate, edited}, false, "WRWNWW"},
      {"another template, not seen yet", {edited, [](Set& s) { s.spec.template_ = template_of("newer"); }}, false, "WNRRWR"},
      {"never seen", {[](Set& s) { s.status = {.observed_generation = -1}; }}, false, "WNRRWR"},
  };
  for (const auto& row : rows) {
    auto set = under_way();
    for (const auto& edit : row.edits) edit(set);
    api::Cluster cluster;
    cluster.spec.paused = row.cluster_paused;
    std::string outcomes;
    for (const auto verb :
         {RolloutVerb::pause, RolloutVerb::resume, RolloutVerb::promote, RolloutVerb::retry, RolloutVerb::undo, RolloutVerb::abort}) {
      const auto d = decide({.verb = verb}, set, both(), &cluster);
      outcomes += !d.held.empty() ? 'H' : d.what == What::write ? 'W' : d.what == What::refused ? 'R' : 'N';
    }
    INFO(row.state);
    CHECK(outcomes == row.outcomes);
  }
}

TEST_CASE("an abort takes back a retry and a promotion that wait", "[verbs]") {
  auto set = under_way();
  set.metadata.annotations = {{api::annotation::promote, "new/half"}, {api::annotation::retry, "new"}};
  CHECK_THAT(decide_on(RolloutVerb::abort, set).body, Catch::Contains(R"(/retry":null)") && Catch::Contains(R"(/promote":null)"));
}

TEST_CASE("the plugin sees each form of an abort that the operator takes", "[verbs]") {
  auto set = under_way();
  set.metadata.annotations.set(api::annotation::reject, GENERATE(as<std::string>(), "new", "new@7", "new/canary"));
  CHECK_THAT(decide_on(RolloutVerb::promote, set).message, Catch::Contains("is being aborted"));
  CHECK_THAT(decide_on(RolloutVerb::retry, set).message, Catch::Contains("is being aborted"));
}

TEST_CASE("an abort that waits for the name of the current revision says so", "[verbs]") {
  auto set = under_way();
  set.metadata.annotations = {{api::annotation::reject, "new"}};
  reconcile::set_condition(
      set.status.conditions,
      {.type = "Stalled", .status = api::ConditionStatus::true_, .reason = "CurrentRevisionUnknown", .message = "name the good one"}, {});
  CHECK(effect_of(RolloutVerb::abort, set, set, nullptr).why == "name the good one");
}

TEST_CASE("a request has its effect when the status says so", "[verbs]") {
  using Is = RequestEffect::Is;
  auto asked = under_way();
  asked.metadata.annotations = {{api::annotation::paused, ""}, {api::annotation::reject, "new@7"}};
  asked.status.handled.reject = "new";
  auto now = asked;
  const auto is = [&](RolloutVerb verb) { return effect_of(verb, asked, now, nullptr).is; };
  CHECK((is(RolloutVerb::pause) == Is::awaited && is(RolloutVerb::abort) == Is::awaited && is(RolloutVerb::resume) == Is::missed));
  reconcile::set_condition(now.status.conditions,
                           {.type = "Paused", .status = api::ConditionStatus::true_, .message = "its Cluster is paused"}, {});
  CHECK(is(RolloutVerb::pause) == Is::reached);
  CHECK(decide_on(RolloutVerb::abort, now).held.starts_with("its Cluster"));  // without the right to read it
  now.metadata.annotations = {};
  CHECK((is(RolloutVerb::pause) == Is::missed && is(RolloutVerb::abort) == Is::missed && is(RolloutVerb::resume) == Is::awaited));
  now.status.handled.reject = "new@7";
  CHECK(is(RolloutVerb::abort) == Is::reached);
  asked.metadata.generation = 3;
  CHECK(is(RolloutVerb::undo) == Is::awaited);
  now.status.observed_generation = 3;
  CHECK(is(RolloutVerb::undo) == Is::reached);
  now.spec.template_ = template_of("from-git");
  CHECK(is(RolloutVerb::undo) == Is::missed);
  api::Machine busy;
  busy.metadata.name = "w-1";
  busy.status.operation = api::Operation{.type = api::OperationType::update};
  CHECK(still_running({std::make_shared<const api::Machine>(busy), std::make_shared<const api::Machine>()}, nullptr)
            .ends_with(": Update of w-1"));
}

TEST_CASE("a Cluster is paused and resumed, and a release of its control plane is aborted", "[verbs]") {
  api::Cluster c;
  c.spec.control_plane.type = api::ControlPlaneType::hosted;
  c.spec.package_version = api::PackageVersionRef{"v1"};
  c.status.control_plane.package_version = "v1";
  CHECK(decide(RolloutVerb::pause, c).what == What::write);
  CHECK(decide(RolloutVerb::resume, c).what == What::nothing);
  CHECK(decide(RolloutVerb::abort, c).what == What::refused);
  c.spec.package_version->name = "v2";
  CHECK_THAT(decide(RolloutVerb::abort, c).body, Catch::Contains(R"("endstate.dev/reject":"v2")"));
  auto asked = c;
  asked.metadata.annotations.set(api::annotation::reject, "v2");
  CHECK(effect_of(RolloutVerb::abort, asked, asked).is == RequestEffect::Is::awaited);
  CHECK(effect_of(RolloutVerb::abort, asked, c).is == RequestEffect::Is::missed);
  c.status.control_plane.rejected_package_version = "v2";
  CHECK(effect_of(RolloutVerb::abort, asked, c).is == RequestEffect::Is::reached);
  CHECK(decide(RolloutVerb::abort, c).what == What::nothing);
}

TEST_CASE("what a GitOps tool would undo is prevented, or said", "[verbs]") {
  CHECK_FALSE((field_manager.starts_with("kubectl") || field_manager.starts_with("endstate-")));
  const auto owners = [](const std::string& of_pause) {
    return field_owners(R"({"metadata":{"managedFields":[{"manager":"kustomize-controller","fieldsV1":{"f:spec":{"f:template":{}}}},)"
                        R"({"fieldsV1":{"f:metadata":{"f:annotations":{"f:endstate.dev/paused":{}}}},"manager":")" +
                        of_pause + R"("}]}})");
  };
  auto set = under_way();
  CHECK(decide({.verb = RolloutVerb::undo}, set, both(), nullptr, owners("x")).notes.at(0).starts_with("Flux applies this template"));
  set.metadata.annotations.set(api::annotation::paused, "ticket 7");
  CHECK_THAT(decide({.verb = RolloutVerb::pause}, set, {}, nullptr, owners("kubectl-endstate")).body, Catch::Contains("ticket 7 ("));
  CHECK(decide({.verb = RolloutVerb::pause}, set, {}, nullptr, owners(std::string(field_manager))).what == What::nothing);
  CHECK(decide({.verb = RolloutVerb::resume}, set, {}, nullptr, owners("argocd-controller")).notes.at(0).starts_with("Argo CD applies"));
}

TEST_CASE("only the revisions of the set are returned", "[verbs]") {
  const auto set = under_way();
  auto object = [](std::string_view name, std::int64_t number, std::string_view data) {
    auto o = std::make_shared<reconcile::ControllerRevision>();
    o->metadata.name = name;
    o->revision = number;
    o->data.raw = data;
    return reconcile::Ref<reconcile::ControllerRevision>(o);
  };
  const auto all = recorded(set, {object("w-new", 2, canonical("new")), object("w-old", 1, canonical("old")),
                                  object("other-x", 3, canonical("x")), object("w-bad", 4, "[]")});
  REQUIRE(all.size() == 2);
  CHECK(all[0].hash == "old");
  CHECK(all[1].template_ == canonical("new"));
}

TEST_CASE("the exit code says whether a rollout is complete, failed, goes on or waits for a user", "[progress]") {
  const auto verdict = [](const api::MachineSet& s) { return progress_of(s).verdict; };
  auto set = under_way();
  CHECK(verdict(set) == Verdict::going);
  CHECK(progress_of(set).line == "step canary (1 of 3): 0 of 1 machines updated and available, 10 in all");
  set.metadata.generation = 3;
  CHECK(verdict(set) == Verdict::going);
  CHECK(progress_of(set).line == "waiting for the operator to see the last edit");
  CHECK(verdict(complete()) == Verdict::complete);
  set = complete();
  set.status.conditions.clear();  // all machines have the revision, but some aren't ready
  CHECK(verdict(set) == Verdict::going);

  set = under_way();
  rolling_out(set, "WaitingForPromotion");
  CHECK(verdict(set) == Verdict::waits);
  rolling_out(set, "StepPause");
  CHECK(verdict(set) == Verdict::going);
  reconcile::set_condition(set.status.conditions,
                           {.type = "Stalled", .status = api::ConditionStatus::true_, .reason = "PackageNotFound", .message = "x"}, {});
  CHECK(verdict(set) == Verdict::failed);
  CHECK(progress_of(set).line == "PackageNotFound: x");
  rolling_out(set, "MachinesLost");
  CHECK(verdict(set) == Verdict::waits);
  set.metadata.annotations.set(api::annotation::paused, "");
  CHECK(verdict(set) == Verdict::waits);

  set = under_way();
  reject(set, "new");
  set.status.rollout->phase = api::RolloutPhase::rolling_back;
  CHECK(verdict(set) == Verdict::failed);
  set.status.rollout->phase = api::RolloutPhase::rolled_back;
  CHECK(verdict(set) == Verdict::failed);
  set.status.rollout->phase = api::RolloutPhase::paused;
  CHECK(verdict(set) == Verdict::failed);

  set = complete();  // the user went back to the old revision, which is not a failure
  set.status.rollout->phase = api::RolloutPhase::rolling_back;
  set.status.conditions.clear();
  CHECK(verdict(set) == Verdict::going);

  CHECK(exit_code_of(Verdict::complete) == 0);
  CHECK(exit_code_of(Verdict::failed) == 1);
  CHECK(exit_code_of(Verdict::waits) == 3);
  CHECK(exit_code_of(Verdict::going) == 4);
}

TEST_CASE("a progress bar is full at its goal, and never longer", "[progress]") {
  CHECK(bar(0, 10, 4) == "[....] 0/10");
  CHECK(bar(5, 10, 4) == "[##..] 5/10");
  CHECK(bar(12, 10, 4) == "[####] 12/10");
  CHECK(bar(0, 0, 4) == "[####] 0/0");
}

TEST_CASE("history: one line per change, after the older revisions", "[history]") {
  auto set = complete();
  const reconcile::WallTime t{std::chrono::seconds(1'790'000'000)};
  api::ChangeRecord c{.revision = "new",
                      .from = "old",
                      .field_manager = "kubectl",
                      .change = "kubelet: old -> new",
                      .start_time = t,
                      .end_time = t + std::chrono::seconds(90)};
  c.result = api::ChangeResult::complete;
  c.steps = {{.name = "canary", .updated = 1, .start_time = t, .end_time = t, .metrics = {{.name = "errors", .value = "0.1", .good = 5}}}};
  set.status.history = {c};
  const auto text = history_table(set, both(), t);
  CHECK(text.find("1          old    -") != std::string::npos);
  CHECK(text.find("1m30s   kubectl   Complete   canary:1   kubelet: old -> new   current") != std::string::npos);
  CHECK(text.find("old    -") < text.find("1m30s"));
  auto raised = both();
  raised[0].number = 3;  // the template was reset to it
  const auto later = history_table(set, raised, t);
  CHECK(later.find("3          old    -") > later.find("1m30s"));
  CHECK(history_table(under_way(), both(), t).find("current: a rollback returns to it") != std::string::npos);
  const auto one = history_of(set, both(), 2);
  REQUIRE(one);
  CHECK(one->find("errors = 0.1 (5 good, 0 bad, 0 inconclusive)") != std::string::npos);
  CHECK(one->find("name: kubelet") != std::string::npos);
  CHECK_FALSE(history_of(set, both(), 3));
  auto first = nlohmann::json::parse(history_json(set, both()))["revisions"][0];
  CHECK(first["revision"] == 1);
  CHECK(first["hash"] == "old");
  CHECK(first.contains("template"));
  for (const int number : {1, 2}) {
    auto only = nlohmann::json::parse(history_json(set, both(), number));
    CHECK((only["revisions"].size() == 1 && only["revisions"][0]["revision"] == number));
    CHECK(only["changes"].size() == (number == 2 ? 1U : 0U));
  }
}
