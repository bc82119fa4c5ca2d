// Jobs and their pods for tests: they are created as a plan says, and end as the test says.
#pragma once
#include <catch2/catch.hpp>

#include "controllers/backup/report.hpp"
#include "controllers/cluster/hosted/testing_meta.hpp"

namespace endstate::backup::job_testing {

struct PlayedJobs {
  std::vector<reconcile::Ref<reconcile::Job>> jobs{};
  std::vector<reconcile::Ref<reconcile::Pod>> pods{};
  std::map<std::string, nlohmann::json> specs{};  // of their pods, by the Job's name
  int made = 0;

  void write(const reconcile::Action& a, reconcile::WallTime now) {
    std::erase_if(pods, [&](const auto& pod) { return pod->metadata.name == a.name; });
    const auto existed = std::erase_if(jobs, [&](const auto& job) { return job->metadata.name == a.name; });
    REQUIRE(existed == (a.verb() == reconcile::Verb::remove ? 1U : 0U));
    specs.erase(a.name.str());
    if (existed > 0) return;
    const auto body = nlohmann::json::parse(encode_body(a));
    auto job = std::make_shared<reconcile::Job>();
    cluster::meta_testing::MetaObjects::take_metadata(job->metadata, body);
    job->metadata.uid = "played-" + std::to_string(++made);
    job->metadata.creation_timestamp = now;
    auto pod = std::make_shared<reconcile::Pod>(reconcile::Pod{.metadata = job->metadata});
    pod->metadata.owner_references = {{.uid = job->metadata.uid, .controller = true}};
    jobs.push_back(job);
    pods.push_back(pod);
    specs[a.name.str()] = body["spec"]["template"]["spec"];
  }
  // Returns the names that contain this text.
  std::vector<std::string> named(std::string_view part) const {
    std::vector<std::string> out;
    for (const auto& [name, spec] : specs)
      if (name.find(part) != std::string::npos) out.push_back(name);
    return out;
  }
  reconcile::Pod& pod(const std::string& name) {
    auto& found = *std::ranges::find_if(pods, [&](const auto& one) { return one->metadata.name == name; });
    auto copy = std::make_shared<reconcile::Pod>(*found);
    found = copy;
    return *copy;
  }
  void report(const std::string& name, const char* step, const StepReport& report) {
    const reconcile::Terminated end{.exit_code = report.error.empty() ? 0 : 1, .message = report_text(report)};
    pod(name).status.init_container_statuses.push_back({.name = step, .state = {.terminated = end}});
  }
  // Does nothing if it has ended already.
  void end(const std::string& name, const char* step, const StepReport& result, reconcile::WallTime now) {
    auto& job = *std::ranges::find_if(jobs, [&](const auto& one) { return one->metadata.name == name; });
    if (!job->status.conditions.empty()) return;
    auto ended = std::make_shared<reconcile::Job>(*job);
    ended->status.conditions = {
        {.type = result.error.empty() ? "Complete" : "Failed", .status = reconcile::ConditionStatus::true_, .last_transition_time = now}};
    job = ended;
    report(name, step, result);
    pod(name).status.phase = result.error.empty() ? "Succeeded" : "Failed";
  }
};

}  // namespace endstate::backup::job_testing
