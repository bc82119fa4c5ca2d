// What a setting keeps of the package that its slot has, and what it removes. Pure.
#pragma once
#include "src/kubectl/settings/setting.hpp"

namespace endstate::kubectl {

// As setting_package(), but what no flag mentions stays as it is.
reconcile::Result<SettingPackage> amended_package(SettingsArgs args, SettingInput in);

// Returns one text for each thing that the present package has and the new one lacks. None has a password.
std::vector<std::string> removed_by(const SettingInput& in, const SettingPackage& wanted);

}  // namespace endstate::kubectl
