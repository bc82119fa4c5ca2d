// Enrolment leads this host into its business cluster and out of it (docs/decisions/0010-enrolment.md). To be used on the Env's thread
// only.
//
//   the host is    what Enrolment does                                              connection
//   unknown        requests certificate 1 with the token that a user has brought    "enrol", then "meta"
//   known          renews a Lease, and watches its hand-over Secret                 "meta"
//   claimed        requests certificate 2 with the credentials of the hand-over     "hand-over" (or "meta"), then "" for the agent
//   released       deletes certificate 2; the host is known again
//
// The address of the cluster may change while the host works there (docs/decisions/0013-cluster-info.md). A new one is first tried over the
// connection "next", and replaces the old one only if it works (enrolment_info.hpp).
//
// All state is on the disk (identity.hpp). If the agent was killed at any point, the next one continues.
#pragma once
#include <memory>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "reconcile/cache/reflector.hpp"
#include "reconcile/kube/secret.hpp"
#include "src/agent/identity/agent_lease.hpp"
#include "src/agent/identity/certificate.hpp"
#include "src/agent/identity/enrolment_info.hpp"

namespace endstate::agent {

// `identity`: the number of the enrolment; 0: it has none.
CertificateOptions host_certificate_options(const std::string& uid, std::int64_t identity, std::chrono::seconds life);   // certificate 1
CertificateOptions agent_certificate_options(const std::string& uid, std::int64_t identity, std::chrono::seconds life);  // certificate 2

class Enrolment {
 public:
  struct Options {
    std::chrono::seconds life{v1alpha1::enrolment::certificate_life};  // the requested lifetime of certificates
  };
  // `file`: the enrolment on the disk. `enrolled` is called when there is a certificate 1.
  Enrolment(reconcile::Env& env, Identity& identity, EnrolmentFile file, Options options, Worker worker, std::function<void()> enrolled,
            reconcile::Log log);
  Enrolment(const Enrolment&) = delete;
  Enrolment& operator=(const Enrolment&) = delete;

  Result<void> start();
  bool is_enrolled() const { return !host_.pem().empty(); }
  const std::string& certificate() const { return host_.pem(); }  // certificate 1 and its key; empty: there is no valid one
  std::optional<api::CertificatePeriod> first_to_expire() const;  // of the agent's certificates and the kubelet's
  void assigned(const api::HostAssignment& assignment) { info_.assigned(assignment); }  // to be called with each one that was read

 private:
  std::optional<std::string> ask_for_host();
  std::optional<std::string> ask_for_agent();
  void host_certificate();
  void agent_certificate();
  void look_round();
  void hold_free_lease(bool wanted);
  void watch_hand_over(bool wanted);
  void on_hand_over(const reconcile::SecretData* hand_over);
  void take(const reconcile::SecretData& hand_over);
  void join();
  void forget();
  void begin(ClusterFile next);

  reconcile::Env& env_;
  Identity& identity_;
  EnrolmentFile file_;
  Options options_;
  Worker worker_;
  std::function<void()> enrolled_;
  reconcile::Log log_;
  Certificate host_;
  Joined joined_;

  reconcile::Pool pool_;
  std::unique_ptr<reconcile::Store> store_;
  std::unique_ptr<reconcile::Reflector> reflector_;
  std::optional<AgentLease> free_lease_;
  bool has_hand_over_ = false;
  std::optional<reconcile::MonoTime> lonely_since_;  // since when there has been neither a HostAssignment nor a hand-over
  std::string last_refusal_;
  reconcile::Handle timer_;
  ClusterInfoKeeper info_;
};

}  // namespace endstate::agent
