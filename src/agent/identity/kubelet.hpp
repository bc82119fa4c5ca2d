// Kubelet changes the kubelet's own files that determine how it reaches its cluster. The kubelet bootstraps with a file of the agent
// (identity.hpp) and then writes its own kubeconfig. It never writes that again while its certificate is valid (k8s.io/kubernetes
// pkg/kubelet/certificate/bootstrap/bootstrap.go), so the agent must change it when the server changes.
//
// A kubelet that kubeadm has set up has another kubeconfig. Its credentials are never deleted, and it isn't restarted for a new server.
//
// If a call was interrupted at any point, it can be repeated.
#pragma once
#include <string>
#include <vector>

#include "src/agent/identity/identity.hpp"
#include "src/agent/identity/keys.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {

class Kubelet {
 public:
  explicit Kubelet(HostSystem& host) : host_(host) {}

  // Returns whether its kubeconfig has the address, the proxy and the TLS server name of `server`. The CAs don't matter, because they are
  // in a file of the agent. If there is no kubeconfig, the result is true.
  Result<bool> leads_to(const Server& server) const;
  Result<void> lead_to(const Server& server);

  // Returns the SHA-256 of each CA that signed one of its certificates. "unknown": the CA is not in `ca`, or a certificate was put aside
  // and there is no new one yet. Empty: the kubelet never had a certificate.
  Result<std::vector<std::string>> issuers(const std::string& ca) const;
  std::vector<Validity> validities() const;  // of those of its certificates that can be read, and of kubeadm's API server on this host
  bool is_kubeadms() const;
  // Returns its certificates that were not signed by `issuer`.
  Result<std::vector<std::string>> of_others(const std::string& issuer, const std::string& ca) const;
  Result<void> put_aside(const std::vector<std::string>& names);  // renames them, so that the kubelet requests new ones when it starts
  // Returns the certificates that can be put back: they were put aside, there is no new one yet, and a CA in `ca` signed them.
  Result<std::vector<std::string>> aside(const std::string& ca) const;
  Result<void> put_back(const std::vector<std::string>& names);
  Result<void> forget();  // deletes all of them, because no server accepts them any more

  // Deletes everything that gives access to the cluster of `server`: the kubelet's certificates and keys, also renewed ones, and its
  // kubeconfig. If the kubeconfig is for another server, it stays, and so do certificates that the CA of another cluster has signed: they
  // were put there by a user.
  Result<void> forget(const Server& server);

 private:
  Result<std::string> read(const std::string& path) const;  // follows one link; "" if there is no file
  Result<std::vector<std::string>> issuer(std::string_view name, const std::string& ca) const;
  Result<bool> is_of(const Server& server) const;  // whether its kubeconfig has the address of `server`
  HostSystem& host_;
};

// Restarts the service of the package `kubelet`, or kubelet.service if there is no such package. Does nothing if the service isn't running.
// Blocking.
Result<void> restart_kubelet(HostSystem& host, const Journal& journal);

}  // namespace endstate::agent
