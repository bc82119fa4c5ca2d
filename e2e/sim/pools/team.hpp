// PoolTeam carries out the steps of a story of pools.
#pragma once
#include "e2e/sim/director.hpp"
#include "e2e/sim/pools/planes.hpp"
#include "e2e/sim/pools/publishers.hpp"

namespace endstate::sim {

// The first is the default. The second adds a flag, a label and a limit of the kubelets. The third would change the members of etcd.
inline constexpr std::string_view plain_class = "plain", tuned_class = "tuned", refused_class = "large", missing_class = "missing";
inline constexpr std::string_view tuned_label = "example.com/tuned", shift_label = "example.com/shift", tuned_flag = "--event-ttl=2h";
inline constexpr std::int64_t foreign_node_port = 30'002;  // of a Service that is none of endstate's

class PoolTeam {
 public:
  static constexpr seconds time_to_install{420};
  explicit PoolTeam(Stage& stage) : stage_(stage), planes_(stage), publishers_(stage) {}
  void install();
  void act(const Step& step);

 private:
  void push();
  void edit(const std::string& text);
  void add_class(std::string_view name);
  void add_neighbours();
  void edit_number(const Step& step);
  void edit_pool(const Step& step);
  void drop_pool(const Step& step, const std::string& name);
  void edit_badly(const Step& step, std::string& field, std::string_view value, int& count);
  void lose_statuses(const Step& step);
  void look_after_sets();

  Stage& stage_;
  Planes planes_;
  Publishers publishers_;
  std::vector<std::string> numbers_{"v1.34.1"};  // the good ones so far
  std::string class_, bad_number_, bad_class_;
  std::map<std::string, nlohmann::json> pools_;
  std::map<std::string, MonoTime> kept_until_;  // by the name of its set: when somebody looks after a dropped pool
  std::size_t neighbours_ = 0;
  int serial_ = 1, pauses_ = 0;
};

}  // namespace endstate::sim
