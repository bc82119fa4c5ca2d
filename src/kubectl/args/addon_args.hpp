// The arguments of the command addon.
#pragma once
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace endstate::kubectl {

// What an AddonVersion is made from: a chart, manifests, or neither for one that endstate knows by its name.
struct AddonSource {
  std::string name;
  std::string chart{}, repository{}, version{}, ca_file{};
  bool plain_http = false, skip_hooks = false, is_irreversible = false;
  std::vector<std::string> value_files{}, value_sets{}, api_versions{}, manifests{};
  std::string name_space{}, kubernetes{}, version_name{};
  std::string registry{}, addresses{};
  std::string default_values{};  // YAML that overrides the chart's values, and is overridden by the user's
};

enum class AddonVerb : std::uint8_t { add, set, remove, rights };
struct AddonArgs {
  AddonVerb verb{};
  AddonSource source{};  // set: its name is that of the AddonVersion
  std::string cluster{}, secrets_out{};
  bool take_ownership = false, confirmed = false, wait = true;
  bool resets_values = false, confirms_deletion = false, orphans = false;
  std::chrono::seconds timeout{0};  // 0: no limit
};

}  // namespace endstate::kubectl
