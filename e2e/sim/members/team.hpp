// MemberTeam carries out the steps of a story of members.
#pragma once
#include "e2e/sim/director.hpp"

namespace endstate::sim {

inline constexpr std::string_view the_members = "members";
inline int minor_in(std::string_view package) { return std::stoi(std::string(package.substr(package.find('.') + 1))); }  // kubeadm-1.34.2
// Returns the name of the package that the host has in that slot, or "".
std::string installed_on(Stage& stage, std::string_view host, std::string_view slot);

class MemberTeam {
 public:
  static constexpr seconds time_to_install{420};
  explicit MemberTeam(Stage& stage) : stage_(stage) {}
  void install();
  void act(const Step& step);

 private:
  void release(int minor, std::string_view bad_slot = {});
  void push(const std::string& version);
  void apply_set(std::string_view name);
  void for_a_while(const std::string& what, const Step& step, const std::function<void(bool)>& write);
  int newest_minor();
  void play_jobs();
  void mend();
  void replace_deleted_members();

  Stage& stage_;
  std::vector<std::string> pushed_;  // versions, like 1.34.2
  int releases_ = 0, bucket_down_ = 0, members_ = 3;
  bool needs_new_version_ = false;  // the last one is bad, skips a minor version, or was aborted or reverted
  MonoTime quiet_{};                // when the last step has ended
};

}  // namespace endstate::sim
