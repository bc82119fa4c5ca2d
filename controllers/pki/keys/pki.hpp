// Generates keys and certificates with OpenSSL 3, and reads certificates as facts. Generating needs randomness, so plans don't do it: the
// actor does, for actions with a request (generate.hpp). Reading is pure, but plans don't link OpenSSL.
//
// Nothing here logs or stores a key, and errors never contain one.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "controllers/pki/certificates.hpp"
#include "reconcile/base/result.hpp"

namespace endstate::cluster {

struct KeyPair {
  std::string certificate, key;  // PEM; key: PKCS #8
};

inline constexpr std::size_t max_bundle = 16;  // certificates in one PEM text
inline constexpr std::size_t max_pem_bytes = 256 << 10;

// Generates a self-signed CA that may sign only leaves (path length 0).
reconcile::Result<KeyPair> make_ca(std::string_view common_name, KeyType type, WallTime now, std::chrono::seconds lifetime = ca_lifetime);
// Generates a leaf. It never expires later than its issuer. Returns Code::invalid if the CA has expired or its key doesn't belong to its
// certificate.
reconcile::Result<KeyPair> make_leaf(const KeyPair& issuer, const LeafSpec& spec, KeyType type, WallTime now,
                                     std::chrono::seconds lifetime = leaf_lifetime,
                                     const std::vector<std::string>& more_organizations = {});
// Generates a key that signs the tokens of service accounts; `certificate` is the public key as PEM (SubjectPublicKeyInfo).
reconcile::Result<KeyPair> make_signing_keys(KeyType type);

// Returns all certificates of a PEM text, in order. Returns Code::invalid if there is none, if one can't be read, or if there are more than
// max_bundle certificates or max_pem_bytes bytes.
reconcile::Result<std::vector<CertificateFacts>> read_certificates(std::string_view pem);
// Returns the SHA-256 of a public key's DER in hexadecimal.
reconcile::Result<std::string> read_public_key(std::string_view pem);
reconcile::Result<std::vector<std::string>> read_public_keys(std::string_view pem);  // of all keys, in order; same limits as above
// Returns whether the private key belongs to the (first) certificate or to the public key.
bool fits(const KeyPair& pair);

enum class ExtendedKeyUsage : std::uint8_t { server, client };
// Verifies a leaf with OpenSSL at the given time, with a bundle of trusted CAs: chain, validity and usage.
reconcile::Result<void> verify(std::string_view leaf, std::string_view trusted, ExtendedKeyUsage usage, WallTime at);

reconcile::Result<std::string> from_base64(std::string_view text);

}  // namespace endstate::cluster
