// Random worlds: machines break, some heal by themselves, some by a restart or a reboot, and some never. The guard refuses some orders for
// minutes, the network loses calls, and the leader is killed again and again. Whatever happens, no limit is exceeded, no order is carried
// out twice, and every case ends or calls a person.
#include <map>
#include <memory>
#include <set>

#include "controllers/repair/loop/testing.hpp"

using namespace endstate::repair::testing;
using namespace std::chrono_literals;
namespace api = endstate::v1alpha1;

namespace {

constexpr int machine_count = 24;
constexpr std::size_t max_active = 2;
constexpr int max_ill = 7;  // more than a third of the machines would be a suspicion, which holds all repairs

enum class Fate : std::uint8_t { passes, restart, reboot, never };

class Simulation {
 public:
  explicit Simulation(std::uint64_t seed) : w_(seed, machine_count) {
    const json restart{{"step", "RestartService"}, {"timeoutSeconds", 30}, {"tries", 2}, {"backoffSeconds", 5}, {"verifySeconds", 10}};
    const json reboot{{"step", "Reboot"}, {"timeoutSeconds", 40}, {"verifySeconds", 10}};
    w_.add_policy(json::array({json{{"step", "Isolate"}}, restart, reboot, json{{"step", "Reopen"}}}),
                  json{{"active", max_active}, {"intervalSeconds", 0}, {"tries", 100}});
    w_.server.written = [this](const reconcile::Call& call, std::string_view) {
      if (call.resource == &reconcile::resource_of<api::Repair>) check_limit();
    };
    lead("a");
    lead("b");
  }

  void run(std::chrono::seconds time) {
    for (std::chrono::seconds t{}; t < time; t += 1s) {
      if (with_probability(30)) break_one();
      if (with_probability(8)) kill_one();
      play();
      w_.world.run_for(1s);
    }
  }
  // Nothing breaks any more: every case must end, and only machines that can't be healed stay ill.
  void calm_down() {
    const auto is_over = [&, second = 0]() mutable {
      play();
      if (++second % 10 != 0) return false;
      const auto called = w_.count("NeedsHuman");
      return count_ill() == count_never() && called == static_cast<std::size_t>(count_never()) &&
             called + w_.count("Recovered") == w_.all<api::Repair>().size();
    };
    const bool over = w_.until(is_over, 2h);
    INFO(list_open());
    CHECK(over);
    CHECK(most_ == max_active);
  }

 private:
  std::string list_open() const {
    std::string out;
    for (const auto& r : w_.all<api::Repair>())
      if (r.value("/status/phase"_json_pointer, "") != "Recovered") out += r.dump() + "\n";
    for (const auto& [i, fate] : fates_)
      if (is_ill(i)) out += RepairWorld::name_of(i) + " is ill, with fate " + std::to_string(static_cast<int>(fate)) + "\n";
    return out;
  }
  bool with_probability(int per_mille) { return w_.world.with_probability(per_mille); }

  // A killed process never runs again; it is kept, because its calls may still arrive.
  void lead(const std::string& name) {
    const reconcile::SimFaults faults{
        .refused = 10, .reply_lost = 20, .request_lost = 10, .fastest = 1ms, .slowest = 200ms, .watch_lag = 500ms};
    operators_.push_back(std::make_unique<Operator>(w_.world, w_.server, name, faults));
  }
  // The other one takes over, and a new one stands by.
  void kill_one() {
    operators_[operators_.size() - 2]->env.kill();
    lead("op-" + std::to_string(operators_.size()));
  }

  bool is_ill(int i) const {
    return !w_.object<api::Machine>(RepairWorld::name_of(i)).value("/status/signs"_json_pointer, json::array()).empty();
  }
  bool is_in_repair(int i) const {
    const auto repairs = w_.all<api::Repair>();
    return std::any_of(repairs.begin(), repairs.end(), [&](const json& r) {
      return r["spec"]["subject"]["name"] == RepairWorld::name_of(i) && r.value("/status/phase"_json_pointer, "") != "Recovered";
    });
  }
  int count_ill() const {
    return static_cast<int>(std::count_if(fates_.begin(), fates_.end(), [&](const auto& f) { return is_ill(f.first); }));
  }
  int count_never() const {
    return static_cast<int>(std::count_if(fates_.begin(), fates_.end(), [](const auto& f) { return f.second == Fate::never; }));
  }

  void break_one() {
    const int i = static_cast<int>(w_.world.random() % machine_count);
    if (w_.object<api::Machine>(RepairWorld::name_of(i)).contains("/status/operation"_json_pointer) || is_ill(i) ||
        count_ill() >= max_ill ||
        is_in_repair(i))  // what breaks again before its Repair has ended counts as not healed, and may need a person
      return;
    auto fate = static_cast<Fate>(w_.world.random() % 4);
    if (fate == Fate::never && count_never() >= 3) fate = Fate::passes;
    fates_[i] = fate;
    w_.isolate(RepairWorld::name_of(i), false);
    w_.set_ill(i, true);
  }

  // The guard refuses one of five orders for up to 5 minutes, and permits the others within 3 s. If an order is taken back in these 3 s,
  // its Machine begins it all the same.
  void begin_orders() {
    for (const auto& [name, order] : w_.due_orders()) {
      if (order["step"] == "Isolate") {
        w_.isolate(name, true);
        continue;
      }
      const int refusal = with_probability(200) ? static_cast<int>(w_.world.random() % 300) : 0;
      const auto [left, is_new] = refusals_.try_emplace(name + "/" + order["id"].get<std::string>(), refusal);
      if (is_new && refusal > 0) w_.refuse_order(name);
      if (left->second-- > 0) continue;
      asked_.try_emplace(name, Asked{.order = order, .seconds = static_cast<int>(w_.world.random() % 4)});
    }
    for (auto at = asked_.begin(); at != asked_.end();) {
      const auto& name = at->first;
      auto& asked = at->second;
      if (asked.seconds-- > 0) {
        ++at;
        continue;
      }
      const std::string id = asked.order["id"];
      INFO(name << " " << id);
      REQUIRE(carried_out_.insert(name + "/" + id).second);
      w_.begin_order(name, asked.order);
      at = asked_.erase(at);
    }
  }

  void play() {
    begin_orders();
    for (auto& [i, fate] : fates_) {
      const auto name = RepairWorld::name_of(i);
      if (w_.object<api::Machine>(name).contains("/status/operation"_json_pointer)) {
        if (with_probability(100)) end(name, fate);
      } else if (fate == Fate::passes && with_probability(15) && is_ill(i)) {
        w_.set_ill(i, false);
      }
    }
  }
  void end(const std::string& name, Fate fate) {
    const auto step = step_of(name);
    const bool heals = (fate == Fate::restart && !step.empty()) || (fate == Fate::reboot && step == "Reboot");
    w_.end_order(name, heals, heals || !with_probability(200) ? "Succeeded" : "Failed");
  }
  // The step that the Machine carries out. Its Repair may have taken the order back.
  std::string step_of(const std::string& name) const { return w_.object<api::Machine>(name)["status"]["operation"].value("step", ""); }

  // Counts the Machines that have an order, and those that carry one out.
  void check_limit() {
    std::set<std::string> busy;
    for (const auto& r : w_.all<api::Repair>()) {
      const auto phase = r.value("/status/phase"_json_pointer, "");
      const bool is_over = phase == "Recovered" || phase == "Cancelled";
      if (!is_over && r.contains("/status/order"_json_pointer)) busy.insert(r["spec"]["subject"]["name"].get<std::string>());
      if (phase == "Held") REQUIRE(r.contains("/status/blockedBy/reason"_json_pointer));
    }
    for (const auto& m : w_.all<api::Machine>())
      if (m.contains("/status/operation"_json_pointer)) busy.insert(m["metadata"]["name"].get<std::string>());
    most_ = std::max(most_, busy.size());
    REQUIRE(busy.size() <= max_active);
  }

  struct Asked {  // the guard, for this order
    json order;
    int seconds;  // until it answers
  };
  RepairWorld w_;
  std::vector<std::unique_ptr<Operator>> operators_;
  std::map<int, Fate> fates_;            // of the Machines that have broken
  std::map<std::string, int> refusals_;  // seconds that are left, by "<Machine>/<order>"
  std::map<std::string, Asked> asked_;   // by the name of the Machine
  std::set<std::string> carried_out_;
  std::size_t most_ = 0;
};

}  // namespace

TEST_CASE("repairs keep within their limits through faults, lost calls and crashes of the leader", "[repair]") {
  reconcile::for_seeds(4, [](std::uint64_t seed) {
    INFO("seed " << seed);
    Simulation simulation(seed);
    simulation.run(10min);
    simulation.calm_down();
  });
}
