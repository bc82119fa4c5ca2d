// Identity stores who this host is and which API servers it uses. The files are below /var/lib/endstate/identity, and only root can read
// them.
//
//   enrolment.json   the Host, the meta cluster's address and CA, and a one-time token until it has been used
//   host.pem         certificate 1 (for the meta cluster) and its key; host.next: a key for which a certificate is being requested
//   new.json         a new enrolment of a host that has a valid certificate 1, until it replaces enrolment.json (enrolling.hpp)
//   new.pem          its certificate 1, until it replaces host.pem; new.next
//   cluster.json     the business cluster, the claim for which the host works there, and a one-time token until it has been used
//   agent.pem        certificate 2 (for the business cluster) and its key; agent.next
//
// Each file is written atomically. If a file is missing, the agent gets its contents again; only for enrolment.json a user must enrol the
// host again. Files for the kubelet are in another folder: /etc/endstate/kubelet/{bootstrap-kubeconfig,ca.crt}.
#pragma once
#include <optional>
#include <string>

#include "reconcile/base/describe.hpp"
#include "src/agent/host/host.hpp"

namespace endstate::agent {

using reconcile::Text;

// How an API server is reached. `ca` is in PEM; empty: the system's CAs.
struct Server {
  std::string address, ca, tls_server_name, proxy;
  friend bool operator==(const Server&, const Server&) = default;
};
consteval auto describe(const Server*) {
  return reconcile::object("An API server.", reconcile::field<&Server::address>("address", "https://host:port.", {.required = true}),
                           reconcile::field<&Server::ca>("ca", "The trusted CAs in PEM."),
                           reconcile::field<&Server::tls_server_name>("tlsServerName", "The name in its certificate."),
                           reconcile::field<&Server::proxy>("proxy", "The proxy to the server."));
}

// The output of `kubectl endstate enrol`.
struct EnrolmentFile {
  std::string host_uid, name_space, host, token;
  std::int64_t identity = 0;
  Server server;
  std::string used_token{};  // the public part of the token that has become host.pem
  friend bool operator==(const EnrolmentFile&, const EnrolmentFile&) = default;
};
consteval auto describe(const EnrolmentFile*) {
  using S = EnrolmentFile;
  return reconcile::object("An enrolment.", reconcile::field<&S::host_uid>("hostUID", "uid of the Host.", {.required = true}),
                           reconcile::field<&S::name_space>("namespace", "Its namespace.", {.required = true}),
                           reconcile::field<&S::host>("host", "Its name."),
                           reconcile::field<&S::token>("token", "A one-time token; absent after it was used."),
                           reconcile::field<&S::identity>("identity", "The number of this enrolment; absent: by a version that had none."),
                           reconcile::field<&S::server>("server", "The meta cluster.", {.required = true}),
                           reconcile::field<&S::used_token>("usedToken", "The public part of the token that was used."));
}

struct ClusterFile {
  std::string claim, cluster, token;  // claim: uid of the Machine
  bool meta = false;                  // the business cluster is the meta cluster itself
  std::int64_t identity = 0;
  Server server;
  std::optional<Server> handed;  // the server of the hand-over, if `server` is another one by now
  bool kubelet_waits = false;    // the kubelet must still be changed to `server` and restarted
  friend bool operator==(const ClusterFile&, const ClusterFile&) = default;
};
consteval auto describe(const ClusterFile*) {
  using S = ClusterFile;
  return reconcile::object("The workload cluster.", reconcile::field<&S::claim>("claim", "uid of the Machine.", {.required = true}),
                           reconcile::field<&S::cluster>("cluster", "Its namespace and name."),
                           reconcile::field<&S::token>("token", "A one-time token; absent after it was used."),
                           reconcile::field<&S::meta>("meta", "It is the meta cluster."),
                           reconcile::field<&S::identity>("identity", "The number of the enrolment that it was handed over to."),
                           reconcile::field<&S::server>("server", "The API server.", {.required = true}),
                           reconcile::field<&S::handed>("handed", "The API server as it was handed over; absent: the same."),
                           reconcile::field<&S::kubelet_waits>("kubeletWaits", "The kubelet must still be changed to the server."));
}

// Return a kubeconfig that includes all credentials.
std::string token_kubeconfig(const Server& server, const std::string& token);
std::string certificate_kubeconfig(const Server& server, const std::string& certificate_and_key);

inline constexpr std::string_view kubelet_ca = "/etc/endstate/kubelet/ca.crt";
inline constexpr const char* enrolment_file = "enrolment.json";
inline constexpr const char* new_enrolment_file = "new.json";

class Identity {
 public:
  explicit Identity(HostSystem& host) : host_(host) {}
  HostSystem& host() const { return host_; }

  Result<std::optional<EnrolmentFile>> enrolment(const std::string& name = enrolment_file) const;
  Result<void> store(const EnrolmentFile& file, const std::string& name = enrolment_file);
  Result<std::optional<ClusterFile>> cluster() const;
  Result<void> store(const ClusterFile& file);
  // Reads a PEM file: "host.pem", "host.next", ... Returns "" if it doesn't exist.
  Result<std::string> pem(const std::string& name) const;
  Result<void> store_pem(const std::string& name, const std::string& text);
  Result<void> remove(const std::string& name);

  // Writes the kubelet's bootstrap kubeconfig. Its credential is certificate 2, which the agent renews, so it stays valid while the agent
  // runs.
  Result<void> store_kubelet(const Server& server);
  Result<void> remove_kubelet();

 private:
  Result<std::string> read(const std::string& path) const;
  Result<void> write(const std::string& name, const std::string& text);
  HostSystem& host_;
};

std::string public_part(const std::string& token);  // the half of a one-time token that is no secret
void use_up(EnrolmentFile& file);                   // to be called when there is a certificate: deletes the token, except its public part

// Parses the input of `endstate-agent --enrol`. An error names what is missing.
Result<EnrolmentFile> parse_enrolment(std::string_view text);

}  // namespace endstate::agent
