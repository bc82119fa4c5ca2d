// A Problem says why something doesn't go on. All parts of a set's plan use it, and the status shows it.
#pragma once
#include <string>

#include "apis/v1alpha1/reasons/machine.hpp"
#include "reconcile/base/text.hpp"

namespace endstate::machine_set {

struct Problem {
  reconcile::Text reason;
  std::string message;
  reconcile::Text kind, name;  // of the object that blocks; they may be empty
};

inline Problem host_in_maintenance(const reconcile::Text& host, const std::string& consequence) {
  return {v1alpha1::reason::in_maintenance, "Host " + host.str() + " is in maintenance, and " + consequence, "Host", host};
}

}  // namespace endstate::machine_set
