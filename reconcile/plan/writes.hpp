// Writes as data, in types that other code can read. Only the actor (run/actor.hpp) turns them into requests, so the guard's predicate, a
// preview and a test read the same data as the actor does. Pure.
//
//   plan.actions.push_back(write::add_finalizer(kind_of<Machine>, machine.metadata, "endstate.dev/machine", "clean up before it goes"));
//
// Preconditions are Action::uid and resource_version. Each operation below says how they are sent.
#pragma once
#include <any>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "reconcile/base/resource.hpp"
#include "reconcile/json/patch.hpp"
#include "reconcile/kube/kind.hpp"
#include "reconcile/plan/http.hpp"

namespace reconcile {

namespace write {

// Creates an object. `or_exists`: an existing object of that name is as good, because the name is deterministic and an earlier try created
// it.
struct Create {
  Value object{};
  bool or_exists = false;
};
// Replaces the whole stored object (PUT). The object's metadata contains the preconditions.
struct Update {
  Value object{};
};
// Server-side apply: the loop's field manager owns the fields that the object contains. Without preconditions in its metadata, this may
// also create the object.
struct Apply {
  Value object{};
};
// Server-side apply of the status subresource, always with uid and resourceVersion.
struct ApplyStatus {
  Value status{};
};
// A merge patch. Preconditions are added to its metadata. `subresource`: "status", "approval" or "".
struct Patch {
  MergePatch changes{};
  std::string_view subresource{};
};
// A JSON patch. Preconditions are sent as tests before its steps.
struct PatchSteps {
  JsonPatch steps{};
};
// Evicts a pod (policy/v1) if it still has this uid. A PodDisruptionBudget may refuse that.
struct Evict {
  Text pod_uid{};
};
// Deletes the object. Preconditions are sent in its DeleteOptions. Dependents are deleted in the background.
struct Delete {};

// Changes something in a server that isn't a Kubernetes API (http.hpp); made by request(). `body` is JSON without secrets. Nothing is read
// back: the plan must ask what has become of it.
struct HttpRequest {
  HttpQuery to{};
  std::string body{};
  std::string if_match{};  // an ETag, or empty
};

// Starts work that outlasts the pass, such as another program. `task` has a type of the program (ActorOptions::start), which also tells
// its loop what has become of it, and ends it with the leadership.
struct Start {
  std::any task{};
};

using Operation = std::variant<Create, Update, Apply, ApplyStatus, Patch, PatchSteps, Evict, Delete, HttpRequest, Start>;

}  // namespace write

// Requests a body that contains keys. A plan can't make such a body, because it may not see keys and has no randomness. It only describes
// the body, by a type of the program: that type says which part of the program makes it. Just before the write, the actor reads the Secrets
// that are needed and lets the program make the body on a worker (ActorOptions::make). Nothing of it is kept.
struct SecretRequest {
  Value what{};
  std::vector<Key> secrets{};  // in the meta cluster; at most 16
  // If it is set, a token of that ServiceAccount is requested, which stores nothing. The answer follows the Secrets.
  struct Token {
    std::string cluster;
    Key account;
    std::chrono::seconds life;
  };
  std::optional<Token> token{};
};

// One write. The actions of a stage run in parallel (bounded). A stage starts when all actions of the stages before it have succeeded.
struct Action {
  write::Operation operation{};
  const Kind* kind = nullptr;
  std::string cluster{};  // connection id
  Text name_space{}, name{};
  Text uid{}, resource_version{};  // preconditions; empty: none
  std::uint8_t stage = 0;
  bool guarded = false;                           // sent only if Plan::permit was granted
  std::string why{};                              // for users: in logs and in `kubectl endstate diff`
  std::optional<SecretRequest> secret_request{};  // if it is set, the body of a Create or Patch is made from it
  std::string mark{};  // if it is set, Memory::done has the time at which this last succeeded; for objects that no cache holds

  Verb verb() const;
  std::string_view subresource() const;
  Key key() const { return {name_space, name}; }
  template <class T>
  const T* get() const {  // null if it is another operation
    return std::get_if<T>(&operation);
  }
};

// Returns the body that is sent, as JSON, with the preconditions if the operation has them in its body. The first one leaves them out: for
// comparisons and tests.
std::string encode_body(const Action& action);
std::string encode_body(const Action& action, std::string_view uid, std::string_view resource_version);
// The same for a status (Plan::status), which is applied at this resourceVersion.
std::string encode_status(const Kind& kind, const Key& key, std::string_view uid, std::string_view resource_version, const Value& status);

// The writes that most plans need, each for an object as it was read. The other fields (cluster, stage, guarded) can be set on the result.
namespace write {

// `object` must have its name and namespace.
template <class T>
Action create(const T& object, std::string why) {
  return {.operation = Create{object},
          .kind = &kind_of<T>,
          .name_space = object.metadata.name_space,
          .name = object.metadata.name,
          .why = std::move(why)};
}
// An operation on an object that must have the uid that was read. `at_version`: it must also have the same resourceVersion.
Action on(const Kind& kind, const ObjectMeta& meta, Operation operation, std::string why, bool at_version = true);
inline Action patch(const Kind& kind, const ObjectMeta& meta, MergePatch changes, std::string why) {
  return on(kind, meta, Patch{std::move(changes)}, std::move(why));
}
// A null value removes the annotation.
Action annotate(const Kind& kind, const ObjectMeta& meta, std::string_view key, Value value, std::string why);
Action add_finalizer(const Kind& kind, const ObjectMeta& meta, std::string_view finalizer, std::string why);
// Throws std::logic_error if the object doesn't have the finalizer.
Action remove_finalizer(const Kind& kind, const ObjectMeta& meta, std::string_view finalizer, std::string why);
Action remove(const Kind& kind, const ObjectMeta& meta, std::string why);
// `kind` and `about` only name the device, for metrics and errors. Action::cluster is "http <host>:<port>", so that slow devices wait in
// lines of their own, and a device that asks for a rest holds up nobody else.
Action request(const Kind& kind, const Key& about, HttpRequest what, std::string why);
// The status as a lock: a guarded write that stores the id of the grant. What the grant permits may follow at stage 1.
template <class T, class Status>
Action lock(const T& object, const Status& status, std::string why) {
  auto out = on(kind_of<T>, object.metadata, ApplyStatus{status}, std::move(why));
  out.guarded = true;
  return out;
}

}  // namespace write
}  // namespace reconcile
