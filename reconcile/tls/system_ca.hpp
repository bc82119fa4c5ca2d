// Finds the system's CA certificates. libcurl knows only their place on the system that it was built for, but the agent brings its libcurl
// to other ones.
#pragma once
#include <unistd.h>

#include <initializer_list>

namespace reconcile {

// Returns the file with all CAs that the system trusts, also those that its administrator has added. The places are those of Debian and
// Ubuntu, RHEL, SUSE and Alpine, as in Go's crypto/x509 (root_linux.go). If
// there is none, returns Debian's. src/kubectl/ssh/setup.sh looks at the same places.
inline const char* system_ca_file() {
  constexpr const char* debian = "/etc/ssl/certs/ca-certificates.crt";
  for (const char* file : {debian, "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"})
    if (::access(file, R_OK) == 0) return file;
  return debian;
}

}  // namespace reconcile
