// The server-sent events of one tab: each of its pages when it has changed, and how fresh the data is. Pure.
#pragma once
#include <string>
#include <vector>

#include "src/console/pages/map.hpp"
#include "src/console/pages/reply.hpp"

namespace endstate::console {

// A tab that hears nothing for much longer than this knows that its stream is lost.
inline constexpr std::chrono::seconds heartbeat_period{3};

// Reads what follows /api/v1/, such as "hosts?q=a%20b".
PageAddress parse_address(std::string_view text);
json freshness_of(const FleetPicture& picture, WallTime now);
std::string event_text(std::string_view name, const std::string& data);

class TabStream {
 public:
  explicit TabStream(const std::vector<std::string>& paths);
  // Returns the events that bring the tab up to date, which may be none.
  std::string news(const Ref<FleetPicture>& picture, WallTime now);

 private:
  struct Followed {
    std::string path;
    PageAddress address;
    Ref<ApiReply> page{};
    Ref<MachineMap> map{};
  };
  static std::string news_of(const FleetPicture& picture, Followed& followed);

  std::vector<Followed> followed_;
  Staleness told_;
  WallTime told_at_{};
};

}  // namespace endstate::console
