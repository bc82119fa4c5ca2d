#include "src/agent/identity/enrolment.hpp"

#include <algorithm>
#include <charconv>

#include "apis/v1alpha1/agent_lease.hpp"
#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/names.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/tls/credentials.hpp"
#include "reconcile/transport/url.hpp"

namespace endstate::agent {

namespace known = v1alpha1::enrolment;
using namespace std::chrono_literals;
using reconcile::Level;

namespace {

constexpr std::string_view by_token = "enrol", meta = "meta";
constexpr auto hand_over_period = 5s;
constexpr auto lonely = 30s;  // without a HostAssignment and a hand-over for this time, the host counts as released

CertificateOptions certificate_options(const std::string& name, std::string_view organization, const std::string& uid,
                                       std::int64_t identity, std::chrono::seconds life) {
  std::vector<std::string> organizations{std::string(organization)};
  if (identity > 0) organizations.push_back(known::identity_group(uid, identity));
  return {.name = name,
          .common_name = known::user(uid),
          .organizations = std::move(organizations),
          .request_prefix = known::request_prefix(uid) + name + "-",
          .life = life};
}

}  // namespace

CertificateOptions host_certificate_options(const std::string& uid, std::int64_t identity, std::chrono::seconds life) {
  return certificate_options("host", known::hosts_group, uid, identity, life);
}
CertificateOptions agent_certificate_options(const std::string& uid, std::int64_t identity, std::chrono::seconds life) {
  return certificate_options("agent", known::agents_group, uid, identity, life);
}

Enrolment::Enrolment(reconcile::Env& env, Identity& identity, EnrolmentFile file, Options options, Worker worker,
                     std::function<void()> enrolled, reconcile::Log log)
    : env_(env),
      identity_(identity),
      file_(std::move(file)),
      options_(options),
      worker_(std::move(worker)),
      enrolled_(std::move(enrolled)),
      log_(std::move(log)),
      host_(
          env, identity, host_certificate_options(file_.host_uid, file_.identity, options_.life), [this] { return ask_for_host(); },
          [this] { host_certificate(); }, log_),
      info_(env, identity, file_.host_uid, worker_, joined_, log_) {}

Result<void> Enrolment::start() {
  if (auto loaded = host_.load(); !loaded) return loaded;
  auto cluster = identity_.cluster();
  if (!cluster) return fail(cluster.error());
  joined_.cluster = std::move(*cluster);
  // A token is stored only when there is no certificate (enrolling.hpp), so this one was requested with it.
  if (is_enrolled() && !file_.token.empty()) {
    use_up(file_);
    if (auto stored = identity_.store(file_); !stored) return stored;
  }
  if (!file_.token.empty()) connect_or_log(env_, log_, std::string(by_token), token_kubeconfig(file_.server, file_.token));
  if (is_enrolled()) connect_or_log(env_, log_, std::string(meta), certificate_kubeconfig(file_.server, host_.pem()));
  host_.start();
  if (joined_.cluster) join();
  look_round();
  return {};
}

std::optional<api::CertificatePeriod> Enrolment::first_to_expire() const {
  auto all = Kubelet(identity_.host()).validities();
  for (const auto* own : {&host_, static_cast<const Certificate*>(joined_.certificate.get())})
    if (own && own->validity()) all.push_back(*own->validity());
  const auto first = std::ranges::min_element(all, {}, &Validity::to);
  if (first == all.end()) return std::nullopt;
  return api::CertificatePeriod{.not_before = first->from, .not_after = first->to};
}

// ---- certificate 1 ----

// A token is always newer than the certificate: a user wants the host to enrol again.
std::optional<std::string> Enrolment::ask_for_host() {
  if (!file_.token.empty()) return std::string(by_token);
  return is_enrolled() ? std::optional<std::string>(meta) : std::nullopt;
}

void Enrolment::host_certificate() {
  connect_or_log(env_, log_, std::string(meta), certificate_kubeconfig(file_.server, host_.pem()));
  if (!file_.token.empty()) {
    use_up(file_);
    if (const auto stored = identity_.store(file_); !stored)
      log_(Level::warning, "the used token can't be deleted", {{"error", stored.error().message}});
    env_.disconnect(std::string(by_token));
  }
  if (enrolled_) enrolled_();
  look_round();
}

// ---- the hand-over ----

void Enrolment::look_round() {
  timer_ = env_.at(env_.now().mono + hand_over_period, [this] {
    const auto held = std::move(timer_);
    look_round();
  });
  const bool assigned = worker_.is_assigned();
  // Its credentials for the cluster belong to the old enrolment and are not accepted any more.
  const bool re_enrolled = joined_.cluster && joined_.cluster->identity < file_.identity;
  watch_hand_over(is_enrolled() && (!assigned || re_enrolled || worker_.silence() > long_silence));
  const bool is_lonely =
      joined_.cluster && !assigned && reflector_ && reflector_->synced() && reflector_->lag(env_.now().mono) == 0ns && !has_hand_over_;
  if (!is_lonely)
    lonely_since_.reset();
  else if (!lonely_since_)
    lonely_since_ = env_.now().mono;
  else if (env_.now().mono - *lonely_since_ >= lonely)
    forget();
  hold_free_lease(is_enrolled() && (!joined_.certificate || joined_.certificate->pem().empty()));
  info_.keep();
}

void Enrolment::hold_free_lease(bool wanted) {
  if (!wanted) return free_lease_.reset();
  const auto health = worker_.health ? worker_.health() : "";
  if (free_lease_) return free_lease_->report(health);
  const AgentLeaseOptions options{.host_uid = file_.host_uid,
                                  .identity = known::user(file_.host_uid),
                                  .period = v1alpha1::free_lease_period,
                                  .meta = std::string(meta)};
  free_lease_.emplace(env_, options, log_).report(health);
  free_lease_->hold({}, false);
}

void Enrolment::watch_hand_over(bool wanted) {
  if (wanted == (reflector_ != nullptr)) return;
  has_hand_over_ = false;
  reflector_.reset();
  store_.reset();
  if (!wanted) return;
  store_ = std::make_unique<reconcile::Store>(reconcile::kind_of<reconcile::SecretData>, pool_,
                                              [this](const reconcile::Ref<void>&, const reconcile::Ref<void>& after) {
                                                on_hand_over(static_cast<const reconcile::SecretData*>(after.get()));
                                              });
  // Only the operator may write in the namespace of the Secret. A host that enrolled before enrolments had numbers may read only in the
  // namespace of its Host.
  const auto place = file_.identity > 0 ? std::string(v1alpha1::system_namespace) : file_.name_space;
  reconcile::ReflectorOptions options{.cluster = std::string(meta), .name_space = place};
  options.selector = "fieldSelector=" + reconcile::percent_encode("metadata.name=" + known::hand_over_secret(file_.host_uid));
  reflector_ = std::make_unique<reconcile::Reflector>(env_, *store_, pool_, std::move(options), reconcile::ReflectorHooks{}, log_);
  reflector_->start();
}

void Enrolment::on_hand_over(const reconcile::SecretData* hand_over) {
  has_hand_over_ = hand_over != nullptr;
  if (hand_over && hand_over->metadata.annotations.get(known::published) == "true") take(*hand_over);
}

void Enrolment::take(const reconcile::SecretData& hand_over) {
  const auto refuse = [&](const std::string& why) {
    if (last_refusal_ != why) log_(Level::error, "the hand-over can't be used", {{"error", why}});
    last_refusal_ = why;
  };
  const auto& notes = hand_over.metadata.annotations;
  ClusterFile next{.claim = std::string(notes.get(known::claimed_by)), .cluster = std::string(notes.get(known::cluster))};
  if (next.claim.empty()) return refuse("it names no claim");
  const auto number = notes.get(known::identity);
  if (std::from_chars(number.data(), number.data() + number.size(), next.identity).ec != std::errc() && !number.empty())
    return refuse("its identity is no number");
  // The hand-over is for another enrolment. Either the operator will soon replace it, or a user has enrolled this host again and the
  // process will soon restart.
  if (next.identity != file_.identity) return;
  next.meta = !hand_over.data.has(known::kubeconfig_key);
  if (next.meta) {
    next.server = file_.server;
  } else {
    const auto text = reconcile::from_base64_lines(hand_over.data.get(known::kubeconfig_key));
    if (!text) return refuse("it isn't base64");
    const auto read = reconcile::parse_kubeconfig(*text, {}, {}, "the hand-over");
    if (!read) return refuse(read.error().message);
    next.server = {.address = read->server, .ca = read->ca.text, .tls_server_name = read->tls_server_name, .proxy = read->proxy_url};
    next.token = read->token.text;
  }
  const bool same_claim = joined_.cluster && joined_.cluster->claim == next.claim && joined_.cluster->cluster == next.cluster &&
                          joined_.cluster->identity == next.identity;
  const bool same = same_claim && joined_.cluster->handed.value_or(joined_.cluster->server) == next.server;
  const bool joined = joined_.certificate && !joined_.certificate->pem().empty();
  if (same && joined) return;                                     // nothing has changed, and the token was used
  if (same_claim && joined) return info_.offer(std::move(next));  // the cluster is the same, but its server may be another one
  if (same_claim) next.kubelet_waits = joined_.cluster->kubelet_waits;
  if (joined_.cluster == next) return;
  if (same) {
    if (const auto stored = identity_.store(next); !stored) return refuse(stored.error().message);
    last_refusal_.clear();
    joined_.cluster = std::move(next);
    return join();
  }
  // If the claim is the same, there is a kubelet, and it still uses the old server.
  next.kubelet_waits = joined_.cluster && joined_.cluster->claim == next.claim;
  begin(std::move(next));
}

// Replaces the current cluster by `next`.
void Enrolment::begin(ClusterFile next) {
  const auto refuse = [&](const std::string& why) { log_(Level::error, "the hand-over can't be used", {{"error", why}}); };
  log_(Level::info, "a cluster was handed over", {{"cluster", next.cluster}, {"server", next.server.address}, {"claim", next.claim}});
  if (joined_.cluster && joined_.cluster->claim != next.claim)  // the host was released and claimed again before forget() was called
    if (const auto gone = Kubelet(identity_.host()).forget(joined_.cluster->server); !gone) return refuse(gone.error().message);
  joined_.certificate.reset();
  info_.reset();
  worker_.leave();
  env_.disconnect(business_connection);
  for (const char* name : {"agent.pem", "agent.next"})
    if (const auto gone = identity_.remove(name); !gone) return refuse(gone.error().message);
  if (const auto stored = identity_.store(next); !stored) return refuse(stored.error().message);
  last_refusal_.clear();
  joined_.cluster = std::move(next);
  join();
}

// ---- certificate 2 ----

void Enrolment::join() {
  if (!joined_.cluster->token.empty())
    connect_or_log(env_, log_, hand_over_connection, token_kubeconfig(joined_.cluster->server, joined_.cluster->token));
  if (!joined_.certificate) {
    joined_.certificate = std::make_unique<Certificate>(
        env_, identity_, agent_certificate_options(file_.host_uid, joined_.cluster->identity, options_.life),
        [this] { return ask_for_agent(); }, [this] { agent_certificate(); }, log_);
    if (const auto loaded = joined_.certificate->load(); !loaded)
      log_(Level::error, "the certificate can't be read", {{"error", loaded.error().message}});
  }
  if (!joined_.certificate->pem().empty()) info_.enter();
  joined_.certificate->start();
}

std::optional<std::string> Enrolment::ask_for_agent() {
  if (info_.by_token()) return hand_over_connection;
  if (!joined_.certificate->pem().empty()) return business_connection;
  if (!joined_.cluster->token.empty()) return hand_over_connection;
  return joined_.cluster->meta && is_enrolled() ? std::optional<std::string>(meta) : std::nullopt;
}

void Enrolment::agent_certificate() {
  if (!joined_.cluster->token.empty()) {
    joined_.cluster->token.clear();
    if (const auto stored = identity_.store(*joined_.cluster); !stored)
      log_(Level::warning, "the used token can't be deleted", {{"error", stored.error().message}});
    env_.disconnect(hand_over_connection);
  }
  info_.certificate_changed();
}

// Deletes everything that gives access to the business cluster, so that the next claim starts from the beginning. Packages stay installed.
void Enrolment::forget() {
  lonely_since_.reset();
  // This comes first, because afterwards it isn't known which cluster it was. If it fails, it is tried again after 30 s.
  if (const auto gone = Kubelet(identity_.host()).forget(joined_.cluster->server); !gone) {
    log_(Level::error, "the kubelet's keys can't be deleted", {{"error", gone.error().message}});
    return;
  }
  log_(Level::info, "the host was freed, and waits for the next claim", {{"cluster", joined_.cluster->cluster}});
  joined_.certificate.reset();
  info_.reset();
  worker_.leave();
  env_.disconnect(business_connection);
  env_.disconnect(hand_over_connection);
  for (const char* name : {"agent.pem", "agent.next", "cluster.json"})
    if (const auto gone = identity_.remove(name); !gone) log_(Level::error, "a file can't be deleted", {{"error", gone.error().message}});
  if (const auto gone = identity_.remove_kubelet(); !gone) log_(Level::error, "a file can't be deleted", {{"error", gone.error().message}});
  joined_.cluster.reset();
}

}  // namespace endstate::agent
