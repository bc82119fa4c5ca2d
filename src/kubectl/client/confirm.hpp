// Asks before something is destroyed.
#pragma once
#include <unistd.h>

#include <istream>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// Returns whether a person at a terminal has typed the name. `what` is as in "the cluster's name".
inline bool confirms_by_name(const Session& s, std::string_view what, const std::string& name, std::istream& answers) {
  if (::isatty(STDIN_FILENO) != 1) return false;
  s.err << "This can't be undone. Type the " << what << "'s name to go on: " << std::flush;
  std::string answer;
  return std::getline(answers, answer) && answer == name;
}

}  // namespace endstate::kubectl
