// The steps of a node's life. Each looks at the node, makes a plan, and carries that out. Whatever has interrupted one, the same step can
// be run again.
#pragma once
#include <functional>

#include "src/agent/kubeadm/changes.hpp"
#include "src/agent/kubeadm/facts.hpp"

namespace endstate::agent::kubeadm {

using Report = std::map<std::string, std::string>;  // what a step has found, by names

class Steps {
 public:
  using Actor = std::function<Result<void>(const Change&)>;
  Steps(KubeadmNode& node, Actor actor) : node_(node), actor_(std::move(actor)) {}

  // For the hooks and services of manifests/kubeadm/packages.yaml.
  Result<void> note(const std::string& version);
  Result<void> accept();
  Result<void> check(const std::string& version);
  Result<void> hold();
  Result<void> upgrade(const std::string& version);
  Result<void> join();
  Result<void> leave();
  Result<void> renew(std::chrono::days before);

  // For the hooks of controllers/cluster/members/settings_package.hpp.
  Result<void> apply_settings();
  Result<void> end_settings();

  // For converge/member_data.hpp. The first returns the copy's name.
  Result<std::string> make_safety_copy();
  Result<void> end_safety_copy(const std::string& name);

  // For `kubectl endstate restore cluster --ssh`, in this order (restore_steps.cpp).
  Result<Report> look_at_server(const given::RestoreRequest& request);  // with --onto
  Result<Report> lay_out(const given::RestoreRequest& request);         // with --onto
  Result<Report> look(const given::RestoreRequest& request);
  Result<Report> unpack(const given::RestoreRequest& request);
  Result<Report> switch_data(const given::RestoreRequest& request);
  Result<Report> serve(const given::RestoreRequest& request);  // the rest is for --onto
  Result<Report> register_node(const given::RestoreRequest& request);
  Result<Report> end_revival(const given::RestoreRequest& request);

 private:
  Result<void> perform(const Result<Changes>& plan);
  Result<void> follow(const std::function<Result<Changes>(const NodeFacts&)>& plan);  // with new facts
  Result<void> make_folders();
  Result<void> try_joining();
  bool is_active(const std::string& unit);

  KubeadmNode& node_;
  Actor actor_;
};

}  // namespace endstate::agent::kubeadm
