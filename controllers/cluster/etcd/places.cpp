#include "controllers/cluster/etcd/places.hpp"

#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/hosted/children/child_jobs.hpp"

namespace endstate::cluster {

std::string snapshot_place(std::int64_t i) { return "snapshot-" + std::to_string(i); }

namespace {

ChildObject emptying(const SnapshotInput& in, std::int64_t i, std::string name) {
  const auto target = std::string(emptied_file.substr(0, emptied_file.rfind('.')));
  return etcd_job(in.site,
                  {.name = std::move(name),
                   .operation = "forget " + snapshot_place(i),
                   .annotations = {},
                   .image = in.image,
                   .first = {},
                   .then = {{"forget", {"etcdctl", "--endpoints=http://127.0.0.1:1", "--command-timeout=1s", "snapshot", "save", target}}},
                   .emptied = snapshot_place(i) + ".db"});
}

// Returns true if the place needs an action or has a running Job.
bool forget(const SnapshotInput& in, std::int64_t i, SnapshotPlan& out) {
  const auto* taken = find_job(in.facts, in.site.child("etcd-" + snapshot_place(i)));
  const auto name = in.site.child("etcd-forget-" + std::to_string(i));
  const auto* emptied = find_job(in.facts, name);
  if (!taken && !emptied) return false;
  const auto busy = [](const reconcile::Job* j) { return j && (j->metadata.deleting() || state_of(*j) == JobState::running); };
  if (busy(taken) || busy(emptied)) return true;
  if (emptied && (!taken || emptied->metadata.creation_timestamp < taken->metadata.creation_timestamp))
    out.actions.push_back(remove_job(*emptied, "it is done"));
  else if (emptied || state_of(*taken) == JobState::failed)  // a failed Job may have left no file, and Kubernetes would create a folder
    out.actions.push_back(remove_job(*taken, "its snapshot isn't kept any more"));
  else if (!in.image.empty())
    out.actions.push_back(create_job(emptying(in, i, name), "fewer snapshots are kept: its space is freed"));
  return true;
}

}  // namespace

void forget_places(const SnapshotInput& in, SnapshotPlan& out) {
  for (auto i = in.site.snapshots.keep; i < most_places; ++i)
    if (forget(in, i, out)) return;
}

}  // namespace endstate::cluster
