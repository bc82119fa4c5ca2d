// Decides what `reset` destroys, and whether it may. Pure.
#pragma once
#include "src/catalog/fields.hpp"
#include "src/kubectl/ssh/remote.hpp"

namespace endstate::kubectl {

// The meta cluster that was asked: that of the members among the servers, or else the user's.
struct AskedMeta {
  std::string silence{};  // why it couldn't be asked; "": it has answered
  std::vector<Json> clusters{}, hosts{}, nodes{};
};

struct ResetPlan {
  std::vector<std::string> lines{};     // what is destroyed
  std::vector<std::string> refusals{};  // if there are any, nothing may be done
  std::vector<Json> hosts{};            // the Hosts to delete
  bool ends_meta = false;
};

// `servers` have the facts of look() in reset.sh.
ResetPlan plan_reset(const std::vector<RemoteJob>& servers, const AskedMeta& meta, bool force);

}  // namespace endstate::kubectl
