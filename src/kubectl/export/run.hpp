// The command `export cluster`.
#pragma once
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_export_cluster(const Session& s, const ExportArgs& args);

}  // namespace endstate::kubectl
