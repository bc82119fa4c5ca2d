// The metadata and conditions of Kubernetes objects (k8s.io/apimachinery pkg/apis/meta/v1/types.go), with only those fields that are read,
// and Key.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/describe.hpp"

namespace reconcile {

// The namespace and name of an object; also the name of an item in a work queue. `name_space` is empty for cluster-scoped objects.
struct Key {
  Text name_space, name;
  friend auto operator<=>(const Key&, const Key&) = default;
  friend bool operator==(const Key&, const Key&) = default;
  std::string str() const { return name_space.empty() ? name.str() : name_space.str() + "/" + name.str(); }
};

struct OwnerReference {
  Text api_version, kind, name, uid;
  std::optional<bool> controller, block_owner_deletion;
  friend bool operator==(const OwnerReference&, const OwnerReference&) = default;
};
consteval auto describe(const OwnerReference*) {
  using S = OwnerReference;
  return object("OwnerReference identifies an owner of the object.",
                field<&S::api_version>("apiVersion", "apiVersion is the API version of the owner."),
                field<&S::kind>("kind", "kind is the kind of the owner."), field<&S::name>("name", "name is the name of the owner."),
                field<&S::uid>("uid", "uid is the UID of the owner."),
                field<&S::controller>("controller", "controller says whether the owner manages the object. Defaults to false."),
                field<&S::block_owner_deletion>("blockOwnerDeletion",
                                                "blockOwnerDeletion says whether a foreground deletion of the owner waits until this "
                                                "object is deleted. Defaults to false."));
}

// managedFields, selfLink and other fields that aren't read are never decoded or kept.
struct ObjectMeta {
  Text name, name_space, uid, resource_version;
  std::optional<std::int64_t> generation;
  std::optional<WallTime> creation_timestamp, deletion_timestamp;
  Labels labels, annotations;
  SharedList<Text> finalizers;
  SharedList<OwnerReference> owner_references;

  Key key() const { return {name_space, name}; }
  bool deleting() const { return deletion_timestamp.has_value(); }
  bool has_finalizer(std::string_view f) const {
    for (const auto& x : finalizers)
      if (x == f) return true;
    return false;
  }
  // Returns the owner that manages the object, or null.
  const OwnerReference* controller() const {
    for (const auto& o : owner_references)
      if (o.controller.value_or(false)) return &o;
    return nullptr;
  }
  friend bool operator==(const ObjectMeta&, const ObjectMeta&) = default;
};
consteval auto describe(const ObjectMeta*) {
  using S = ObjectMeta;
  return object(
      "ObjectMeta is the metadata that all objects have.",
      field<&S::name>("name", "name is the name of the object. It is unique within the namespace and can't be changed."),
      field<&S::name_space>("namespace", "namespace is the namespace of the object. It is empty for cluster-scoped objects."),
      field<&S::uid>("uid", "uid is the unique ID of the object. If the object is deleted and created again, it gets another one."),
      field<&S::resource_version>("resourceVersion", "resourceVersion identifies the version of the object. It changes with every write.",
                                  {.unique = true}),
      field<&S::generation>("generation", "generation counts the changes of the object's desired state."),
      field<&S::creation_timestamp>("creationTimestamp", "creationTimestamp is the time when the object was created."),
      field<&S::deletion_timestamp>(
          "deletionTimestamp", "deletionTimestamp is the time when the deletion of the object was requested. It is empty before that."),
      field<&S::labels>("labels", "labels maps the keys of labels to their values. Objects can be selected by their labels."),
      field<&S::annotations>("annotations", "annotations maps the keys of annotations to their values.", {.unique = true}),
      field<&S::finalizers>("finalizers", "finalizers lists what must be finished before the object is deleted."),
      field<&S::owner_references>("ownerReferences",
                                  "ownerReferences lists the owners of the object. It is deleted after all of them were deleted."));
}

// The status of a metav1.Condition. Unknown means neither healthy nor broken.
enum class ConditionStatus : std::uint8_t { unknown, true_, false_ };
consteval auto describe(const ConditionStatus*) {
  return names("ConditionStatus says whether a condition holds.", "Unknown", "True", "False");
}

struct Condition {
  Text type;
  ConditionStatus status{};
  Text reason, message;  // reason: CamelCase, each has a page in docs/runbook; message: for users
  WallTime last_transition_time{};
  std::optional<std::int64_t> observed_generation;
  friend bool operator==(const Condition&, const Condition&) = default;
};
consteval auto describe(const Condition*) {
  return object(
      "Condition describes one aspect of the state of the object, as metav1.Condition does.",
      field<&Condition::type>(
          "type", "type is the type of the condition, for example Ready.",
          {.required = true, .max_length = 316, .pattern = "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9][-A-Za-z0-9_.]*$"}),
      field<&Condition::status>("status", "status says whether the condition holds. Unknown means that this can't be determined.",
                                {.required = true}),
      field<&Condition::reason>("reason",
                                "reason is a CamelCase word that says why the condition has this status. docs/runbook has a page for each.",
                                {.required = true, .min_length = 1, .max_length = 1024}),
      field<&Condition::message>("message", "message is a human-readable explanation of the reason. It may be empty.",
                                 {.max_length = 32768}),
      field<&Condition::last_transition_time>(
          "lastTransitionTime", "lastTransitionTime is the time when the status of the condition last changed.", {.required = true}),
      field<&Condition::observed_generation>(
          "observedGeneration",
          "observedGeneration is the metadata.generation that the condition was computed from. If metadata.generation is higher now, the "
          "condition may be outdated.",
          {.minimum = 0}));
}

// Returns the condition of that type, or null.
const Condition* find_condition(const std::vector<Condition>& conditions, std::string_view type);
bool is_true(const std::vector<Condition>& conditions, std::string_view type);
bool is_false(const std::vector<Condition>& conditions, std::string_view type);
// Replaces the condition of the same type, or adds it. lastTransitionTime changes only if the status changes (meta.SetStatusCondition of
// apimachinery). The list stays sorted by type.
void set_condition(std::vector<Condition>& conditions, Condition condition, WallTime now);

}  // namespace reconcile
