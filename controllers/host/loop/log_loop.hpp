// LogLoop carries a request for logs from a Host to its agent, and the answer back (apis/v1alpha1/log_request.hpp).
#pragma once
#include "reconcile/run/loop.hpp"

namespace endstate::host {

class LogLoop final : public reconcile::Loop {
 public:
  std::string_view name() const override { return "host_logs"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;
};

}  // namespace endstate::host
