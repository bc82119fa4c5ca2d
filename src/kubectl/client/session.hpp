// Session is what a command works with. Its result goes to `out`, and errors go as one line to `err`.
#pragma once
#include <ostream>
#include <string>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

// Returns the message for a user. To a request for a resource that it doesn't know, an API server only answers "404 page not found".
inline std::string explain_error(const reconcile::Error& error) {
  const bool is_unknown = error.code == reconcile::Code::not_found && error.reason.empty();
  return error.message + (is_unknown ? "; is endstate installed in this cluster? --context selects another one" : "");
}

struct Session {
  Client& client;
  std::string name_space;
  std::ostream& out;
  std::ostream& err;
  bool* is_held = nullptr;  // is set if a request is stored, but a pause keeps it from having its effect

  Session in(std::string other) const { return {client, std::move(other), out, err, is_held}; }  // another namespace
  int fail(const std::string& what, int code) const {
    err << "kubectl-endstate: " << what << "\n";
    return code;
  }
  int fail(const reconcile::Error& error) const { return fail(explain_error(error), exit_code::server); }
};

}  // namespace endstate::kubectl
