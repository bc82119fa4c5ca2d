// The agent upgrades itself, and recovers from a version of itself that doesn't work.
#include "src/agent/state/own_version.hpp"

#include <sys/stat.h>
#include <sys/wait.h>

#include <catch2/catch.hpp>
#include <csignal>
#include <thread>

#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"
#include "src/agent/testing.hpp"
#include "src/agent/types/reasons.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

using State = api::PackageState;
namespace fs = std::filesystem;

api::ResolvedPackage agent_package(const Machine& m, const std::string& version, const std::string& spec = "") {
  return make_package(m, {.slot = "endstate-agent", .version = version, .spec = spec});
}

// A host on which one agent runs after the other, as the first version would start them.
struct Fleet : Machine {
  std::unique_ptr<FaultHost> fault;
  std::unique_ptr<Engine> engine;
  int starts = 0;
  bool bad = false;  // the version on trial ends at once when it is started

  Fleet() { start(); }
  FileTree tree() const { return {disk.path(), false}; }
  void start() {
    for (int tries = 0; tries < 10; ++tries) {
      const auto start = choose_start(tree());
      program = start.program.empty() ? "/usr/local/bin/endstate-agent" : start.program;
      ++starts;
      if (start.trial && bad) continue;  // systemd starts the agent again
      engine.reset();
      fault = host();
      engine = std::make_unique<Engine>(*fault, settings());
      return;
    }
    FAIL("no agent comes up");
  }
  // `api`: the API server accepts the reports, which confirms a new agent.
  Round settle(const Order& order, bool api = true) {
    for (int agents = 0; agents < 10; ++agents) {
      if (api) engine->confirm();
      Round round;
      for (int rounds = 0; rounds < 200; ++rounds) {
        round = engine->round(order, now());
        if (round.begin_again) break;
        if (round.did) continue;
        if (round.plan.again - mono >= look_period) return round;
        pass(std::max<std::chrono::nanoseconds>(round.plan.again - mono, std::chrono::milliseconds(1)));
      }
      if (!round.begin_again) return round;
      start();
    }
    FAIL("agents follow each other without an end");
    return {};
  }
  std::string runs() const { return get(at(program)); }
};

std::string message_of(const Round& round) {
  const auto* r = find_report(round, agent_slot);
  return r == nullptr ? "no report" : r->reason.str() + ": " + r->message.str();
}
State state_of(const Round& round) {
  const auto* r = find_report(round, agent_slot);
  return r == nullptr ? State::unknown : r->state;
}

}  // namespace

TEST_CASE("the agent upgrades itself by a package, and is the first version again after its removal", "[agent][own]") {
  Fleet f;
  const auto bare = outside_view(f.disk.path());
  auto round = f.settle(order_of({agent_package(f, "2")}));
  CHECK(state_of(round) == State::ready);
  CHECK(f.runs() == "endstate-agent 2\n");
  CHECK(f.starts == 2);
  CHECK_FALSE(fs::exists(f.at(trial_path())));
  round = f.settle(order_of({agent_package(f, "3")}, "g2"));
  CHECK(f.runs() == "endstate-agent 3\n");
  CHECK(f.starts == 3);
  f.pass(std::chrono::minutes(10));
  f.settle(order_of({agent_package(f, "3")}, "g2"));
  CHECK(f.starts == 3);
  f.reboot();
  f.start();
  CHECK(f.runs() == "endstate-agent 3\n");
  round = f.settle(order_of({agent_package(f, "2")}, "g3"));
  CHECK(f.runs() == "endstate-agent 2\n");
  auto released = order_of({});
  released.spec.state = api::AssignmentState::released;
  f.settle(released);
  CHECK(f.program == "/usr/local/bin/endstate-agent");
  CHECK(outside_view(f.disk.path()) == bare);
}

TEST_CASE("a version of the agent that exits is rolled back and reported, and not tried again", "[agent][own]") {
  Fleet f;
  const bool first = GENERATE(true, false);
  if (!first) f.settle(order_of({agent_package(f, "1")}));
  const auto before = outside_view(f.disk.path());
  const auto runs = f.runs();
  const auto order = order_of({agent_package(f, "2")}, "g2");
  f.bad = true;
  auto round = f.settle(order);
  CHECK(state_of(round) == State::failed);
  CHECK_THAT(message_of(round), Catch::Contains("AgentNotConfirmed") && Catch::Contains("ended 3 times"));
  CHECK(f.runs() == runs);
  CHECK(outside_view(f.disk.path()) == before);
  const auto starts = f.starts;
  f.pass(std::chrono::hours(1));
  f.settle(order);
  CHECK(f.starts == starts);
  CHECK_FALSE(fs::exists(f.at(trial_path())));
  f.bad = false;
  round = f.settle(order_of({agent_package(f, "2")}, "g3"));  // a new order is a new try
  CHECK(state_of(round) == State::ready);
  CHECK(f.runs() == "endstate-agent 2\n");
}

TEST_CASE("a version of the agent that isn't confirmed is rolled back by the watchdog", "[agent][own]") {
  Fleet f;
  const auto order = order_of({agent_package(f, "2")});
  auto round = f.settle(order, false);
  CHECK(state_of(round) == State::probing);
  CHECK(f.runs() == "endstate-agent 2\n");
  REQUIRE(fs::exists(f.at(trial_path())));
  const auto run_late = [&] {  // like the watchdog
    reconcile::Pool pool;
    auto trial = reconcile::decode<Trial>(get(f.at(trial_path())), pool).value();
    trial.late = true;
    put(f.at(trial_path()), reconcile::encode(trial));
    take_back(f.tree(), trial, "the new agent wasn't confirmed");
    f.start();
  };
  run_late();
  round = f.settle(order);  // the API server may have been the cause, so the version is tried once more
  CHECK(state_of(round) == State::pending);
  CHECK_THAT(message_of(round), Catch::Contains("wasn't confirmed") && Catch::Contains("tried once more"));
  CHECK(f.program == "/usr/local/bin/endstate-agent");
  f.pass(trial_again);
  SECTION("the second trial fails, too") {
    round = f.settle(order, false);
    CHECK(state_of(round) == State::probing);
    run_late();
    round = f.settle(order);
    CHECK(state_of(round) == State::failed);
    f.pass(std::chrono::hours(1));
    CHECK(state_of(f.settle(order)) == State::failed);
    CHECK(f.program == "/usr/local/bin/endstate-agent");
  }
  SECTION("the second trial succeeds") {
    CHECK(state_of(f.settle(order)) == State::ready);
    CHECK(f.runs() == "endstate-agent 2\n");
  }
}

TEST_CASE("the previous agent continues although a newer one has written a journal that it can't read", "[agent][own]") {
  Fleet f;
  f.settle(order_of({agent_package(f, "1")}));
  const auto order = order_of({agent_package(f, "2")}, "g2");
  f.settle(order, false);
  put(f.at("/var/lib/endstate/journal.json"), R"({"format":2})");
  SECTION("the newer agent was rolled back") {
    reconcile::Pool pool;
    take_back(f.tree(), reconcile::decode<Trial>(get(f.at(trial_path())), pool).value(), "no good");
    f.start();
    const auto round = f.settle(order);
    CHECK_FALSE(round.error);
    CHECK(state_of(round) == State::failed);
    CHECK(f.runs() == "endstate-agent 1\n");
    CHECK_FALSE(fs::exists(f.at("/var/lib/endstate/journal.before.json")));
  }
  SECTION("the newer agent is still on trial") {
    f.start();
    CHECK(f.engine->round(order, f.now()).error);
  }
}

TEST_CASE("an agent that is killed after any step of its own upgrade ends in the new version", "[agent][own][crash]") {
  int steps = 1;
  for (int k = 0; k < steps; ++k) {
    Fleet f;
    f.settle(order_of({agent_package(f, "1")}));
    f.fault->steps = 0;
    f.fault->log.clear();
    const auto order = order_of({agent_package(f, "2")}, "g2");
    if (k > 0) f.fault->kill_after = k - 1;
    try {
      for (int rounds = 0; rounds < 100; ++rounds)
        if (f.engine->round(order, f.now()).begin_again) break;
      if (k == 0) steps = f.fault->steps + 1;
    } catch (const Killed&) {
    }
    INFO("killed after step " << k - 1);
    f.reboot();
    f.start();
    const auto round = f.settle(order);
    CHECK(state_of(round) == State::ready);
    CHECK(f.runs() == "endstate-agent 2\n");
    CHECK_FALSE(fs::exists(f.at(trial_path())));
  }
  CHECK(steps > 5);
}

TEST_CASE("specs that the agent's own package can't have", "[agent][own]") {
  Fleet f;
  auto elsewhere = agent_package(f, "2");
  std::string spec = elsewhere.spec.raw.str();
  spec.insert(spec.find("\"method\""), R"("destination":"/usr/local",)");
  elsewhere.spec.raw = Text(spec);
  CHECK_THAT(message_of(f.settle(order_of({elsewhere}))), Catch::Contains("leave the destination out"));
  CHECK_THAT(message_of(f.settle(order_of({agent_package(f, "3", R"(,"service":{"unit":"endstate-agent.service"})")}))),
             Catch::Contains("no service"));
  CHECK(f.starts == 1);
}

// With real processes: a child of this test is the first version, and executes a program of the package.
TEST_CASE("the first version starts the one on trial, and rolls it back if it hangs or can't run", "[agent][own][process]") {
  Folder folder;
  const FileTree tree(folder.path(), false);
  const auto install = [&](const std::string& generation, const std::string& program) {
    put(folder.path() + agent_program(generation), program);
    ::chmod((folder.path() + agent_program(generation)).c_str(), 0755);
  };
  const auto run = [&](std::chrono::milliseconds limit) {  // returns the exit code of the agent; 77: the first version itself was the agent
    const std::string root = "--root=" + folder.path();
    const pid_t pid = ::fork();
    if (pid == 0) {
      const char* argv[] = {"endstate-agent", root.c_str(), nullptr};
      become_current(const_cast<char**>(argv), limit);
      ::_exit(77);
    }
    int status = 0;
    ::waitpid(pid, &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  };
  const auto trial = [&] {
    reconcile::Pool pool;
    return reconcile::decode<Trial>(get(folder.path() + trial_path()), pool).value();
  };
  const auto put_on_trial = [&](const std::string& to, const std::string& back) {
    put(folder.path() + trial_path(), reconcile::encode(Trial{.to = Text(to), .back = Text(back)}));
    REQUIRE(tree.link(current_path(agent_slot), "../generations/" + to));
  };
  fs::create_directories(folder.path() + state_path("current"));
  CHECK(run(std::chrono::seconds(9)) == 77);  // no other version is installed

  install("good", "#!/bin/sh\ntest -n \"$ENDSTATE_AGENT_LAUNCHER\" && exit 5\n");
  REQUIRE(tree.link(current_path(agent_slot), "../generations/good"));
  CHECK(run(std::chrono::seconds(9)) == 5);
  CHECK_FALSE(fs::exists(folder.path() + trial_path()));

  SECTION("a command of a user is not counted as a start") {
    install("bad", "#!/bin/sh\nexit 1\n");
    put_on_trial("bad", "good");
    for (const char* flag : {"--enrol", "--enrol=-", "--reset", "--version"}) {
      const pid_t pid = ::fork();
      if (pid == 0) {
        const std::string root = "--root=" + folder.path();
        const char* argv[] = {"endstate-agent", root.c_str(), flag, nullptr};
        become_current(const_cast<char**>(argv), std::chrono::seconds(9));
        ::_exit(77);
      }
      int status = 0;
      ::waitpid(pid, &status, 0);
      CHECK(WEXITSTATUS(status) == 77);
    }
    CHECK(trial().starts == 0);
  }
  SECTION("it ends at once") {
    install("bad", "#!/bin/sh\nexit 1\n");
    put_on_trial("bad", "good");
    for (int i = 1; i <= 3; ++i) {
      CHECK(run(std::chrono::seconds(9)) == 1);
      CHECK(trial().starts == i);
    }
    CHECK(run(std::chrono::seconds(9)) == 5);
    CHECK_THAT(trial().failed.str(), Catch::Contains("ended 3 times"));
  }
  SECTION("it hangs") {
    install("bad", "#!/bin/sh\nexec sleep 100\n");
    put_on_trial("bad", "good");
    CHECK(run(std::chrono::milliseconds(700)) == 128 + SIGKILL);
    CHECK_THAT(trial().failed.str(), Catch::Contains("wasn't confirmed"));
    CHECK(run(std::chrono::seconds(9)) == 5);
  }
  SECTION("it hangs while the API server can't be reached, which isn't its fault") {
    install("bad", "#!/bin/sh\nsleep 2\nexit 9\n");
    put_on_trial("bad", "good");
    put(folder.path() + state_path("identity/cluster.json"), R"({"claim":"m","server":{"address":"https://127.0.0.1:1"}})");
    CHECK(run(std::chrono::milliseconds(700)) == 9);
    CHECK(trial().failed.empty());
  }
  SECTION("it is no program") {
    install("bad",
            "\x7f"
            "ELF and nothing more");
    put_on_trial("bad", "good");
    CHECK(run(std::chrono::seconds(9)) == 5);
    CHECK_THAT(trial().failed.str(), Catch::Contains("can't be executed"));
  }
  SECTION("it is no program, and there was none before") {
    install("bad",
            "\x7f"
            "ELF and nothing more");
    put_on_trial("bad", "");
    CHECK(run(std::chrono::seconds(9)) == 77);
    CHECK_FALSE(tree.look(current_path(agent_slot)).value());
  }
  SECTION("it is confirmed in time") {
    install("better", "#!/bin/sh\nrm '" + folder.path() + trial_path() + "'\nsleep 1.2\nexit 6\n");
    put_on_trial("better", "good");
    CHECK(run(std::chrono::milliseconds(700)) == 6);
    CHECK(run(std::chrono::milliseconds(700)) == 6);
  }
  SECTION("the confirmed version is gone, so the first version is the agent") {
    fs::remove_all(folder.path() + generation_path("good", ""));
    CHECK(run(std::chrono::seconds(9)) == 77);
  }
}
