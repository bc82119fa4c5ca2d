// Decides which certificates a host may have. A request is judged by the identity of its requester, as the API server reports it, and by
// what is known about the host. Requests that have nothing to do with endstate are left to others. A request that names a host but doesn't
// match is denied with a reason. Pure.
//
//   signer                          subject                              requested by
//   kube-apiserver-client           endstate:host:UID, endstate:hosts    the enrolment's token, or that very user; in the meta cluster
//   kube-apiserver-client           endstate:host:UID, endstate:agents   the hand-over's token, or that very user; where it is assigned
//   kube-apiserver-client-kubelet   system:node:NAME, system:nodes       endstate:host:UID, or that very user; NAME: of its assignment
//   kubelet-serving                 system:node:NAME, system:nodes       that very user; for its name and address only
//
// The subjects of the first two also have an O with the number of the enrolment (apis/v1alpha1/enrolment.hpp, identity_group). A requester
// with an older number is denied.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/kube/certificates.hpp"

namespace endstate::enrolment {

// The contents of a PKCS #10 request (loop/request.hpp reads it).
struct RequestFacts {
  std::string common_name;
  std::vector<std::string> organizations, dns_names, addresses;  // addresses are in the canonical form of inet_ntop
  bool more = false;                                             // it has something else: other names, other parts of a subject, a CA
  friend bool operator==(const RequestFacts&, const RequestFacts&) = default;
};

// What is known about the host of a request, in the cluster where the request was created.
struct RequestingHost {
  std::string uid, name, address;
  std::int64_t identity = 0;  // the number of its last enrolment
  bool meta = false;          // the cluster is the meta cluster
  bool assigned = false;      // the host has a HostAssignment in this cluster
  std::string node_name;      // in its assignment, if that is active and for its Machine; else empty
  // The following are reasons for users. They are empty if there is no such reason.
  std::string node_problem;     // why the Node can't get certificates now
  bool node_is_new = false;     // that problem is only that the Machine, whose host has registered the Node, is not in service yet
  std::string name_problem;     // why the Node's name can't be in a serving certificate
  std::string address_problem;  // why `address` can't be in a serving certificate
  std::string address_unknown;  // why it isn't known yet whether `address` belongs to the host
  std::string not_isolated;     // why this cluster lets no new agent in
  // The users of valid one-time tokens, or empty.
  std::string enrolment_token, hand_over_token;  // for the enrolment; for this business cluster
  std::int64_t enrolment = 0;                    // the number of the enrolment with enrolment_token
};

enum class CsrVerdict : std::uint8_t { not_ours, wait, approve, deny };
enum class Purpose : std::uint8_t { none, host, agent, kubelet_client, kubelet_serving };
struct Judgement {
  CsrVerdict verdict{};
  Purpose purpose{};
  std::string message{};  // why, for users
  bool by_token = false;  // requested with a one-time token, which is valid for only one key
};

Judgement judge(const reconcile::CertificateSigningRequest& request, const RequestFacts& facts, const RequestingHost& host);

// Returns the uid of the host that is the requester, or nullopt.
std::optional<std::string> host_uid_of(const reconcile::CertificateSigningRequest& request);
// Returns the name of the Node whose kubelet is the requester, or nullopt.
std::optional<std::string> node_of(const reconcile::CertificateSigningRequest& request);

bool is_approved(const reconcile::CertificateSigningRequest& request);
bool is_pending(const reconcile::CertificateSigningRequest& request);  // neither approved nor denied nor failed
bool is_issued(const reconcile::CertificateSigningRequest& request);

}  // namespace endstate::enrolment
