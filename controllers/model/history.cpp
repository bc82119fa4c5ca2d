#include "controllers/model/history.hpp"

#include <algorithm>

namespace endstate::channel {
namespace {

using v1alpha1::ChannelResult, v1alpha1::ReleaseContent, v1alpha1::ReleaseRecord;

template <class Matches>
const ReleaseRecord* newest_record(const ReleaseHistory& history, const Matches& matches) {
  const auto at = std::find_if(history.rbegin(), history.rend(), matches);
  return at == history.rend() ? nullptr : &*at;
}

bool is_good(const ReleaseRecord& r) { return r.result == ChannelResult::complete && !r.undone.value_or(false); }

ReleaseRecord new_record(const ReleaseHistory& history, const v1alpha1::ChannelRelease& release, reconcile::WallTime now) {
  ReleaseRecord out{.release = content_of(release), .author = release.author, .attempt = attempt(release), .start_time = now};
  const auto* before = last_record_of(history, out.release);
  if (last_completion_of(history, out.release) != nullptr) {
    out.way_back = true;
  } else if (before != nullptr && is_condemned(*before) && out.attempt <= before->attempt) {
    out.attempt = before->attempt;
    out.result = ChannelResult::failed;
    out.end_time = now;
    out.undone = before->undone;
    out.message = std::string("the same versions ") + (before->failed_wave.empty() ? "were rolled back" : "have failed") +
                  " before, as release " + before->release.id.str();
    out.failed_wave = before->failed_wave;
    out.action = before->action;
  }
  return out;
}

// A way back undoes all that came since its versions were last complete. Format 3 has stored ways back without these marks.
void mark_undone(ReleaseHistory& history) {
  for (std::size_t back = 1; back < history.size(); ++back) {
    auto& record = history[back];
    if (!record.way_back.value_or(false) || !record.undoes.empty()) continue;
    const auto is_other = [&](std::size_t at) { return !same_versions(history[at].release, record.release); };
    record.undoes = is_other(back - 1) ? history[back - 1].release.id : history[back - 1].undoes;
    if (!is_other(back - 1)) continue;
    auto first = back;
    while (first > 0 && (is_other(first - 1) || history[first - 1].result != ChannelResult::complete)) --first;
    for (auto at = first > 0 ? first : back - 1; at < back; ++at)
      for (std::size_t same = 0; same <= at && is_other(at); ++same)
        if (same_versions(history[same].release, history[at].release)) history[same].undone = true;
  }
}

}  // namespace

ReleaseContent content_of(const v1alpha1::ChannelRelease& release) {
  ReleaseContent out{.id = release.id, .control_plane = {}, .packages = release.packages, .addons = release.addons};
  if (release.control_plane) out.control_plane = release.control_plane->package_version.name;
  out.kubernetes_version = release.kubernetes_version;
  if (release.class_ref) out.cluster_class = release.class_ref->name;
  for (auto* slots : {&out.packages, &out.addons}) std::ranges::sort(*slots, {}, &v1alpha1::PackageSlot::name);
  return out;
}

const ReleaseRecord* last_record_of(const ReleaseHistory& history, const ReleaseContent& versions) {
  return newest_record(history, [&](const ReleaseRecord& r) { return same_versions(r.release, versions); });
}
const ReleaseRecord* last_completion_of(const ReleaseHistory& history, const ReleaseContent& versions) {
  return newest_record(history, [&](const ReleaseRecord& r) { return is_good(r) && same_versions(r.release, versions); });
}
const ReleaseRecord* last_complete(const ReleaseHistory& history) { return newest_record(history, is_good); }
const ReleaseRecord* way_back_from(const ReleaseHistory& history, const ReleaseContent& versions) {
  return newest_record(history, [&](const ReleaseRecord& r) { return is_good(r) && !same_versions(r.release, versions); });
}

bool is_undone(const v1alpha1::ReleaseChannel& channel, const ReleaseContent& versions) {
  const auto& history = channel.status.history;
  const auto* record = last_record_of(history, versions);
  if (record == nullptr || record->undone.value_or(false)) return record != nullptr;
  if (channel.status.observed_generation == channel.metadata.generation) return false;
  const auto* way_back = last_completion_of(history, content_of(channel.spec.release));
  return way_back != nullptr && way_back < record && !same_versions(way_back->release, versions);
}

bool open_record(ReleaseHistory& history, const v1alpha1::ChannelRelease& release, reconcile::WallTime now) {
  mark_undone(history);
  if (!history.empty()) {
    auto& last = history.back();
    const bool in_flight = last.result == ChannelResult::none;
    if (same_versions(last.release, content_of(release)) && attempt(release) <= last.attempt) {
      if (in_flight) last.release.id = release.id, last.author = release.author;
      return false;
    }
    if (in_flight) {
      last.result = ChannelResult::superseded;
      last.end_time = now;
      last.message = "release " + release.id.str() + " has taken its place";
    }
  }
  history.push_back(new_record(history, release, now));
  mark_undone(history);
  if (history.size() > v1alpha1::max_release_records) history.erase(history.begin() + (last_complete(history) == &history.front() ? 1 : 0));
  return true;
}

}  // namespace endstate::channel
