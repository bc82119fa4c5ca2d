// FleetPicture is the meta cluster at one moment. It is immutable, so any thread may read it. Pure.
#pragma once
#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "apis/v1alpha1/all/kinds.hpp"
#include "reconcile/base/result.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::console {

namespace api = v1alpha1;
using reconcile::Ref, reconcile::Text, reconcile::WallTime;

template <class T>
using Refs = std::vector<Ref<T>>;  // by key

using Shown = std::tuple<Refs<api::Cluster>, Refs<api::MachineSet>, Refs<api::Machine>, Refs<api::Host>, Refs<api::Repair>,
                         Refs<api::ChangeBudget>, Refs<api::ReleaseChannel>, Refs<api::BackupTarget>, Refs<api::ClusterRestore>,
                         Refs<api::MetricSource>, Refs<api::RepairPolicy>>;
// Calls `visit` with each list.
template <class Lists, class Visit>
void each_list(Lists& lists, const Visit& visit) {
  std::apply([&](auto&... list) { (visit(list), ...); }, lists);
}
template <class List>
inline constexpr const reconcile::Kind& kind_in =
    reconcile::kind_of<std::remove_const_t<typename std::remove_cvref_t<List>::value_type::element_type>>;

// The status of a set has only the last answer to a check. The console remembers those that it has seen.
struct CheckSample {
  Text revision, step, check, value;
  WallTime time{};
};

// The API server doesn't accept the credentials at all. Code::forbidden also stands for rights that are missing.
inline bool is_refused(const reconcile::Error& error) { return error.http_status == 401; }

struct Staleness {
  WallTime since{};  // WallTime{}: the data is live
  std::string why{};
  friend bool operator==(const Staleness&, const Staleness&) = default;
};

// Makes a thing once, however many viewers ask for it. A key must always be used with the same type.
class MadeOnce {
 public:
  template <class T>
  Ref<T> get(const std::string& key, const std::function<Ref<T>()>& make) {
    constexpr std::size_t most_kept = 512;  // viewers choose keys, by what they search for
    const std::lock_guard lock(mutex_);
    if (const auto at = made_.find(key); at != made_.end()) return std::static_pointer_cast<const T>(at->second);
    auto made = make();
    if (made_.size() < most_kept) made_.emplace(key, made);
    return made;
  }

 private:
  std::recursive_mutex mutex_;
  std::map<std::string, Ref<void>> made_;
};

class FleetPicture {
 public:
  Shown objects;
  std::map<reconcile::Key, Ref<std::vector<CheckSample>>> samples;  // by MachineSet
  std::set<Text> namespaces;                                        // of all objects
  std::vector<std::string> hidden;                                  // kinds of which the viewer may read nothing
  Staleness stale;
  std::optional<WallTime> leaderless_since;
  WallTime now{};
  std::string rights;                                                // the same for viewers who may read the same; empty: everything
  std::shared_ptr<MadeOnce> lasting = std::make_shared<MadeOnce>();  // consecutive pictures may share it

  template <class T>
  const Refs<T>& all() const {
    return std::get<Refs<T>>(objects);
  }
  // Returns its index in all(), or the size of that if there is no such object.
  template <class T>
  std::size_t place_of(std::string_view name_space, std::string_view name) const {
    const auto key_of = [](const Ref<T>& o) { return std::pair(o->metadata.name_space.view(), o->metadata.name.view()); };
    const auto at = std::ranges::lower_bound(all<T>(), std::pair(name_space, name), {}, key_of);
    return at != all<T>().end() && key_of(*at) == std::pair(name_space, name) ? static_cast<std::size_t>(at - all<T>().begin())
                                                                              : all<T>().size();
  }
  template <class T>
  Ref<T> find(std::string_view name_space, std::string_view name) const {
    const auto at = place_of<T>(name_space, name);
    return at < all<T>().size() ? all<T>()[at] : nullptr;
  }
  template <class T>
  Refs<T> of_cluster(const reconcile::Key& cluster) const {
    Refs<T> out;
    for (const auto& o : all<T>())
      if (o->spec.cluster_name == cluster.name && o->metadata.name_space == cluster.name_space) out.push_back(o);
    return out;
  }

  // Makes something of this picture.
  template <class T>
  Ref<T> once(const std::string& key, const std::function<Ref<T>()>& make) const {
    return made_.get(key, make);
  }
  // The same, but it may be of a picture that is a moment older.
  template <class T>
  Ref<T> once_in_a_while(const std::string& key, const std::function<Ref<T>()>& make) const {
    return lasting->get(key + " " + rights, make);
  }

 private:
  mutable MadeOnce made_;
};

// Says whether a viewer may list that resource in a namespace; "" means in all of them.
using MayList = std::function<bool(const reconcile::Resource& resource, const Text& name_space)>;
// Returns the part of the picture that a viewer may read. Viewers with the same rights get the same one.
Ref<FleetPicture> readable_part(const Ref<FleetPicture>& whole, const MayList& may_list);

}  // namespace endstate::console
