// Turns an action that a viewer asks for into the command that does it. Pure.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "src/console/pages/reply.hpp"

namespace endstate::console {

struct ActionCommand {
  std::string action, kind, name_space, name;
  std::vector<std::string> words{};  // after `kubectl endstate`, or for scale after `kubectl`
  std::string to{};                  // undo: the revision's number, or the release's id; empty: the command chooses
  std::int64_t replicas = 0;         // scale

  std::string text() const;  // as a shell takes it
};
// The error says what is wrong with the request.
reconcile::Result<ActionCommand> command_for(const json& request);

}  // namespace endstate::console
