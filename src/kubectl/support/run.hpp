// `support`: collects what somebody needs who helps from afar. It changes nothing.
#pragma once
#include "src/kubectl/args/args.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_support(const Session& session, const SupportArgs& args);

}  // namespace endstate::kubectl
