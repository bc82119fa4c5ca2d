// The reasons of problems (controllers/model/problems.hpp) that no condition has.
#pragma once
#include <string_view>

namespace endstate::v1alpha1 {

inline constexpr std::string_view operator_lease = "endstate-operator";  // in system_namespace

namespace reason {
inline constexpr std::string_view no_leader = "NoLeader";
inline constexpr std::string_view certificate_expiring = "CertificateExpiring";
}  // namespace reason

}  // namespace endstate::v1alpha1
