// The command `settings`: creates the package of a setting with its Secret, and puts it into the template of a MachineSet.
#pragma once
#include <istream>

#include "src/kubectl/args/settings_args.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_settings(const Session& s, const SettingsArgs& args, std::istream& in);

}  // namespace endstate::kubectl
