// The command `doctor`: finds settings of an installation that violate docs/security.md or break its guarantees, and clusters
// whose data isn't safe. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/backup.hpp"
#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::kubectl {

using reconcile::Ref;

// The relevant fields of a ValidatingAdmissionPolicy or its binding.
struct PolicyFact {
  std::string name;
  bool denies = false;  // for a binding: validationActions contains Deny
};
// A subject that has a role in a namespace by a RoleBinding.
struct Holder {
  std::string name_space, role, subject;
};

struct DoctorFacts {
  std::string server_version;         // gitVersion
  std::vector<std::string> expected;  // names of the policies that endstate installs
  std::vector<PolicyFact> policies, bindings;
  std::vector<Ref<v1alpha1::Cluster>> clusters;
  std::vector<Ref<v1alpha1::Host>> hosts;
  std::vector<Ref<v1alpha1::ChangeBudget>> budgets;
  std::vector<Holder> holders;              // of edit, admin or cluster-admin in namespaces with Clusters or Hosts
  std::vector<std::string> old_hand_overs;  // Secrets endstate-host-... outside endstate-system, as <namespace>/<name>
  std::optional<std::vector<Ref<v1alpha1::BackupTarget>>> targets{};  // nullopt: they can't be read
  reconcile::WallTime now{};
};

enum class Severity : std::uint8_t { danger, note };
struct Finding {
  Severity severity{};
  std::string what, remedy;
};

// Returns the dangers first.
std::vector<Finding> diagnose(const DoctorFacts& facts);
std::string doctor_text(const std::vector<Finding>& findings);

}  // namespace endstate::kubectl
