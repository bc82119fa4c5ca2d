// The Job of a rehearsal. Each program of the next version first parses the cluster's flags. Then the step "rehearse" examines a copy of
// the cluster that runs that version. Pure.
#pragma once
#include <map>

#include "controllers/rehearsal/facts.hpp"

namespace endstate::rehearsal {

inline constexpr std::string_view flags_step = "flags-of-";  // and the program's name

struct NextProgram {
  std::string image;
  std::vector<std::string> flags;
};
struct NextVersion {
  std::map<std::string, NextProgram> programs;  // by their names
  std::string kubernetes, package{}, etcdutl_image{};
};
reconcile::Result<NextVersion> next_of_hosted(const v1alpha1::Cluster& cluster, const cluster::HostedFacts& facts,
                                              const std::string& package);
// `pods` is the list of its static pods. Only kubeadm knows which etcd comes next, so that stays.
reconcile::Result<NextVersion> next_of_members(const reconcile::Result<std::string>& pods, const std::string& version);

std::string job_name(const v1alpha1::Cluster& cluster, const v1alpha1::Rehearsal& rehearsal);
cluster::ChildObject rehearsal_job(const v1alpha1::Cluster& cluster, const backup::JobOptions& options, const backup::BackupCover& cover,
                                   const NextVersion& next);

}  // namespace endstate::rehearsal
