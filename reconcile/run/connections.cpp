#include "reconcile/run/connections.hpp"

#include <openssl/crypto.h>

#include <optional>
#include <vector>

#include "reconcile/facts/reference.hpp"
#include "reconcile/kube/secret.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/tls/credentials.hpp"
#include "reconcile/tls/server_info.hpp"
#include "reconcile/tls/wiped.hpp"

namespace reconcile {
namespace {

using namespace std::chrono_literals;

struct Version {
  Text git_version;
};
consteval auto describe(const Version*) {
  return object("What /version answers.", field<&Version::git_version>("gitVersion", "E.g. v1.34.4."));
}

}  // namespace

struct Connections::Entry {
  ConnectionState state;
  Text secret_namespace, secret_name, issuer_name;
  std::size_t hash = 0;                      // of the current kubeconfig, as its Secret has it
  MonoTime due{}, expires{};                 // of its own certificate, if state.own_name: when a new one is due, and when it is useless
  std::shared_ptr<const ServerInfo> server;  // the public part of the current kubeconfig
  MonoTime answered{};                       // the last successful probe
  std::optional<MonoTime> versioned;         // when the version was last read
  int failures = 0;                          // of probes, consecutive
  std::string reply;                         // of the probe under way
  std::string problem;                       // with its Secret, as last logged: the Secret is read every few seconds
  Handle call, issue, probe, timer, reread;
};

Connections::Connections(Connector& env, ConnectionsOptions options, ConnectionsHooks hooks, Log log)
    : env_(env), options_(options), hooks_(std::move(hooks)), log_(std::move(log)) {
  entries_[""] = std::make_unique<Entry>();
  entries_[""]->state.known = true;
  entries_[""]->state.ca_end = options_.meta_ca_end;
}
Connections::~Connections() = default;

Connections::Entry* Connections::find(std::string_view cluster) const {
  const auto it = entries_.find(cluster);
  return it == entries_.end() ? nullptr : it->second.get();
}

void Connections::start() {
  entries_[""]->answered = env_.now().mono;
  probe("");
}

ConnectionState Connections::state(std::string_view cluster) const {
  const auto* e = find(cluster);
  return e ? e->state : ConnectionState{};
}

bool Connections::has_issuer(std::string_view cluster) const {
  const auto* e = find(cluster);
  return e && !e->issuer_name.empty();
}

std::vector<std::string> Connections::ids() const {
  std::vector<std::string> out;
  for (const auto& [id, e] : entries_)
    if (e->state.known) out.push_back(id);
  return out;
}

std::vector<std::string> Connections::requested() const {
  std::vector<std::string> out;
  out.reserve(entries_.size());
  for (const auto& [id, e] : entries_) out.push_back(id);
  return out;
}

void Connections::request(const ConnectionRequest& wanted) {
  const std::string& cluster = wanted.cluster;
  if (cluster.empty()) return;
  auto* e = find(cluster);
  if (!wanted.connected) {
    if (!e) return;
    const bool known = e->state.known;
    entries_.erase(cluster);
    if (known) {
      hooks_.disconnected(cluster);
      env_.disconnect(cluster);
      log_(Level::info, "disconnected", {{"cluster", cluster}});
    }
    return;
  }
  const bool fresh = !e;
  if (fresh) e = (entries_[cluster] = std::make_unique<Entry>()).get();
  const bool moved =
      e->secret_name != wanted.secret_name || e->secret_namespace != wanted.secret_namespace || e->issuer_name != wanted.issuer_name;
  if (moved) e->due = {};
  e->secret_namespace = wanted.secret_namespace;
  e->secret_name = wanted.secret_name;
  e->issuer_name = wanted.issuer_name;
  if (fresh || moved) read_secret(cluster);
}

void Connections::read_secret(const std::string& cluster) {
  auto& e = *find(cluster);
  Read secret{.resource = &resource_of<SecretData>, .name_space = e.secret_namespace.str(), .name = e.secret_name.str()};
  secret.timeout = options_.probe_timeout;
  auto body = std::make_shared<std::string>();
  e.call = env_.read(
      std::move(secret), [body](std::string_view frame) { body->assign(frame); },
      [this, cluster, body](Result<void> end) {
        auto* entry = find(cluster);
        const Handle held = std::move(entry->call);
        entry->call = nullptr;
        use_secret(cluster, end ? Result<std::string>(std::move(*body)) : Result<std::string>(fail(std::move(end.error()))));
        OPENSSL_cleanse(body->data(), body->size());
        entry->reread =
            env_.at(env_.now().mono + (entry->state.known ? options_.reread : options_.retry), [this, cluster] { read_secret(cluster); });
      });
}

namespace {
std::size_t hash_of(const Wiped& kubeconfig) { return std::hash<std::string>{}(kubeconfig.texts[0]); }

// Returns null if hosts can't use these credentials, because they trust every server.
std::shared_ptr<const ServerInfo> public_part(std::string_view kubeconfig) {
  auto credentials = parse_kubeconfig(kubeconfig, {}, {}, {});
  if (!credentials || credentials->insecure) return nullptr;
  auto info = std::make_shared<const ServerInfo>(server_info(*credentials));
  OPENSSL_cleanse(credentials->client_key.text.data(), credentials->client_key.text.size());
  OPENSSL_cleanse(credentials->token.text.data(), credentials->token.text.size());
  return info;
}
}  // namespace

void Connections::report(const std::string& cluster, const std::string& problem) {
  auto& e = *find(cluster);
  const std::string what = "Secret " + e.secret_namespace.str() + "/" + e.secret_name.str() + ": " + problem;
  if (std::exchange(e.problem, what) != what) log_(Level::warning, "a connection can't be made", {{"cluster", cluster}, {"error", what}});
  if (!e.state.known) set(e, cluster, ConditionStatus::unknown, what);
}

// If the Secret can't be used, an existing connection stays as it is.
void Connections::use_secret(const std::string& cluster, Result<std::string> body) {
  auto& e = *find(cluster);
  e.state.secret_missing = !body && body.error().code == Code::not_found;
  if (!body) return report(cluster, body.error().message);
  Pool pool;
  auto secret = decode<SecretData>(*body, pool);
  OPENSSL_cleanse(body->data(), body->size());
  if (!secret) return report(cluster, secret.error().message);
  auto text = from_base64(secret->data.get("value"));
  if (!text) return report(cluster, "data.value: expected a kubeconfig in base64");
  const auto kubeconfig = std::make_shared<Wiped>();
  kubeconfig->texts.push_back(std::move(*text));
  if (e.issuer_name.empty() || !options_.identify) return use_kubeconfig(cluster, *kubeconfig, hash_of(*kubeconfig), false);
  const bool current = e.state.known && e.state.own_name && e.hash == hash_of(*kubeconfig) && env_.now().mono < e.due;
  if (!current) return read_issuer(cluster, kubeconfig);
  e.problem.clear();
}

void Connections::read_issuer(const std::string& cluster, const std::shared_ptr<Wiped>& kubeconfig) {
  auto& e = *find(cluster);
  Read secret{.resource = &resource_of<SecretData>, .name_space = e.secret_namespace.str(), .name = e.issuer_name.str()};
  secret.timeout = options_.probe_timeout;
  auto issuer = std::make_shared<Wiped>();
  e.issue = env_.read(
      std::move(secret), [issuer](std::string_view frame) { issuer->texts.emplace_back(frame); },
      [this, cluster, kubeconfig, issuer](Result<void> end) {
        auto& entry = *find(cluster);
        const Handle held = std::move(entry.issue);
        entry.issue = nullptr;
        if (end && !issuer->texts.empty()) return identify(cluster, kubeconfig, issuer);
        // An own certificate that is valid for some hours more is better than the common one.
        const bool gone = !end && (end.error().code == Code::not_found || end.error().code == Code::forbidden);
        const bool lasts = entry.state.known && entry.state.own_name && env_.now().mono < entry.expires;
        if (gone && !lasts) return use_kubeconfig(cluster, *kubeconfig, hash_of(*kubeconfig), false);
        if (!entry.state.known) report(cluster, "its CA can't be read: " + (end ? std::string("no answer") : end.error().message));
      });
}

void Connections::identify(const std::string& cluster, const std::shared_ptr<Wiped>& kubeconfig, const std::shared_ptr<Wiped>& issuer) {
  find(cluster)->issue =
      env_.compute([this, cluster, kubeconfig, issuer, make = options_.identify, now = env_.now().wall]() -> std::function<void()> {
        const auto own = std::make_shared<Wiped>();
        std::string problem;
        std::chrono::seconds renew_after{};
        if (auto made = make(kubeconfig->texts[0], issuer->texts[0], now)) {
          own->texts.push_back(std::move(made->text));
          renew_after = made->renew_after;
        } else {
          problem = made.error().message;
        }
        return [this, cluster, kubeconfig, own, problem, renew_after] {
          auto& entry = *find(cluster);
          const Handle held = std::move(entry.issue);
          entry.issue = nullptr;
          if (own->texts.empty()) {
            log_(Level::warning, "no certificate of our own can be made: the kubeconfig is used as it is",
                 {{"cluster", cluster}, {"error", problem}});
            return use_kubeconfig(cluster, *kubeconfig, hash_of(*kubeconfig), false);
          }
          entry.hash = 0;  // the certificate is new, also if nothing else is
          entry.due = env_.now().mono + renew_after;
          entry.expires = entry.due + renew_after;
          use_kubeconfig(cluster, *own, hash_of(*kubeconfig), true);
        };
      });
}

void Connections::use_kubeconfig(const std::string& cluster, const Wiped& wiped, std::size_t hash, bool own_name) {
  auto& e = *find(cluster);
  const std::string& kubeconfig = wiped.texts[0];
  if (e.state.known && hash == e.hash && own_name == e.state.own_name) {
    e.problem.clear();
    return;
  }
  const auto connected = env_.connect(cluster, kubeconfig);
  if (connected) e.server = public_part(kubeconfig);
  if (!connected) return report(cluster, connected.error().message);
  e.hash = hash;
  e.problem.clear();
  e.state.own_name = own_name;
  const std::string where = "Secret " + e.secret_namespace.str() + "/" + e.secret_name.str();
  log_(Level::info, e.state.known ? "new credentials" : "connected", {{"cluster", cluster}, {"from", where}});
  e.state.credentials = env_.now().mono;
  if (std::exchange(e.state.known, true)) return hooks_.changed(cluster);
  e.answered = env_.now().mono;
  set(e, cluster, ConditionStatus::unknown, "not probed yet");
  hooks_.connected(cluster);
  probe(cluster);
}

void Connections::probe(const std::string& cluster) {
  auto& e = *find(cluster);
  e.probe = env_.read(
      {.cluster = cluster, .path = "/readyz", .timeout = options_.probe_timeout}, [](std::string_view) {},
      [this, cluster, server = e.server](Result<void> end) {
        auto& entry = *find(cluster);
        if (end && server == entry.server && entry.state.server != server) {
          entry.state.server = server;
          entry.state.ca_end = server ? server->ca_end : WallTime{};
          hooks_.changed(cluster);
        }
        // The version changes rarely, and hardly ever without an outage. With a hundred connections, half of all requests would ask for it.
        if (!end || (entry.failures == 0 && entry.versioned && env_.now().mono < *entry.versioned + options_.reread))
          return answered(cluster, std::move(end), {});
        auto body = std::make_shared<std::string>();
        entry.probe = env_.read(
            {.cluster = cluster, .path = "/version", .timeout = options_.probe_timeout},
            [body](std::string_view frame) { body->assign(frame); },
            [this, cluster, body](Result<void> done) {
              Pool pool;
              const auto read = done ? decode<Version>(*body, pool) : Result<Version>(fail(done.error()));
              if (read) find(cluster)->versioned = env_.now().mono;
              answered(cluster, std::move(done), read ? read->git_version.str() : std::string());
            });
      });
}

void Connections::answered(const std::string& cluster, Result<void> end, std::string version) {
  auto& e = *find(cluster);
  const auto now = env_.now().mono;
  e.state.probed = now;
  e.timer = env_.at(now + options_.probe_period, [this, cluster] { probe(cluster); });
  if (end) {
    const bool was_silent = std::exchange(e.failures, 0) > 0;
    e.answered = now;
    const bool other_version = !version.empty() && version != e.state.version;
    if (other_version) e.state.version = std::move(version);
    if (was_silent && hooks_.silent) hooks_.silent(cluster, std::nullopt);
    if (e.state.reachable == ConditionStatus::true_ && other_version) hooks_.changed(cluster);
    return set(e, cluster, ConditionStatus::true_, "");
  }
  ++e.failures;
  if (end.error().code == Code::forbidden) e.due = {};
  if (hooks_.silent) hooks_.silent(cluster, e.answered);
  // If the server answered before, a single failed probe doesn't count yet.
  if (e.failures >= 2 || e.state.reachable != ConditionStatus::true_) set(e, cluster, ConditionStatus::false_, end.error().message);
}

void Connections::set(Entry& e, const std::string& cluster, ConditionStatus reachable, std::string message) {
  if (e.state.reachable == reachable && e.state.message == message) return;
  if (e.state.reachable != reachable || e.state.since == MonoTime{}) e.state.since = env_.now().mono;
  e.state.reachable = reachable;
  e.state.message = std::move(message);
  hooks_.changed(cluster);
}

}  // namespace reconcile
