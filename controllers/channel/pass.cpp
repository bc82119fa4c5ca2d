#include "controllers/channel/pass.hpp"

#include <algorithm>

namespace endstate::channel {

using api::ChannelResult, api::TurnResult;

bool is_to_be_taken_back(const api::ChannelTurn& turn, const api::ReleaseRecord& failed) {
  if (failed.undone.value_or(false)) return true;
  if (!failed.action || failed.action == api::ChannelFailureAction::pause) return false;
  return failed.action == api::ChannelFailureAction::rollback_all || turn.wave == failed.failed_wave || turn.result == TurnResult::failed;
}

const api::WaveRecord* ChannelPass::record_of(const api::Wave& wave) const {
  const auto& all = status.history.back().waves;
  const auto at = std::ranges::find(all, wave.name, &api::WaveRecord::name);
  return at == all.end() ? nullptr : &*at;
}

bool ChannelPass::has_ended(const api::Wave& wave) const {
  const auto* own = record_of(wave);
  return status.history.back().result == ChannelResult::complete || (own != nullptr && own->end_time != WallTime{});
}

bool ChannelPass::has_failed_now(const Subscriber& c) const {
  return c.has(release()) && c.turn()->result == TurnResult::failed && c.turn()->start_time >= status.history.back().start_time;
}

bool ChannelPass::has_completed(const Subscriber& c) const {
  if (!c.has(release()) || c.turn()->result != TurnResult::complete) return false;
  const bool has_soaked_here = c.turn()->wave == c.wave->name && c.turn()->end_time >= status.history.back().start_time;
  return has_soaked_here || !is_on_trial() || has_ended(*c.wave);
}

bool ChannelPass::keeps_failed_release(const Subscriber& c) const {
  const auto& record = status.history.back();
  const auto* turn = c.turn();
  if (turn == nullptr || !has_failed(record) || record.action == api::ChannelFailureAction::pause) return false;
  if (turn->rollback.value_or(false))
    return turn->result != TurnResult::complete || turn->control_plane == api::ControlPlaneOrder::stays || !c.run.behind.empty();
  if (!c.has(release()) || same_versions(turn->previous, turn->release)) return false;
  return is_to_be_taken_back(*turn, record);
}

std::string ChannelPass::ahead_of(const Subscriber& c, const api::ReleaseContent& offered) const {
  if (c.turn() != nullptr) return {};
  const auto running = running_in(c);
  const auto* own = last_record_of(status.history, running);
  return own != nullptr && is_condemned(*own) ? std::string() : versions.ahead_of(running, offered);
}

}  // namespace endstate::channel
