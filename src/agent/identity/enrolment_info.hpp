// ClusterInfoKeeper keeps this host connected to its business cluster while it works there. The server may change: the desired one is in
// the HostAssignment's clusterInfo, or without that in the hand-over. The host leaves its current server only if it can read its own
// HostAssignment from the new one, with its own certificate. Then the kubelet is changed to the new server and restarted, and only after
// that the change is reported as done. If clusterInfo names another issuer, the certificates of the agent and of the kubelet are renewed.
//
// Level-triggered: keep() continues from the state on the disk. To be used on the Env's thread only.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "src/agent/identity/certificate.hpp"
#include "src/agent/identity/kubelet.hpp"

namespace endstate::agent {

// If the business cluster has been silent for longer, the hand-over is read again from the meta cluster, and the server that it names is
// tried.
inline constexpr std::chrono::seconds long_silence{300};

// Callbacks to the agent, which works in the business cluster (connection "").
struct Worker {
  std::function<void()> follow;                                 // the connection can be used, or has new credentials
  std::function<void()> leave;                                  // the connection can't be used any more
  std::function<bool()> is_assigned;                            // whether the host has a HostAssignment there
  std::function<std::chrono::nanoseconds()> silence;            // time since the last contact with that cluster; 0: it is live
  std::function<void(const api::ClusterInfoReport&)> report{};  // adds this to the host's status there
  std::function<reconcile::Handle(std::function<void(Result<void>)> end)> restart_kubelet{};  // must not run during other work on the host
  std::function<std::string()> health{};  // the HostReport for the Lease, as JSON; empty: there is none yet
};

// The connections to the business cluster: for the agent's work, and to request certificate 2 with the token of a hand-over.
inline constexpr const char* business_connection = "";
inline constexpr const char* hand_over_connection = "hand-over";
// Adds or replaces a connection, and logs an error if the kubeconfig can't be used.
void connect_or_log(reconcile::Env& env, const reconcile::Log& log, const std::string& connection, const std::string& kubeconfig);

// The business cluster, shared by Enrolment and ClusterInfoKeeper.
struct Joined {
  std::unique_ptr<Certificate> certificate{};  // certificate 2, which may have to be requested first; null: the host hasn't joined yet
  std::optional<ClusterFile> cluster{};        // as on the disk; nullopt: the host works in none
};

class ClusterInfoKeeper {
 public:
  ClusterInfoKeeper(reconcile::Env& env, Identity& identity, std::string host_uid, const Worker& worker, Joined& joined,
                    reconcile::Log log);
  ClusterInfoKeeper(const ClusterInfoKeeper&) = delete;
  ClusterInfoKeeper& operator=(const ClusterInfoKeeper&) = delete;

  void keep();                                           // to be called after each event and every few seconds
  void enter();                                          // connects the agent and the kubelet to the current server
  void reset();                                          // to be called when the host leaves its cluster
  void assigned(const api::HostAssignment& assignment);  // to be called with each HostAssignment that was read
  void offer(ClusterFile hand_over);  // to be called with a new hand-over for the same claim: its server may be another one
  void certificate_changed();         // to be called when there is a new certificate 2
  // Returns whether certificate 2 must be requested with the token of the hand-over, because its server refuses the current certificate.
  bool by_token() const { return info_.by_token; }

 private:
  std::optional<Server> other_server() const;
  void try_server(const Server& server);
  void tried(const Server& server, const Result<void>& end, const std::string& body);
  void request_by_token();
  void refuse(const std::string& why);
  void move(const Server& server);
  void lead_kubelet(bool restart);
  void led(const Result<void>& end);
  bool is_renewed() const;
  bool renew();
  bool put_back();
  void restart_kubelet_after(const std::function<Result<void>()>& change);
  void publish();
  bool store(const ClusterFile& next);

  reconcile::Env& env_;
  Identity& identity_;
  std::string host_uid_;
  const Worker& worker_;
  Joined& joined_;
  reconcile::Log log_;
  Kubelet kubelet_;

  struct Info {
    bool heard = false;                      // the HostAssignment has been read from the current server
    std::optional<api::ClusterInfo> wanted;  // its clusterInfo
    Text assignment_uid;
    std::optional<ClusterFile> offered;  // a hand-over for the same claim, but with another server
    bool by_token = false;               // that server refuses our certificate: another is requested with the offered token
    int refusals = 0, renewals = 0;      // in a row
    std::string refusal;
    reconcile::MonoTime try_after{}, renew_after{}, report_after{};
    api::ClusterInfoReport reported;
    reconcile::Handle trial, restart;
  } info_;
};

}  // namespace endstate::agent
