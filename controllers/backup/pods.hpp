// The parts that the Jobs of backups and restores are made of, and how their results are read. Pure.
#pragma once
#include <chrono>
#include <string>
#include <vector>

#include "controllers/backup/options.hpp"
#include "controllers/backup/report.hpp"
#include "controllers/cluster/hosted/children/child_parts.hpp"
#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::backup {

using cluster::Object;

inline constexpr std::chrono::seconds longest_job{3600}, longest_start{300};

std::string in_folder(std::string_view folder, std::string_view file);
Object mount(std::string_view volume, std::string_view path);
// A container with the folders for work and keys.
Object program_step(std::string_view name, const std::string& image, const std::vector<std::string>& command);
// One that runs `kubectl endstate backup step NAME WORDS...`.
Object plugin_step(const JobOptions& options, std::string_view name, const std::vector<std::string>& words);
// The same with the rights of the ServiceAccount endstate-backup, which the other containers of its pod don't have.
Object reading_step(const JobOptions& options, std::string_view name, const std::vector<std::string>& words);
Object as_sidecar(Object step);
void allow_api_server(Object& step);  // its file has a capability, without which Linux doesn't execute it

// `first` run one after the other, and then `last`. `keys` is the volume with the keys.
Object pod_of_steps(const Object& first, const Object& last, const Object& keys);
Object system_pod(const JobOptions& options, const Object& first, const Object& last);  // for endstate-system; its steps fetch the keys
reconcile::ObjectMeta system_metadata(std::string_view name);
// It is tried once, and Kubernetes deletes it a day after its end if the operator doesn't.
cluster::ChildObject job_with(reconcile::ObjectMeta metadata, const Object& pod, std::chrono::seconds limit = longest_job);

std::string etcdutl_image(const JobOptions& options, const v1alpha1::Components& components);

// Returns whether the Job runs, but its pod is missing or can't start. It has failed if that lasts for longest_start.
bool is_stuck(const cluster::HostedFacts& facts, const reconcile::Job& job);
std::string why_stuck(const cluster::HostedFacts& facts, const reconcile::Job& job);

// Returns the report of one step of the Job's pod, if that step has ended. Only `jobs` and `pods` of the facts are used.
std::optional<StepReport> report_of(const cluster::HostedFacts& facts, const reconcile::Job& job, std::string_view step);
// Returns why a Job has failed, or for what the pod of a running one waits; without an error if neither is the case.
StepReport trouble_of(const cluster::HostedFacts& facts, const reconcile::Job& job);

}  // namespace endstate::backup
