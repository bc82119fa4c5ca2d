// The public part of credentials: the address of the API server and the CAs to trust. It may be shown, stored and logged.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/time.hpp"
#include "reconcile/tls/credentials.hpp"

namespace reconcile {

struct ServerInfo {
  std::string server, ca, tls_server_name, proxy;  // as in Credentials; ca: PEM
  std::vector<std::string> cas;                    // SHA-256 of each certificate in `ca`, as lower-case hex, in the same order
  std::string issuer;  // the entry of `cas` that signed the client certificate; empty if there is no such entry or certificate
  WallTime ca_end{};   // see end_of_trust()
  friend bool operator==(const ServerInfo&, const ServerInfo&) = default;
};
ServerInfo server_info(const Credentials& credentials);  // uses inline data only; files are not read

// Returns the SHA-256 of each certificate in a PEM text, in the same order. Stops at the first one that can't be read.
std::vector<std::string> fingerprints_of(std::string_view pem);
// Returns when the last of these CAs expires, or zero if there is none.
WallTime end_of_trust(std::string_view ca_pem);
// Returns the SHA-256 of the CA in the bundle that signed the first certificate in `certificate_pem`, or "" if there is none.
std::string issuer_of(std::string_view certificate_pem, std::string_view ca_pem);

}  // namespace reconcile
