// Reads manifests as kubectl does (sigs.k8s.io/yaml over go-yaml), for programs that say what `kubectl apply` would do.
#pragma once
#include <string_view>
#include <vector>

#include "reconcile/base/result.hpp"

namespace reconcile {

struct YamlDocument;  // yaml.hpp

// As yaml_documents(), but with YAML 1.1's scalars: yes, no, on, off, y and n are booleans, 0400 is octal, and 1_000 is a number. Aliases
// and merge keys are expanded, and of two equal keys the last one counts.
Result<std::vector<YamlDocument>> yaml_manifests(std::string_view yaml);

}  // namespace reconcile
