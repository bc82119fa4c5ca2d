#include "src/agent/identity/enrolling.hpp"

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "src/agent/identity/enrolment.hpp"

namespace endstate::agent {
namespace {

constexpr const char* new_token_connection = "new-enrolment";

// Returns whether `pem` is a certificate 1 of this enrolment, which is valid.
bool certifies(const std::string& pem, const EnrolmentFile& enrolment, WallTime now) {
  const auto wanted = host_certificate_options(enrolment.host_uid, enrolment.identity, {});
  const auto valid = check_certificate(pem, pem, wanted.common_name, wanted.organizations);
  return valid && now < valid->to;
}
bool is_certified(const Identity& identity, const EnrolmentFile& enrolment, WallTime now) {
  const auto pem = identity.pem("host.pem");
  return pem && certifies(*pem, enrolment, now);
}

// Deletes what belongs to the enrolment before, except its certificate. What the host has for its business cluster is kept if it enrols as
// the same Host again.
Result<void> leave_enrolment(Identity& identity, const EnrolmentFile& brought) {
  const auto before = identity.enrolment();
  const bool same = before && *before && (*before)->host_uid == brought.host_uid;
  if (auto gone = identity.remove("host.next"); !gone || same) return gone;
  for (const char* name : {"agent.pem", "agent.next", "cluster.json"})
    if (auto gone = identity.remove(name); !gone) return gone;
  return {};
}

// Stores the new enrolment beside the one that the host has. The key comes first, because the token is valid for one key only, and the
// service may request the certificate at the same time as the command.
Result<void> store_new(Identity& identity, const EnrolmentFile& brought) {
  const auto key = make_key();
  if (!key) return fail(key.error());
  if (auto stored = identity.store_pem("new.next", *key); !stored) return stored;
  return identity.store(brought, new_enrolment_file);
}
// The enrolment goes first, because without it the service ignores the other files.
Result<void> remove_new(Identity& identity) {
  for (const char* name : {new_enrolment_file, "new.pem", "new.next"})
    if (auto gone = identity.remove(name); !gone) return gone;
  return {};
}

}  // namespace

bool has_used(const Identity& identity, const EnrolmentFile& brought, WallTime now) {
  const auto file = identity.enrolment();
  if (!file || !*file || (*file)->host_uid != brought.host_uid) return false;
  const auto& token = (*file)->token.empty() ? (*file)->used_token : (*file)->token;  // it is still there if the agent was killed just then
  return public_part(token) == public_part(brought.token) && is_certified(identity, **file, now);
}

std::optional<EnrolmentFile> new_home(const reconcile::ObjectMeta& assignment, const EnrolmentFile& present) {
  const auto text = assignment.annotations.get(v1alpha1::annotation::home);
  if (text.empty()) return std::nullopt;
  auto brought = parse_enrolment(text);
  if (!brought || brought->host_uid != present.host_uid || brought->identity <= present.identity) return std::nullopt;
  return std::move(*brought);
}

Result<std::string> begin_enrolment(Identity& identity, const EnrolmentFile& brought, WallTime now) {
  // A command that was interrupted goes on with the same key, because the token is valid for one key only.
  const auto begun = identity.enrolment(new_enrolment_file);
  if (begun && *begun && **begun == brought) return std::string("new");
  if (auto gone = remove_new(identity); !gone) return fail(gone.error());
  const auto before = identity.enrolment();
  if (before && *before && is_certified(identity, **before, now)) {
    if (auto stored = store_new(identity, brought); !stored) return fail(stored.error());
    return std::string("new");
  }
  if (before && *before && **before == brought) return std::string("host");  // with the same key, too
  if (auto gone = identity.remove("host.pem"); !gone) return fail(gone.error());
  if (auto left = leave_enrolment(identity, brought); !left) return fail(left.error());
  if (auto stored = identity.store(brought); !stored) return fail(stored.error());
  return std::string("host");
}

Result<bool> end_enrolment(Identity& identity, EnrolmentFile brought, const std::string& name, WallTime now) {
  const auto pem = identity.pem(name + ".pem");
  if (!pem) return fail(pem.error());
  if (!certifies(*pem, brought, now)) return has_used(identity, brought, now);  // true: the other process has just ended it
  use_up(brought);
  const bool replaces = name != "host";
  if (replaces)
    if (auto left = leave_enrolment(identity, brought); !left) return fail(left.error());
  // In this order: a service that starts in between finds its certificate a little later (Certificate::plan).
  if (auto stored = identity.store(brought); !stored) return fail(stored.error());
  if (!replaces) return true;
  if (auto stored = identity.store_pem("host.pem", *pem); !stored) return fail(stored.error());
  if (auto gone = remove_new(identity); !gone) return fail(gone.error());
  return true;
}

// ---- the service's part ----

NewEnrolment::NewEnrolment(reconcile::Env& env, Identity& identity, std::chrono::seconds life, reconcile::Log log)
    : env_(env), identity_(identity), life_(life), log_(std::move(log)) {}

void NewEnrolment::look() {
  const auto file = identity_.enrolment(new_enrolment_file);
  if (!file) return;  // it can't be read now
  const auto now = env_.now();
  if (*file != file_) {
    certificate_.reset();
    file_ = *file;
    since_ = now.mono;
  }
  if (!file_) return;
  const auto ended = end_enrolment(identity_, *file_, "new", now.wall);
  const auto error = ended ? std::string() : ended.error().message;
  if (!ended && error != last_error_) log_(reconcile::Level::error, "the new enrolment can't be stored", {{"error", error}});
  last_error_ = error;
  if (!ended || *ended) return;
  if (!certificate_) return request();
  if (now.mono - since_ >= v1alpha1::enrolment::token_life) give_up();
}

void NewEnrolment::request() {
  log_(reconcile::Level::info, "a new enrolment was begun", {{"host", file_->host}});
  connect_or_log(env_, log_, new_token_connection, token_kubeconfig(file_->server, file_->token));
  auto wanted = host_certificate_options(file_->host_uid, file_->identity, life_);
  wanted.name = "new";
  certificate_ = std::make_unique<Certificate>(
      env_, identity_, std::move(wanted), [] { return std::string(new_token_connection); }, [] {}, log_);
  certificate_->start();
}

void NewEnrolment::give_up() {
  if (!remove_new(identity_)) return;  // it is tried again
  log_(reconcile::Level::error,
       "the new enrolment is given up, because its token has expired. The host keeps the certificate that it has. If that has lost its "
       "rights, enrol the host again",
       {{"command", "kubectl endstate enrol " + file_->host}, {"why", certificate_->problem()}});
}

}  // namespace endstate::agent
