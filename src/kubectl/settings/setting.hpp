// Makes the package of a setting of hosts. Pure.
#pragma once
#include <string>

#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/args/settings_args.hpp"

namespace endstate::kubectl {

struct SettingInput {
  std::string password{}, ca{}, content{};  // of the standard input, --ca-file and --from
  Json cluster{};                           // of the set
  Json present{};                           // the spec of the package that the slot has now, or null
  reconcile::WallTime now{};
  std::string present_secret{};  // the content of its secret file
};

// At most one file is secret. It has secretRef.key, and still lacks the Secret's name.
struct SettingPackage {
  Json spec;
  std::string secret{};  // that file's content
  std::vector<std::string> notes{};
};
inline constexpr const char* setting_secret_key = "content";

std::string slot_of_setting(const SettingsArgs& args);
bool is_slot_of_setting(const std::string& slot);
// An error says what is wrong with the command line, and never has the password.
reconcile::Result<SettingPackage> setting_package(const SettingsArgs& args, const SettingInput& in);
// Returns the slots with this one. A new one comes before the kubelet: after the runtime, which its probe needs, and before any pod.
Json with_slot(Json slots, const std::string& slot, const std::string& version);

}  // namespace endstate::kubectl
