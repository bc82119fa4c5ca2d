// Jobs that work on a Hosted cluster's etcd, and the volume for its snapshots. They run the programs of etcd (etcdctl, etcdutl)
// without a shell, since an image needn't have one. The output of a step is read from its log.
#pragma once
#include <utility>

#include "controllers/cluster/hosted/children/child_parts.hpp"

namespace endstate::cluster {

inline constexpr std::string_view job_component = "etcd-job";  // label of these Jobs and their pods
inline constexpr std::string_view snapshot_folder = "/snapshots", emptied_file = "/emptied/snapshot.part";

struct JobStep {
  std::string name;
  std::vector<std::string> command;
  std::string image{};  // empty: that of the Job
};
struct JobSketch {
  std::string name, operation;  // operation: what it does, for its annotation
  std::vector<std::pair<std::string, std::string>> annotations;
  std::string image;
  std::vector<JobStep> first, then;  // first: init containers, one after the other; then: containers, side by side
  bool volume = false;               // mounts the volume for snapshots
  std::string emptied;               // or only this file of that volume, as emptied_file, so that etcdctl overwrites it
  int retries = 0;
  std::chrono::seconds limit{120};  // for the whole Job
};
ChildObject etcd_job(const Site& site, const JobSketch& sketch);
ChildObject snapshot_claim(const Site& site);
ChildObject job_policy(const Site& site);  // NetworkPolicy: the Jobs reach etcd, and nothing reaches them

// The command line of etcdctl as a client of these members, given by their ordinals.
std::vector<std::string> etcdctl(const Site& site, const std::vector<std::int64_t>& members, std::vector<std::string> words);
std::vector<std::string> etcdctl_at(const std::string& endpoints, std::vector<std::string> words);

}  // namespace endstate::cluster
