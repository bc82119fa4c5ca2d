// Keys, certificate requests and certificates of this host, with OpenSSL 3. Keys are never logged or kept here, and no error contains one.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"

namespace endstate::agent {

using reconcile::Result, reconcile::WallTime;

Result<std::string> make_key();  // ECDSA P-256, PKCS #8 in PEM
// Returns a PKCS #10 request in PEM, signed by the key. Its subject has the common name and the organizations, and nothing else.
Result<std::string> make_request(std::string_view key_pem, const std::string& common_name, const std::vector<std::string>& organizations);
// Returns 16 hexadecimal digits that identify the public key, for use in names.
Result<std::string> fingerprint(std::string_view key_pem);

struct Validity {
  WallTime from{}, to{};
};
Result<Validity> validity_of(std::string_view certificate_pem);  // of the first certificate
// The same, but it fails with Code::invalid if it isn't for this key, common name and organizations (in any
// order, because signers sort them).
Result<Validity> check_certificate(std::string_view certificate_pem, std::string_view key_pem, const std::string& common_name,
                                   const std::vector<std::string>& organizations);

}  // namespace endstate::agent
