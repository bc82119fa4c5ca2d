#include "controllers/observe/channel_metrics.hpp"

#include "controllers/model/turn.hpp"
#include "controllers/observe/family.hpp"

namespace endstate::observe {
namespace {

namespace api = v1alpha1;

struct ChannelFamilies {
  Family phase{"channel_phase", "1 for the phase of each ReleaseChannel, 0 for the others.", {"channel", "phase"}};
  Family info{"channel_release_info",
              "1: the release of a ReleaseChannel, the wave that it has come to, and the reason of Ready.",
              {"channel", "release", "wave", "reason"}};
  Family start{"channel_release_start_timestamp_seconds", "When the present release began.", {"channel"}};
  Family stalled{"channel_stalled", "1 while a ReleaseChannel needs a person, by the reason.", {"channel", "reason"}};
  Family approvals{"channel_approvals_missing", "Approvals that the present wave still waits for.", {"channel", "wave", "gate"}};
  Family waves{"channel_clusters", "The Clusters of each wave, by their state in the present release.", {"channel", "wave", "state"}};
  Family turns{"cluster_release_info",
               "1: the release that a Cluster's channel has given it last, and the result of that update.",
               {"namespace", "cluster", "channel", "release", "result"}};
  Family refused{"cluster_unsubscribed",
                 "1 for a Cluster with a channelRef whose condition Subscribed is False.",
                 {"namespace", "cluster", "channel", "reason"}};
};

void count_wave(const api::ReleaseChannel& c, const api::WaveStatus& wave, ChannelFamilies& out) {
  const auto& name = c.metadata.name;
  const auto waiting = std::max<std::int64_t>(0, wave.clusters - wave.updating - wave.soaking - wave.updated - wave.failed - wave.skipped);
  const std::pair<std::string_view, std::int64_t> counts[] = {{"Waiting", waiting},      {"Updating", wave.updating},
                                                              {"Soaking", wave.soaking}, {"UpToDate", wave.updated},
                                                              {"Failed", wave.failed},   {"Skipped", wave.skipped}};
  for (const auto& [state, count] : counts) out.waves.add({name, wave.name, state}, static_cast<double>(count));
  if (wave.phase != api::WavePhase::waiting_for_approval || !wave.gate) return;
  for (const auto& spec : c.spec.waves)
    if (spec.name == wave.name && spec.approval)
      out.approvals.add({name, wave.name, reconcile::name_of(*wave.gate)},
                        static_cast<double>(count(*spec.approval) - std::ssize(wave.approved_by)));
}

void count_channel(const api::ReleaseChannel& c, ChannelFamilies& out) {
  const auto& name = c.metadata.name;
  const auto* ready = reconcile::find_condition(c.status.conditions, api::condition::ready);
  if (c.status.history.empty() || ready == nullptr) return;
  for (const auto phase : all_names<api::ChannelPhase>.subspan(1))
    out.phase.add({name, phase}, phase == reconcile::name_of(c.status.phase) ? 1 : 0);
  out.info.add({name, c.status.history.back().release.id, c.status.wave, ready->reason}, 1);
  out.start.add({name}, seconds(c.status.history.back().start_time));
  if (reconcile::is_true(c.status.conditions, api::condition::stalled)) out.stalled.add({name, ready->reason}, 1);
  for (const auto& wave : c.status.waves) count_wave(c, wave, out);
}

void count_subscriber(const api::Cluster& c, ChannelFamilies& out) {
  const auto& meta = c.metadata;
  if (const auto* turn = channel::turn_of(c)) {
    const auto result = turn->result == api::TurnResult::none ? "InProgress" : reconcile::name_of(turn->result);
    out.turns.add({meta.name_space, meta.name, turn->name, turn->release.id, result}, 1);
  }
  if (c.spec.channel_ref && reconcile::is_false(c.status.conditions, api::condition::subscribed))
    out.refused.add({meta.name_space, meta.name, c.spec.channel_ref->name,
                     reconcile::find_condition(c.status.conditions, api::condition::subscribed)->reason},
                    1);
}

}  // namespace

std::vector<reconcile::GaugeFamily> channel_metrics(const FleetRecords& records) {
  ChannelFamilies all;
  for (const auto& c : records.channels) count_channel(*c, all);
  for (const auto& c : records.clusters) count_subscriber(*c, all);
  std::vector<reconcile::GaugeFamily> out;
  for (auto* f : {&all.phase, &all.info, &all.start, &all.stalled, &all.approvals, &all.waves, &all.turns, &all.refused})
    out.push_back(std::move(f->out));
  return out;
}

}  // namespace endstate::observe
