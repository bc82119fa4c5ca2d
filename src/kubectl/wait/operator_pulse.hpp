// A status is only as new as the operator that writes it. So a command calls nothing a success before it has seen the leader renew its
// Lease, which it does every two seconds. No clocks are compared.
#pragma once
#include <optional>
#include <string>

#include "src/kubectl/client/client.hpp"
#include "src/kubectl/text/progress.hpp"

namespace endstate::kubectl {

class OperatorPulse {
 public:
  explicit OperatorPulse(Client& client) : client_(client) {}

  // Returns why a status that was just read may be old, or "". It waits for up to ten seconds. Without the right to read the Lease, or if
  // the operator was told to use another one, only the status' observedGeneration is left to go by, and this returns "".
  std::string doubt();
  // Returns the progress, but one that is complete only if there is no doubt.
  Progress confirmed(Progress progress);

 private:
  bool sees_renewal();

  Client& client_;
  std::optional<reconcile::MonoTime> renewed_;
  bool was_silent_ = false;
};

}  // namespace endstate::kubectl
