// Makes a Job from a user's JobTemplateSpec, which is raw JSON. Pure.
#pragma once
#include <chrono>
#include <string>

#include "reconcile/base/result.hpp"
#include "reconcile/kube/meta.hpp"

namespace endstate {

struct JobFromTemplate {
  std::string name, name_space;
  reconcile::Labels labels{}, annotations{};
  std::chrono::seconds timeout{}, kept{};
  std::string node{};  // not empty: its pods run on this Node, whatever taints that has
};

// Also sets what the template leaves out: backoffLimit 0 (one failure is enough), activeDeadlineSeconds, ttlSecondsAfterFinished and
// restartPolicy Never. Returns Code::invalid if the template has other types than a Job.
reconcile::Result<std::string> job_from_template(std::string_view job_template, const JobFromTemplate& wanted);

}  // namespace endstate
