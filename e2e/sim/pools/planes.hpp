// Planes plays what a meta cluster does for Hosted control planes: Services get addresses, workloads are rolled out, and Jobs succeed.
#pragma once
#include "e2e/sim/stage.hpp"

namespace endstate::sim {

class Planes {
 public:
  explicit Planes(Stage& stage) : stage_(stage) {}
  void start();

 private:
  void follow(const reconcile::Resource& resource, seconds delay, void (Planes::*play)(const reconcile::Resource&, const nlohmann::json&));
  void give_address(const reconcile::Resource& resource, const nlohmann::json& service);
  void roll_out(const reconcile::Resource& resource, const nlohmann::json& workload);
  void start_member(const std::string& name, const nlohmann::json& labels);
  void complete(const reconcile::Resource& resource, const nlohmann::json& job);

  Stage& stage_;
  std::vector<reconcile::Handle> watches_;
  int addresses_ = 0;
};

}  // namespace endstate::sim
