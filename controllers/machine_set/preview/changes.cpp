#include "controllers/machine_set/preview/changes.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "controllers/common/machine_state.hpp"
#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/names.hpp"
#include "controllers/machine_set/preview/begin.hpp"
#include "controllers/machine_set/preview/work.hpp"
#include "controllers/machine_set/preview/world_view.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/write.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/kube/core.hpp"

namespace endstate::machine_set {
namespace {

using api::OperationType;
using reconcile::Action;
namespace write = reconcile::write;

// ---- the set and its revisions ----

// The plan writes the set's finalizer, and takes off one-shot annotations that are done.
void change_set(PreviewWorld& w, const Action& a) {
  auto& meta = w.set.metadata;
  if (a.get<write::Patch>() && !meta.has_finalizer(api::finalizer::machine_set)) meta.finalizers.emplace_back(api::finalizer::machine_set);
  const auto* patch = a.get<write::PatchSteps>();
  if (!patch) return;
  for (const auto& step : patch->steps.steps())
    for (const auto key : {api::annotation::promote, api::annotation::reject, api::annotation::retry})
      if (step.path == "/metadata/annotations/" + reconcile::pointer(key)) meta.annotations.erase(key);
}

// Stores the revision as the plan has it. Dropped keys stay dropped, since the preview writes no settings.
void change_revision(PreviewWorld& w, const Revisions& planned, const Action& a) {
  std::erase_if(w.revisions, [&](const Revision& r) { return r.name == a.name; });
  if (a.get<write::Delete>()) return;
  for (auto r : planned.all) {
    if (!(r.name == a.name)) continue;
    r.uid = "preview";
    r.canonical = canonical_template(r.template_);
    w.revisions.push_back(std::move(r));
  }
}

const Revision* revision_in(const PreviewWorld& w, const Action& a) {
  const auto hash = revision_given(a);
  for (const auto& r : w.revisions)
    if (!hash.empty() && r.hash == hash) return &r;
  return nullptr;
}

// ---- machines ----

void create_machine_in(PreviewWorld& w, const Action& a) {
  const auto* r = revision_in(w, a);
  if (!r || w.machines.contains(a.name)) return;
  api::Machine m;
  m.metadata.name = a.name;
  m.metadata.name_space = w.set.metadata.name_space;
  m.metadata.uid = Text("preview-" + std::to_string(++w.uids));
  m.metadata.creation_timestamp = w.now;
  m.metadata.labels = r->template_.metadata.labels;
  m.metadata.annotations = r->template_.metadata.annotations;
  m.metadata.labels.set(api::label::revision, r->hash);
  m.spec = api::machine_spec(r->template_.spec, w.set.spec.cluster_name);
  m.spec.host_selector = w.set.spec.template_.spec.host_selector;
  auto& machine = w.machines[a.name];
  machine.object = std::make_shared<api::Machine>(std::move(m));
  wait_for_permit(w, machine, OperationType::create);
}

// A machine without an owner gets this set as its owner. That alone changes nothing on its host.
void take_orphan(PreviewWorld& w, const Action& a) {
  const auto it = std::find_if(w.orphans.begin(), w.orphans.end(), [&](const auto& m) { return m->metadata.name == a.name; });
  if (it == w.orphans.end()) return;
  w.machines[a.name].object = *it;
  w.orphans.erase(it);
  const auto s = snapshot_of(w);
  const auto facts = judge(s, plan_revisions(s));
  for (const auto& fact : facts.live)
    if (fact.machine->metadata.name == a.name) adopt(w, fact);
}

bool annotates(const Action& a, std::string_view key) {
  const auto* patch = a.get<write::Patch>();
  const auto* value = patch ? patch->changes.find({"metadata", "annotations", key}) : nullptr;
  return value && !value->is_null();
}

// Gives the machine what the revision says, as edit_machine (write.hpp) has the API server do it.
void give_revision(api::Machine& m, const Revision& r, const Action& a) {
  for (const auto& [key, value] : r.template_.metadata.labels) m.metadata.labels.set(key, value);
  for (const auto& [key, value] : r.template_.metadata.annotations) m.metadata.annotations.set(key, value);
  for (const auto key : {api::annotation::was_unavailable, api::annotation::rollback_to}) {
    m.metadata.annotations.erase(key);
    if (annotates(a, key)) m.metadata.annotations.set(key, r.hash);
  }
  m.metadata.labels.set(api::label::revision, r.hash);
  auto spec = api::machine_spec(r.template_.spec, m.spec.cluster_name);
  spec.host_name = m.spec.host_name;
  spec.host_selector = m.spec.host_selector;
  spec.provider_id = m.spec.provider_id;
  spec.paused = m.spec.paused;
  m.spec = std::move(spec);
}

void edit_machine_in(PreviewWorld& w, PreviewMachine& machine, const Action& a) {
  const auto* r = revision_in(w, a);
  auto& m = renew(machine);
  if (!r) return wait_for_permit(w, machine, way_of(w, m));  // another attempt at what it has
  give_revision(m, *r, a);
  // The desired revision is the one that the host still has, so there is nothing to do.
  if (m.status.revision == r->hash && machine.state != PreviewMachine::State::working) {
    std::erase(w.waiting, m.metadata.name);
    machine.state = PreviewMachine::State::resting;
    return;
  }
  wait_for_permit(w, machine, was_in_service(m) ? way_of(w, m) : OperationType::create);
}

void change_machine(PreviewWorld& w, const Action& a, std::vector<PreviewChange>& out) {
  if (a.get<write::Create>()) {
    create_machine_in(w, a);
    out.push_back({PreviewChange::What::create, a.name});
    return;
  }
  const auto it = w.machines.find(a.name);
  if (it == w.machines.end()) return take_orphan(w, a);
  if (a.get<write::Delete>()) {
    renew(it->second).metadata.deletion_timestamp = w.now;
    wait_for_permit(w, it->second, OperationType::delete_);
    out.push_back({PreviewChange::What::remove, a.name});
  } else {
    edit_machine_in(w, it->second, a);
    out.push_back({PreviewChange::What::update, a.name});
  }
}

}  // namespace

std::vector<PreviewChange> apply_plan(PreviewWorld& w, const reconcile::Plan& plan) {
  std::vector<PreviewChange> out;
  const auto writes_revision = [](const Action& a) { return a.kind == &reconcile::kind_of<reconcile::ControllerRevision>; };
  const auto planned = std::ranges::any_of(plan.actions, writes_revision) ? plan_revisions(snapshot_of(w)) : Revisions{};
  for (std::uint8_t stage = 0; stage < 3; ++stage)
    for (const auto& a : plan.actions) {
      if (a.stage != stage) continue;
      if (a.kind == &reconcile::kind_of<api::MachineSet>)
        change_set(w, a);
      else if (a.kind == &reconcile::kind_of<reconcile::ControllerRevision>)
        change_revision(w, planned, a);
      else if (a.kind == &reconcile::kind_of<api::Machine>)
        change_machine(w, a, out);
    }
  return out;
}

}  // namespace endstate::machine_set
