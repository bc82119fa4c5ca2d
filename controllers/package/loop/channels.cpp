#include "controllers/package/loop/channels.hpp"

#include <set>

#include "apis/v1alpha1/addon_version.hpp"
#include "controllers/model/history.hpp"

namespace endstate::package {
namespace {

std::set<Text> versions_used_by(const api::ReleaseChannel* c, const reconcile::Kind& kind) {
  std::set<Text> names;
  if (c == nullptr) return names;
  const auto add = [&](const api::ReleaseContent& content) {
    if (&kind == &reconcile::kind_of<api::MachinePackageVersion>)
      for (const auto& slot : content.packages) names.insert(slot.version_ref.name);
    else if (&kind == &reconcile::kind_of<api::AddonVersion>)
      for (const auto& slot : content.addons) names.insert(slot.version_ref.name);
    else if (!content.control_plane.empty())
      names.insert(content.control_plane);
  };
  const auto present = channel::content_of(c->spec.release);
  add(present);
  if (const auto* before = channel::way_back_from(c->status.history, present)) add(before->release);
  return names;
}

}  // namespace

void add_channels(const reconcile::View& view, PackageSnapshot& s) {
  for (const auto& c : view.list<api::ReleaseChannel>("")) {
    if (!versions_used_by(c.get(), *s.kind).contains(s.metadata->name)) continue;
    ++s.users;
    if (s.first_users.size() < max_users) s.first_users.push_back({.kind = "ReleaseChannel", .name_space = {}, .name = c->metadata.name});
  }
}

reconcile::Source channel_source(const reconcile::Kind& kind) {
  return reconcile::source<api::ReleaseChannel>([&kind](const reconcile::View&, std::string_view, const api::ReleaseChannel* before,
                                                        const api::ReleaseChannel* after, const reconcile::Enqueue& enqueue) {
    const auto old_names = versions_used_by(before, kind), new_names = versions_used_by(after, kind);
    if (old_names == new_names) return;
    for (const auto* names : {&old_names, &new_names})
      for (const auto& name : *names) enqueue({{}, name});
  });
}

}  // namespace endstate::package
