#include "controllers/observe/changes.hpp"

#include <algorithm>
#include <span>

#include "reconcile/json/encode.hpp"

namespace endstate::observe {
namespace {

namespace api = v1alpha1;
using reconcile::WallTime;

struct ChangeLine {
  reconcile::Text id, type, name_space, name, event;
  WallTime time{};
  reconcile::Json record;
};
consteval auto describe(const ChangeLine*) {
  using S = ChangeLine;
  return api::object(
      "A line of the change log.", api::field<&S::time>("time", "When it happened."),
      api::field<&S::type>("type", "Release, Turn, Rollout or ControlPlane."), api::field<&S::name_space>("namespace", "Of the object."),
      api::field<&S::name>("name", "Of the ReleaseChannel, Cluster or MachineSet."),
      api::field<&S::event>("event", "Started, Progressed, or the result."),
      api::field<&S::id>("id", "The same if the line is written again."), api::field<&S::record>("record", "As the status has it."));
}

// Says whether two records of one change differ enough for a line. That of a release also has its waves and approvals.
template <class Record>
bool is_news(const Record& before, const Record& now) {
  if constexpr (std::is_same_v<Record, api::ReleaseRecord>) return before != now;
  if constexpr (std::is_same_v<Record, api::ChannelTurn>)
    if (before.release != now.release) return true;
  return before.result != now.result;
}

template <class Record>
WallTime last_time_of(const Record& record) {
  auto time = std::max(record.start_time, record.end_time);
  if constexpr (std::is_same_v<Record, api::ReleaseRecord>)
    for (const auto& wave : record.waves) time = std::max({time, wave.start_time, wave.end_time, wave.approved_before});
  return time;
}

template <class Record>
void add_lines(std::string_view type, const reconcile::ObjectMeta& meta, std::span<const Record> before, std::span<const Record> after,
               WallTime since, std::vector<std::string>& out) {
  for (const auto& record : after) {
    const auto is_written = [&](const Record& old) { return old.start_time == record.start_time && !is_news(old, record); };
    const auto time = last_time_of(record);
    if (time < since || time == WallTime{} || std::ranges::any_of(before, is_written)) continue;
    const auto result = reconcile::name_of(record.result);
    const auto event = !result.empty() ? result : time == record.start_time ? "Started" : "Progressed";
    const auto text = reconcile::encode(record);
    const auto what = std::is_same_v<Record, api::ChangeRecord> ? reconcile::format_rfc3339(record.start_time) + std::string(event) : text;
    out.push_back(reconcile::encode(
        ChangeLine{reconcile::hash_of(meta.uid.str() + std::string(type) + what), type, meta.name_space, meta.name, event, time, {text}}));
  }
}

template <class T>
std::vector<std::string> history_lines(std::string_view type, const T* before, const T& after, WallTime since) {
  using Records = std::span<const typename decltype(after.status.history)::value_type>;
  std::vector<std::string> out;
  add_lines(type, after.metadata, before != nullptr ? Records(before->status.history) : Records(), Records(after.status.history),
            before != nullptr ? WallTime{} : since, out);
  return out;
}

std::span<const api::ChannelTurn> turn_in(const api::Cluster* c) {
  return c != nullptr && c->status.channel ? std::span(&*c->status.channel, 1) : std::span<const api::ChannelTurn>();
}

}  // namespace

std::vector<std::string> change_lines(const api::ReleaseChannel* before, const api::ReleaseChannel& after, WallTime since) {
  return history_lines("Release", before, after, since);
}

std::vector<std::string> change_lines(const api::MachineSet* before, const api::MachineSet& after, WallTime since) {
  return history_lines("Rollout", before, after, since);
}

std::vector<std::string> change_lines(const api::Cluster* before, const api::Cluster& after, WallTime since) {
  auto out = history_lines("ControlPlane", before, after, since);
  add_lines("Turn", after.metadata, turn_in(before), turn_in(&after), before != nullptr ? WallTime{} : since, out);
  return out;
}

}  // namespace endstate::observe
