// Which release of Kubernetes is wanted, and from where.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace endstate {

// For which nodes: those that endstate sets up, with a Hosted control plane, or those that kubeadm has made.
enum class Layout : std::uint8_t { endstate, kubeadm };

// Where the files and images of a Kubernetes release come from.
struct CatalogOptions {
  std::string version;              // as it was typed; "": that of the lock
  std::string lock;                 // a file
  std::string mirror, registry;     // "": the publishers
  std::string ca_file;              // "": $SSL_CERT_FILE, else the system's
  std::vector<std::string> archs;   // none: those of the lock, else amd64
  bool check = true;                // whether the mirror and the registry are compared with the lock
  std::vector<std::string> uses{};  // NAME=VERSION, in the place of the catalog's versions
  Layout layout = Layout::endstate;
  std::string ca{};  // certificates in PEM, in the place of ca_file
  friend auto operator<=>(const CatalogOptions&, const CatalogOptions&) = default;
};

}  // namespace endstate
