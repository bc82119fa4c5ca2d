// Says which objects of a cluster change when an add-on gets another AddonVersion or other values, for `diff` and `addon`.
#pragma once
#include "src/kubectl/client/world.hpp"

namespace endstate::kubectl {

struct AddonChange {
  reconcile::Text subject, addon, from, to;
  std::vector<reconcile::Text> objects{};
};
consteval auto describe(const AddonChange*) {
  using S = AddonChange;
  using reconcile::field;
  return reconcile::object("An add-on that would get another version.", field<&S::subject>("subject", "The Cluster or the ReleaseChannel."),
                           field<&S::addon>("addon", "Its name."), field<&S::from>("from", "Its AddonVersion; absent: it is new."),
                           field<&S::to>("to", "Its next one; absent: it is removed."),
                           field<&S::objects>("objects", "A line for each object or field that changes."));
}

Result<std::string> chart_values_in_secret(Client& client, const std::string& name_space, const std::string& name);
// Returns the objects that the cluster would lose with these settings, as far as that can be told without it.
std::vector<std::string> deleted_objects(Client& client, const v1alpha1::Cluster& cluster, const v1alpha1::ClusterAddon& next,
                                         std::vector<std::string>& notes);
// Compares the Clusters and the ReleaseChannels in the files with those that are stored.
std::vector<AddonChange> addon_changes(Client& client, const Overrides& files, std::vector<std::string>& notes);
std::string addon_change_text(const AddonChange& change, bool all);

}  // namespace endstate::kubectl
