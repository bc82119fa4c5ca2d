#include "controllers/channel/preview/preview.hpp"

#include <algorithm>
#include <map>
#include <memory>

#include "controllers/channel/plan.hpp"
#include "controllers/channel/preview/effects.hpp"

namespace endstate::channel {
namespace {

using std::chrono::seconds;

constexpr int max_rounds = 20'000;
constexpr std::chrono::days never_late{10'000};

Text approvals_text(const api::Wave& wave) {
  if (!wave.approval) return {};
  const bool before = has_gate(wave, api::WaveGate::before), after = has_gate(wave, api::WaveGate::after);
  return std::to_string(count(*wave.approval)) + " of " + wave.approval->group.str() +
         (before && after ? ", before and after"
          : before        ? ", before"
                          : ", after");
}

// Checks that pass cost only their time.
Ref<api::ReleaseChannel> without_gates(const api::ReleaseChannel& given) {
  auto channel = std::make_shared<api::ReleaseChannel>(given);
  for (auto& wave : channel->spec.waves) {
    for (const auto& check : wave.checks) wave.soak = std::max(api::soak(wave), api::interval(check) * (api::count(check) - 1));
    wave.checks.clear();
    wave.approval.reset();
    wave.progress_deadline = never_late;
  }
  return channel;
}

class ChannelPlayer {
 public:
  ChannelPlayer(ChannelSnapshot s, const EstimateWork& estimate)
      : s_(std::move(s)), given_(s_.channel), estimate_(estimate), start_(s_.now) {
    s_.channel = without_gates(*given_);
  }

  ChannelPreview run() {
    ChannelPlan last = plan_in_full(s_, true);
    for (const auto& note : last.subscribers)
      if (note.state == api::SubscriberState::updating || note.state == api::SubscriberState::rolling_back)
        under_way_.push_back({note.name_space, note.name});
    for (int round = 0; round < max_rounds && play(last); ++round) last = plan_in_full(s_, true);
    return result(last);
  }

 private:
  seconds since_start(WallTime time) const { return std::chrono::floor<seconds>(std::max(time, start_) - start_); }

  void begin_work(const reconcile::Key& key) {
    const auto& cluster = **std::ranges::find(s_.clusters, key, [](const auto& c) { return c->metadata.key(); });
    if (turn_of(cluster) == nullptr || turn_of(cluster)->result != api::TurnResult::none) return;
    auto work = estimate_(cluster, sets_in(s_, key), s_.now);
    auto& preview = clusters_[key];
    preview = {.begin = since_start(s_.now), .machines = work.machines, .holds = std::move(work.holds)};
    if (!work.duration) return;
    preview.end = *preview.begin + *work.duration;
    ends_.emplace(s_.now + *work.duration, key);
  }

  // Returns false if nothing more would happen.
  bool play(const ChannelPlan& plan) {
    const bool changes = !plan.plan.actions.empty() || plan.plan.status->changed;
    auto begun = carry_out(plan, s_);
    for (const auto& key : std::exchange(under_way_, {}))
      if (std::ranges::count(begun, key) == 0) begun.push_back(key);
    for (const auto& key : begun) begin_work(key);
    if (changes || !begun.empty()) return true;
    auto next = ends_.empty() ? WallTime::max() : ends_.begin()->first;
    if (plan.plan.again && *plan.plan.again < never_late / 2) next = std::min<WallTime>(next, s_.now + *plan.plan.again);
    if (next == WallTime::max()) return false;
    s_.now = next;
    for (; !ends_.empty() && ends_.begin()->first <= s_.now; ends_.erase(ends_.begin())) reach_turn(ends_.begin()->second, s_);
    return true;
  }

  std::vector<WavePreview> waves_of(const api::ReleaseRecord& record) const {
    std::vector<WavePreview> out;
    const auto time = [&](WallTime t) { return t == WallTime{} ? std::nullopt : std::optional(since_start(t)); };
    for (const auto& wave : given_->spec.waves) {
      auto& preview = out.emplace_back(WavePreview{.name = wave.name, .approvals = record.way_back ? Text() : approvals_text(wave)});
      if (const auto at = std::ranges::find(record.waves, wave.name, &api::WaveRecord::name); at != record.waves.end())
        preview.begin = time(at->start_time), preview.end = time(at->end_time);
    }
    return out;
  }

  ChannelPreview result(const ChannelPlan& last) {
    const auto& record = last.status.history.back();
    ChannelPreview out{.channel = s_.name,
                       .release = given_->spec.release.id,
                       .way_back = record.way_back.value_or(false),
                       .completes = record.result == api::ChannelResult::complete,
                       .duration = since_start(record.end_time != WallTime{} ? record.end_time : s_.now),
                       .waves = waves_of(record)};
    if (!out.completes) out.why = reconcile::find_condition(last.status.conditions, api::condition::ready)->message;
    for (const auto& note : last.subscribers) {
      auto& preview = out.clusters.emplace_back(std::move(clusters_[{note.name_space, note.name}]));
      preview.name_space = note.name_space, preview.name = note.name, preview.wave = note.wave;
      if (!preview.begin && note.state == api::SubscriberState::up_to_date) preview.end = seconds(0);
      if (!preview.begin && !note.message.empty()) preview.holds.push_back(note.message);
    }
    std::ranges::stable_sort(out.clusters, {}, [](const ClusterPreview& c) { return c.begin.value_or(seconds::max()); });
    return out;
  }

  ChannelSnapshot s_;
  const Ref<api::ReleaseChannel> given_;
  const EstimateWork& estimate_;
  const WallTime start_;
  std::vector<reconcile::Key> under_way_;  // turns that began before the preview
  std::multimap<WallTime, reconcile::Key> ends_;
  std::map<reconcile::Key, ClusterPreview> clusters_;
};

}  // namespace

ChannelPreview preview_channel(ChannelSnapshot snapshot, const EstimateWork& estimate) {
  return ChannelPlayer(std::move(snapshot), estimate).run();
}

}  // namespace endstate::channel
