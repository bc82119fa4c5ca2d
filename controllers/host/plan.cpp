#include "controllers/host/plan.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/host.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/bmc/fenced_host.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/machine/drain_facts.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::host {
namespace {

namespace reason = api::reason;
namespace write = reconcile::write;
using reconcile::kind_of, reconcile::MergePatch;
using namespace std::chrono_literals;

constexpr std::chrono::seconds while_releasing{5}, while_waiting{30};

class OrphanPlanner {
 public:
  explicit OrphanPlanner(const HostSnapshot& s) : s_(s), host_(*s.host), meta_(host_.metadata) {}

  reconcile::Plan run() {
    if (!s_.missing)
      tidy();
    else if (is_gone())
      decide();
    return std::move(out_);
  }

 private:
  void tidy() {
    if (!host_.spec.consumer_ref && meta_.has_finalizer(api::finalizer::claimed)) return free_it("nothing claims it");
    auto conditions = host_.status.conditions;
    if (std::erase_if(conditions, [](const auto& c) { return c.type == api::condition::orphaned; }) > 0)
      write_status(MergePatch().set({"status", "conditions"}, std::move(conditions)), "it is no orphan any more");
  }

  // A cache may be late, so the API server is asked.
  bool is_gone() {
    out_.queries.push_back({.id = std::string(machine_question),
                            .resource = &reconcile::resource_of<api::Machine>,
                            .name_space = meta_.name_space.str(),
                            .name = s_.missing->name.str(),
                            .max_age = while_releasing});
    out_.again = while_waiting;
    if (!s_.machine) return false;
    if (!s_.machine->body) return s_.machine->body.error().code == reconcile::Code::not_found;
    const auto found = nlohmann::json::parse(*s_.machine->body, nullptr, false);
    const auto meta = found.is_object() ? found.value("metadata", nlohmann::json::object()) : nlohmann::json::object();
    const auto uid = reconcile::text_at(meta, "uid");
    const auto former = reconcile::text_at(meta.value("annotations", nlohmann::json::object()), api::annotation::identity_uid);
    return !uid.empty() && uid != s_.missing->uid.view() && former != s_.missing->uid.view();
  }

  void decide() {
    const bool told = meta_.annotations.get(api::annotation::release_host) == s_.missing->uid.view();
    const bool assigned = s_.assignment && s_.assignment->spec.machine_uid == s_.missing->uid;
    if (meta_.annotations.has(api::annotation::paused) || (s_.cluster && is_paused(*s_.cluster)))
      return report(reason::machine_gone, "Nothing is done while the Host or its Cluster is paused");
    if (!s_.cluster && meta_.deleting()) return free_it("it is deleted, and its Cluster is gone");
    if (told && (!s_.cluster || meta_.annotations.has(api::annotation::force_delete))) return give_up();
    if (!s_.cluster)
      return report(reason::machine_gone, "Its Cluster is gone, too. Restore both, or free the Host without a wipe: " + word(false));
    if (!s_.seen) return report(reason::machine_gone, "Its cluster can't be seen. Wait, or free the Host without a wipe: " + word(true));
    if (assigned && has_ended(s_.assignment->spec.state))
      return report(reason::releasing_host, "The host undoes what was installed. If its agent doesn't come back: " + word(true));
    if (assigned && told) return release();
    if (assigned) return report(reason::machine_gone, "The host may still run pods. To drain, wipe and free it: " + word(false));
    if (!s_.assignment && !s_.node && (told || !s_.restored)) return free_it("its cluster has no assignment and no Node of it");
    report(
        reason::machine_gone,
        "The host may still run pods, but has no HostAssignment of that Machine, as after a restore (docs/recovery.md). To free the Host "
        "without a wipe: " +
            word(true));
  }
  std::string word(bool forced) const {
    return "kubectl annotate --overwrite -n " + meta_.name_space.str() + " host.endstate.dev " + meta_.name.str() + " " +
           std::string(api::annotation::release_host) + "=" + s_.missing->uid.str() +
           (forced ? " " + std::string(api::annotation::force_delete) + "=WHY" : "");
  }

  // ---- the drain and the release ----

  void release() {
    const bool ours = s_.node && s_.node->metadata.annotations.get(api::annotation::machine_uid) == s_.missing->uid.view();
    const auto waits = ours ? drain() : std::string();
    if (waits.empty()) {
      const auto& a = *s_.assignment;
      const auto sequence = std::max(a.spec.sequence.value_or(0), a.status.kept ? a.status.kept->sequence : 0) + 1;
      auto changes = MergePatch().set({"spec", "state"}, api::AssignmentState::released).set({"spec", "sequence"}, sequence);
      for (const char* field : {"packages", "files", "requests", "values"}) changes.remove({"spec", field});
      disturb(
          write::patch(kind_of<api::HostAssignment>, a.metadata, std::move(changes), "its Machine is gone, and a user has released it"));
    }
    report(reason::releasing_host, s_.refused && out_.permit ? "The release waits for " + s_.refused->kind.str() + " " +
                                                                   s_.refused->name.str() + " (" + s_.refused->reason.str() + ")"
                                   : waits.empty() ? "The host is told to undo what was installed"
                                                   : waits + ". To go on without a drain: " + word(true));
  }
  // Returns what the drain waits for, or "" if it is complete. It has no deadline, because no Machine says how long its pods may take.
  std::string drain() {
    const auto& node = *s_.node;
    if (!node.spec.unschedulable.value_or(false)) {
      disturb(write::on(kind_of<reconcile::Node>, node.metadata, write::Patch{MergePatch().set({"spec", "unschedulable"}, true)},
                        "its host is released", false));
      return "Its Node is cordoned";
    }
    out_.queries.push_back({.id = std::string(pods_question),
                            .cluster = connection_of(*s_.cluster),
                            .resource = machine::drain_pods.resource,
                            .query = "fieldSelector=spec.nodeName%3D" + node.metadata.name.str(),
                            .max_age = while_releasing,
                            .items = &machine::drain_pods});
    if (!s_.pods || !s_.pods->body) return "The pods of its Node can't be listed yet";
    std::vector<const machine::DrainPod*> left;
    for (const auto& item : s_.pods->items)
      if (const auto* pod = static_cast<const machine::DrainPod*>(item.get()); !pod->outlasts_drain()) left.push_back(pod);
    if (left.empty()) return {};
    const auto& first = **std::ranges::min_element(left, {}, &machine::DrainPod::turn);
    for (const auto* next : left) {
      const auto& pod = *next;
      if (pod.metadata.deletion_timestamp || pod.turn() > first.turn()) continue;
      disturb({.operation = write::Evict{pod.metadata.uid},
               .kind = &kind_of<reconcile::Pod>,
               .name_space = pod.metadata.name_space,
               .name = pod.metadata.name,
               .why = "evict " + pod.key()});
    }
    return "The drain waits for pods, e.g. " + first.key();
  }
  void disturb(reconcile::Action action) {
    action.cluster = connection_of(*s_.cluster);
    action.guarded = true;
    out_.actions.push_back(std::move(action));
    out_.permit = reconcile::PermitRequest{.cluster = s_.cluster->metadata.key(),
                                           .operation = api::operation::machine_delete,
                                           .subject = {meta_.name_space, s_.missing->name},
                                           .subject_uid = s_.missing->uid,
                                           .domain = api::failure_domain(host_.spec.hardware),
                                           .lasts = 60s};
  }

  // ---- the Host: one write in a pass, because each changes its version ----

  void write_status(MergePatch changes, std::string why) {
    out_.actions.push_back(write::on(kind_of<api::Host>, meta_, write::Patch{std::move(changes), "status"}, std::move(why)));
  }
  MergePatch with_condition(const api::Condition& condition) const {
    auto conditions = host_.status.conditions;
    reconcile::set_condition(conditions, condition, s_.now);
    return MergePatch().set({"status", "conditions"}, std::move(conditions));
  }
  void report(std::string_view why, const std::string& advice) {
    if (why == reason::releasing_host) out_.again = while_releasing;
    const auto message = "Machine " + s_.missing->name.str() + " (uid " + s_.missing->uid.str() + ") is gone. " + advice;
    const auto* shown = reconcile::find_condition(host_.status.conditions, api::condition::orphaned);
    if (shown && shown->reason == why && shown->message == message) return;
    write_status(
        with_condition({.type = api::condition::orphaned, .status = api::ConditionStatus::true_, .reason = why, .message = message}),
        "its Machine is gone");
    if (!shown || shown->reason != why)
      out_.events.push_back({.warning = why == reason::machine_gone, .reason = why, .action = "Release", .note = message});
  }
  // The mark is the one of a forced deletion, so the machine loop releases the assignment when it sees the cluster.
  void give_up() {
    if (host_.status.phase == api::HostPhase::failed && reconcile::is_false(host_.status.conditions, api::condition::wiped))
      return free_it("a user has given it up");
    const auto message = not_wiped_message(host_, s_.missing->name);
    auto changes = with_condition(
        {.type = api::condition::wiped, .status = api::ConditionStatus::false_, .reason = reason::not_wiped, .message = message});
    write_status(changes.set({"status", "phase"}, api::HostPhase::failed), "it must be wiped before anything claims it");
    out_.events.push_back({.warning = true, .reason = reason::not_wiped, .action = "Release", .note = message});
  }
  void free_it(const std::string& why) {
    auto finalizers = meta_.finalizers.items();
    std::erase(finalizers, reconcile::Text(api::finalizer::claimed));
    auto changes = MergePatch().set({"metadata", "finalizers"}, std::move(finalizers)).remove({"spec", "consumerRef"});
    for (const auto key : {api::label::cluster_name, api::label::set_name}) changes.remove({"metadata", "labels", std::string(key)});
    for (const auto key : {api::annotation::grant, api::annotation::release_host, api::annotation::force_delete})
      changes.remove({"metadata", "annotations", std::string(key)});
    out_.actions.push_back(write::patch(kind_of<api::Host>, meta_, std::move(changes), "free host " + meta_.name.str()));
    out_.events.push_back({.reason = reason::releasing_host, .action = "Release", .note = "the Host is free: " + why});
  }

  const HostSnapshot& s_;
  const api::Host& host_;
  const reconcile::ObjectMeta& meta_;
  reconcile::Plan out_;
};

}  // namespace

reconcile::Plan plan(const HostSnapshot& snapshot) { return OrphanPlanner(snapshot).run(); }

}  // namespace endstate::host
