// The indexes of the caches. Pure data.
//
//   view.by_index<v1alpha1::Machine>("", machines_by_cluster, path("prod", "blue"))
#pragma once
#include <string>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/reasons/hardware.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/kube/core.hpp"

namespace endstate {

// "<namespace>/<name>", the value of an index over names of namespaced objects.
inline std::string path(std::string_view name_space, std::string_view name) { return std::string(name_space) + "/" + std::string(name); }

// ---- checks between namespaces ----

// Returns whether a connection may select objects in that namespace. What is in a business cluster (HostAssignment, Node, Lease,
// CertificateSigningRequest) must never select an object outside the namespace of its Cluster, because its administrator may be hostile to
// all other namespaces. `connection` is "<namespace>/<Cluster>"; "" is the meta cluster, which may select any object.
bool may_speak_of(std::string_view connection, std::string_view name_space);

// Returns the claim of a Host, or null if it has none. A claim by another namespace than the Host's own is ignored.
const v1alpha1::ConsumerRef* claim_of(const v1alpha1::Host& h);
// A Host belongs to a Machine only within one namespace, and by uid.
bool belongs_to(const v1alpha1::Host& h, const v1alpha1::Machine& m);
// Returns the index value for objects that a MachineSet owns. It contains the namespace, because an object in another namespace may name
// the set's uid as its owner or in a label. The garbage collector deletes such an object only after a while, and much later if it has a
// finalizer.
std::string owned_in(std::string_view name_space, std::string_view set_uid);

// ---- Machine ----
// Value: owned_in(...) of the managing owner (its MachineSet).
inline constexpr reconcile::Index machines_by_set = reconcile::index<v1alpha1::Machine>("set", [](const v1alpha1::Machine& m, auto& emit) {
  if (const auto* owner = m.metadata.controller()) emit(owned_in(m.metadata.name_space, owner->uid));
});
std::vector<reconcile::Ref<v1alpha1::Machine>> machines_of(const reconcile::View& view, const v1alpha1::MachineSet& set);
// Value: "<namespace>/<cluster name>".
inline constexpr reconcile::Index machines_by_cluster = reconcile::index<v1alpha1::Machine>(
    "cluster", [](const v1alpha1::Machine& m, auto& emit) { emit(path(m.metadata.name_space, m.spec.cluster_name)); });
// Value: the name of a MachinePackageVersion in the spec.
inline constexpr reconcile::Index machines_by_package =
    reconcile::index<v1alpha1::Machine>("package", [](const v1alpha1::Machine& m, auto& emit) {
      for (const auto& slot : m.spec.packages) emit(slot.version_ref.name.view());
    });
// Value: the namespace of a machine that found no free host in its last pass.
inline constexpr reconcile::Index machines_without_host =
    reconcile::index<v1alpha1::Machine>("without-host", [](const v1alpha1::Machine& m, auto& emit) {
      const auto* c = reconcile::find_condition(m.status.conditions, v1alpha1::condition::host_claimed);
      if (c && c->status == reconcile::ConditionStatus::false_) emit(m.metadata.name_space.view());
    });

// ---- MachineSet ----
// Value: owned_in(...) of the set itself. Its ControllerRevisions have the uid as a label.
inline constexpr reconcile::Index sets_by_uid = reconcile::index<v1alpha1::MachineSet>(
    "uid", [](const v1alpha1::MachineSet& s, auto& emit) { emit(owned_in(s.metadata.name_space, s.metadata.uid)); });
std::vector<reconcile::Ref<v1alpha1::MachineSet>> sets_of(const reconcile::View& view, const reconcile::ControllerRevision& r);
// Value: "<namespace>/<cluster name>".
inline constexpr reconcile::Index sets_by_cluster = reconcile::index<v1alpha1::MachineSet>(
    "cluster", [](const v1alpha1::MachineSet& s, auto& emit) { emit(path(s.metadata.name_space, s.spec.cluster_name)); });
// Value: the name of a MachinePackageVersion in the template, or of one that stands for fromChannel in it.
inline constexpr reconcile::Index sets_by_package =
    reconcile::index<v1alpha1::MachineSet>("package", [](const v1alpha1::MachineSet& s, auto& emit) {
      for (const auto& slot : s.spec.template_.spec.packages)
        if (!is_from_channel(slot)) emit(slot.version_ref.name.view());
      if (s.status.channel)
        for (const auto& slot : s.status.channel->packages) emit(slot.version_ref.name.view());
    });
// Value: "<namespace>/<name>" of the set in spec.rollout.after.
inline constexpr reconcile::Index sets_by_after =
    reconcile::index<v1alpha1::MachineSet>("after", [](const v1alpha1::MachineSet& s, auto& emit) {
      if (s.spec.rollout.after) emit(path(s.metadata.name_space, s.spec.rollout.after->name));
    });

// ---- ControllerRevision ----
// Value: owned_in(...) of its MachineSet.
inline constexpr reconcile::Index revisions_by_set =
    reconcile::index<reconcile::ControllerRevision>("set", [](const reconcile::ControllerRevision& r, auto& emit) {
      emit(owned_in(r.metadata.name_space, r.metadata.labels.get(v1alpha1::label::set_uid)));
    });
std::vector<reconcile::Ref<reconcile::ControllerRevision>> revisions_of(const reconcile::View& view, const v1alpha1::MachineSet& set);

// ---- Host ----
// Returns the Hosts of that namespace which the Machine with that uid has claimed.
std::vector<reconcile::Ref<v1alpha1::Host>> hosts_claimed_by(const reconcile::View& view, std::string_view name_space,
                                                             std::string_view uid);
// Returns the Host with that uid if the connection may select it; a namespace stands for the connections of its Clusters. The host's
// HostAssignment and its agent's Lease are named after the uid.
std::vector<reconcile::Ref<v1alpha1::Host>> hosts_named(const reconcile::View& view, std::string_view connection, std::string_view uid);
// Values: the host's name, and that of its Node. Finds hosts in all namespaces: check may_speak_of() if a business cluster asks.
inline constexpr reconcile::Index hosts_by_name = reconcile::index<v1alpha1::Host>("name", [](const v1alpha1::Host& h, auto& emit) {
  emit(h.metadata.name.view());
  if (!(node_name_of(h) == h.metadata.name)) emit(h.spec.node_name.view());
});
// Returns whether the host's agent can connect. A host with the condition Enrolled needs an enrolment first. Without the condition, its
// credentials were installed by hand (docs/agent.md).
inline bool has_agent(const v1alpha1::Host& h) {
  const auto* enrolled = reconcile::find_condition(h.status.conditions, v1alpha1::condition::enrolled);
  return !enrolled || enrolled->status == reconcile::ConditionStatus::true_;
}
// Returns whether the host is in quarantine: its last Machine was replaced because of it (docs/repair.md).
inline bool is_quarantined(const v1alpha1::Host& h) { return reconcile::is_true(h.status.conditions, v1alpha1::condition::quarantined); }
inline bool is_silent(const v1alpha1::Host& h) {
  return reconcile::find_condition(h.status.conditions, v1alpha1::condition::agent_alive) != nullptr;
}
// Returns the condition by which the host is unfit for a new Machine, or null.
inline const v1alpha1::Condition* broken_hardware(const v1alpha1::Host& h) {
  const auto* failed = reconcile::find_condition(h.status.conditions, v1alpha1::reason::hardware_failed);
  return failed ? failed : reconcile::find_condition(h.status.conditions, v1alpha1::reason::part_lost);
}
// Such a host is claimed only if no other is free.
inline bool is_doubtful(const v1alpha1::Host& h) {
  return reconcile::is_true(h.status.conditions, v1alpha1::reason::hardware_degraded) ||
         reconcile::is_true(h.status.conditions, v1alpha1::reason::repeated_failures);
}
// Returns whether a Host can be claimed by its own state. The machine loop must also check that there is no old HostAssignment.
inline bool claimable(const v1alpha1::Host& h) {
  return !h.spec.consumer_ref && !is_in_maintenance(h) && !h.metadata.deleting() && h.status.phase == v1alpha1::HostPhase::ready &&
         has_agent(h) && !is_quarantined(h) && !is_silent(h) && !broken_hardware(h);
}
// Value: the namespace of a claimable host.
inline constexpr reconcile::Index hosts_free = reconcile::index<v1alpha1::Host>("free", [](const v1alpha1::Host& h, auto& emit) {
  if (claimable(h)) emit(h.metadata.name_space.view());
});
// Value: the namespace of a quarantined host, whether it is claimed or not.
inline constexpr reconcile::Index hosts_quarantined =
    reconcile::index<v1alpha1::Host>("quarantined", [](const v1alpha1::Host& h, auto& emit) {
      if (is_quarantined(h)) emit(h.metadata.name_space.view());
    });
// Value: the namespace of a claimed host.
inline constexpr reconcile::Index hosts_used = reconcile::index<v1alpha1::Host>("used", [](const v1alpha1::Host& h, auto& emit) {
  if (h.spec.consumer_ref) emit(h.metadata.name_space.view());
});

// ---- in a business cluster ----
// Value: the uid of its Machine.
inline constexpr reconcile::Index assignments_by_machine = reconcile::index<v1alpha1::HostAssignment>(
    "machine", [](const v1alpha1::HostAssignment& a, auto& emit) { emit(a.spec.machine_uid.view()); });
// Value: "<namespace>/<machine name>" from the annotation.
inline constexpr reconcile::Index assignments_by_name = reconcile::index<v1alpha1::HostAssignment>(
    "machine-name", [](const v1alpha1::HostAssignment& a, auto& emit) { emit(a.metadata.annotations.get(v1alpha1::annotation::machine)); });

// Value: the name of a MachinePackageVersion that the host has, or may install.
inline constexpr reconcile::Index assignments_by_package =
    reconcile::index<v1alpha1::HostAssignment>("package", [](const v1alpha1::HostAssignment& a, auto& emit) {
      for (const auto& p : a.spec.packages) emit(p.version.name.view());
    });

// ---- ConfigMap ----
// Value: "<namespace>/<machine name>" of the machine whose external readiness conditions it contains.
inline constexpr reconcile::Index conditions_by_machine =
    reconcile::index<reconcile::ConfigMap>("condition-for", [](const reconcile::ConfigMap& c, auto& emit) {
      emit(path(c.metadata.name_space, c.metadata.labels.get(v1alpha1::label::condition_for)));
    });

}  // namespace endstate
