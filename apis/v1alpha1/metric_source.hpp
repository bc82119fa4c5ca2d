// MetricSource is a Prometheus server that checks ask.
#pragma once
#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1 {

struct QueryHeader {
  Text name, value;
  std::optional<NameRef> secret_ref;
  friend bool operator==(const QueryHeader&, const QueryHeader&) = default;
};
consteval auto describe(const QueryHeader*) {
  using S = QueryHeader;
  return object("QueryHeader is an HTTP header that is sent with each query.",
                field<&S::name>("name", "name is the name of the header, for example X-Scope-OrgID.",
                                {.required = true, .min_length = 1, .max_length = 128, .pattern = "^[-A-Za-z0-9]+$"}),
                field<&S::value>("value",
                                 "value is the value of the header, in printable ASCII. Everyone who can read the MetricSource sees it.",
                                 {.min_length = 1, .max_length = 1024, .pattern = "^[!-~]([ -~]*[!-~])?$"}),
                field<&S::secret_ref>("secretRef",
                                      "secretRef refers to a Secret in the same namespace that has the value under the key `token`."))
      .check("has(self.value) != has(self.secretRef)", "a header needs either value or secretRef")
      .check("!(self.name.lowerAscii() in ['connection', 'content-length', 'transfer-encoding', 'upgrade'])",
             "this header belongs to the connection and can't be set: remove it")
      .check("self.name.lowerAscii() != 'authorization' || !has(self.value)",
             "credentials don't belong in a MetricSource: put the header's value into a Secret, and set secretRef");
}

struct Prometheus {
  Text address;
  std::optional<NameRef> secret_ref, ca_ref;
  std::optional<std::chrono::seconds> timeout;
  std::optional<NameRef> basic_auth_ref{};
  std::vector<QueryHeader> headers{};
  friend bool operator==(const Prometheus&, const Prometheus&) = default;
};
consteval auto describe(const Prometheus*) {
  using S = Prometheus;
  return object("Prometheus describes a Prometheus server, or another server with the same query API.",
                field<&S::address>("address",
                                   "address is the base URL of the server, without /api/v1. If a Secret is used, it must begin with "
                                   "https://, unless the server is on the same host as endstate.",
                                   {.required = true, .min_length = 1, .max_length = 512, .pattern = "^https?://[^ ]+$"}),
                field<&S::secret_ref>("secretRef",
                                      "secretRef refers to a Secret in the same namespace that has a bearer token under the key `token`. "
                                      "If it is not set, no token is sent."),
                field<&S::ca_ref>("caRef",
                                  "caRef refers to a ConfigMap in the same namespace that has CA certificates under the key `ca.crt`. If "
                                  "it is not set, the CA certificates of endstate's own system are used."),
                field<&S::timeout>("timeoutSeconds", "timeoutSeconds limits how many seconds endstate waits for an answer. Defaults to 10.",
                                   duration(1, 60)),
                field<&S::basic_auth_ref>("basicAuthRef",
                                          "basicAuthRef refers to a Secret in the same namespace that has the keys `username` and "
                                          "`password`, for basic authentication."),
                field<&S::headers>("headers", "headers lists further HTTP headers of each query, for example the tenant of Mimir.",
                                   list(8, "name")))
      .check(
          "(has(self.secretRef) ? 1 : 0) + (has(self.basicAuthRef) ? 1 : 0) + "
          "(has(self.headers) && self.headers.exists(h, h.name.lowerAscii() == 'authorization') ? 1 : 0) <= 1",
          "set only one of secretRef, basicAuthRef and a header Authorization");
}
inline std::chrono::seconds timeout(const Prometheus& p) { return p.timeout.value_or(std::chrono::seconds(10)); }

struct MetricSourceSpec {
  Prometheus prometheus;
  friend bool operator==(const MetricSourceSpec&, const MetricSourceSpec&) = default;
};
consteval auto describe(const MetricSourceSpec*) {
  return object(
      "MetricSourceSpec describes the server that answers metric queries.",
      field<&MetricSourceSpec::prometheus>(
          "prometheus", "prometheus describes a Prometheus server, or another server with the same query API.", {.required = true}));
}
struct MetricSourceStatus {
  std::optional<std::int64_t> observed_generation;
  std::vector<Condition> conditions;
  friend bool operator==(const MetricSourceStatus&, const MetricSourceStatus&) = default;
};
consteval auto describe(const MetricSourceStatus*) {
  using S = MetricSourceStatus;
  return object(
      "MetricSourceStatus is the observed state of a MetricSource.",
      field<&S::observed_generation>("observedGeneration",
                                     "observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.",
                                     reported_generation),
      field<&S::conditions>("conditions",
                            "conditions lists the conditions of the MetricSource: Ready, Reconciling, Stalled and Reachable. "
                            "Reachable says whether the server answers. It is checked at least once a minute.",
                            condition_list));
}
struct MetricSource {
  ObjectMeta metadata;
  MetricSourceSpec spec;
  MetricSourceStatus status;
  friend bool operator==(const MetricSource&, const MetricSource&) = default;
};
consteval auto describe(const MetricSource*) {
  using T = MetricSource;
  return object("MetricSource describes a server that answers the metric queries of rollouts and breakers.",
                field<&T::metadata>("metadata", "metadata is the standard object metadata."),
                field<&T::spec>("spec", "spec describes the server.", {.required = true}),
                field<&T::status>("status", "status is the observed state of the MetricSource. It is written by endstate."));
}
constexpr Resource resource(const MetricSource*) { return api("metricsources", "MetricSource", true); }
inline constexpr Column metric_source_columns[] = {
    {"Address", "string", ".spec.prometheus.address", "The base URL of the server."},
    {"Reachable", "string", ".status.conditions[?(@.type==\"Reachable\")].status", "Whether the server answers."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the MetricSource was created."},
    {"Message", "string", ".status.conditions[?(@.type==\"Reachable\")].message", "Why the server is not reachable.", 1},
};
constexpr Crd crd(const MetricSource*) {
  return {.singular = "metricsource", .short_name = "emt", .category = category, .columns = metric_source_columns};
}

}  // namespace endstate::v1alpha1
