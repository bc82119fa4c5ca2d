#include "controllers/enrolment/plan.hpp"

#include <algorithm>
#include <functional>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/host.hpp"
#include "apis/v1alpha1/reasons/info.hpp"
#include "controllers/common/twins.hpp"
#include "controllers/enrolment/objects.hpp"
#include "controllers/enrolment/requests.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::enrolment {

namespace names = api::enrolment;
using reconcile::Condition, reconcile::ConditionStatus, reconcile::kind_of;

namespace {

bool has_other_secret_files(const EnrolmentInput& in) {
  return in.cluster_role && in.cluster_role->metadata.annotations.get(api::secret_files::copied) != secret_files_hash(in);
}

bool has_certificate(const EnrolmentInput& in) {
  return std::any_of(in.requests.begin(), in.requests.end(), [&](const EnrolmentRequest& r) {
    return r.connection == in.connection && is_issued(*r.object) && r.facts &&
           std::find(r.facts->organizations.begin(), r.facts->organizations.end(), names::agents_group) != r.facts->organizations.end();
  });
}

void close_token(const EnrolmentInput& in, std::string why, EnrolmentDraft& out) {
  const auto& meta = in.host->metadata;
  out.act(withdraw_token(*in.token, {}, 1));
  if (meta.name_space != api::system_namespace) out.act(remove_copy(*in.host, names::token_secret(api::identity_of(meta)), 1));
  out.act(remove_secret(*in.token, 2, std::move(why)));
}

void answer_request(const api::Host& host, std::string why, EnrolmentDraft& out) {
  auto done = reconcile::write::annotate(kind_of<api::Host>, host.metadata, names::wanted, {}, std::move(why));
  done.stage = 3;
  out.act(std::move(done));
}

// Without a token it can't enrol, and while Enrolled is False no Machine claims it.
reconcile::Plan refuse_duplicate(const EnrolmentInput& in) {
  const auto& host = *in.host;
  const auto message = twin_for_readers_of(host, *in.twin) + " has the address " + host.spec.address.str() +
                       " already, and a server can be only one Host. Delete Host " + host.metadata.key().str() +
                       ", or correct its address; if it is another server, in a separate network, name that in its spec.network";
  auto conditions = host.status.conditions;
  reconcile::set_condition(
      conditions,
      {.type = api::condition::enrolled, .status = ConditionStatus::false_, .reason = api::reason::duplicate_host, .message = message},
      std::chrono::floor<std::chrono::seconds>(in.now.wall));
  EnrolmentDraft out;
  if (conditions != host.status.conditions) {
    auto changes = reconcile::MergePatch().set({"status", "phase"}, host.status.phase).set({"status", "conditions"}, std::move(conditions));
    out.act(reconcile::write::on(kind_of<api::Host>, host.metadata, reconcile::write::Patch{std::move(changes), "status"},
                                 "another Host stands for its server"));
  }
  if (in.token) close_token(in, "another Host stands for its server", out);
  if (host.metadata.annotations.has(names::wanted)) answer_request(host, "it gets no token", out);
  return std::move(out.plan);
}

class EnrolmentPlanner {
 public:
  explicit EnrolmentPlanner(const EnrolmentInput& in)
      : in_(in), host_(*in.host), now_(std::chrono::floor<std::chrono::seconds>(in.now.wall)) {
    conditions_ = host_.status.conditions;
    phase_ = host_.status.phase;
    identity_ = host_.status.identity.value_or(0);
  }

  reconcile::Plan make() {
    if (host_.metadata.deleting()) return {};  // the garbage collector deletes what it owns
    if (duplicate_mark(host_)) drop_condition(api::condition::enrolled);
    plan_requests(in_, identity_, now_, out_);
    token();
    hand_over();
    meta_roles();
    business_roles();
    write_status();
    // In a pass of its own, so that a user's Secret that is missing holds up no certificate.
    if (out_.plan.actions.empty() && has_other_secret_files(in_)) out_.plan.actions = copy_secret_files(in_, identity_);
    return std::move(out_.plan);
  }

 private:
  void condition(std::string_view type, ConditionStatus status, std::string_view reason, std::string message) {
    reconcile::set_condition(conditions_,
                             {.type = type,
                              .status = status,
                              .reason = reason,
                              .message = Text(message),
                              .last_transition_time = {},
                              .observed_generation = {}},  // a claim changes the generation, but not this condition
                             now_);
  }

  // For a Host in endstate-system, an object beside it would be the one of the same name that every Host has there.
  void beside_host(reconcile::Action action) {
    if (host_.metadata.name_space != api::system_namespace) out_.act(std::move(action));
  }

  // Returns whether a certificate was issued for the token of that Secret. The host still needs the token to fetch the certificate, and may
  // be slow or down for a while, so the token is removed some time later. Meanwhile it is useless for others, because another key is
  // refused. `first` is called with the request when the certificate is noticed for the first time.
  bool is_used(const reconcile::Secret* secret, const std::string& connection,
               const std::function<void(const EnrolmentRequest&)>& first = {}) {
    const auto user = token_user(secret);
    if (user.empty()) return false;
    if (token_used(*secret)) return true;
    const auto request = std::find_if(in_.requests.begin(), in_.requests.end(), [&](const EnrolmentRequest& r) {
      return r.connection == connection && is_issued(*r.object) && r.object->spec.username == user;
    });
    if (request == in_.requests.end()) return false;
    if (first) first(*request);
    out_.act(annotate(*secret, names::used_at, reconcile::format_rfc3339(now_), 1, "its token has become a certificate"));
    return true;
  }
  // Returns whether a used token can be removed. If not, the Host is looked at again when it can.
  bool is_spent(const reconcile::Secret& secret) {
    const auto end = token_used(secret).value_or(now_) + names::used_token_life;
    if (now_ < end) out_.again(end - now_);
    return now_ >= end;
  }

  // ---- the token for the meta cluster ----

  // The condition Enrolled says whether the host has a certificate. If it has one, an open token is reported by the condition TokenOpen.
  bool has_enrolled() const { return reconcile::is_true(conditions_, api::condition::enrolled); }
  void token_condition(std::string_view reason, const std::string& message) {
    if (has_enrolled())
      condition(api::condition::token_open, ConditionStatus::true_, reason, message);
    else
      condition(api::condition::enrolled, ConditionStatus::false_, reason, message);
  }
  void drop_condition(std::string_view type) {
    std::erase_if(conditions_, [&](const Condition& c) { return c.type == type; });
  }

  void token() {
    const auto request_id = host_.metadata.annotations.get(names::wanted);
    const auto* secret = in_.token.get();
    const bool used = secret && is_used(secret, {}, [&](const EnrolmentRequest& r) { enrolled_by(r); });
    if (!request_id.empty()) return open(std::string(request_id), secret);
    if (!secret) return no_token();
    const auto end = token_end(*secret).value_or(now_);
    if (used) {
      drop_condition(api::condition::token_open);
      if (is_spent(*secret)) close("the host has enrolled");
    } else if (now_ >= end) {
      expire("its token was not used in time");
      close("the token has expired");
    } else {
      token_condition(api::reason::enrolment_open, "waits for endstate-agent --enrol on the host, until " + reconcile::format_rfc3339(end));
      out_.again(end - now_);
    }
  }
  // The token is gone, because an older version of endstate had created it, or a user has deleted it. So the Host doesn't wait for it any
  // more.
  void no_token() {
    const auto* c = reconcile::find_condition(conditions_, api::condition::enrolled);
    if (c && c->reason == api::reason::enrolment_open) expire("its token is gone");
    drop_condition(api::condition::token_open);
  }
  void expire(const std::string& why) {
    const std::string message = why + ": kubectl endstate enrol " + host_.metadata.name.str() + " makes another";
    if (has_enrolled()) {
      drop_condition(api::condition::token_open);
      out_.emit(true, api::reason::enrolment_expired, "Enrol", message + "; the certificate that the host has is good as before");
    } else {
      condition(api::condition::enrolled, ConditionStatus::false_, api::reason::enrolment_expired, message);
    }
  }
  // From now on, the host's certificates have the number in that request, and older certificates have no rights. lastTransitionTime is the
  // time of the last enrolment, even if the condition was True before.
  void enrolled_by(const EnrolmentRequest& r) {
    std::int64_t number = 0;
    if (r.facts)
      for (const auto& o : r.facts->organizations) number = std::max(number, names::identity_in(o, uid_).value_or(0));
    if (needs_copy()) beside_host(remove_copy(host_, names::hand_over_secret(uid_), 1));
    identity_ = std::max(identity_, number);
    drop_condition(api::condition::enrolled);
    condition(api::condition::enrolled, ConditionStatus::true_, api::reason::enrolled, "");
    // A user has set up the host, so it can be claimed now. If the phase isn't the first one any more, a user or a controller has set it.
    if (phase_ == api::HostPhase::registered) phase_ = api::HostPhase::ready;
    out_.emit(false, api::reason::enrolled, "Enrol", "the host has its certificate");
  }
  void close(std::string why) { close_token(in_, std::move(why), out_); }
  void open(const std::string& request_id, const reconcile::Secret* secret) {
    if (secret && secret->metadata.annotations.get(names::wanted) != request_id) return close("another token is requested");
    if (!secret) return out_.act(enrolment_secret(host_, request_id, now_, 1));
    out_.act(publish_token(host_, *secret, {}, nullptr, 0));
    if (!is_published(*secret)) {
      beside_host(remove_copy(host_, names::token_secret(uid_), 0));
      beside_host(copy_token(host_, *secret, 1));
      out_.act(mark_published(*secret, 2));
    }
    answer_request(host_, "the token is there", out_);
  }

  // ---- the hand-over ----

  // Returns when the host enrolled, or "". This is the stored time, because the hand-over refers to it.
  std::string enrolled_since() const {
    const auto* c = reconcile::find_condition(host_.status.conditions, api::condition::enrolled);
    return c && c->status == ConditionStatus::true_ ? reconcile::format_rfc3339(c->last_transition_time) : std::string();
  }
  bool matches(const reconcile::Secret& secret) const {
    const auto& annotations = secret.metadata.annotations;
    return annotations.get(names::claimed_by) == in_.machine_uid.view() && annotations.get(names::cluster) == in_.cluster &&
           annotations.get(names::enrolled) == enrolled_since() && number_of(secret.metadata) == identity_;
  }
  // Returns whether the host may need another hand-over: the cluster can't be reached any more by the endpoint of this one, and the agent
  // has never reported or is silent; or the agent has been silent for an hour, which is longer than a reboot, and the token is over. A
  // silent host may come back at any time. By then, its certificate for the cluster may have expired, also because the cluster itself was
  // down for days, so it needs a valid token.
  bool is_outdated(const reconcile::Secret& secret) const {
    const auto endpoint = secret.metadata.annotations.get(api::annotation::cluster_info);
    if (in_.reached.empty()) return false;
    const bool differs = !(endpoint == in_.reached);
    if (!has_reported(in_)) return differs && !endpoint.empty();
    if (!in_.silent_since || needs_copy()) return false;
    const auto& reported = in_.assignment->status.cluster_info;
    const bool left_behind = reported ? !(reported->hash == in_.reached) : !endpoint.empty();
    return (differs && left_behind) || (is_over(secret) && (left_behind || now_ >= long_silence()));
  }
  WallTime long_silence() const { return *in_.silent_since + names::token_life; }
  bool is_over(const reconcile::Secret& secret) const {
    const auto used = token_used(secret);
    return !is_valid(&secret, now_) || (used && now_ >= *used + names::used_token_life);
  }
  bool has_condition(std::string_view type) const { return reconcile::find_condition(conditions_, type) != nullptr; }
  // With a certificate that has no number, any agent may only read a copy in the namespace of its Host.
  bool needs_copy() const { return identity_ == 0; }
  void take_back(const reconcile::Secret* secret, std::string why) {
    if (needs_copy()) beside_host(remove_copy(host_, names::hand_over_secret(uid_), 1));
    if (secret) out_.act(remove_secret(*secret, 2, std::move(why)));
  }
  // Also deletes its token in the cluster, because not every cluster deletes tokens that have expired.
  void replace(const reconcile::Secret& secret, std::string why) {
    if (is_published(secret)) out_.act(withdraw_token(secret, in_.connection, 1));
    take_back(&secret, std::move(why));
  }

  void hand_over() {
    const auto* secret = in_.hand_over.get();
    if (in_.unseen) return;
    if (in_.machine_uid.empty() || !in_.assignment || enrolled_since().empty()) {
      if (secret || (in_.machine_uid.empty() && has_condition(api::condition::joined))) take_back(secret, "the host is free");
      if (in_.machine_uid.empty()) drop_condition(api::condition::joined);
      return;
    }
    if (!secret) {
      // An older version kept the hand-over in the namespace of the Host. An agent that has reported doesn't need it any more.
      if (needs_copy() && has_reported(in_)) return show_joined(true);
      makes_hand_over_ = true;
      return out_.act(enrolment::hand_over(in_, identity_, enrolled_since(), now_, 1));
    }
    const bool own = in_.kubeconfig_secret.empty();
    if (!matches(*secret)) {
      // In another cluster, the token ends with its assignment, or when it expires.
      const bool here = secret->metadata.annotations.get(names::cluster) == in_.cluster;
      const std::string why = "it is for another claim";
      return here && !own ? replace(*secret, why) : take_back(secret, why);
    }
    if (!own && is_outdated(*secret)) return replace(*secret, "the host may need the present address of its cluster, and a valid token");
    if (!own && in_.silent_since && now_ < long_silence()) out_.again(long_silence() - now_);
    const bool issued = own ? has_certificate(in_) : is_used(secret, in_.connection);
    if (issued && !own) {
      if (is_spent(*secret) && is_published(*secret)) {
        out_.act(withdraw_token(*secret, in_.connection, 1));
        out_.act(annotate(*secret, names::published, "withdrawn", 2, "its token was used, and isn't needed any more"));
      }
    } else if (!own && !is_valid(secret, now_)) {
      // The token was never used, so the host gets another one. An agent that has reported there already has what it needs.
      if (!has_reported(in_)) replace(*secret, "its token has expired, and was not used");
    } else {
      if (!is_published(*secret)) publish(*secret, own);
      if (!own) out_.again(*token_end(*secret) - now_);
    }
    show_joined(issued);
  }
  void publish(const reconcile::Secret& secret, bool own) {
    if (!own) out_.act(publish_token(host_, secret, in_.connection, in_.assignment.get(), 0));
    if (needs_copy()) {
      beside_host(remove_copy(host_, names::hand_over_secret(uid_), 0));
      beside_host(copy_hand_over(host_, secret, 1));
    }
    out_.act(mark_published(secret, 2));
  }
  void show_joined(bool issued) {
    if (issued || has_reported(in_))
      condition(api::condition::joined, ConditionStatus::true_, api::reason::joined, "cluster " + in_.cluster);
    else if (const auto why = not_isolated(in_); !why.empty() && in_.isolation != Isolation::unknown)
      condition(api::condition::joined, ConditionStatus::false_, api::reason::agents_not_isolated, why);
    else
      condition(api::condition::joined, ConditionStatus::false_, api::reason::handed_over,
                "cluster " + in_.cluster + " is handed over; its agent has no certificate of it yet");
  }

  // ---- what the host may read ----
  // The roles are checked in each pass, because the garbage collector may still delete those of an earlier claim, and users may delete
  // them. They come last, so that nothing else is held up if a cluster refuses them.

  void meta_roles() {
    if (!in_.sees_meta_roles || !has_enrolled() || identity_ == 0)
      return;  // a host without a number has had its roles in the namespace of its Host since it enrolled
    if (is_right(in_.role ? &in_.role->metadata : nullptr, identity_, {}) &&
        is_right(in_.binding ? &in_.binding->metadata : nullptr, identity_, {}))
      return;
    beside_host(host_role(host_, identity_, 3));
    out_.act(system_role(host_, identity_, 3));
    beside_host(host_binding(host_, identity_, 4));  // the API server checks the role, so that must exist
    out_.act(system_binding(host_, identity_, 5));   // the next pass checks this one, so it comes last
  }
  void business_roles() {
    if (in_.unseen || !in_.assignment || in_.machine_uid.empty() || enrolled_since().empty()) return;
    const auto& owner = in_.assignment->metadata.uid;
    if (!in_.sees_roles) {  // endstate may not read roles there, so it only creates them, together with the hand-over
      if (!makes_hand_over_) return;
      out_.act(business_role(in_, identity_, false, 0));
      out_.act(business_binding(in_, identity_, false, 1));
      return;
    }
    if (!is_right(in_.cluster_role ? &in_.cluster_role->metadata : nullptr, identity_, owner))
      out_.act(business_role(in_, identity_, true, 3));
    if (!is_right(in_.cluster_binding ? &in_.cluster_binding->metadata : nullptr, identity_, owner))
      out_.act(business_binding(in_, identity_, true, 4));
  }

  // ---- status ----

  void write_status() {
    const bool raised = identity_ != host_.status.identity.value_or(0);
    if (conditions_ == host_.status.conditions && phase_ == host_.status.phase && !raised) return;
    reconcile::MergePatch changes;
    changes.set({"status", "phase"}, phase_).set({"status", "conditions"}, conditions_);
    if (raised) changes.set({"status", "identity"}, identity_);
    out_.plan.actions.insert(out_.plan.actions.begin(),
                             reconcile::write::on(kind_of<api::Host>, host_.metadata, reconcile::write::Patch{std::move(changes), "status"},
                                                  "report the progress of its enrolment"));
  }

  const EnrolmentInput& in_;
  const api::Host& host_;
  const Text uid_ = api::identity_of(host_.metadata);
  const WallTime now_;
  std::vector<Condition> conditions_;
  api::HostPhase phase_{};
  std::int64_t identity_ = 0;
  bool makes_hand_over_ = false;
  EnrolmentDraft out_;
};

}  // namespace

bool is_managed(const api::Host& host) {
  return host.metadata.annotations.has(names::wanted) || reconcile::find_condition(host.status.conditions, api::condition::enrolled);
}

reconcile::Plan plan(const EnrolmentInput& in) {
  return in.twin && !in.host->metadata.deleting() ? refuse_duplicate(in) : EnrolmentPlanner(in).make();
}

reconcile::Plan plan_remains(const HostRemains& remains) {
  reconcile::Plan out;
  const std::string why = "its Host is gone";
  for (const auto& s : remains.secrets) {
    if (!token_user(s.get()).empty() && s->metadata.annotations.has(names::wanted)) out.actions.push_back(withdraw_token(*s, {}, 0));
    out.actions.push_back(remove_secret(*s, 1, why));
  }
  for (const auto& r : remains.bindings) out.actions.push_back(remove_object(kind_of<reconcile::RoleBinding>, r->metadata, 0, why));
  for (const auto& r : remains.roles) out.actions.push_back(remove_object(kind_of<reconcile::Role>, r->metadata, 1, why));
  return out;
}

}  // namespace endstate::enrolment
