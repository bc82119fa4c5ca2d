// Answers the queries of a plan: each by one GET, LIST or HTTP request. To be used on the Env's thread only.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "reconcile/base/env.hpp"
#include "reconcile/plan/plan.hpp"

namespace reconcile {

class HttpLogins;  // logins.hpp

constexpr std::size_t max_queries = 160, max_lists = 8;  // for one plan; further queries are ignored
constexpr std::size_t max_fact = 4u << 20;               // bytes; a longer answer is Code::invalid

using Facts = std::map<std::string, Fact, std::less<>>;

// Drops the facts that `queries` doesn't name, and reads those that are missing or older than their max_age. `done` is called when all of
// them have been read, and never from inside this call. Returns null if there was nothing to read. Dropping the handle cancels the reads.
// `pool` holds the strings of Fact::items (list_items.hpp), which keys share; it must live longer than the handle.
[[nodiscard]] Handle ask_facts(Reader& env, Pool& pool, const std::vector<Query>& queries, Facts& facts, std::function<void()> done);

// The HTTP queries of one key that are in progress, by id. Dropping one cancels it.
struct PendingQuery {
  std::size_t query_hash = 0;
  Handle handle;
};
using PendingQueries = std::map<std::string, PendingQuery, std::less<>>;

// The same for HTTP queries, but the caller doesn't wait for all of them: `answered` is called after each answer, when it is in `facts`. A
// query that is in progress is not sent again, and is cancelled if `queries` doesn't name it any more. `facts` and `pending` must live as
// long as each other. Without `logins`, nothing is known of logins, and nothing is kept.
void ask_http(Reader& env, const std::vector<Query>& queries, Facts& facts, PendingQueries& pending, const std::function<void()>& answered,
              const std::shared_ptr<HttpLogins>& logins = {});

}  // namespace reconcile
