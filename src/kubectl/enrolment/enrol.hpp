// The pure part of the command `enrol`.
#pragma once
#include <optional>
#include <string>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/kube/secret.hpp"
#include "reconcile/tls/credentials.hpp"
#include "src/kubectl/args/args.hpp"

namespace endstate::kubectl {

bool is_enrolled(const v1alpha1::Host& host);
// Returns whether `enrol --all` takes this Host. One that works without an enrolment (docs/agent.md) is left alone: a token would keep
// Machines from claiming it.
bool waits_for_enrolment(const v1alpha1::Host& host);

// Returns a patch of the Host that requests a token. `request` identifies it.
std::string request_token(const v1alpha1::Host& host, const std::string& request);
// The token that was created for a request, and the number of the enrolment that it belongs to (0 if the operator is too old to set one).
// token_for() returns nullopt if the token doesn't exist yet.
struct Token {
  std::string text;
  std::int64_t identity = 0;
  std::optional<reconcile::WallTime> expires{};
  friend bool operator==(const Token&, const Token&) = default;
};
std::optional<Token> token_for(const reconcile::SecretData& secret, const std::string& request);

// Returns the text that the agent reads (src/agent/identity/identity.hpp: EnrolmentFile), or an error if a host could not use it.
reconcile::Result<std::string> enrolment_text(const v1alpha1::Host& host, const Token& token, const EnrolArgs& args,
                                              const reconcile::Credentials& credentials, const std::string& ca_pem);

}  // namespace endstate::kubectl
