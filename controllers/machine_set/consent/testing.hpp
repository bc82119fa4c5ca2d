// Carries a plan's writes of Machines and revisions out on a Scene, by their real bodies.
#pragma once
#include <algorithm>
#include <nlohmann/json.hpp>

#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/settings/settings.hpp"
#include "controllers/machine_set/testing.hpp"
#include "controllers/machine_set/write.hpp"
#include "reconcile/plan/testing.hpp"

namespace endstate::machine_set::testing {

inline reconcile::Labels patched_labels(reconcile::Labels labels, const nlohmann::json& body, const char* path) {
  const auto entries = body.value(nlohmann::json::json_pointer(path), nlohmann::json::object());
  for (const auto& [key, value] : entries.items()) {
    if (value.is_null())
      labels.erase(key);
    else
      labels.set(Text(key), Text(value.get<std::string>()));
  }
  return labels;
}

inline void patch_machine(api::Machine& m, const nlohmann::json& body) {
  m.metadata.labels = patched_labels(m.metadata.labels, body, "/metadata/labels");
  m.metadata.annotations = patched_labels(m.metadata.annotations, body, "/metadata/annotations");
  m.spec.labels = patched_labels(m.spec.labels, body, "/spec/labels");
  const auto spec = body.value("spec", nlohmann::json::object());
  if (spec.contains("packages"))
    m.spec.packages = api::machine_spec(template_of(spec["packages"][0]["versionRef"]["name"].get<std::string>()).spec, {}).packages;
  if (spec.contains("taints")) {
    m.spec.taints.clear();
    for (const auto& t : spec["taints"])
      m.spec.taints.push_back({.key = Text(t["key"].get<std::string>()),
                               .effect = t["effect"] == "NoExecute" ? api::TaintEffect::no_execute : api::TaintEffect::no_schedule});
  }
  if (!spec.contains("deletion")) return;
  const auto& drain = spec["deletion"]["nodeDrainTimeoutSeconds"];
  m.spec.deletion.node_drain_timeout = drain.is_null() ? std::nullopt : std::optional(seconds(drain.get<int>()));
}

// Stores a revision as the plan has it: with the keys that machines have still to lose.
inline void store_revision(Scene& scene, const Revisions& planned, const reconcile::Action& a) {
  auto r = *std::ranges::find(planned.all, a.name, &Revision::name);
  r.uid = "uid";
  if (r.hash == planned.update)
    for (const auto& [key, value] : planned.dropped.labels) r.template_.metadata.labels.set(key, value);
  r.canonical = canonical_template(r.template_);
  std::erase_if(scene.revisions, [&](const Revision& x) { return x.name == a.name; });
  scene.revisions.push_back(std::move(r));
}

// Runs passes until the set writes nothing more. Machines get what is written, but their own loop does nothing. Returns how many writes
// of Machines there were.
inline int run_set(Scene& scene) {
  int writes = 0;
  for (int pass = 0; pass < 20; ++pass) {
    const auto planned = plan_revisions(scene.snapshot());
    const auto p = scene.pass();
    if (p.plan.actions.empty() && !(p.plan.status && p.plan.status->changed)) return writes;
    for (const auto& a : p.plan.actions) {
      const auto kind = a.kind->resource->kind;
      if (kind == "ControllerRevision") store_revision(scene, planned, a);
      if (kind == "MachineSet" && a.verb() == reconcile::Verb::json_patch)
        for (const auto key : {api::annotation::reject, api::annotation::current_revision}) scene.set.metadata.annotations.erase(key);
      if (kind == "MachineSet" && a.verb() == reconcile::Verb::merge_patch)
        scene.set.spec.replicas = reconcile::body_of(a)["spec"]["replicas"].get<std::int64_t>();
      if (kind != "Machine") continue;
      ++writes;
      const auto m = std::ranges::find_if(scene.machines, [&](const api::Machine& x) { return x.metadata.name == a.name; });
      if (const auto* create = a.get<reconcile::write::Create>())
        scene.machines.push_back(*create->object.as<api::Machine>());
      else if (a.verb() == reconcile::Verb::remove)
        m->metadata.deletion_timestamp = scene.now;
      else
        patch_machine(*m, reconcile::body_of(a));
    }
  }
  throw std::logic_error("the set doesn't stop writing");
}

inline void note_edit(Scene& scene) { scene.set.metadata.generation = *scene.set.metadata.generation + 1; }

// Every machine reaches the revision that it was given.
inline void finish_updates(Scene& scene) {
  for (auto& m : scene.machines) m.status.revision = m.metadata.labels.get(api::label::revision);
}

inline std::int64_t given(const Scene& scene, std::string_view version) {
  return std::ranges::count_if(scene.machines, [&](const api::Machine& m) { return m.spec.packages[0].version_ref.name == version; });
}
inline std::int64_t being_deleted(const Scene& scene) {
  return std::ranges::count_if(scene.machines, [](const api::Machine& m) { return m.metadata.deleting(); });
}

inline api::RolloutStep promoted_canary() {
  auto step = step_of("canary", {1, false});
  step.pause = api::Pause{.type = api::PauseType::promotion};
  return step;
}

// A set whose canary has v2, and waits for its promotion.
inline Scene at_canary(std::int64_t replicas) {
  auto scene = settled(replicas, "v1");
  scene.set.spec.rollout.steps = {promoted_canary()};
  edit_template(scene, "v2");
  run_set(scene);
  finish_updates(scene);
  run_set(scene);
  return scene;
}

inline void abort_rollout(Scene& scene) { scene.set.metadata.annotations.set(api::annotation::reject, scene.set.status.update_revision); }

}  // namespace endstate::machine_set::testing
