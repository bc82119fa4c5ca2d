#include "controllers/channel/history.hpp"

#include <algorithm>

namespace endstate::channel {
namespace {

using v1alpha1::ChannelResult, v1alpha1::ReleaseContent, v1alpha1::ReleaseRecord;

template <class Matches>
const ReleaseRecord* newest_record(const ReleaseHistory& history, const Matches& matches) {
  const auto at = std::find_if(history.rbegin(), history.rend(), matches);
  return at == history.rend() ? nullptr : &*at;
}

ReleaseRecord new_record(const ReleaseHistory& history, const v1alpha1::ChannelRelease& release, reconcile::WallTime now) {
  ReleaseRecord out{.release = content_of(release), .author = release.author, .attempt = attempt(release), .start_time = now};
  const auto* before = last_record_of(history, out.release);
  if (last_completion_of(history, out.release) != nullptr) {
    out.way_back = true;
  } else if (before != nullptr && has_failed(*before) && out.attempt <= before->attempt) {
    out.attempt = before->attempt;
    out.result = ChannelResult::failed;
    out.end_time = now;
    out.message = "the same versions have failed before, as release " + before->release.id.str();
    out.failed_wave = before->failed_wave;
    out.action = before->action;
  }
  return out;
}

}  // namespace

ReleaseContent content_of(const v1alpha1::ChannelRelease& release) {
  ReleaseContent out{.id = release.id, .control_plane = {}, .packages = release.packages};
  if (release.control_plane) out.control_plane = release.control_plane->package_version.name;
  std::ranges::sort(out.packages, {}, &v1alpha1::PackageSlot::name);
  return out;
}

const ReleaseRecord* last_record_of(const ReleaseHistory& history, const ReleaseContent& versions) {
  return newest_record(history, [&](const ReleaseRecord& r) { return same_versions(r.release, versions); });
}
const ReleaseRecord* last_completion_of(const ReleaseHistory& history, const ReleaseContent& versions) {
  return newest_record(history,
                       [&](const ReleaseRecord& r) { return r.result == ChannelResult::complete && same_versions(r.release, versions); });
}
const ReleaseRecord* last_complete(const ReleaseHistory& history) {
  return newest_record(history, [](const ReleaseRecord& r) { return r.result == ChannelResult::complete; });
}
const ReleaseRecord* way_back_from(const ReleaseHistory& history, const ReleaseContent& versions) {
  return newest_record(history,
                       [&](const ReleaseRecord& r) { return r.result == ChannelResult::complete && !same_versions(r.release, versions); });
}

bool open_record(ReleaseHistory& history, const v1alpha1::ChannelRelease& release, reconcile::WallTime now) {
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
  if (history.size() > v1alpha1::max_release_records) history.erase(history.begin() + (last_complete(history) == &history.front() ? 1 : 0));
  return true;
}

}  // namespace endstate::channel
