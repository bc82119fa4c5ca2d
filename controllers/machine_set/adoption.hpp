// Adoption: a set adopts Machines of its cluster that have no owner and match its selector, as a ReplicaSet adopts Pods (k8s.io/kubernetes
// pkg/controller/controller_ref_manager.go). If a set was deleted with --cascade=orphan and is created again, or restored from a backup, it
// gets its machines back and creates no others. Pure.
//
// Adoption gives nobody more rights: a client that can create a Machine in the namespace can also make it the set's. An adopted machine is
// updated, counted and deleted like any other machine of the set.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/machine.hpp"
#include "controllers/machine_set/problem.hpp"
#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

// Value: "<namespace>/<cluster name>" of a Machine without a controller.
inline constexpr reconcile::Index machines_without_owner =
    reconcile::index<api::Machine>("without-owner", [](const api::Machine& m, auto& emit) {
      if (!m.metadata.controller()) emit(m.metadata.name_space.str() + "/" + m.spec.cluster_name.str());
    });
// Value: "<namespace>/<set name>" of a ControllerRevision without a controller. Their names are "<set>-<hash>".
inline constexpr reconcile::Index revisions_without_owner =
    reconcile::index<reconcile::ControllerRevision>("without-owner", [](const reconcile::ControllerRevision& r, auto& emit) {
      const auto name = r.metadata.name.view();
      if (!r.metadata.controller() && name.rfind('-') != std::string_view::npos)
        emit(r.metadata.name_space.str() + "/" + std::string(name.substr(0, name.rfind('-'))));
    });

// Says whether the set may adopt the machine.
bool may_be_adopted(const api::MachineSet& set, const api::Machine& machine);

// Returns the id of the query for the set itself. Before the set adopts machines, the API server must confirm that it still exists: for
// --cascade=orphan the garbage collector removes the owners after the set's deletion, and our cache may not know of that deletion yet. The
// id holds the machines, so an answer from before they lost their owner doesn't count.
std::string adoption_question(const std::vector<Ref<api::Machine>>& orphans);

struct Adoption {
  std::vector<reconcile::Action> actions;
  std::vector<reconcile::Query> queries;
  std::vector<reconcile::EventNote> events;
  std::int64_t places = 0;         // reserved for the orphans: no new machine takes one
  std::optional<Problem> problem;  // there are more orphans than the set has room for: none is adopted, and no machine is created
};
// Patches the owner reference and the set's label of each orphan, with uid and resourceVersion. At most `room` actions.
Adoption plan_adoption(const MachineSetSnapshot& s, std::int64_t machines, const Text& event_action, std::size_t room);

// Adopts the revisions that a deleted set of this name left behind, so that the adopted machines' revisions are known. It must happen
// before the template is stored, because its name may be taken by one of them.
std::vector<reconcile::Action> adopt_revisions(const MachineSetSnapshot& s);

// Removes the owner reference of the set's revisions when the set is deleted with --cascade=orphan. The garbage collector can't do that for
// revisions that an older endstate stored with another order of keys (names.hpp: stored_template).
std::vector<reconcile::Action> let_revisions_go(const MachineSetSnapshot& s);

}  // namespace endstate::machine_set
