// SimApi is a Kubernetes API server in memory, for any Resource, with the semantics that controllers depend on. The conformance suite
// compares it with a real one (e2e/conformance).
//
// It behaves like a real API server in these points: resourceVersion (one counter for all objects), uid, generation (it changes if anything
// but metadata and status changes; for a kind without a status subresource: anything but metadata), writes without a change; 404, 409
// AlreadyExists, 409 Conflict on uid and resourceVersion; finalizers and deletionTimestamp; the status is written only through its
// subresource; list and watch with labelSelector (=, !=, in, notin, exists) and fieldSelector (=, !=), in one namespace or in all; watches
// from a version, bookmarks, streaming lists, timeoutSeconds, 410 for forgotten history, "too large" versions; JSON patch with test (422 if
// it fails); merge patch; eviction; garbage collection of objects that have lost all their owners (in the background, some time later).
//
// These points are simplified: Server-side apply stores what was last applied for each object, field manager and subresource. A field that
// a manager no longer applies is removed, even if another manager applies it too. An applied field replaces the stored one. Lists are
// atomic, except `conditions` (a map by type). There is no validation (see admit), no defaulting, no grace period of pods, no foreground or
// orphan deletion, and no conflict between field managers (apply is always forced, as ours is). Only a create can be a dry run.
//
// JSON is passed as text.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/sim/sim_env.hpp"
#include "reconcile/sim/sim_options.hpp"

namespace reconcile {

class SimApi final : public SimServer {
 public:
  explicit SimApi(SimWorld& world, SimApiOptions options = {});
  ~SimApi() override;

  Reply serve(const Call& call) override;
  Result<Handle> serve_watch(const Call& call, Push push, End end) override;

  // For tests: answers at once, without network or faults. Returns the body of the reply (of a list: {"items":[...]}).
  Result<std::string> request(Call call);
  std::optional<std::string> get(const Resource& resource, std::string_view name_space, std::string_view name) const;
  std::vector<std::string> list(const Resource& resource, std::string_view name_space = {}) const;  // by key
  std::size_t count(const Resource& resource) const;
  std::uint64_t version() const;

  // Failures.
  void cut_watches();     // every open watch ends with an error
  void forget_history();  // watches from an earlier version get a 410
  struct Saved;
  std::shared_ptr<const Saved> save() const;                // an etcd snapshot ...
  void restore(const std::shared_ptr<const Saved>& saved);  // ... is restored: versions move backwards, watches are cut
  void stop();                                              // the server is down until start(): calls are refused, watches are cut
  void start();

  // Admission: called before every write. `object` is what would be stored (for a remove: what would be deleted). An error refuses the
  // write.
  std::function<std::optional<Error>(const Call& call, const std::string& object)> admit;
  // Answers reviews that are posted to authorization.k8s.io, and stores nothing. Null: the answer for an administrator.
  std::function<Result<std::string>(const Call& call)> review;
  // Plays a PodDisruptionBudget: an error (Code::throttled) refuses the eviction of that pod.
  std::function<std::optional<Error>(const std::string& pod)> evict;
  // Called after every successful write ("create machines", "patch machines/status", ...), with its field manager.
  std::function<void(const Call& call, std::string_view field_manager)> written;
  std::map<std::string, std::string> paths;  // the answers to other paths than those of resources, such as discovery
  std::map<std::string, int> writes;         // "<verb> <plural>[/<subresource>]" -> how many succeeded (including those without a change)

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace reconcile
