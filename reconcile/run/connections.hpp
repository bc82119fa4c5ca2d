// Connections connects to the API servers of business clusters and disconnects them, as plans request. It probes each of them and the meta
// cluster every 10 s. To be used on the Env's thread only.
//
// The kubeconfig is read from its Secret (data key `value`, as Cluster API writes it). It is read again every minute, because credentials
// rotate, and it is never kept: only its hash is.
//
// If the request names an issuer, this process connects with a client certificate of its own name. It makes one when it connects, so that a
// standby has it before it becomes the leader, and a new one when that is due, the kubeconfig has changed, or the server refuses it. Only
// then it reads the issuer's Secret, which contains the private key of a CA. If the issuer is gone, the kubeconfig is used as it is: a lost
// CA must not cut off a cluster that runs.
#pragma once
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "reconcile/run/loop.hpp"

namespace reconcile {

struct Wiped;  // tls/wiped.hpp

// A kubeconfig with a certificate of this process's own name.
struct OwnKubeconfig {
  std::string text;
  std::chrono::seconds renew_after{};  // when a new certificate is due. This one must be valid for at least twice as long.
};
using Identify = std::function<Result<OwnKubeconfig>(std::string_view kubeconfig, std::string_view issuer, WallTime now)>;

struct ConnectionsOptions {
  std::chrono::milliseconds probe_period{10'000}, probe_timeout{5'000}, reread{60'000}, retry{5'000};
  Identify identify{};  // as ManagerOptions::identify
  WallTime meta_ca_end{};
};
struct ConnectionsHooks {
  std::function<void(const std::string& cluster)> connected;                              // its watches may be started
  std::function<void(const std::string& cluster)> disconnected;                           // its watches must be ended
  std::function<void(const std::string& cluster)> changed;                                // state() has changed
  std::function<void(const std::string& cluster, std::optional<MonoTime> since)> silent;  // no answer since then; nullopt: it answers
};

class Connections {
 public:
  Connections(Connector& env, ConnectionsOptions options, ConnectionsHooks hooks, Log log);
  ~Connections();
  Connections(const Connections&) = delete;
  Connections& operator=(const Connections&) = delete;

  void start();                                   // starts to probe the meta cluster
  void request(const ConnectionRequest& wanted);  // may be repeated; ignored for the meta cluster (""), which is always connected
  ConnectionState state(std::string_view cluster) const;
  bool has_issuer(std::string_view cluster) const;  // whether it was requested with an issuer_name
  std::vector<std::string> ids() const;             // all connections that are connected, including ""
  std::vector<std::string> requested() const;       // these, and the requested ones that can't be connected yet

 private:
  struct Entry;
  void read_secret(const std::string& cluster);
  void use_secret(const std::string& cluster, Result<std::string> body);
  void read_issuer(const std::string& cluster, const std::shared_ptr<Wiped>& kubeconfig);
  void identify(const std::string& cluster, const std::shared_ptr<Wiped>& kubeconfig, const std::shared_ptr<Wiped>& issuer);
  void use_kubeconfig(const std::string& cluster, const Wiped& wiped, std::size_t hash, bool own_name);
  void report(const std::string& cluster, const std::string& problem);
  void probe(const std::string& cluster);
  void answered(const std::string& cluster, Result<void> end, std::string version);
  void set(Entry& entry, const std::string& cluster, ConditionStatus reachable, std::string message);
  Entry* find(std::string_view cluster) const;

  Connector& env_;
  ConnectionsOptions options_;
  ConnectionsHooks hooks_;
  Log log_;
  std::map<std::string, std::unique_ptr<Entry>, std::less<>> entries_;
};

}  // namespace reconcile
