// Availability counts the machines that take no pods by their Nodes and hosts, and not by what endstate says about them.
#pragma once
#include "e2e/sim/stage.hpp"

namespace endstate::sim {

class Availability {
 public:
  explicit Availability(Stage& stage) : stage_(stage), records_(stage.records), truth_(stage.truth) {}

  void saw(const api::Machine& machine);
  void saw_node(const std::string& name);
  void look();  // to be called every few seconds

  // The host on which the machine has been in service, also if its status has forgotten that. Null: none.
  const HostTruth* host_of(const api::Machine& machine) const;
  // Says whether it has taken pods for so long that endstate must know it.
  bool serves(const api::Machine& machine) const;
  // Returns what is wrong if more places of the set than `limit` have no machine that serves; "" otherwise. With `successors`, a place
  // stays empty until its next machine is in service. With `deleted`, a machine counts from its deletion on.
  struct Counting {
    bool successors = false, deleted = false;
  };
  std::string excess(std::int64_t limit, Counting counting);

 private:
  struct NodeState {
    bool is_open = false;
    MonoTime since{};
    bool is_known = false;  // endstate has had the time to see it
  };
  bool is_old_news(MonoTime since) const;
  std::int64_t count(Counting counting, bool with_news, std::string& names) const;

  Stage& stage_;
  const Records& records_;
  const Truth& truth_;
  std::map<std::string, std::string, std::less<>> hosts_;  // by the uid of a Machine
  std::map<std::string, NodeState, std::less<>> nodes_;
  std::string leader_;
  MonoTime blind_until_ = never;  // endstate couldn't look at Nodes, or didn't
};

}  // namespace endstate::sim
