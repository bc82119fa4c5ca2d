#include "controllers/cluster/etcd/steps.hpp"

#include <algorithm>

#include "controllers/cluster/etcd/job_facts.hpp"

namespace endstate::cluster {

using reconcile::Job;

std::string defragment_step(std::int64_t member) { return "defragment-" + std::to_string(member); }

const Job* EtcdSteps::job(std::string_view step) const { return find_job(in_.facts, name(step)); }

bool EtcdSteps::runs(std::string_view step) const {
  const auto* j = job(step);
  return j && (j->metadata.deleting() || state_of(*j) == JobState::running);
}

bool EtcdSteps::any_runs() const {
  const auto one = [this](std::string_view step) { return runs(step); };
  for (std::int64_t i = 0; i < in_.site.members; ++i)
    if (one(defragment_step(i))) return true;
  return one("status") || one("disarm") || std::any_of(std::begin(compaction_steps), std::end(compaction_steps), one) ||
         std::any_of(std::begin(replacement_steps), std::end(replacement_steps), one);
}

void EtcdSteps::start(EtcdStep step, MembersPlan& out) const {
  if (const auto* old = job(step.step)) {
    out.actions.push_back(remove_job(*old, "it is to be done again"));
    out.again = std::chrono::seconds(2);
    return;
  }
  const JobSketch sketch{.name = name(step.step),
                         .operation = step.step + " " + step.subject,
                         .annotations = {},
                         .image = in_.image,
                         .first = std::move(step.first),
                         .then = std::move(step.then),
                         .limit = step.limit};
  auto action = create_job(etcd_job(in_.site, sketch), std::move(step.why));
  action.guarded = step.guarded;
  out.actions.push_back(std::move(action));
  if (step.guarded) out.permit = step.subject;
}

bool is_defragmenting(const Site& site, const HostedFacts& facts) {
  for (std::int64_t i = 0; i < site.members; ++i)
    if (const auto* j = find_job(facts, site.child("etcd-" + defragment_step(i))); j && state_of(*j) == JobState::running) return true;
  return false;
}

}  // namespace endstate::cluster
