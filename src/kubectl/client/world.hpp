// Reads the input of a preview, as far as the user has the right to read it.
#pragma once
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "apis/v1alpha1/addon_version.hpp"
#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "apis/v1alpha1/release_channel.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "controllers/machine_set/preview/preview.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

// Objects in the user's files, as they would be stored. They replace the objects on the server. It has every kind that a preview reads:
// objects that are applied together also influence each other.
struct Overrides {
  template <class... T>
  using Lists = std::tuple<std::vector<Ref<T>>...>;
  Lists<v1alpha1::ChangeBudget, v1alpha1::MachinePackageVersion, v1alpha1::Cluster, v1alpha1::MetricSource, v1alpha1::MachineSet,
        v1alpha1::Machine, v1alpha1::Host, v1alpha1::RepairPolicy, v1alpha1::ReleaseChannel, v1alpha1::ClusterPackageVersion,
        v1alpha1::AddonVersion, v1alpha1::ClusterClass>
      lists{};

  template <class T>
  const std::vector<Ref<T>>& of() const {
    return std::get<std::vector<Ref<T>>>(lists);
  }
  // Puts those of the namespace ("": of all) into the list, in the place of the objects with the same key. The list is sorted by key.
  template <class T>
  void put_into(std::vector<Ref<T>>& all, std::string_view name_space = {}) const {
    for (const auto& o : of<T>()) {
      if (!name_space.empty() && !(o->metadata.name_space == name_space)) continue;
      std::erase_if(all, [&](const Ref<T>& other) { return other->metadata.key() == o->metadata.key(); });
      all.push_back(o);
    }
    std::sort(all.begin(), all.end(), [](const Ref<T>& a, const Ref<T>& b) { return a->metadata.key() < b->metadata.key(); });
  }
};

class World {
 public:
  World(Client& client, Overrides overrides) : client_(client), overrides_(std::move(overrides)) {}

  // Returns an error only if not even the machines can be read.
  Result<machine_set::PreviewInput> input(Ref<v1alpha1::MachineSet> set, bool exists);
  // From now on, previews see this Cluster in the place of the one with its name.
  void assume(const Ref<v1alpha1::Cluster>& cluster);
  // What could not be read, and how that affects the preview; without duplicates.
  const std::vector<std::string>& notes() const { return notes_; }

  Result<std::vector<Ref<v1alpha1::Machine>>> machines(const std::string& name_space);
  Result<std::vector<Ref<reconcile::ControllerRevision>>> revisions(const v1alpha1::MachineSet& set);
  // Returns the budgets that select the cluster, by name.
  std::vector<Ref<v1alpha1::ChangeBudget>> budgets(const v1alpha1::Cluster& cluster);
  // What the guard has recorded for the cluster. If `counted` is true, some budget needs that record.
  struct Ledger {
    std::optional<v1alpha1::GuardLedgerStatus> status{};  // nullopt: there is none, or it can't be read
    bool trusted = true;                                  // false: it is missing, so the guard counts all windows as full
    std::string unread{};                                 // why it can't be read
  };
  Ledger ledger(const v1alpha1::Cluster& cluster, bool counted, reconcile::WallTime now);

 private:
  // Lists objects of a kind. If that fails, adds a note and returns nullopt.
  template <class T>
  std::optional<std::vector<Ref<T>>> may_list(std::string_view name_space, std::string_view what, std::string_view missing,
                                              std::string* why = nullptr);
  // Records that these pre-flight checks can't be evaluated here.
  static void cannot(machine_set::PreviewInput& in, std::initializer_list<v1alpha1::PreflightCheck> checks, const std::string& why);
  void read_cluster(machine_set::PreviewInput& in);
  void add_orphan_revisions(machine_set::PreviewInput& in);
  void read_channel(machine_set::PreviewInput& in);
  void read_packages(machine_set::PreviewInput& in);
  void expect_control_plane(machine_set::PreviewInput& in);
  void read_hosts(machine_set::PreviewInput& in);
  void note(std::string text);
  Result<Ref<v1alpha1::Cluster>> cluster(const v1alpha1::MachineSet& set);  // null if there is none
  void look_at_sources(const v1alpha1::MachineSet& set);

  Client& client_;
  Overrides overrides_;
  std::vector<std::string> notes_;
  std::string why_no_budgets_, why_no_packages_;                         // the reason if they could not be read
  std::map<std::string, std::vector<Ref<v1alpha1::Machine>>> machines_;  // by namespace
  std::map<std::string, std::vector<Ref<v1alpha1::Host>>> hosts_;
  std::optional<std::optional<std::vector<Ref<v1alpha1::ChangeBudget>>>> budgets_;
  std::optional<std::optional<std::vector<Ref<v1alpha1::MachinePackageVersion>>>> packages_;
};

// Converts revisions to the form in the machine set loop's snapshot.
std::vector<machine_set::Revision> plan_revisions_of(const v1alpha1::MachineSet& set,
                                                     const std::vector<Ref<reconcile::ControllerRevision>>& objects);

}  // namespace endstate::kubectl
