#include "src/console/stream.hpp"

#include "reconcile/kube/selector.hpp"
#include "src/console/pages/pages.hpp"

namespace endstate::console {

PageAddress parse_address(std::string_view text) {
  const auto mark = std::min(text.find('?'), text.size());
  std::string query(text.substr(std::min(mark + 1, text.size())));
  std::ranges::replace(query, '+', ' ');  // as forms and URLSearchParams write a blank
  PageAddress out{.parts = {}, .query = reconcile::parse_query(query)};
  for (auto rest = text.substr(0, mark); !rest.empty();) {
    const auto slash = std::min(rest.find('/'), rest.size());
    out.parts.emplace_back(rest.substr(0, slash));
    rest.remove_prefix(std::min(slash + 1, rest.size()));
  }
  return out;
}

json freshness_of(const FleetPicture& picture, WallTime now) {
  return {{"time", time_json(now)}, {"staleSince", time_json(picture.stale.since)}, {"why", picture.stale.why}};
}

std::string event_text(std::string_view name, const std::string& data) {
  return "event: " + std::string(name) + "\ndata: " + data + "\n\n";
}

TabStream::TabStream(const std::vector<std::string>& paths) {
  for (const auto& path : paths) {
    auto& added = followed_.emplace_back(Followed{path, parse_address(path)});
    added.address.query.erase("format");  // only JSON fits into an event
  }
}

std::string TabStream::news_of(const FleetPicture& picture, Followed& f) {
  const auto about = [&](std::string_view event, int status, const std::string& body) {
    return event_text(event,
                      R"({"path":)" + reconcile::quote(f.path) + R"(,"status":)" + std::to_string(status) + R"(,"body":)" + body + "}");
  };
  if (f.address.is({"clusters", "*", "*", "map"})) {
    const auto before = std::exchange(f.map, map_of(picture, {f.address.parts[1], f.address.parts[2]}, f.map.get()));
    if (!before) return about("page", 200, page_of(picture, f.address)->body);
    const auto changes = before == f.map ? "" : map_changes(*before, *f.map);
    return changes.empty() ? "" : about("changes", 200, changes);
  }
  const auto before = std::exchange(f.page, page_of(picture, f.address));
  return before && (before == f.page || before->body == f.page->body) ? "" : about("page", f.page->status, f.page->body);
}

std::string TabStream::news(const Ref<FleetPicture>& picture, WallTime now) {
  std::string out;
  if (picture->stale != told_ || std::chrono::abs(now - told_at_) >= heartbeat_period) {
    out = event_text("freshness", reply_with(freshness_of(*picture, now)).body);
    told_ = picture->stale;
    told_at_ = now;
  }
  for (auto& followed : followed_) out += news_of(*picture, followed);
  return out;
}

}  // namespace endstate::console
