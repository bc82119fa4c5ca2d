// The commands. Each one returns its exit code.
#pragma once
#include <istream>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_diff(const Session& session, const DiffArgs& args, std::istream& standard_input);
int run_describe(const Session& session, const DescribeArgs& args);
int run_status(const Session& session, const StatusArgs& args, bool is_everywhere);
int run_rights(const Session& session, const RightsArgs& args);
int run_doctor(const Session& session);
int run_leader(const Session& session, const LeaderArgs& args);
// `client` is null if only the plugin's version is wanted or can be had.
int run_version(Client* client, const VersionArgs& args, std::ostream& out, std::ostream& err);

}  // namespace endstate::kubectl
