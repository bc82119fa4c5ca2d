// Makes the script that sets up a host (setup.sh with its values), and cloud-init's user data with that script. Pure.
#pragma once
#include <string>
#include <string_view>

#include "reconcile/base/time.hpp"
#include "src/catalog/shell_text.hpp"
#include "src/kubectl/args/hosts_args.hpp"

namespace endstate::kubectl {

struct AgentBundle {
  std::string sha256;
  std::string base64{};  // in lines; empty if hosts download it
};
AgentBundle embedded_bundle(std::string_view bytes);

struct SetupTarget {
  std::string host, host_uid;
  std::string enrolment;  // of enrolment_text()
  reconcile::WallTime made, expires;
  std::string address{};
  std::string stored_mirror{};  // the installation's, which is allowed beside the publishers unless --mirror is given
};
std::string setup_script(const SetupTarget& target, const SetupArgs& args, const AgentBundle& bundle,
                         std::string_view work = "main");  // it may use the functions of setup.sh

// Returns what `uname -m` prints on a host whose script has failed because the bundle is for another processor; else "".
std::string machine_that_refused(std::string_view failure);

std::string cloud_config(std::string_view script);
inline constexpr std::size_t usual_user_data_bytes = 16'384;  // the limit of EC2, which is the lowest of the large clouds

// The build embeds them.
std::string_view setup_source();   // setup.sh
std::string_view settle_source();  // settle.sh

}  // namespace endstate::kubectl
