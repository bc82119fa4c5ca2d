// The admission policies that are part of endstate: manifests/policies/, embedded into the program at build time (CMakeLists.txt).
#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace endstate::kubectl {

std::string_view policies_manifest();     // all policies as a multi-document YAML text
std::vector<std::string> policy_names();  // the ValidatingAdmissionPolicies; each has a binding with the same name

}  // namespace endstate::kubectl
