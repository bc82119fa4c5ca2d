#include "controllers/channel/number.hpp"

#include "apis/v1alpha1/reasons/cluster.hpp"
#include "controllers/model/history.hpp"

namespace endstate::channel {
namespace {

FoundVersion version_of_number(const ChannelSnapshot& s, const std::string& number) {
  const auto& history = s.channel->status.history;
  std::vector<api::Release> before;
  before.reserve(history.size());
  for (const auto& record : history) before.push_back({.package_version = record.release.control_plane});
  const auto* good = last_complete(history);
  const auto* running = good != nullptr ? stored_version(s.control_planes, good->release.control_plane) : nullptr;
  return find_version(s.control_planes, number, running, before);
}

}  // namespace

std::string unresolved_number(const api::ReleaseChannel& channel) {
  const auto& number = channel.spec.release.kubernetes_version;
  const auto& found = channel.status.resolved;
  return found && found->kubernetes_version == number && !found->control_plane.empty() ? "" : number.str();
}

std::string lacking_number(const ChannelSnapshot& s) {
  auto number = unresolved_number(*s.channel);
  if (number.empty()) return {};
  const auto found = version_of_number(s, number);
  return found.version == nullptr && found.doubt.empty() ? number : "";
}

FoundRelease resolve_number(const ChannelSnapshot& s, reconcile::Plan& plan) {
  const auto number = unresolved_number(*s.channel);
  const auto found = version_of_number(s, number);
  const auto refuse = [](const std::string& why) { return FoundRelease{.problem = {{api::reason::version_not_found, why}}}; };
  if (!found.doubt.empty()) return refuse(found.doubt + ": name the one that you want in controlPlane, in the place of kubernetesVersion");
  if (found.version == nullptr) {
    const auto why = package::plan_adding(number, s.adding, plan);
    return why.empty() ? FoundRelease() : refuse(why);
  }
  auto packages = worker_packages_of(*found.version, s.packages);
  if (!packages.missing.empty()) return refuse("there is no MachinePackageVersion " + packages.missing + ", which belongs to " + number);
  return {.release = {{number, found.version->metadata.name, std::move(packages.slots)}}};
}

}  // namespace endstate::channel
