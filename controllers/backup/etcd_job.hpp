// The Jobs that run etcdctl against the members of a control plane on machines (controllers/cluster/members/upkeep.hpp). Pure.
#pragma once
#include "controllers/backup/options.hpp"
#include "controllers/cluster/hosted/children/child_jobs.hpp"

namespace endstate::backup {

// Its first step issues a certificate, and waits for the member at `url`. The sketch has one last step.
cluster::ChildObject member_etcd_job(const JobOptions& options, const v1alpha1::Cluster& cluster, const cluster::JobSketch& sketch,
                                     const std::string& url);

}  // namespace endstate::backup
