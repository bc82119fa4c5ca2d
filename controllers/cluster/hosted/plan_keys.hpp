// plan_keys converts the steps of plan_rotation (controllers/pki/rotation.hpp) to writes, events and status. Pure; a part of plan_hosted.
#pragma once
#include <chrono>
#include <optional>
#include <string_view>
#include <vector>

#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

struct KeysPlan {
  std::vector<reconcile::Action> actions;
  std::vector<reconcile::EventNote> events;
  std::vector<reconcile::Query> queries;
  std::vector<v1alpha1::KeyRotation> rotations;
  std::optional<HostedLine> line;  // the condition CertificatesReady; nullopt if not all certificates exist yet
  std::optional<KeyProblem> problem;
  std::optional<std::chrono::milliseconds> again;
  bool done = false;  // whether all keys and certificates exist and are valid, so that pods may be created with them
};
// `settled` must be true only if all programs of the control plane use the current contents of their Secrets.
KeysPlan plan_keys(const HostedInput& input, const Site& site, bool settled);

// Returns the event for an annotation endstate.dev/rotate-ca that is removed without starting a rotation, because one has just begun.
reconcile::EventNote repeated_request(std::string_view key);

}  // namespace endstate::cluster
