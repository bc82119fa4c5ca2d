#include "controllers/channel/record.hpp"

#include "reconcile/json/encode.hpp"

namespace endstate::channel {

void recall_decisions(const ChannelSnapshot& s, ReleaseHistory& history) {
  if (!s.record || s.record->history.empty()) return;
  const auto age = [](const ReleaseHistory& h) { return std::pair(h.back().start_time, h.back().result != api::ChannelResult::none); };
  const auto& recorded = s.record->history;
  const bool is_older =
      !history.empty() && age(history) < age(recorded) &&
      (history.back().start_time < recorded.back().start_time || same_versions(history.back().release, recorded.back().release));
  if (history.empty() || is_older) history = recorded;
}

std::optional<reconcile::Action> record_decisions(const ChannelSnapshot& s, const ReleaseHistory& history) {
  if (!s.record) return std::nullopt;
  // Waves and approvals change all the time, and after a loss it is safe to ask for them again.
  api::ReleaseChannelStatus decided{.history = history};
  for (auto& release : decided.history) {
    release.waves.clear();
    std::erase_if(release.approvals, [](const auto& a) { return a.decision != api::ApprovalDecision::reject; });
  }
  const Text text(reconcile::encode(decided));
  constexpr auto why = "keep the channel's decisions apart from its status";
  if (const auto& stored = s.record->object) {
    if (text == stored->metadata.annotations.get(decisions_key)) return std::nullopt;
    return reconcile::write::annotate(reconcile::kind_of<reconcile::ControllerRevision>, stored->metadata, decisions_key, text, why);
  }
  reconcile::ControllerRevision object;
  object.metadata.name = std::string(record_prefix) + s.name.str();
  object.metadata.name_space = api::system_namespace;
  object.metadata.labels.set(api::label::set_uid, "none");  // endstate watches only ControllerRevisions with this label
  object.metadata.annotations.set(decisions_key, text);
  object.data.raw = "{}";
  object.revision = 1;
  return reconcile::write::create(object, why);
}

}  // namespace endstate::channel
