// A server has three names: those of its Host, its Machine and its Node. Commands take any of them.
#pragma once
#include "apis/v1alpha1/machine.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

struct NamedServer {
  Ref<v1alpha1::Host> host;        // null: its Machine has none, or the user may not read it
  Ref<v1alpha1::Machine> machine;  // null: it is free, or the same
};
// `word` is NAME, host/NAME, machine/NAME or node/NAME. A bare name that a Host and another Host's Machine have is refused.
Result<NamedServer> server_named(const Session& s, const std::string& word);

// Puts the name of the object that the command needs in the place of another name of the same server. A bare name that isn't found stays,
// for the command to refuse.
Result<void> use_own_names(const Session& s, Args& args);

}  // namespace endstate::kubectl
