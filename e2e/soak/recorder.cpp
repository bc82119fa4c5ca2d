// soak_recorder: breaks simulated hosts by the annotation of the fleet simulator, watches through the API what endstate does about it, and
// judges it (judge.hpp). It has its own identity and shares only the types with the operator. It ends by itself: it prints the verdict, and
// takes all faults away. Exit codes: 0 every claim holds; 1 one doesn't; 2 wrong flags or credentials; 3 there was nothing to break.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <deque>
#include <fstream>
#include <iostream>
#include <optional>

#include "e2e/soak/judge.hpp"
#include "reconcile/cache/caches.hpp"
#include "reconcile/json/patch.hpp"
#include "reconcile/tls/credentials.hpp"
#include "reconcile/transport/curl_env.hpp"
#include "src/common/logging.hpp"
#include "src/common/signals.hpp"
#include "src/fleet/host/fault.hpp"

namespace {

using namespace endstate;
using namespace std::chrono_literals;
using reconcile::Ref, reconcile::kind_of, reconcile::Result, reconcile::WallTime;

constexpr auto tick_period = 500ms;
constexpr auto call_timeout = 5s;  // an API server that doesn't answer is asked again with the next tick

struct Options {
  std::string kubeconfig, mix = "25,25,25,25", disturbances;
  std::uint64_t seed = 1;
  bool is_short = false;
};

template <class T>
const T* as(const Ref<void>& object) {
  return static_cast<const T*>(object.get());
}

class Recorder {
 public:
  Recorder(const reconcile::Credentials& credentials, soak::SoakPlan plan, const soak::Limits& limits, std::string disturbances)
      : plan_(std::move(plan)),
        disturbances_(std::move(disturbances)),
        env_({.user_agent = "endstate-soak-recorder"}, credentials),
        judge_(limits),
        caches_(env_, stderr_log(reconcile::Level::warning)) {
    caches_.on_change([this](std::string_view, const reconcile::Kind& kind, const Ref<void>& before, const Ref<void>& after) {
      changed(kind, before, after);
    });
  }

  void run() {
    env_.post([this] {
      for (const auto* kind :
           {&kind_of<v1alpha1::Cluster>, &kind_of<v1alpha1::Host>, &kind_of<v1alpha1::Machine>, &kind_of<v1alpha1::Repair>})
        caches_.watch("", {.kind = kind});
      tick();
    });
    env_.run();
  }
  void stop() { env_.stop(); }
  int exit_code() const { return code_; }

 private:
  void changed(const reconcile::Kind& kind, const Ref<void>& before, const Ref<void>& after) {
    const auto now = env_.now().wall;
    if (&kind == &kind_of<v1alpha1::Machine>) {
      if (after)
        judge_.saw(*as<v1alpha1::Machine>(after), now);
      else
        judge_.gone(*as<v1alpha1::Machine>(before));
    } else if (&kind == &kind_of<v1alpha1::Repair>) {
      if (after)
        judge_.saw(*as<v1alpha1::Repair>(after), now);
      else
        judge_.gone(*as<v1alpha1::Repair>(before), now);
    } else if (&kind == &kind_of<v1alpha1::Cluster> && after) {
      judge_.saw(*as<v1alpha1::Cluster>(after), now);
    } else if (&kind == &kind_of<v1alpha1::Host> && after) {
      judge_.saw(*as<v1alpha1::Host>(after));
    }
  }

  void tick() {
    const auto now = env_.now().mono;
    if (!began_ && caches_.synced("")) begin();
    if (began_) {
      const auto passed = now - *began_;
      for (; !finished_ && next_ < changes_.size() && changes_[next_].at <= passed; ++next_) put(changes_[next_]);
      if (!finished_ && passed >= plan_.lasts) finish();
      for (const auto& [host, wanted] : wanted_)
        if (!calls_.contains(host)) send(host);
      if (finished_ && wanted_.empty()) return env_.stop();
      if (passed >= reported_ + 1min) {
        reported_ = std::chrono::duration_cast<std::chrono::minutes>(passed);
        std::cerr << "soak_recorder: " << reported_.count() << " min, " << next_ << " of " << changes_.size() << " changes of faults\n";
      }
    }
    tick_ = env_.at(now + tick_period, [this] {
      const auto running = std::move(tick_);  // this function must not be destroyed while it runs
      tick();
    });
  }

  // Every Machine that is in service by now can break.
  void begin() {
    for (const auto& object : caches_.all("", kind_of<v1alpha1::Machine>)) {
      const auto& m = *as<v1alpha1::Machine>(object);
      if (!m.status.host_ref || !m.status.node_ref) continue;
      const auto name_space = m.metadata.name_space.str();
      const bool limited = name_space + "/" + m.spec.cluster_name.str() == soak::limited_cluster;
      const auto host = caches_.get<v1alpha1::Host>("", m.metadata.name_space, m.status.host_ref->name);
      const auto agent = host ? host->status.agent : std::nullopt;
      (limited ? plan_.limited : plan_.open)
          .push_back({name_space + "/" + m.status.host_ref->name.str(), m.status.failure_domain.str(),
                      std::string(m.metadata.labels.get(v1alpha1::label::set_name)), agent ? agent->kernel_version.str() : ""});
    }
    changes_ = soak::changes(soak::schedule(plan_));
    began_ = env_.now().mono;
    std::cerr << "soak_recorder: " << plan_.open.size() << " machines, and " << plan_.limited.size() << " with limits; " << changes_.size()
              << " changes of faults in " << plan_.lasts.count() << " s\n";
    if (!changes_.empty()) return;
    code_ = 3;
    env_.stop();
  }

  // Prints the verdict. Then each fault is taken away, so that what remains can be looked at.
  void finish() {
    finished_ = true;
    std::ifstream file(disturbances_);
    for (std::int64_t from = 0, to = 0; file >> from >> to;)
      judge_.disturbed(WallTime{std::chrono::seconds(from)}, WallTime{std::chrono::seconds(to)});
    const auto claims = judge_.verdict(env_.now().wall);
    std::cout << soak::report(claims) << std::flush;
    code_ = std::all_of(claims.begin(), claims.end(), [](const auto& c) { return c.holds; }) ? 0 : 1;
    for (const auto& host : touched_) {
      auto& wanted = wanted_[host];
      wanted.resize(calls_.contains(host) ? 1 : 0);  // the first one may be on its way
      wanted.push_back({.host = host});
    }
  }

  void put(const soak::Change& change) {
    touched_.insert(change.host);
    wanted_[change.host].push_back(change);
  }

  // The changes of one Host are sent one after the other, each until it has succeeded.
  void send(const std::string& host) {
    const auto& change = wanted_.at(host).front();
    const reconcile::Path path{"metadata", "annotations", std::string(fleet::fault_annotation)};
    reconcile::MergePatch patch;
    if (change.annotation.empty())
      patch.remove(path);
    else
      patch.set(path, change.annotation);
    const auto slash = host.find('/');
    calls_[host] = env_.call(
        {.verb = reconcile::Verb::merge_patch,
         .resource = &reconcile::resource_of<v1alpha1::Host>,
         .name_space = host.substr(0, slash),
         .name = host.substr(slash + 1),
         .query = "fieldManager=endstate-soak",
         .body = patch.json(),
         .timeout = call_timeout},
        [](std::string_view) {}, [this, host](const Result<void>& result) { sent(host, result); });
  }
  void sent(const std::string& name, const Result<void>& result) {
    const std::string host = name;                 // NOLINT(performance-unnecessary-copy-initialization): `name` goes with the call
    const auto held = std::move(calls_.at(host));  // this function must not be destroyed while it runs
    calls_.erase(host);
    if (!result) {
      std::cerr << "soak_recorder: " << host << ": " << result.error().message << "\n";
      return;  // the next tick tries again
    }
    auto& wanted = wanted_.at(host);
    const auto change = std::move(wanted.front());
    wanted.pop_front();
    if (wanted.empty()) wanted_.erase(host);
    if (finished_) return;
    const auto now = env_.now().wall;
    if (change.annotation.empty())
      judge_.heals(host, now);
    else
      judge_.breaks(change.fault, host, now);
  }

  soak::SoakPlan plan_;
  std::string disturbances_;
  reconcile::CurlEnv env_;
  soak::Judge judge_;
  reconcile::Caches caches_;
  std::vector<soak::Change> changes_;
  std::size_t next_ = 0;  // index of the next change
  std::optional<reconcile::MonoTime> began_;
  std::chrono::minutes reported_{0};
  bool finished_ = false;
  // The exit code, also if it is stopped before its end.
  int code_ = 1;
  std::set<std::string> touched_;                           // hosts that ever had a fault
  std::map<std::string, std::deque<soak::Change>> wanted_;  // by host, what must still be sent
  std::map<std::string, reconcile::Handle> calls_;          // by host
  reconcile::Handle tick_;
};

}  // namespace

int main(int argc, char** argv) {
  block_stop_signals();
  Options options;
  CLI::App app("Breaks simulated hosts, and judges whether endstate finds and repairs what is broken, and nothing else.", "soak_recorder");
  app.add_option("--kubeconfig", options.kubeconfig, "The cluster's kubeconfig")->required();
  app.add_option("--seed", options.seed, "Of the faults")->capture_default_str();
  app.add_option("--mix", options.mix, "Percentages of faults that pass, need a service, need a reboot, can't be healed")
      ->capture_default_str();
  app.add_option("--disturbances", options.disturbances,
                 "A file that is read at the end: times in which endstate could not work, one a line, as two Unix times in seconds")
      ->required();
  app.add_flag("--short", options.is_short, "The short form: a tenth of the time and of the faults");
  CLI11_PARSE(app, argc, argv);
  const auto mix = soak::parse_mix(options.mix);
  const auto credentials = reconcile::default_credentials(options.kubeconfig, "");
  if (!mix || !credentials) {
    std::cerr << "soak_recorder: " << (mix ? credentials.error().message : mix.error().message) << "\n";
    return 2;
  }
  auto plan = options.is_short ? soak::short_plan() : soak::SoakPlan();
  plan.seed = options.seed;
  plan.mix = *mix;
  const auto limits = soak::with_mix(options.is_short ? soak::short_limits() : soak::Limits(), plan);
  Recorder recorder(*credentials, std::move(plan), limits, options.disturbances);
  {
    const StopSignal on_signal([&] { recorder.stop(); });
    recorder.run();
  }
  return recorder.exit_code();
}
