#include "controllers/cluster/etcd/steps.hpp"

#include <algorithm>

#include "controllers/cluster/etcd/job_facts.hpp"

namespace endstate::cluster {

using reconcile::Job;

const Job* EtcdSteps::job(std::string_view step) const { return find_job(facts_, etcd_.job_name(step)); }

bool EtcdSteps::any_runs() const {
  const auto runs = [this](std::string_view step) {
    const auto* j = job(step);
    return j && (j->metadata.deleting() || state_of(*j) == JobState::running);
  };
  return is_defragmenting() || std::ranges::any_of(etcd_.members, runs, defragment_step) || runs("status") || runs("disarm") ||
         std::ranges::any_of(compaction_steps, runs) || std::ranges::any_of(replacement_steps, runs);
}

bool EtcdSteps::is_defragmenting() const {
  return std::ranges::any_of(facts_.jobs, [prefix = etcd_.job_name(defragment_steps)](const auto& j) {
    return j->metadata.name.view().starts_with(prefix) && state_of(*j) == JobState::running;
  });
}

void EtcdSteps::start(EtcdStep step, MembersPlan& out) const {
  if (const auto* old = job(step.step)) {
    out.actions.push_back(remove_job(*old, "it is to be done again"));
    out.again = std::chrono::seconds(2);
    return;
  }
  const JobSketch sketch{.name = etcd_.job_name(step.step),
                         .operation = step.step + " " + step.subject,
                         .annotations = {},
                         .image = image_,
                         .first = std::move(step.first),
                         .then = std::move(step.then),
                         .limit = step.limit};
  auto action = create_job(etcd_.job(sketch), std::move(step.why));
  action.guarded = step.guarded;
  out.actions.push_back(std::move(action));
  if (step.guarded) out.permit = step.subject;
}

}  // namespace endstate::cluster
