// The encryption of a Hosted control plane (encryption_steps.hpp). Pure; a part of plan_hosted.
#pragma once
#include <optional>

#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/server/encryption_steps.hpp"

namespace endstate::cluster {

// `settled` must be true only if all programs of the control plane use the current contents of their Secrets. Returns whether pods may be
// made with the Secret as it is.
bool plan_encryption(HostedPass& pass, bool settled);

// Returns whether the change that runs only replaces the key.
bool is_only_new_key(const std::optional<EncryptionState>& state);

}  // namespace endstate::cluster
