#include "reconcile/run/sender.hpp"

#include <algorithm>
#include <charconv>

#include "reconcile/base/strings.hpp"
#include "reconcile/facts/exchange.hpp"
#include "reconcile/facts/http_answers.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/transport/api_error.hpp"
#include "reconcile/transport/url.hpp"

namespace reconcile {

using namespace std::chrono_literals;

namespace {

constexpr Resource service_accounts{"", "v1", "serviceaccounts", "ServiceAccount", true};

Call token_request(const SecretRequest::Token& token) {
  return {.cluster = token.cluster,
          .verb = Verb::create,
          .resource = &service_accounts,
          .name_space = token.account.name_space.str(),
          .name = token.account.name.str(),
          .subresource = "token",
          .body = R"({"apiVersion":"authentication.k8s.io/v1","kind":"TokenRequest","spec":{"expirationSeconds":)" +
                  std::to_string(token.life.count()) + "}}"};
}

constexpr int max_reads = 6;             // limit for one object; the delays between them are 1, 2, 4, 8 and 16 s
constexpr std::size_t max_logged = 512;  // limit for an API server's message: a 422 about many fields has thousands of characters

std::string what_of(Verb verb, const Resource& resource, const Key& key, std::string_view subresource) {
  std::string out = std::string(verb_name(verb)) + " " + std::string(resource.plural);
  if (!subresource.empty()) out.append("/").append(subresource);
  return out + " " + key.str();
}

// Returns whether the error means that nothing is left to do: a delete or an eviction whose object is gone already, or a create that
// accepts an existing object.
bool is_done_already(const Action& a, Code code) {
  const auto* create = a.get<write::Create>();
  if (code == Code::exists) return create && create->or_exists;
  return code == Code::not_found && (a.get<write::Delete>() || a.get<write::Evict>());
}

// Hashes what is sent, so that a refused write is recognized if it is tried again.
std::size_t hash_of(std::initializer_list<std::string_view> parts) {
  std::size_t out = 0;
  for (const auto part : parts) out = out * 1099511628211ULL + std::hash<std::string_view>{}(part);
  return out;
}
std::size_t hash_of(const Action& a) {
  const auto* http = a.get<write::HttpRequest>();
  return hash_of({verb_name(a.verb()), a.kind->resource->plural, a.kind->resource->group, a.cluster, a.name_space.view(), a.name.view(),
                  a.subresource(), encode_body(a), a.secret_request ? a.secret_request->what.json() : std::string(), a.uid.view(),
                  a.resource_version.view(), http ? std::string_view(http->to.url) : ""});
}
std::size_t hash_of(const StatusWrite& s) {
  return hash_of({"status", s.kind->resource->plural, s.cluster, s.key.name_space.view(), s.key.name.view(), s.status.json(), s.uid.view(),
                  s.resource_version.view()});
}

// Returns whether the same write would be refused again, until something changes or time has passed. 500 InternalError is the answer if a
// webhook fails, or if a pod has two budgets.
bool is_refusal(const Error& e) {
  return e.code == Code::invalid || e.code == Code::forbidden || e.code == Code::throttled || e.reason == "InternalError";
}
// Returns whether the write may have been done. Most error replies say that it was not (api_error.hpp).
bool is_open(const Error& e) { return e.code == Code::maybe_done || e.reason == "InternalError"; }

Error as_conflict(Error error) {
  error.code = Code::conflict;
  return error;
}

// Returns what an answer to an HttpRequest means, or nullopt if the request was carried out.
std::optional<Error> error_in(const HttpAnswer& answer) {
  const auto complaint = complaint_in(answer.body);
  const bool is_good = answer.status >= 200 && answer.status < 300;
  if (is_good && !complaint) return std::nullopt;
  int seconds = 0;  // Retry-After may also be a date, which is ignored
  for (const auto& h : answer.headers)
    if (h.name == "retry-after") std::from_chars(h.value.data(), h.value.data() + h.value.size(), seconds);
  auto error = api_error(answer.status, complaint.value_or(answer.body), true, std::chrono::seconds(std::max(seconds, 0)));
  error.reason.clear();                                                             // a device could give one of ours (http_error)
  if (answer.status < 400) error.code = is_good ? Code::invalid : Code::forbidden;  // or a redirect that wasn't followed
  if (answer.status == 412) error.code = Code::conflict;                            // If-Match
  return error;
}

}  // namespace

// ---- Calls ----

void Calls::later(std::function<void()> step) {
  keep(env_.at(env_.now().mono, [this, step = std::move(step), slot = next_slot_] {
    const auto held = take(slot);
    safely(step);
  }));
}

Handle Calls::take(std::uint64_t slot) {
  const auto it = handles_.find(slot);
  return it == handles_.end() ? nullptr : std::exchange(it->second, nullptr);
}

// ---- ReadBack ----

void ReadBack::wait_version(const std::string& cluster, const Kind* kind, const Key& key, const Answer& answer) {
  const auto number = version_number(answer.resource_version);
  if (pass_.caches.shows(cluster, *kind, key.name_space.view(), key.name.view(), answer.labels))
    pass_.result.waits.push_back({cluster, kind, key, number, {}});
}

void ReadBack::wait_gone(const std::string& cluster, const Kind* kind, const Key& key, const Text& uid) {
  const auto cached = pass_.caches.find(cluster, *kind, key.name_space.view(), key.name.view());
  if (!cached || (!uid.empty() && kind->meta(cached.get()).uid != uid)) return;
  pass_.result.waits.push_back({cluster, kind, key, 0, kind->meta(cached.get()).uid});
}

void ReadBack::add(const std::string& cluster, const Kind& kind, const Key& key) {
  if (pass_.caches.watches(cluster, *kind.resource, key.name_space.view())) left_.push_back({cluster, &kind, key});
}

void ReadBack::give_up(const std::string& cluster) {
  std::erase_if(left_, [&](const Target& o) { return o.cluster == cluster; });
  std::vector<std::uint64_t> ended;
  for (const auto& [slot, there] : reading_)
    if (there == cluster) ended.push_back(slot);
  for (const auto slot : ended) finished(slot);
}

void ReadBack::clear() {
  left_.clear();
  reading_.clear();
}

void ReadBack::read_next() {
  while (!left_.empty() && reading_.size() < static_cast<std::size_t>(std::max(pass_.options.writes_per_pass, 1))) {
    const Target what = left_.front();
    left_.pop_front();
    read(what, 0);
  }
  if (reading_.empty()) done_();
}

// Tries several times, because without an answer it isn't known what to wait for.
void ReadBack::read(const Target& what, int tries) {
  Read object{.cluster = what.cluster,
              .resource = what.kind->resource,
              .name_space = what.key.name_space.str(),
              .name = what.key.name.str(),
              .timeout = 10s};
  auto body = std::make_shared<std::string>();
  reading_[calls_.next_slot()] = what.cluster;
  calls_.keep(pass_.env.read(
      std::move(object), [body](std::string_view frame) { body->assign(frame); },
      [this, what, tries, body, sent = pass_.env.now().mono, slot = calls_.next_slot()](Result<void> end) {
        const auto held = calls_.take(slot);
        calls_.safely([&] { answered(what, tries, sent, std::move(end), *body, slot); });
      }));
}

void ReadBack::answered(const Target& what, int tries, MonoTime sent, Result<void> end, const std::string& body, std::uint64_t slot) {
  const auto& [cluster, kind, key] = what;
  if (end) {
    const auto answer = read_answer(body);
    if (!pass_.caches.contradicts(cluster, *kind, key.name_space.view(), key.name.view(), answer.resource_version, sent))
      wait_version(cluster, kind, key, answer);
  } else if (end.error().code == Code::not_found) {
    if (const auto cached = pass_.caches.find(cluster, *kind, key.name_space.view(), key.name.view()))
      wait_gone(cluster, kind, key, kind->meta(cached.get()).uid);
  } else if (tries + 1 < max_reads && end.error().code != Code::forbidden && is_reachable(cluster)) {
    reading_.erase(slot);
    reading_[calls_.next_slot()] = cluster;
    calls_.keep(pass_.env.at(pass_.env.now().mono + 1s * (1 << tries), [this, what, tries, again = calls_.next_slot()] {
      const auto held = calls_.take(again);
      reading_.erase(again);
      calls_.safely([&] { read(what, tries + 1); });
    }));
    return;
  }
  finished(slot);
}

void ReadBack::finished(std::uint64_t slot) {
  const auto held = calls_.take(slot);
  if (reading_.erase(slot) > 0) read_next();
}

// ---- Sender ----

Sender::Sender(Env& env, const PassShared& pass, Calls& calls, ReadBack& read_back, std::function<void(bool good)> landed)
    : env_(env), pass_(pass), calls_(calls), read_back_(read_back), landed_(std::move(landed)) {
  if (const auto& status = pass.order.plan->status) own_version_ = status->resource_version.str();
}

bool Sender::hold_back(const Action& a) {
  if (is_unguarded(a)) {
    calls_.later(
        [this, &a] { acted(a, fail(Code::invalid, "disruptive, and without a permit: not sent; this is a bug of the loop"), {}); });
    return true;
  }
  const auto* refusal = refused_lately(a);
  if (!refusal) return false;
  calls_.later([this, &a, refusal] {
    still_refused(a.verb(), *a.kind->resource, a.key(), a.subresource(), hash_of(a), *refusal);
    landed_(false);
  });
  return true;
}

bool Sender::is_unguarded(const Action& a) const {
  const auto& disruptive = pass_.options.disruptive;
  if (!disruptive || (a.guarded && pass_.result.granted) || !disruptive(a)) return false;
  pass_.log(Level::error, "a loop wanted to send a disruptive write without a permit",
            {{"loop", std::string(pass_.order.loop)}, {"write", what_of(a.verb(), *a.kind->resource, a.key(), a.subresource())}});
  pass_.metrics.add("unguarded_total", "Disruptive writes without a permit, which were not sent: bugs of a loop.",
                    {{"loop", pass_.order.loop}, {"verb", verb_name(a.verb())}, {"resource", a.kind->resource->plural}});
  return true;
}

template <class Write>
const Refusal* Sender::refused_lately(const Write& write) const {
  const Refusals& refusals = pass_.order.refusals;
  if (refusals.empty()) return nullptr;  // nearly always; this saves the encoding
  const auto it = refusals.find(hash_of(write));
  return it == refusals.end() || it->second.until <= env_.now().mono ? nullptr : &it->second;
}

void Sender::still_refused(Verb verb, const Resource& resource, const Key& key, std::string_view subresource, std::size_t what,
                           const Refusal& refusal) {
  pass_.result.refusals[what] = refusal;
  Error error = refusal.error;
  error.retry_after = std::chrono::ceil<std::chrono::milliseconds>(refusal.until - env_.now().mono);
  pass_.result.failures.push_back({what_of(verb, resource, key, subresource), verb, &resource, key, std::move(error)});
}

// Remembers what an error means for later writes: the API server may have asked to wait, or the same write would be refused again.
void Sender::note(const std::string& cluster, bool eviction, std::size_t what, const Error& error) {
  const auto now = env_.now().mono;
  const bool asks_to_wait = (error.code == Code::throttled || error.code == Code::unavailable) && error.retry_after > 0ms;
  if (asks_to_wait && !eviction) {
    if (pass_.options.asked_to_rest) pass_.options.asked_to_rest(cluster, now + error.retry_after);
    return;
  }
  // A PodDisruptionBudget allows the next eviction after some seconds at the earliest.
  const auto holds = error.code == Code::throttled ? 2 * pass_.options.refusal_holds : pass_.options.refusal_holds;
  if (is_refusal(error)) pass_.result.refusals[what] = {error, now + std::max(holds, error.retry_after)};
}

void Sender::write(const Action& a, const Result<std::string_view>& made) {
  if (!made) return acted(a, fail(made.error()), {});
  if (const auto* http = a.get<write::HttpRequest>()) return send_http(a, *http);
  if (a.get<write::Start>()) return calls_.later([this, &a] { start(a); });
  auto call = call_for(a, *made);
  if (!call) return calls_.later([this, &a, error = call.error()] { acted(a, fail(error), {}); });
  send(a.kind->resource, std::move(*call), [this, &a](Result<void> end, const std::string& body) { acted(a, std::move(end), body); });
}

void Sender::request_token(const SecretRequest::Token& token, std::function<void(Result<void>, const std::string&)> then) {
  send(&service_accounts, token_request(token), std::move(then));
}

Result<Call> Sender::call_for(const Action& a, std::string_view made) const {
  Call c{.cluster = a.cluster,
         .verb = a.verb(),
         .resource = a.kind->resource,
         .name_space = a.name_space.str(),
         .name = a.name.str(),
         .subresource = std::string(a.subresource())};
  const auto version = is_own(a) && !a.resource_version.empty() && moved_own_ ? std::string_view(own_version_) : a.resource_version.view();
  if (a.get<write::Delete>()) {
    c.body = delete_options(a.uid.view(), version, "Background");  // a Job of batch/v1 would leave its pods
    return c;
  }
  const std::string& manager = pass_.order.field_manager;
  c.query = c.verb == Verb::apply ? apply_query(manager) : "fieldManager=" + percent_encode(manager);
  if (a.get<write::Create>()) c.name.clear();
  if (!a.secret_request) {
    c.body = encode_body(a, a.uid.view(), version);
    return c;
  }
  auto body = c.verb == Verb::merge_patch ? with_preconditions(made, a.uid.view(), version) : Result<std::string>(std::string(made));
  if (!body) return fail(std::move(body.error()));
  c.body = std::move(*body);
  return c;
}

bool Sender::is_own(const Action& a) const {
  const auto& status = pass_.order.plan->status;
  return status && a.kind == status->kind && a.cluster == status->cluster && a.name == status->key.name &&
         a.name_space == status->key.name_space;
}

std::chrono::milliseconds Sender::time_to_send() const {
  const auto* lease = pass_.options.lease;
  if (!lease) return pass_.options.write_timeout;
  // If the leadership was lost and won again, this pass may not go on: it has not seen what others did in between.
  const auto left = lease->generation() == pass_.order.generation ? lease->time_to_act(env_.now().mono) : 0ns;
  if (left <= 0ns) return 0ms;
  return std::min(pass_.options.write_timeout, std::chrono::floor<std::chrono::milliseconds>(left) + lease->write_margin());
}

void Sender::count(Verb verb, const Resource& resource, const Error* error) {
  pass_.metrics.add("writes_total", "Writes by their end.",
                    {{"loop", pass_.order.loop},
                     {"verb", verb_name(verb)},
                     {"resource", resource.plural},
                     {"result", error ? code_name(error->code) : "done"}});
}

void Sender::send(const Resource* resource, Call call, std::function<void(Result<void>, const std::string&)> then) {
  call.timeout = time_to_send();
  if (call.timeout <= 0ms) {
    pass_.result.fenced = true;
    return calls_.later([then = std::move(then)] { then(fail(Code::fenced, "not the leader: nothing was sent"), {}); });
  }
  const Verb verb = call.verb;
  auto cluster = call.cluster;
  auto body = std::make_shared<std::string>();
  calls_.keep(env_.call(
      std::move(call), [body](std::string_view frame) { body->assign(frame); },
      [this, body, resource, verb, cluster = std::move(cluster), then = std::move(then), slot = calls_.next_slot()](Result<void> end) {
        if (!end && pass_.options.judge)
          if (auto meaning = pass_.options.judge(cluster, end.error())) end = fail(std::move(*meaning));
        if (!end && end.error().code == Code::fenced) pass_.result.fenced = true;
        count(verb, *resource, end ? nullptr : &end.error());
        const auto held = calls_.take(slot);  // the call has ended, but its handle must live until this callback returns
        calls_.safely([&] { then(std::move(end), *body); });
      }));
}

// No cache shows what such a request has changed, so nothing is read back: the next plan asks the server.
void Sender::send_http(const Action& a, const write::HttpRequest& what) {
  HttpQuery to = what.to;
  to.timeout = std::min(to.timeout, pass_.options.write_timeout);
  // An exchange may have several requests. Each is sent only if the time of this leadership is enough for it, which is twice the margin or
  // more while the Lease is renewed.
  if (const auto* lease = pass_.options.lease) to.timeout = std::min(to.timeout, 2 * lease->write_margin());
  const auto may_send = [this, lasts = to.timeout] { return time_to_send() >= lasts; };
  // Once it is sent, it can't be taken back, so the answer of a slow server is awaited beyond that time.
  const auto longer = std::min(what.to.timeout, pass_.options.write_timeout) - to.timeout;
  calls_.keep(exchange_http(env_, pass_.order.logins, to, {.json = what.body, .if_match = what.if_match, .longer = longer}, may_send,
                            [this, &a, slot = calls_.next_slot()](const Result<HttpAnswer>& answer) {
                              const auto held = calls_.take(slot);
                              calls_.safely([&] { answered(a, answer ? error_in(*answer) : answer.error()); });
                            }));
}

void Sender::start(const Action& a) {
  const auto started = time_to_send() <= 0ms ? fail(Code::fenced, "not the leader: nothing was started")
                       : pass_.options.start ? pass_.options.start(a)
                                             : fail(Code::invalid, "this program starts no tasks");
  answered(a, started ? std::nullopt : std::optional(started.error()));
}

void Sender::answered(const Action& a, const std::optional<Error>& error) {
  count(a.verb(), *a.kind->resource, error ? &*error : nullptr);
  if (!error) {
    ++pass_.result.writes;
    if (!a.mark.empty()) pass_.result.done.push_back(a.mark);
    return landed_(true);
  }
  if (error->code == Code::fenced) pass_.result.fenced = true;
  failed(a.verb(), *a.kind->resource, a.key(), a.subresource(), *error);
  note(a.cluster, false, hash_of(a), *error);
  landed_(false);
}

// Evaluates the answer to an action. The caches must reach the version that was written, or that someone else wrote before us.
void Sender::acted(const Action& a, Result<void> end, const std::string& body) {
  const Key key = a.key();
  if (!a.mark.empty() && (end || is_done_already(a, end.error().code))) pass_.result.done.push_back(a.mark);
  if (end) {
    succeeded(a, key, read_answer(body));
    return landed_(true);
  }
  const Error& error = end.error();
  if (is_done_already(a, error.code)) {
    ++pass_.result.writes;
    if (error.code == Code::exists)
      read_back_.add(a.cluster, *a.kind, key);
    else if (a.subresource().empty())
      read_back_.wait_gone(a.cluster, a.kind, key, a.uid);
    return landed_(true);
  }
  const bool has_failed_test = a.verb() == Verb::json_patch && error.cause == Cause::failed_test;
  const bool stale = error.code == Code::conflict || error.code == Code::exists || has_failed_test;
  failed(a.verb(), *a.kind->resource, key, a.subresource(), stale && error.code == Code::invalid ? as_conflict(error) : error);
  if (!stale) note(a.cluster, a.get<write::Evict>(), hash_of(a), error);
  if (error.code == Code::not_found) read_back_.wait_gone(a.cluster, a.kind, key, a.uid);
  if (stale || is_open(error)) read_back_.add(a.cluster, *a.kind, key);
  landed_(false);
}

void Sender::succeeded(const Action& a, const Key& key, const Answer& answer) {
  ++pass_.result.writes;
  if (a.get<write::Evict>()) return;  // the answer contains no version of the pod
  if (!answer.resource_version.empty()) {
    if (is_own(a)) {
      // The plan's status is right for the new version only if this write was bound to the version that the plan had read.
      own_unknown_ = own_unknown_ || a.resource_version.empty();
      moved_own_ = true;
      own_version_ = answer.resource_version;
    }
    return read_back_.wait_version(a.cluster, a.kind, key, answer);
  }
  if (is_own(a)) own_unknown_ = true;
  if (a.get<write::Delete>()) read_back_.wait_gone(a.cluster, a.kind, key, a.uid);
}

void Sender::write_status(std::function<void(bool good)> then) {
  const StatusWrite& s = *pass_.order.plan->status;
  const Resource& r = *s.kind->resource;
  if (const auto* refusal = refused_lately(s))
    return calls_.later([this, &s, &r, refusal, then = std::move(then)] {
      still_refused(Verb::apply, r, s.key, "status", hash_of(s), *refusal);
      then(false);
    });
  const auto hash = hash_of({s.uid.view(), s.status.bounded_json()});
  if (const auto& stored = pass_.order.stored_status; stored.hash == hash && stored.resource_version == own_version_) {
    pass_.result.status_written = true;
    pass_.result.stored_status = stored;
    return calls_.later([then = std::move(then)] { then(true); });
  }
  Call c{.cluster = s.cluster,
         .verb = Verb::apply,
         .resource = &r,
         .name_space = s.key.name_space.str(),
         .name = s.key.name.str(),
         .subresource = "status",
         .query = apply_query(pass_.order.field_manager)};
  c.body = encode_status(*s.kind, s.key, s.uid.view(), own_version_, s.status);
  send(&r, std::move(c), [this, &s, hash, then = std::move(then)](Result<void> end, const std::string& body) {
    if (end) {
      ++pass_.result.writes;
      pass_.result.status_written = true;
      const auto answer = read_answer(body);
      moved_own_ = true;
      own_version_ = answer.resource_version;
      if (!own_version_.empty()) pass_.result.stored_status = {hash, own_version_};
      read_back_.wait_version(s.cluster, s.kind, s.key, answer);
      return then(true);
    }
    const Error& error = end.error();
    if (error.code == Code::not_found) {  // the object is gone, so it needs no status any more
      read_back_.wait_gone(s.cluster, s.kind, s.key, s.uid);
      return then(false);
    }
    const bool stale = error.code == Code::conflict;
    failed(Verb::apply, *s.kind->resource, s.key, "status", error);
    if (!stale) note(s.cluster, false, hash_of(s), error);
    if (stale || is_open(error)) read_back_.add(s.cluster, *s.kind, s.key);
    then(false);
  });
}

void Sender::failed(Verb verb, const Resource& resource, const Key& key, std::string_view subresource, const Error& error) {
  auto what = what_of(verb, resource, key, subresource);
  std::string message(cut(error.message, max_logged));
  if (message.size() < error.message.size()) message += "...";
  pass_.log(error.code == Code::fenced || error.code == Code::conflict ? Level::info : Level::warning, "a write failed",
            {{"loop", std::string(pass_.order.loop)},
             {"write", what},
             {"code", std::string(code_name(error.code))},
             {"error", message},
             {"generation", std::to_string(pass_.order.generation)}});
  pass_.result.failures.push_back({std::move(what), verb, &resource, key, error});
}

}  // namespace reconcile
