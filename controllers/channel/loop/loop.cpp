#include "controllers/channel/loop/loop.hpp"

#include <openssl/sha.h>

#include <array>

#include "controllers/channel/number.hpp"
#include "controllers/channel/plan.hpp"
#include "controllers/channel/record.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/common/marks.hpp"
#include "controllers/package/loop/adding.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::channel {
namespace {

using reconcile::Enqueue, reconcile::Key, reconcile::View;

constexpr reconcile::Index approvals_by_channel =
    reconcile::index<api::Approval>("channel", [](const api::Approval& a, auto& emit) { emit(a.spec.channel.name.view()); });

// SHA-256, because with the short hash of names an author could find a second release that the approvals of the first one fit.
Text release_hash_of(const api::ReleaseChannelSpec& spec) {
  const auto text = approved_text(spec);
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
  constexpr std::string_view digits = "0123456789abcdef";
  std::string hex;
  for (const auto byte : digest) hex.append({digits[byte / 16U], digits[byte % 16U]});
  return hex;
}

void enqueue_channels_of(const api::Cluster* cluster, const Enqueue& enqueue) {
  if (cluster != nullptr) clusters_by_channel.values(cluster, [&](std::string_view name) { enqueue({{}, name}); });
}

void cluster_changed(const View&, std::string_view, const api::Cluster* before, const api::Cluster* after, const Enqueue& enqueue) {
  enqueue_channels_of(before, enqueue);
  enqueue_channels_of(after, enqueue);
}

void set_changed(const View& view, std::string_view, const api::MachineSet* before, const api::MachineSet* after, const Enqueue& enqueue) {
  const auto& set = *(after != nullptr ? after : before);
  enqueue_channels_of(view.get<api::Cluster>("", set.metadata.name_space, set.spec.cluster_name).get(), enqueue);
}

void approval_changed(const View&, std::string_view, const api::Approval* before, const api::Approval* after, const Enqueue& enqueue) {
  enqueue({{}, (after != nullptr ? after : before)->spec.channel.name});
}

// Not for a record without a channel, which would be deleted: a restore may bring the record first.
void record_changed(const View& view, std::string_view, const reconcile::ControllerRevision* before,
                    const reconcile::ControllerRevision* after, const Enqueue& enqueue) {
  const auto& meta = (after != nullptr ? after : before)->metadata;
  if (!(meta.name_space == api::system_namespace) || !meta.name.view().starts_with(record_prefix)) return;
  if (const auto channel = view.get<api::ReleaseChannel>("", {}, meta.name.view().substr(record_prefix.size())))
    enqueue(channel->metadata.key());
}

// One that was edited so that it can't be read is written anew.
void read_record(ChannelRecord& record) {
  reconcile::Pool pool;
  if (!record.object) return;
  if (auto read = reconcile::decode<api::ReleaseChannelStatus>(record.object->metadata.annotations.get(decisions_key), pool))
    record.history = std::move(read->history);
}

// For kinds of which a channel needs to know only whether an object exists. There are few channels.
template <class T>
void came_or_went(const View& view, std::string_view, const T* before, const T* after, const Enqueue& enqueue) {
  if (before != nullptr && after != nullptr) return;
  for (const auto& channel : view.list<api::ReleaseChannel>("")) enqueue(channel->metadata.key());
}

}  // namespace

const reconcile::Kind& ChannelLoop::kind() const { return reconcile::kind_of<api::ReleaseChannel>; }

std::function<reconcile::Plan()> ChannelLoop::observe(const reconcile::Snapshot& given, const Key& key) const {
  const auto& view = given.view;
  ChannelSnapshot s{.name = key.name,
                    .channel = view.get<api::ReleaseChannel>("", {}, key.name),
                    .clusters = view.by_index<api::Cluster>("", clusters_by_channel, key.name),
                    .approvals = view.by_index<api::Approval>("", approvals_by_channel, key.name)};
  s.record = {view.get<reconcile::ControllerRevision>("", api::system_namespace, std::string(record_prefix) + key.name.str()), {}};
  if (!s.channel && s.clusters.empty() && s.approvals.empty() && !s.record->object) return nullptr;
  s.sets = view.list<api::MachineSet>("");
  s.packages = view.list<api::MachinePackageVersion>("");
  s.control_planes = view.list<api::ClusterPackageVersion>("");
  s.addons = view.list<api::AddonVersion>("");
  s.classes = view.list<api::ClusterClass>("");
  if (s.channel) s.adding = package::observe_adding(given, catalog_, lacking_number(s));
  s.metric_sources = view.list<api::MetricSource>("");
  s.facts = given.memory.facts;
  s.fresh =
      is_fresh<api::ReleaseChannel, api::Approval, api::Cluster, api::MachineSet, api::MachinePackageVersion, api::ClusterPackageVersion,
               api::AddonVersion, api::ClusterClass, api::MetricSource, reconcile::ControllerRevision>(view);
  s.caught_up = given.memory.done.contains(caught_up);
  s.now = std::chrono::floor<std::chrono::seconds>(given.now.wall);
  const auto sight = view.sight("");
  s.seen_since = sight.seen ? std::min(s.now, reconcile::WallTime(std::chrono::floor<std::chrono::seconds>(sight.since))) : s.now;
  return [s = std::move(s)]() mutable {
    if (s.channel) s.release_hash = release_hash_of(s.channel->spec);
    read_record(*s.record);
    return plan(s);
  };
}

std::vector<reconcile::Source> ChannelLoop::sources() const {
  using reconcile::source;
  return {reconcile::own_kind<api::ReleaseChannel>(),
          source<api::Cluster>(cluster_changed),
          source<api::MachineSet>(set_changed),
          source<api::Approval>(approval_changed),
          source<reconcile::ControllerRevision>(record_changed, {.selector = "labelSelector=endstate.dev%2Fset-uid"}),
          source<api::MachinePackageVersion>(came_or_went<api::MachinePackageVersion>),
          source<api::ClusterPackageVersion>(came_or_went<api::ClusterPackageVersion>),
          source<api::AddonVersion>(came_or_went<api::AddonVersion>),
          source<api::ClusterClass>(came_or_went<api::ClusterClass>),
          reconcile::watched<api::Host>(),
          source<api::MetricSource>(came_or_went<api::MetricSource>)};
}

}  // namespace endstate::channel
