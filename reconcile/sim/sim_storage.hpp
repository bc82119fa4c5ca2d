// SimStorage is the half of SimApi that stores objects, like etcd and the API server's watch cache: one version counter for all of them,
// the history, lists and watches, and the garbage collector. SimWriter (sim_writer.hpp) decides how a write changes an object.
//
// Private to SimApi, which says what behaves as in Kubernetes (sim_api.hpp).
#pragma once
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "reconcile/sim/sim_env.hpp"
#include "reconcile/sim/sim_options.hpp"

namespace reconcile {

// The errors of the server, with the messages of a real one.
inline Error not_found(const Call& c) {
  return {Code::not_found, std::string(c.resource->plural) + " \"" + c.name + "\" not found", std::chrono::milliseconds(0), "NotFound"};
}
inline Error unprocessable(std::string message) { return {Code::invalid, std::move(message), std::chrono::milliseconds(0), "Invalid"}; }

class SimStorage {
 public:
  using ObjectKey = std::pair<std::string, std::string>;  // namespace, name
  using SharedText = std::shared_ptr<const std::string>;
  // One version of an object. It is shared by the shelf and snapshots, and its text is made once for all who read it.
  struct Version {
    explicit Version(nlohmann::json object) : value(std::move(object)), text(std::make_shared<const std::string>(value.dump())) {}
    nlohmann::json value;
    SharedText text;
  };
  using Object = std::shared_ptr<const Version>;
  struct Shelf {  // all objects of one resource
    const Resource* resource = nullptr;
    std::map<ObjectKey, Object> objects;
    std::map<std::string, nlohmann::json> applied;  // by "namespace/name|manager|subresource"; written by SimWriter
  };
  struct Saved {
    std::uint64_t version;
    std::map<std::string, Shelf> shelves;
  };

  SimStorage(SimWorld& world, const SimApiOptions& options) : world_(world), options_(options) {}
  SimStorage(const SimStorage&) = delete;
  SimStorage& operator=(const SimStorage&) = delete;

  Shelf& shelf(const Resource& resource);
  std::uint64_t version() const { return version_; }
  // Stores an object after a write. If it was waiting for its last finalizer to be removed, it is deleted.
  Object commit(Shelf& shelf, const ObjectKey& key, nlohmann::json object);
  // Deletes an object. If it has finalizers, it is only marked for deletion.
  Object remove(Shelf& shelf, const ObjectKey& key);

  SimServer::Reply list(const Call& call);
  Result<Handle> watch(const Call& call, SimServer::Push push, SimServer::End end);

  // The failures that SimApi offers to tests, by the same names.
  void cut_watches();
  void forget_history();
  Saved save() const { return {version_, shelves_}; }
  void restore(const Saved& saved);

 private:
  struct Watcher;
  struct Happened {
    std::uint64_t version;
    const Shelf* shelf;
    Object before, after;  // `before` is null if it was added; if it was deleted, `after` is its last state, with the new version
    bool gone = false;
  };
  // The history keeps only texts: thousands of trees would push all else out of the processor's cache.
  struct Remembered {
    std::uint64_t version;
    const Shelf* shelf;
    SharedText before, after;
    bool gone;
    Happened parsed() const;
  };
  void later(std::chrono::nanoseconds delay, std::function<void()> task);
  static std::optional<std::string> event_for(const Watcher& watcher, const Happened& happened);
  void publish(const Happened& happened);
  Object erase(Shelf& shelf, const ObjectKey& key, nlohmann::json last);
  void collect(Shelf& shelf, const ObjectKey& key);
  std::optional<Error> too_large(std::uint64_t wanted) const;
  std::string bookmark(const Resource& resource, bool initial_end) const;
  void bookmark_later(const std::weak_ptr<Watcher>& weak);

  SimWorld& world_;
  const SimApiOptions& options_;
  std::uint64_t version_ = 100, forgotten_ = 0;
  std::map<std::string, Shelf> shelves_;
  std::set<std::string> uids_;  // of all objects
  std::deque<Remembered> history_;
  std::list<std::weak_ptr<Watcher>> watchers_;
  // A timer can't be cancelled in the world, so each one first checks whether this object still exists.
  std::shared_ptr<int> life_ = std::make_shared<int>(0);
};

}  // namespace reconcile
