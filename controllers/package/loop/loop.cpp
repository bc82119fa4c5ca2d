#include "controllers/package/loop/loop.hpp"

#include <set>

#include "controllers/common/fresh.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/package/loop/channels.hpp"
#include "controllers/package/plan.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::package {
namespace {

using reconcile::ControllerRevision, reconcile::Enqueue, reconcile::Key, reconcile::kind_of, reconcile::View;

// There are only few revisions (the history limit times the number of sets), so it is cheap to decode them for an index.
std::set<std::string> packages_of(const ControllerRevision& r) {
  std::set<std::string> names;
  reconcile::Pool pool;
  if (const auto t = reconcile::decode<v1alpha1::MachineTemplate>(r.data.raw, pool))
    for (const auto& slot : t->spec.packages) names.insert(slot.version_ref.name.str());
  return names;
}
constexpr reconcile::Index revisions_by_package =
    reconcile::index<ControllerRevision>("package", [](const ControllerRevision& r, auto& emit) {
      for (const auto& name : packages_of(r)) emit(name);
    });

// What the Cluster's turn gives it, and what it would go back to.
std::set<std::string> packages_of_turn(const api::Cluster& c) {
  std::set<std::string> names;
  if (const auto* turn = channel::turn_of(c))
    for (const auto* content : {&turn->release, &turn->previous})
      for (const auto& slot : content->packages) names.insert(slot.version_ref.name.str());
  return names;
}
constexpr reconcile::Index clusters_by_package = reconcile::index<api::Cluster>("machine-package", [](const api::Cluster& c, auto& emit) {
  for (const auto& name : packages_of_turn(c)) emit(name);
});

// Returns whether a set may go back to this revision: it is the current one, or that of the template. Older revisions are only history.
bool is_way_back(const View& view, const ControllerRevision& r) {
  for (const auto& set : sets_of(view, r)) {
    const auto prefix = set->metadata.name.str() + "-";
    const auto name = r.metadata.name.view();
    if (!name.starts_with(prefix)) continue;
    const auto hash = name.substr(prefix.size());
    return set->status.current_revision == hash || set->status.update_revision == hash;
  }
  return false;
}

class Users {
 public:
  Users(const View& view, PackageSnapshot& s) : view_(view), s_(s) {}
  template <class T>
  void add(const T& object) {
    ++s_.users;
    list(object);
  }
  // Adds all objects that the index lists under the package's name. There may be 10,000 of them, so only those for the status are copied.
  template <class T>
  void add_all(const std::string& connection, const reconcile::Index& index) {
    const auto& name = s_.metadata->name;
    s_.users += static_cast<std::int64_t>(view_.count<T>(connection, index, name));
    for (const auto& object : view_.by_index<T>(connection, index, name, max_users - s_.first_users.size())) list(*object);
  }

 private:
  template <class T>
  void list(const T& object) {
    if (s_.first_users.size() < max_users)
      s_.first_users.push_back({.kind = kind_of<T>.resource->kind, .name_space = object.metadata.name_space, .name = object.metadata.name});
  }

  const View& view_;
  PackageSnapshot& s_;
};

void read(const View& view, PackageSnapshot& s) {
  Users users(view, s);
  add_channels(view, s);
  users.add_all<api::MachineSet>("", sets_by_package);
  for (const auto& r : view.by_index<ControllerRevision>("", revisions_by_package, s.metadata->name))
    if (is_way_back(view, *r)) users.add(*r);
  users.add_all<api::Cluster>("", clusters_by_package);
  users.add_all<api::Machine>("", machines_by_package);
  const auto unknown = [&](const std::string& why) {
    s.complete = false;
    s.unknown = why;
  };
  if (!is_fresh<api::MachineSet, ControllerRevision, api::Machine, api::Cluster, api::ReleaseChannel>(view))
    unknown("the meta cluster's caches are not up to date");
  std::set<std::string> connections{""};
  for (const auto& c : view.list<api::Cluster>(""))
    if (takes_machines(*c)) connections.insert(connection_of(*c));
  for (const auto& connection : connections) {
    users.add_all<api::HostAssignment>(connection, assignments_by_package);
    if (!is_fresh<api::HostAssignment>(view, connection))
      unknown(connection.empty() ? "the meta cluster's caches are not up to date" : "Cluster " + connection + " doesn't answer");
  }
}

// ---- sources ----

template <class T, class Names>
void names_changed(const T* before, const T* after, const Names& names, const Enqueue& enqueue) {
  const auto old_names = before ? names(*before) : std::set<std::string>();
  const auto new_names = after ? names(*after) : std::set<std::string>();
  for (const auto& n : old_names)
    if (!new_names.contains(n)) enqueue({{}, n});
  for (const auto& n : new_names)
    if (!old_names.contains(n)) enqueue({{}, n});
}

void machine_changed(const View&, std::string_view, const api::Machine* before, const api::Machine* after, const Enqueue& enqueue) {
  if (before && after && before->spec.packages == after->spec.packages) return;
  names_changed(
      before, after,
      [](const api::Machine& m) {
        std::set<std::string> names;
        for (const auto& slot : m.spec.packages) names.insert(slot.version_ref.name.str());
        return names;
      },
      enqueue);
}

// The current revision of a set counts as a user. If it changes, the packages of all revisions are concerned.
void set_changed(const View& view, std::string_view, const api::MachineSet* before, const api::MachineSet* after, const Enqueue& enqueue) {
  names_changed(
      before, after,
      [](const api::MachineSet& s) {
        std::set<std::string> names;
        for (const auto& slot : channel::packages_of(s)) names.insert(slot.version_ref.name.str());
        return names;
      },
      enqueue);
  if (before && after && before->status.current_revision == after->status.current_revision &&
      before->status.update_revision == after->status.update_revision)
    return;
  for (const auto& r : revisions_of(view, *(after ? after : before)))
    for (const auto& name : packages_of(*r)) enqueue({{}, name});
}

void turn_changed(const View&, std::string_view, const api::Cluster* before, const api::Cluster* after, const Enqueue& enqueue) {
  if (!before || !after || channel::has_turn_changed(*before, *after)) names_changed(before, after, packages_of_turn, enqueue);
}

void revision_changed(const View&, std::string_view, const ControllerRevision* before, const ControllerRevision* after,
                      const Enqueue& enqueue) {
  if (before && after) return;  // its data never changes
  for (const auto& name : packages_of(*(after ? after : before))) enqueue({{}, name});
}

// Only packages that a host no longer has are concerned. Its Machine already uses those that it gets.
void assignment_changed(const View&, std::string_view, const api::HostAssignment* before, const api::HostAssignment* after,
                        const Enqueue& enqueue) {
  if (!before) return;
  if (after && before->spec.packages == after->spec.packages) return;
  names_changed(
      before, after,
      [](const api::HostAssignment& a) {
        std::set<std::string> names;
        for (const auto& p : a.spec.packages) names.insert(p.version.name.str());
        return names;
      },
      enqueue);
}

}  // namespace

const reconcile::Kind& PackageLoop::kind() const { return kind_of<api::MachinePackageVersion>; }

std::function<reconcile::Plan()> PackageLoop::observe(const reconcile::Snapshot& given, const Key& key) const {
  const auto version = given.view.get<api::MachinePackageVersion>("", {}, key.name);
  if (!version) return nullptr;
  auto s = snapshot_of(version, std::chrono::floor<std::chrono::seconds>(given.now.wall));
  read(given.view, s);
  return [s = std::move(s)] { return plan(s); };
}

std::vector<reconcile::Source> PackageLoop::sources() const {
  using reconcile::own_kind, reconcile::source;
  return {own_kind<api::MachinePackageVersion>(),
          source<api::Machine>(machine_changed),
          source<api::MachineSet>(set_changed),
          source<ControllerRevision>(revision_changed, {.selector = "labelSelector=endstate.dev%2Fset-uid"}),
          source<api::HostAssignment>(assignment_changed, {.remote = true}),
          source<api::Cluster>(turn_changed),
          channel_source(kind())};
}

}  // namespace endstate::package
