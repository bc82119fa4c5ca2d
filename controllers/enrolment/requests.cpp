#include "controllers/enrolment/requests.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "controllers/enrolment/objects.hpp"
#include "reconcile/kube/rbac.hpp"

namespace endstate::enrolment {

namespace names = api::enrolment;

namespace {

constexpr std::chrono::milliseconds fact_age = std::chrono::seconds(60);
constexpr std::string_view request_approved = "EndstateApproved";  // the reason in a request's condition: it has no page in docs/runbook

class RequestPlanner {
 public:
  RequestPlanner(const EnrolmentInput& in, std::int64_t identity, WallTime now, EnrolmentDraft& out)
      : in_(in), host_(*in.host), identity_(identity), now_(now), out_(out) {}

  void make() {
    ask_for_isolation();
    ask_for_address();
    answer();
  }

 private:
  // This matters only until an agent of this host has been let into the cluster: it isn't thrown out if the policy is deleted later.
  // (kubectl endstate doctor finds such clusters.)
  void ask_for_isolation() {
    if (!in_.assignment || has_reported(in_)) return;
    out_.plan.queries.push_back({.id = std::string(isolation_query),
                                 .cluster = in_.connection,
                                 .resource = &reconcile::resource_of<reconcile::AdmissionPolicyBinding>,
                                 .name = std::string(names::isolation),
                                 .max_age = fact_age});
    if (in_.isolation != Isolation::there) out_.again(fact_age);
  }

  // The Node has registered since the host was assigned, and the Machine has had no other.
  bool is_node_new() const {
    return in_.node && in_.node_ref.empty() && in_.node->metadata.creation_timestamp > in_.assignment->metadata.creation_timestamp;
  }

  // Returns why its Node can't get certificates now, or "". The Node's own annotations don't count, because a kubelet may write them.
  std::string node_problem(bool trusts_node) const {
    if (!in_.seen) return "cluster " + in_.cluster + " can't be seen now";
    if (!(in_.host_ref == api::identity_of(host_.metadata))) return "its Machine's status doesn't name this Host yet";
    const std::string node = "Node " + in_.assignment->spec.node_name.str();
    if (in_.name_shared) return node + " is another host's too: two active HostAssignments have that name";
    if (!trusts_node && in_.node && !(in_.node->metadata.uid == in_.node_ref) && !(in_.node->metadata.uid == in_.adopted))
      return node + " is there, and is not known to be this Machine's: " +
             (in_.node_ref.empty() ? "it is once the Machine is in service, else delete the Node"
                                   : "its uid is not that of status.nodeRef");
    return {};
  }
  std::string not_its_own(const Text& what, const std::string& owner) const {
    return owner.empty() ? std::string() : what.str() + " is " + owner + ", and so not Host " + host_.metadata.name.str() + "'s";
  }
  // This matters only while a kubelet waits for a certificate with its address.
  void ask_for_address() {
    const bool waits = std::any_of(in_.requests.begin(), in_.requests.end(), [&](const EnrolmentRequest& r) {
      return r.connection == in_.connection && is_pending(*r.object) && r.object->spec.signer_name == names::kubelet_serving_signer &&
             r.facts && !r.facts->addresses.empty();
    });
    if (!waits || !in_.assignment || !in_.address.owner.empty()) return;
    for (auto& query : address_queries(in_.connection, host_.spec.address)) out_.plan.queries.push_back(std::move(query));
    if (!in_.address.unknown.empty()) out_.again(fact_age);
  }

  RequestingHost facts_in(const std::string& connection) const {
    RequestingHost f{.uid = api::identity_of(host_.metadata).str(), .name = host_.metadata.name.str(), .address = host_.spec.address.str()};
    f.identity = identity_;
    f.meta = connection.empty();
    if (f.meta && is_valid(in_.token.get(), now_)) {
      f.enrolment_token = token_user(in_.token.get());
      f.enrolment = number_of(in_.token->metadata);
    }
    const bool here = in_.assignment && connection == in_.connection;
    f.assigned = here;
    if (!here) return f;
    f.not_isolated = not_isolated(in_);
    if (is_valid(in_.hand_over.get(), now_)) f.hand_over_token = token_user(in_.hand_over.get());
    if (in_.assignment->spec.state != api::AssignmentState::active) return f;
    f.node_name = in_.assignment->spec.node_name.str();
    f.node_problem = node_problem(false);
    f.node_is_new = is_node_new() && node_problem(true).empty();
    f.name_problem = not_its_own(in_.assignment->spec.node_name, in_.name_owner);
    f.address_problem = not_its_own(host_.spec.address, in_.address.owner);
    f.address_unknown = in_.address.unknown;
    return f;
  }

  // A token is valid for only one key, which is that of the first approved request.
  bool is_taken(const EnrolmentRequest& request) const {
    return std::any_of(in_.requests.begin(), in_.requests.end(), [&](const EnrolmentRequest& other) {
      return other.connection == request.connection && !(other.object->metadata.uid == request.object->metadata.uid) &&
             other.object->spec.username == request.object->spec.username &&
             (is_approved(*other.object) || std::find(approved_.begin(), approved_.end(), other.object->metadata.uid) != approved_.end());
    });
  }

  void answer() {
    for (const auto& r : in_.requests) {
      if (!is_pending(*r.object)) continue;
      if (!r.facts) {
        refuse(r, r.problem);
        continue;
      }
      const auto j = judge(*r.object, *r.facts, facts_in(r.connection));
      if (j.verdict == CsrVerdict::deny) refuse(r, j.message);
      if (j.verdict != CsrVerdict::approve) continue;
      if (j.by_token && is_taken(r)) {
        refuse(r, "its one-time token was used for another key: enrol the host again (kubectl endstate enrol " + host_.metadata.name.str() +
                      ")");
        continue;
      }
      approved_.push_back(r.object->metadata.uid);
      out_.act(decide(r, true, request_approved, j.message));
    }
  }
  void refuse(const EnrolmentRequest& r, const std::string& why) {
    out_.act(decide(r, false, api::reason::certificate_refused, why));
    out_.emit(true, api::reason::certificate_refused, "Enrol",
              "CertificateSigningRequest " + r.object->metadata.name.str() + " is denied: " + why);
  }

  const EnrolmentInput& in_;
  const api::Host& host_;
  const std::int64_t identity_;
  const WallTime now_;
  std::vector<Text> approved_;  // in this pass
  EnrolmentDraft& out_;
};

}  // namespace

void plan_requests(const EnrolmentInput& in, std::int64_t identity, WallTime now, EnrolmentDraft& out) {
  RequestPlanner(in, identity, now, out).make();
}

bool has_reported(const EnrolmentInput& in) { return in.assignment && in.assignment->status.agent.has_value(); }

std::string not_isolated(const EnrolmentInput& in) {
  if (has_reported(in)) return {};
  const std::string policy = "ValidatingAdmissionPolicyBinding " + std::string(names::isolation);
  switch (in.isolation) {
    case Isolation::there: return {};
    case Isolation::unknown: return "whether the cluster has " + policy + " isn't known yet";
    case Isolation::missing:
      return "cluster " + in.cluster + " has no " + policy + ", which keeps agents apart: apply manifests/policies/agents.yaml there";
    case Isolation::unreadable: break;
  }
  return "cluster " + in.cluster + " doesn't say whether it has " + policy + " (" + in.isolation_error +
         "): give endstate the rule on it of manifests/rbac/operator.yaml";
}

bool is_valid(const reconcile::Secret* secret, WallTime now) {
  const auto end = secret ? token_end(*secret) : std::nullopt;
  return end && now < *end;
}

}  // namespace endstate::enrolment
