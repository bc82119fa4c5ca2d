// Carries out the steps of a story, and keeps the truth. faults.cpp has the steps that are faults, people.cpp those of people and tools,
// on_call.cpp what people do about repairs, and kubernetes.cpp what the controllers of a real cluster would do meanwhile.
#pragma once
#include "e2e/sim/manifests.hpp"
#include "e2e/sim/stage.hpp"

namespace endstate::sim {

// Without `lasts` the host is dead for good.
void break_host(Stage& stage, std::uint32_t index, std::string_view fault, std::optional<seconds> lasts);
// Counts a trouble for the time of the step.
void trouble(Stage& stage, int& count, const Step& step, const std::string& text);
// Returns false if the step is no fault.
bool cause_fault(Stage& stage, const Step& step);

// cues.cpp: returns the name of a Machine that gives the cue now, or "".
std::string find_cue(Stage& stage, Cue cue);

class People {
 public:
  static constexpr seconds time_to_install{240};
  explicit People(Stage& stage) : stage_(stage) {}
  void install();  // creates the Cluster, its set, its budget and its policy
  void act(const Step& step);

 private:
  void release(const Release& release);
  void push(const Versions& versions);
  void scale(const Step& step);
  void steer(const Step& step);
  void forbid(const Step& step);
  void say(const std::string& word, const Step& step, const std::string& text, const std::function<bool(bool)>& write);
  void until_done(const std::function<bool()>& write);
  void lose(const Step& step);
  void lose_set_status();
  const api::Machine* choose_machine(const Step& step) const;

  // on_call.cpp
  void start_repair(const Step& step);
  const api::Repair* choose_repair(const Step& step) const;
  void end_repair(const Step& step);
  void acknowledge(const Step& step);
  void answer_set();
  void answer_drains();
  void remove_finalizer(const Step& step);
  void release_orphan(const std::string& host, const std::string& machine_uid, int asked);

  Stage& stage_;
  std::vector<Versions> good_;  // the good templates so far
  int releases_ = 0, shift_ = 0, requests_ = 0;
};

// To be called every few seconds: notes how the hosts are, marks Nodes that can't be reached, and starts a pod on each open Node.
void run_kubernetes(Stage& stage);

}  // namespace endstate::sim
