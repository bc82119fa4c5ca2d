#include "controllers/machine_set/write.hpp"

#include "controllers/machine_set/settings/settings.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::machine_set {
namespace {

using reconcile::Action, reconcile::Labels, reconcile::MergePatch, reconcile::Path, reconcile::Type;
namespace write = reconcile::write;

const reconcile::Kind& set_kind = reconcile::kind_of<api::MachineSet>;
const reconcile::Kind& machine_kind = reconcile::kind_of<api::Machine>;

// Machine: the keys of the Node's labels that its revision changes. They may say what is installed, so the machine loop sets them only
// after the update.
constexpr std::string_view labels_of_revision = "endstate.dev/labels-with-revision";

std::string changed_keys(const Labels& before, const Labels& after) {
  std::string out;
  for (const auto& [key, value] : after)
    if (!before.has(key) || before.get(key) != value.view()) out.append(out.empty() ? "" : ",").append(key.view());
  for (const auto& [key, value] : before)
    if (!after.has(key)) out.append(out.empty() ? "" : ",").append(key.view());
  return out;
}

// Goes through all described fields, so that a field that is added to the template can't be forgotten here.
void merge_object(MergePatch& patch, const Path& path, const Type& type, const void* from, const void* to) {
  for (const auto& field : type.fields) {
    if (field.name == "hostSelector") continue;                 // no part of a revision: reselect_host()
    const void* old_value = field.at(const_cast<void*>(from));  // `at` computes an address and nothing else
    const void* new_value = field.at(const_cast<void*>(to));
    auto at = path;
    at.emplace_back(field.name);
    if (field.type->kind == Type::Kind::object) {
      merge_object(patch, at, *field.type, old_value, new_value);
    } else if (field.type->kind == Type::Kind::labels) {
      patch.move(at, *static_cast<const Labels*>(old_value), *static_cast<const Labels*>(new_value));
    } else {
      std::string value;
      reconcile::encode_to(value, *field.type, new_value);  // an optional without a value is null, which removes it
      patch.set(std::move(at), reconcile::Value::raw(std::move(value)));
    }
  }
}

api::MachineTemplateSpec template_part(const api::MachineSpec& spec) {
  return {.packages = api::slots_as<api::TemplateSlot>(spec.packages),
          .readiness_gates = spec.readiness_gates,
          .taints = spec.taints,
          .labels = spec.labels,
          .deletion = spec.deletion};
}

Labels machine_labels(const api::MachineSet& set, const Revision& r) {
  Labels labels = r.template_.metadata.labels;
  labels.set(api::label::cluster_name, set.spec.cluster_name);
  labels.set(api::label::set_name, set.metadata.name);
  labels.set(api::label::revision, r.hash);
  return labels;
}

Labels machine_annotations(const api::MachineSet& set, const Revision& r, bool was_unavailable, bool back, const Text& rejected) {
  Labels annotations = r.template_.metadata.annotations;
  if (set.spec.rollout.machine_timeout && !annotations.has(api::annotation::operation_timeout))
    annotations.set(api::annotation::operation_timeout, std::to_string(set.spec.rollout.machine_timeout->count()));
  if (was_unavailable) annotations.set(api::annotation::was_unavailable, r.hash);
  if (back) annotations.set(api::annotation::rollback_to, r.hash);
  if (!rejected.empty()) annotations.set(rejected_mark, rejected);
  return annotations;
}

// Returns the annotations that the set has given the machine, because the new revision may not have them. Those of other clients stay.
Labels old_annotations(const api::Machine& machine, const Revision* from) {
  Labels out;
  if (from)
    for (const auto& [key, value] : from->template_.metadata.annotations)
      if (machine.metadata.annotations.has(key)) out.set(key, value);
  for (const auto key : {api::annotation::operation_timeout, api::annotation::was_unavailable, api::annotation::rollback_to, rejected_mark,
                         labels_of_revision})
    if (machine.metadata.annotations.has(key)) out.set(key, {});
  return out;
}

}  // namespace

reconcile::OwnerReference owner_of(const api::MachineSet& set) {
  return {.api_version = reconcile::api_version(*set_kind.resource),
          .kind = set_kind.resource->kind,
          .name = set.metadata.name,
          .uid = set.metadata.uid,
          .controller = true,
          .block_owner_deletion = true};
}

Action create_machine(const api::MachineSet& set, const Revision& revision, const Text& name, const Text& rejected, bool back) {
  reconcile::ObjectMeta meta;
  meta.name = name;
  meta.name_space = set.metadata.name_space;
  meta.labels = machine_labels(set, revision);
  meta.annotations = machine_annotations(set, revision, false, back, rejected);
  meta.finalizers = {api::finalizer::machine};
  meta.owner_references = {owner_of(set)};
  api::Machine machine;
  machine.metadata = std::move(meta);
  machine.spec = api::machine_spec(revision.template_.spec, set.spec.cluster_name);
  machine.spec.host_selector = set.spec.template_.spec.host_selector;
  auto action = write::create(machine, "a machine is missing");
  std::get<write::Create>(action.operation).or_exists = true;  // a machine of that name was created by an earlier pass
  action.stage = 1;
  return action;
}

Action delete_machine(const api::Machine& machine, std::string why) {
  auto action = write::remove(machine_kind, machine.metadata, std::move(why));
  action.stage = 1;
  return action;
}

Action edit_machine(const api::MachineSet& set, const api::Machine& machine, const Revision* from, const Revision& to, bool was_unavailable,
                    bool back, std::string why, const Text& rejected) {
  Labels old_labels;
  if (from)
    for (const auto& [key, value] : from->template_.metadata.labels)
      if (machine.metadata.labels.has(key)) old_labels.set(key, value);
  MergePatch changes;
  changes.move({"metadata", "labels"}, old_labels, machine_labels(set, to));
  auto annotations = machine_annotations(set, to, was_unavailable, back, rejected);
  const auto keys = changed_keys(machine.spec.labels, to.template_.spec.labels);
  if (!keys.empty() && !(machine.spec.packages == to.template_.spec.packages)) annotations.set(labels_of_revision, Text(keys));
  changes.move({"metadata", "annotations"}, old_annotations(machine, from), annotations);
  const auto now = template_part(machine.spec);
  merge_object(changes, {"spec"}, reconcile::type_of<api::MachineTemplateSpec>, &now, &to.template_.spec);
  auto action = write::patch(machine_kind, machine.metadata, std::move(changes), std::move(why));
  action.stage = 1;
  return action;
}

Action edit_settings(const api::Machine& machine, MergePatch changes) {
  auto action = write::patch(machine_kind, machine.metadata, std::move(changes), "the template has other settings");
  action.stage = 1;
  return action;
}

void merge_deletion(MergePatch& patch, const api::Deletion& from, const api::Deletion& to) {
  merge_object(patch, {"spec", "deletion"}, reconcile::type_of<api::Deletion>, &from, &to);
}

Action reselect_host(const api::MachineSet& set, const api::Machine& machine) {
  const auto& selector = set.spec.template_.spec.host_selector;
  reconcile::JsonPatch steps;  // a merge patch would keep the labels that only the former selector has
  if (selector)
    steps.add("/spec/hostSelector", *selector);
  else
    steps.remove("/spec/hostSelector");
  auto action = write::on(machine_kind, machine.metadata, write::PatchSteps{std::move(steps)}, "the template has another hostSelector");
  action.stage = 1;
  return action;
}

std::string revision_given(const Action& action) {
  if (const auto* create = action.get<write::Create>())
    if (const auto* machine = create->object.as<api::Machine>()) return std::string(machine->metadata.labels.get(api::label::revision));
  const auto* patch = action.get<write::Patch>();
  const auto* label = patch ? patch->changes.find({"metadata", "labels", api::label::revision}) : nullptr;
  const auto* hash = label ? label->as<Text>() : nullptr;
  return hash ? hash->str() : std::string();
}

Action retry_machine(const api::Machine& machine, std::string_view revision) {
  auto action = write::annotate(machine_kind, machine.metadata, api::annotation::retry, revision, "a user asked to try the revision again");
  action.stage = 1;
  return action;
}

Action add_finalizer(const api::MachineSet& set) {
  return write::add_finalizer(set_kind, set.metadata, api::finalizer::machine_set, "its machines must be deleted first");
}

Action remove_finalizer(const api::MachineSet& set) {
  return write::remove_finalizer(set_kind, set.metadata, api::finalizer::machine_set, "no machine is left to delete");
}

Action remove_annotation(const api::MachineSet& set, std::string_view key) {
  const auto path = "/metadata/annotations/" + reconcile::pointer(key);
  auto steps = reconcile::JsonPatch().test(path, set.metadata.annotations.get(key)).remove(path);
  return write::on(set_kind, set.metadata, write::PatchSteps{std::move(steps)}, "annotation " + std::string(key) + " is done", false);
}

}  // namespace endstate::machine_set
