// What a wave must have tried before the release goes on: it isn't enough that nothing has failed in it.
#include <algorithm>

#include "controllers/channel/pass.hpp"
#include "controllers/model/addons.hpp"

namespace endstate::channel {
namespace {

// The control plane, the class, the number for kubeadm's nodes, one slot or one add-on of the release.
struct ReleasePart {
  const api::PackageSlot* slot = nullptr;  // null: one of the first three
  bool is_new = true;                      // the last complete release has another version in it, or there is none
  bool is_addon = false, is_class = false, is_number = false;

  bool is_followed_by(const api::MachineSet& set) const {
    return std::ranges::any_of(set.spec.template_.spec.packages,
                               [&](const auto& own) { return is_from_channel(own) && own.name == slot->name; });
  }
  std::string name_in(const api::ReleaseContent& release) const {
    if (is_number) return release.kubernetes_version.str() + " on nodes of kubeadm";
    return (slot != nullptr ? slot->version_ref.name : is_class ? release.cluster_class : release.control_plane).str();
  }
  bool would_change(const Subscriber& c, const api::ReleaseContent& release) const {
    if (is_class) return would_change_class(*c.cluster, release);
    if (is_number) return would_change_number(c, release);
    if (is_addon) return addons::follows_channel(*c.cluster, slot->name) && !addons::has_addon(*c.cluster, *slot);
    if (slot == nullptr) {
      const auto& has = c.cluster->status.control_plane.package_version;
      return follows(*c.cluster) && !has.empty() && !(has == release.control_plane);
    }
    return std::ranges::any_of(c.sets, [&](const api::MachineSet* set) {
      const auto has = set->status.channel ? api::version_in(set->status.channel->current_packages, slot->name) : Text();
      return is_followed_by(*set) && set->status.replicas > 0 && !has.empty() && !(has == slot->version_ref.name);
    });
  }
};

class WaveEvidence {
 public:
  explicit WaveEvidence(const ChannelPass& p) : p_(p), before_(way_back_from(p.status.history, p.release())) {
    const auto& release = p.release();
    const api::ReleaseContent none;
    const auto& had = before_ != nullptr ? before_->release : none;
    if (!release.control_plane.empty()) parts_.push_back({nullptr, !(had.control_plane == release.control_plane)});
    for (const auto& slot : release.packages) parts_.push_back({&slot, std::ranges::count(had.packages, slot) == 0});
    for (const auto& slot : release.addons) parts_.push_back({&slot, std::ranges::count(had.addons, slot) == 0, true});
    if (!release.cluster_class.empty()) parts_.push_back({nullptr, !(had.cluster_class == release.cluster_class), false, true});
    if (!release.kubernetes_version.empty())
      parts_.push_back({.is_new = !(had.kubernetes_version == release.kubernetes_version), .is_number = true});
    const auto is_news = [&](const ReleasePart& part) { return part.is_new && is_followed(part); };
    if (std::ranges::any_of(parts_, is_news)) std::erase_if(parts_, [](const ReleasePart& part) { return !part.is_new; });
  }

  // The wave has tried something that is new. And all that is new for a later wave has been tried, in it or before.
  std::string untried_in(const WaveState& wave) const {
    if (std::ranges::none_of(parts_, [&](const ReleasePart& part) { return is_tried(part, wave); })) return "the release";
    const auto next = p_.waves.begin() + (&wave - p_.waves.data()) + 1;
    for (const auto& part : parts_) {
      const auto needs_it = [&](const WaveState& later) {
        return std::ranges::any_of(later.clusters, [&](const auto* c) { return part.would_change(*c, p_.release()); });
      };
      if (part.is_new && std::any_of(next, p_.waves.end(), needs_it) &&
          std::none_of(p_.waves.begin(), next, [&](const WaveState& earlier) { return is_tried(part, earlier); }))
        return part.name_in(p_.release());
    }
    return {};
  }

 private:
  bool is_followed(const ReleasePart& part) const {
    return std::ranges::any_of(p_.subscribers, [&](const Subscriber& c) {
      if (part.is_class) return c.wave != nullptr && takes_class(*c.cluster);
      if (part.is_number) return c.wave != nullptr && takes_number(*c.cluster, c.sets);
      if (c.wave == nullptr || part.slot == nullptr) return c.wave != nullptr && follows(*c.cluster);
      if (part.is_addon) return addons::follows_channel(*c.cluster, part.slot->name);
      return std::ranges::any_of(c.sets, [&](const auto* set) { return part.is_followed_by(*set); });
    });
  }

  bool is_tried(const ReleasePart& part, const WaveState& wave) const {
    return std::ranges::any_of(wave.clusters, [&](const Subscriber* c) {
      if (!p_.has_completed(*c)) return false;
      if (part.is_class) return takes_class(*c->cluster);
      if (part.is_number)
        return takes_number(*c->cluster, c->sets) &&
               std::ranges::any_of(c->sets, [](const auto* set) { return is_witness_of_number(*set); });
      if (part.is_addon) return is_witness(*c->cluster, *part.slot);
      if (part.slot == nullptr) return is_witness(*c->cluster, before_ != nullptr);
      return std::ranges::any_of(c->sets, [&](const auto* set) { return part.is_followed_by(*set) && is_witness(*set); });
    });
  }

  const ChannelPass& p_;
  const api::ReleaseRecord* before_;
  std::vector<ReleasePart> parts_;
};

}  // namespace

std::string untried_in(const ChannelPass& p, const WaveState& wave) { return WaveEvidence(p).untried_in(wave); }

}  // namespace endstate::channel
