// TokenRequest describes a Secret of a host's enrolment that must contain a one-time token. No plan may see a token, so the plan passes the
// request to the actor (reconcile::SecretRequest::what), and loop/token.hpp generates the Secret just before it is written.
#pragma once
#include <cstdint>

#include "reconcile/kube/meta.hpp"

namespace endstate::enrolment {

// A whole Secret. The type that is cached, reconcile::Secret, has only the public parts of one.
struct SecretObject {
  reconcile::ObjectMeta metadata{};
  reconcile::Text type = "Opaque";
  reconcile::Labels data{};  // in base64
};
consteval auto describe(const SecretObject*) {
  using S = SecretObject;
  return reconcile::object("A Secret.", reconcile::field<&S::metadata>("metadata", "Standard object metadata."),
                           reconcile::field<&S::type>("type", "Its type."), reconcile::field<&S::data>("data", "Its data, in base64."));
}

enum class TokenSecret : std::uint8_t {
  enrolment,  // a new token for the enrolment
  hand_over,  // a new token, and a kubeconfig with it for the cluster of the Secret that SecretRequest::secrets names
  bootstrap,  // the bootstrap token Secret by which an API server knows the token in the named Secret
  copy,       // the data of the named Secret
  files,      // those keys of the named Secrets that a host's packages refer to (apis/v1alpha1/secret_files.hpp)
};
consteval auto describe(const TokenSecret*) {
  return reconcile::names("What the Secret contains.", "enrolment-token", "hand-over", "bootstrap-token", "copy", "files");
}

struct TokenRequest {
  TokenSecret make{};
  SecretObject object{};                // the Secret, still without data
  reconcile::Text token_id{};           // for a new token: its public part
  reconcile::Text expires{};            // for a bootstrap token: when it ends (RFC 3339)
  reconcile::Text extra_groups{};       // for a bootstrap token: the groups of its user, separated by commas
  std::vector<reconcile::Text> keys{};  // for files
};
consteval auto describe(const TokenRequest*) {
  using R = TokenRequest;
  return reconcile::object("A request for a Secret with a token.", reconcile::field<&R::make>("make", "What the Secret contains."),
                           reconcile::field<&R::object>("object", "The Secret without its data."),
                           reconcile::field<&R::token_id>("tokenID", "The public part of a new token."),
                           reconcile::field<&R::expires>("expires", "When a bootstrap token ends."),
                           reconcile::field<&R::extra_groups>("groups", "The groups of a bootstrap token's user."),
                           reconcile::field<&R::keys>("keys", "The keys of a Secret with files."));
}

}  // namespace endstate::enrolment
