// Runs Helm for the operator, which must never wait: each task has a thread, and Helm is a process of its own.
//
// It shares the operator's control group, where the kernel kills all processes when memory runs out. So each run gets a share of what the
// operator leaves, and the kernel refuses it more. A task waits while others have that memory.
#pragma once
#include <list>
#include <mutex>
#include <thread>

#include "reconcile/plan/writes.hpp"
#include "src/helm/task.hpp"

namespace endstate {

// Returns the memory for all runs together, beside an operator that has `resident` of `limit` bytes now.
std::size_t room_beside(std::size_t limit, std::size_t resident);

struct HelmRunnerOptions {
  std::function<std::size_t()> room;
  std::function<reconcile::MonoTime()> now;  // these two are called on any thread
  std::function<Result<reconcile::Credentials>(const std::string& connection)> credentials;
  std::function<decltype(carry_out)> work = carry_out;
};

class HelmRunner {  // for any thread
 public:
  explicit HelmRunner(HelmRunnerOptions options) : options_(std::move(options)) {}
  HelmRunner(const HelmRunner&) = delete;
  HelmRunner& operator=(const HelmRunner&) = delete;
  ~HelmRunner();

  Result<void> start(const reconcile::Action& action);  // its task is a HelmTask
  addons::HelmRunsOfCluster runs_of(const std::string& cluster_uid);
  void stop_all();  // Helm is killed, and what it has done is forgotten

 private:
  struct Job {
    addons::HelmTask task;
    std::string kubeconfig;
    std::size_t memory = 0;  // 0: it waits
    bool is_over = false;
    std::stop_source stop{};
    std::jthread thread{};
  };
  addons::HelmRun& run_of(const addons::HelmTask& task);
  void dispatch();
  void work_on(Job& job);

  const HelmRunnerOptions options_;
  std::mutex mutex_;
  std::map<std::string, addons::HelmRunsOfCluster> runs_;  // by the Cluster's uid
  std::list<Job> jobs_;
};

}  // namespace endstate
