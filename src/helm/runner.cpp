#include "src/helm/runner.hpp"

#include "src/helm/values.hpp"

namespace endstate {
namespace {

using addons::HelmRun, addons::HelmTask;

constexpr std::size_t mebibyte = 1U << 20, least_helm_memory = 256 * mebibyte, helm_memory_per_byte = 600;
constexpr std::ptrdiff_t most_helm_runs = 8;
constexpr std::chrono::minutes helm_runs_are_kept{20};

std::size_t memory_for(const HelmTask& task) {
  return least_helm_memory + (task.chart ? helm_memory_per_byte * task.chart->version->spec.chart->archive.view().size() : 0);
}

}  // namespace

std::size_t room_beside(std::size_t limit, std::size_t resident) {
  return limit - std::min(limit, resident + resident / 2 + 64 * mebibyte);
}

HelmRunner::~HelmRunner() {
  stop_all();
  for (auto& job : jobs_)
    if (job.thread.joinable()) job.thread.join();
}

HelmRun& HelmRunner::run_of(const HelmTask& task) {
  auto& runs = runs_[task.cluster_uid][task.release];
  return task.verb == addons::HelmVerb::inspect ? runs.reading : runs.writing;
}

Result<void> HelmRunner::start(const reconcile::Action& action) {
  const auto& task = std::any_cast<const HelmTask&>(action.get<reconcile::write::Start>()->task);
  const auto credentials = options_.credentials(task.connection);
  if (!credentials) return reconcile::fail(credentials.error());
  const std::scoped_lock lock(mutex_);
  jobs_.remove_if([](const Job& job) { return job.is_over; });
  const auto is_old = [now = options_.now()](const HelmRun& run) { return !run.is_running && now - run.ended > helm_runs_are_kept; };
  std::erase_if(runs_, [&](const auto& cluster) {
    return std::ranges::all_of(cluster.second, [&](const auto& one) { return is_old(one.second.reading) && is_old(one.second.writing); });
  });
  auto& run = run_of(task);
  if (run.is_running) return {};
  if (run.id != task.id) run = {.id = task.id, .ended = run.ended};
  run.is_running = true;
  jobs_.push_back({.task = task, .kubeconfig = kubeconfig_for(*credentials)});
  dispatch();
  return {};
}

void HelmRunner::dispatch() {
  const auto room = options_.room();
  std::size_t used = 0;
  std::ptrdiff_t count = 0;
  for (auto& job : jobs_) {  // those that run are first
    if (job.is_over) continue;
    if (job.memory == 0) {
      auto& share = runs_[job.task.cluster_uid][job.task.release].memory;  // a task without a chart reads one that Helm has stored
      share = std::max(share, memory_for(job.task));
      const auto needed = std::max<std::size_t>(1, std::min(room, share));
      if (count > 0 && (count >= most_helm_runs || used + needed > room)) return;
      job.memory = needed;
      job.thread = std::jthread([this, &job] { work_on(job); });
    }
    used += job.memory;
    ++count;
  }
}

void HelmRunner::work_on(Job& job) {
  Result<addons::HelmContent> result = reconcile::fail(reconcile::Code::unavailable, "helm: " + std::string(helm_lacks_memory));
  try {
    if (job.memory >= least_helm_memory / 2) result = options_.work(job.task, job.kubeconfig, job.memory, job.stop.get_token());
  } catch (const std::exception& error) {
    result.error().message = std::string("Helm can't be run: ") + error.what();
  }
  const std::scoped_lock lock(mutex_);
  job.is_over = true;
  if (!job.stop.stop_requested()) {
    auto& run = run_of(job.task);
    run = {.id = run.id, .error = result ? "" : result.error().message, .failures = result ? 0 : run.failures + 1, .ended = options_.now()};
    if (run.error.ends_with(helm_lacks_memory)) runs_[job.task.cluster_uid][job.task.release].memory = 2 * job.memory;
    if (result) run.content = std::make_shared<addons::HelmContent>(std::move(*result));
  }
  dispatch();
}

addons::HelmRunsOfCluster HelmRunner::runs_of(const std::string& cluster_uid) {
  const std::scoped_lock lock(mutex_);
  const auto found = runs_.find(cluster_uid);
  return found == runs_.end() ? addons::HelmRunsOfCluster() : found->second;
}

void HelmRunner::stop_all() {
  const std::scoped_lock lock(mutex_);
  jobs_.remove_if([](const Job& job) { return job.memory == 0; });
  for (auto& job : jobs_) job.stop.request_stop();
  runs_.clear();
}

}  // namespace endstate
