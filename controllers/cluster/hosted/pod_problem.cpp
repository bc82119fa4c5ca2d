#include "controllers/cluster/hosted/pod_problem.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/etcd/members.hpp"
#include "controllers/common/cut.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;
using nlohmann::json;
using reconcile::ConditionStatus, reconcile::Pod, reconcile::Workload;
using namespace std::chrono_literals;

constexpr reconcile::Resource event_resource{"events.k8s.io", "v1", "events", "Event", true};
constexpr std::size_t longest = 700;  // leaves room for the text around it in a status message of 1,024 bytes

std::string clip(std::string_view text) { return std::string(cut(text, longest)); }

// Returns the newest note in a list of events (events.k8s.io/v1). The StatefulSet controller writes them through the older API.
std::string newest_note(const std::string& answer) {
  const auto list = json::parse(answer, nullptr, false);
  if (!list.is_object() || !list.contains("items") || !list["items"].is_array()) return {};
  std::string when, note;
  for (const auto& e : list["items"]) {
    if (!e.is_object() || !e.contains("note") || !e["note"].is_string()) continue;
    const auto last = e.contains("deprecatedLastTimestamp") && e["deprecatedLastTimestamp"].is_string()
                          ? e["deprecatedLastTimestamp"].get<std::string>()
                          : std::string();
    if (note.empty() || last >= when) note = e["note"].get<std::string>(), when = last;
  }
  return note;
}

// Only events contain the reason why a StatefulSet can't create a pod.
std::string failed_create(const HostedFacts& facts, const Workload& w, std::vector<reconcile::Query>& queries) {
  reconcile::Query q{.id = "events/" + w.metadata.uid.str()};
  q.resource = &event_resource;
  q.name_space = w.metadata.name_space.str();
  q.query = "fieldSelector=regarding.uid%3D" + w.metadata.uid.str() + "%2Creason%3DFailedCreate&limit=5";
  q.max_age = 20s;
  const auto answer = facts.events.find(q.id);
  queries.push_back(std::move(q));
  return answer == facts.events.end() ? std::string() : newest_note(answer->second);
}

// Returns why a pod isn't ready, with a hint if a setting of the Cluster would help.
std::string waits_for(const Pod& pod, ControlPlanePart part) {
  for (const auto* list : {&pod.status.container_statuses, &pod.status.init_container_statuses})
    for (const auto& c : *list) {
      const auto& waiting = c.state.waiting;
      const auto& last = c.last_state.terminated;
      const auto sidecar = list == &pod.status.init_container_statuses ? c.name.str() + ": " : std::string();
      // Between two crashes it runs for a moment, and then is shown as terminated.
      const bool crashes = waiting ? waiting->reason == "CrashLoopBackOff" : c.started == false && last && last->exit_code != 0;
      if (crashes && last && !last->message.empty()) return sidecar + "CrashLoopBackOff: " + last_line(last->message.view());
    }
  auto why = waiting_of(pod);
  if (part == ControlPlanePart::etcd && why.find("anti-affinity") != std::string::npos)
    return why + " Members of etcd don't share a node; where there are fewer nodes than members, " +
           "spec.controlPlane.placement.etcdAntiAffinity: Preferred lets them";
  return why;
}

// A new member of etcd stops at once until it is added.
bool awaits_addition(const Pod& pod, const Site& site) {
  for (auto i = site.voters(); i < site.named_members(); ++i)
    if (pod.metadata.name == site.member(i)) return has_lacked_data(pod);
  return false;
}

bool is_unready_in(const Pod& pod, ControlPlanePart part) {
  return pod.metadata.labels.get(api::label::component) == suffix(part) && !pod.metadata.deleting() && !is_ready(pod);
}
bool is_young(const Pod& pod, WallTime now) { return now - pod.metadata.creation_timestamp.value_or(now) < report_pods_after; }

}  // namespace

std::optional<PodProblem> find_pod_problem(const HostedFacts& facts, const Site& site, ControlPlanePart part, const Workload& w,
                                           WallTime now, std::vector<reconcile::Query>& queries) {
  const std::string kind = part == ControlPlanePart::etcd ? "StatefulSet" : "Deployment";
  const auto* failure = reconcile::find_condition(w.status.conditions, "ReplicaFailure");
  if (failure && failure->status == ConditionStatus::true_) return PodProblem{kind, w.metadata.key().str(), clip(failure->message.view())};
  const bool observed = w.metadata.generation && w.status.observed_generation.value_or(-1) >= *w.metadata.generation;
  if (part == ControlPlanePart::etcd && observed && w.status.replicas < site.named_members())
    if (const auto why = failed_create(facts, w, queries); !why.empty()) return PodProblem{kind, w.metadata.key().str(), clip(why)};
  for (const auto& pod : facts.pods) {
    if (!is_unready_in(*pod, part) || is_young(*pod, now) || awaits_addition(*pod, site)) continue;
    if (const auto why = waits_for(*pod, part); !why.empty()) return PodProblem{"Pod", pod->metadata.key().str(), clip(why)};
  }
  return std::nullopt;
}

bool has_young_pod(const HostedFacts& facts, WallTime now) {
  return std::ranges::any_of(facts.pods, [&](const auto& pod) {
    return is_young(*pod, now) && std::ranges::any_of(all_parts, [&](ControlPlanePart part) { return is_unready_in(*pod, part); });
  });
}

}  // namespace endstate::cluster
