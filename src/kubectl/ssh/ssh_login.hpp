// Finds out how the user's own ssh configuration says to log in to a host.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "src/kubectl/ssh/ssh.hpp"

namespace endstate::kubectl {

// Returns what ssh prints with these arguments, or "" if it can't run.
using AskSsh = std::function<std::string(std::vector<std::string> words)>;
std::string ask_ssh(std::vector<std::string> words);

// The configuration may know a host by its address or by its name. The user is root unless it or a flag names another.
SshLogin ssh_login(const std::string& name, const std::string& address, const SetupArgs& args, const AskSsh& ask = ask_ssh);

}  // namespace endstate::kubectl
