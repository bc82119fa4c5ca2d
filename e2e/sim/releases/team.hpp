// The people of a story of releases. They keep the truth about what they have released, approved and forbidden.
#pragma once
#include <array>

#include "e2e/sim/director.hpp"

namespace endstate::sim {

inline constexpr std::string_view the_channel = "stable";
// Each has a check. The last one needs an approval before it begins, and the one before it after it is done.
inline constexpr std::array<std::string_view, 3> wave_names{"test", "canary", "prod"};

inline std::size_t number_in(std::string_view name) { return std::stoul(std::string(name.substr(name.find_first_of("0123456789")))); }
inline std::string package_of_release(std::size_t release) { return "kubelet-" + std::to_string(release); }

class ReleaseTeam {
 public:
  static constexpr seconds time_to_install{1'200};
  explicit ReleaseTeam(Stage& stage) : stage_(stage) {}
  void install();
  void act(const Step& step);

 private:
  void install_cluster(std::uint32_t index);
  nlohmann::json channel_manifest() const;
  void release(Flaw flaw);
  void push(std::size_t release);
  void undo();
  void apply_from_git();
  void disturb_node(const Step& step);
  void approve_in_time();
  bool decide(const api::WaveStatus& wave, const char* decision);
  void reject();
  void disturb_cluster(const Step& step);
  void forget(const Step& step);
  void say(const std::string& word, const Step& step, const std::string& text, const std::function<void(bool)>& write);
  bool fails_requests(std::string_view query) const;

  Stage& stage_;
  std::vector<std::size_t> good_;  // the releases without a flaw so far
  std::int64_t attempt_ = 1;
  std::size_t in_git_ = 0;  // the release; an undo doesn't change it
  int decisions_ = 0;
};

}  // namespace endstate::sim
