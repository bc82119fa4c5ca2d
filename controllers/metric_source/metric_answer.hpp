// Creates queries to a MetricSource and parses the answers. Pure: the runtime sends the queries (reconcile/plan/plan.hpp, HttpQuery).
//
//   plan.queries.push_back(question(id, source, expand(check.query, {.name_space = "prod", .cluster = "blue"})));
//   ...next pass...
//   const MetricAnswer answer = read_answer(fact);
#pragma once
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "apis/v1alpha1/metric_source.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::metrics {

namespace api = endstate::v1alpha1;

// The values that replace $(name) in a query. Empty ones are not replaced. They are names of Kubernetes objects and hashes, so they contain
// no characters with a meaning in PromQL.
struct Scope {
  std::string_view name_space, cluster, set, revision, step;
};
std::string expand(std::string_view query, const Scope& scope);

// Returns <address>/api/v1/query?query=<percent-encoded>. It contains no time, so the server uses its own clock: if the local clock is
// ahead, the query would otherwise ask for data that doesn't exist yet. Two more parameters, which Prometheus ignores, tell Thanos and
// VictoriaMetrics to fail rather than answer from a part of their data.
std::string query_url(std::string_view address, std::string_view query);

// Returns the query for a plan. The names of Secrets are resolved in the MetricSource's namespace.
reconcile::Query question(std::string id, const api::MetricSource& source, std::string_view query);

struct MetricAnswer {
  enum class Kind : std::uint8_t { number, no_data, error };  // no_data: an empty vector, or NaN
  Kind kind = Kind::error;
  double value = 0;            // for `number`; may be infinite
  std::string text;            // the number as the source wrote it, at most 64 characters
  std::string message;         // for no_data and error, for users; at most 300 characters, without secrets
  reconcile::WallTime time{};  // whole seconds, as stored in the API
};
// Parses an answer of Prometheus' /api/v1/query (https://prometheus.io/docs/prometheus/latest/querying/api/). A scalar, or a vector with
// exactly one sample, is a number. Anything else (several series, HTML, an error message, a truncated or partial reply, no reply) is an
// error whose message says what to do.
MetricAnswer read_answer(const reconcile::Fact& fact);

// Returns nullopt if the reply is made from all of the server's data, or else what it says about that, which may be "". VictoriaMetrics
// says isPartial. Thanos, and Prometheus with remote storage, have a warning in free words for each store that failed. So every warning
// counts, except the remarks of PromQL's engine about the query.
std::optional<std::string> missing_from(const nlohmann::json& reply);

}  // namespace endstate::metrics
