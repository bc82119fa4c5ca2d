// KubernetesServiceLoop observes a Hosted cluster for the plan of its Service `kubernetes` (kubernetes_service.hpp). It is a loop of its
// own, so that it never waits for the retries of an add-on.
#pragma once
#include <functional>
#include <string>

#include "controllers/cluster/addons/kubernetes_service.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::addons {

// Returns at once what is known of a name (resolver.hpp).
using ResolveName = std::function<NameAnswer(const std::string& name, reconcile::MonoTime now)>;

class KubernetesServiceLoop final : public reconcile::Loop {
 public:
  explicit KubernetesServiceLoop(ResolveName resolve) : resolve_(std::move(resolve)) {}  // null: no name is ever resolved
  std::string_view name() const override { return "kubernetes_service"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;

 private:
  ResolveName resolve_;
};

}  // namespace endstate::addons
