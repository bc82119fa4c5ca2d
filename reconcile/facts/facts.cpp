#include "reconcile/facts/facts.hpp"

#include <algorithm>
#include <utility>

#include "reconcile/facts/exchange.hpp"
#include "reconcile/facts/http_answers.hpp"
#include "reconcile/facts/list_items.hpp"

namespace reconcile {
namespace {

using namespace std::chrono_literals;

// A younger answer is always used again. Otherwise a plan with a max_age of 0 would query forever.
constexpr auto shortest_age = 500ms;
constexpr auto query_timeout = 15s;

struct Asking {
  std::vector<Handle> calls;
  Handle timer;
  std::size_t open = 0;
  std::function<void()> done;
};

struct Reading {  // one answer
  bool list = false, too_big = false, first = true;
  std::string body;
};

void read_frame(Reading& r, std::string_view frame) {
  if (r.too_big || r.body.size() + frame.size() > max_fact) {
    r.too_big = true;
    std::string().swap(r.body);
    return;
  }
  if (!r.list) {
    r.body.assign(frame);
    return;
  }
  if (is_list_end(frame)) {
    r.body.append("],").append(frame.substr(1));
    return;
  }
  if (!r.first) r.body += ',';
  r.first = false;
  r.body.append(frame);
}

// Returns the queries that are sent: those that exceed a limit are left out.
std::vector<const Query*> within_bounds(const std::vector<Query>& queries) {
  std::vector<const Query*> out;
  std::size_t lists = 0;
  for (const auto& q : queries) {
    const bool list = !q.http && q.resource && q.name.empty() && q.body.empty() && !q.keep;
    if (out.size() < max_queries && (!list || lists++ < max_lists)) out.push_back(&q);
  }
  return out;
}
bool is_young(const Facts& facts, const Query& q, MonoTime now) {
  const auto it = facts.find(q.id);
  return it != facts.end() && now - it->second.at < std::max<std::chrono::nanoseconds>(q.max_age, shortest_age);
}

std::size_t query_hash_of(const HttpQuery& q) {
  std::string text = q.method + " " + q.url;
  for (const auto* ref : {&q.bearer_token, &q.ca})
    text.append(*ref ? "\n" + (*ref)->name_space + "/" + (*ref)->name + "/" + (*ref)->key : "\n-");
  text.append(q.login ? "\n" + q.login->name_space + "/" + q.login->name + "/" + q.login->session_url : "\n-");
  text.append(q.verify ? "\nverified" : "\n-").append(q.inside ? "\ninside" : "\n-");
  for (const auto& network : q.reserved) text.append(" ").append(network);
  for (const auto& h : q.headers) text.append("\n" + h.name + ": " + (h.secret ? "\n" + h.secret->name + "/" + h.secret->key : h.value));
  return std::hash<std::string>{}(text);
}

// Reads an object, a list as text, or the answer to a review.
Handle read_text(Reader& env, const Query& q, std::function<void(Result<std::string>)> done) {
  const bool review = !q.body.empty();
  auto reading = std::make_shared<Reading>();
  reading->list = !review && q.resource && q.name.empty();
  if (reading->list) reading->body = "{\"items\":[";
  const auto on_frame = [reading](std::string_view frame) { read_frame(*reading, frame); };
  const auto on_end = [reading, done = std::move(done)](Result<void> end) {
    if (!end) return done(fail(std::move(end.error())));
    if (reading->too_big) return done(fail(Code::invalid, "the answer is longer than 4 MiB"));
    done(std::move(reading->body));
  };
  if (review) return env.review(q.cluster, q.body, query_timeout, on_frame, on_end);
  return env.read({.cluster = q.cluster,
                   .how = reading->list ? Read::list : Read::get,
                   .resource = q.resource,
                   .name_space = q.name_space,
                   .name = q.name,
                   .query = q.query,
                   .path = q.path,
                   .timeout = query_timeout},
                  on_frame, on_end);
}

}  // namespace

Handle ask_facts(Reader& env, Pool& pool, const std::vector<Query>& queries, Facts& facts, std::function<void()> done) {
  const auto asked_for = within_bounds(queries);
  std::erase_if(facts, [&](const auto& f) {
    return std::none_of(asked_for.begin(), asked_for.end(), [&](const Query* q) { return q->id == f.first; });
  });
  const auto now = env.now().mono;
  auto asking = std::make_shared<Asking>();
  asking->done = std::move(done);
  for (const auto* q : asked_for) {
    if (q->http || is_young(facts, *q, now)) continue;
    ++asking->open;
    const auto answered = [&env, &facts, id = q->id, weak = std::weak_ptr(asking)](Fact fact) {
      const auto held = weak.lock();
      if (!held) return;
      const auto at = env.now();
      fact.at = at.mono;
      fact.time = at.wall;
      facts[id] = std::move(fact);
      if (--held->open == 0) held->done();
    };
    if (q->items && q->resource && q->name.empty())
      asking->calls.push_back(list_items(env, pool, *q, [answered](Result<Items> items) {
        if (items)
          answered({.items = std::move(*items)});
        else
          answered({.body = fail(std::move(items.error()))});
      }));
    else
      asking->calls.push_back(read_text(env, *q, [answered](Result<std::string> body) { answered({.body = std::move(body)}); }));
  }
  return asking->open > 0 ? Handle(asking) : nullptr;
}

void ask_http(Reader& env, const std::vector<Query>& queries, Facts& facts, PendingQueries& pending, const std::function<void()>& answered,
              const std::shared_ptr<HttpLogins>& logins) {
  auto asked_for = within_bounds(queries);
  std::erase_if(asked_for, [](const Query* q) { return !q->http; });
  std::erase_if(pending, [&](const auto& p) {
    return std::none_of(asked_for.begin(), asked_for.end(), [&](const Query* q) { return q->id == p.first; });
  });
  const auto now = env.now().mono;
  for (const auto* q : asked_for) {
    const auto hash = query_hash_of(*q->http);
    if (const auto it = facts.find(q->id); it != facts.end() && it->second.query_hash != hash) facts.erase(it);
    if (is_young(facts, *q, now)) continue;
    auto& request = pending[q->id];
    if (request.handle && request.query_hash == hash) continue;
    request = {hash, ask_by_http(env, logins, *q->http, [&env, &facts, &pending, id = q->id, hash, answered](Result<HttpAnswer> answer) {
                 const auto held = pending.extract(id);  // this callback is a part of it
                 const auto at = env.now();
                 auto& fact = facts[id] = {.at = at.mono, .time = at.wall, .query_hash = hash};
                 if (answer) {
                   fact.status = answer->status;
                   fact.location = header_of(*answer, "location");
                   fact.etag = header_of(*answer, "etag");
                   fact.body = std::move(answer->body);
                 } else {
                   fact.body = fail(std::move(answer.error()));
                 }
                 answered();
               })};
  }
}

}  // namespace reconcile
