#include "controllers/metric_source/metric_answer.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/common/cut.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::metrics {
namespace {

using nlohmann::json;

constexpr std::size_t max_message = 300, max_value = 64;
constexpr int max_depth = 16;                                // Prometheus' answers have 6 levels; deeper ones are invalid
constexpr std::string_view reply_too_long = "ReplyTooLong";  // Error::reason if HttpQuery::max_bytes is exceeded (curl_env.cpp)

std::string clipped(std::string text, std::size_t size) {
  for (char& c : text)
    if (static_cast<unsigned char>(c) < 0x20) c = ' ';
  if (text.size() <= size) return text;
  return std::string(cut(text, size)) + "...";
}
MetricAnswer error(std::string message) { return {.kind = MetricAnswer::Kind::error, .message = clipped(std::move(message), max_message)}; }
MetricAnswer no_data(std::string message) { return {.kind = MetricAnswer::Kind::no_data, .message = std::move(message)}; }

// The format of Go's strconv.FormatFloat(f, 'f', -1): "0.25", "NaN", "+Inf", "-Inf". Other servers also send "1e+10".
MetricAnswer number(const json& sample) {
  if (!sample.is_array() || sample.size() != 2 || !sample[1].is_string()) return error("the answer's sample isn't [time, \"number\"]");
  const auto& text = sample[1].get_ref<const std::string&>();
  std::string_view digits = text;
  if (digits.starts_with('+')) digits.remove_prefix(1);
  double value = 0;
  const auto [end, code] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (code != std::errc() || end != digits.data() + digits.size()) return error("the answer is no number: " + text);
  if (std::isnan(value)) return no_data("the answer is NaN: no number, as of 0 divided by 0");
  return {.kind = MetricAnswer::Kind::number, .value = value, .text = text.substr(0, max_value)};
}

MetricAnswer read_result(const json& data) {
  const auto type = reconcile::text_at(data, "resultType");
  const auto it = data.find("result");
  if (it == data.end()) return error("the answer has no data.result: is this a Prometheus server?");
  if (type == "scalar") return number(*it);
  if (type == "string") return error("the answer is a text: a check needs a number");
  if (type == "matrix")
    return error("the answer is a range of values: take the range off the query, or put rate() or avg_over_time() around it");
  if (type != "vector" || !it->is_array())
    return error("the answer is of type " + (type.empty() ? "(none)" : type) + ": a check needs one number");
  if (it->empty()) return no_data("the answer is empty: no series matches the query");
  if (it->size() > 1) return error("the answer has " + std::to_string(it->size()) + " series: aggregate with sum() or max()");
  const auto& sample = it->front();
  const auto value = sample.find("value");
  return value == sample.end() ? number(json()) : number(*value);
}

// Returns an error for a body that is not JSON or is truncated. The HTTP status is the best hint then.
MetricAnswer unreadable(int status, std::string_view body) {
  const auto begin = body.find_first_not_of(" \t\r\n");
  const bool html = begin != std::string_view::npos && body[begin] == '<';
  const std::string check = ": check the MetricSource's spec.prometheus.address";
  if (status >= 300 && status < 400)
    return error("the server answered a redirect (HTTP " + std::to_string(status) + "), which is not followed" + check);
  if (html) return error("the server answered with HTML (HTTP " + std::to_string(status) + "), not with Prometheus' JSON" + check);
  if (status == 404) return error("no query API is there (HTTP 404)" + check);
  if (status != 200) return error("the server answered HTTP " + std::to_string(status) + ": " + std::string(cut(body, 120)));
  if (begin == std::string_view::npos) return error("the answer is empty text, not JSON" + check);
  return error("the answer is not, or not all of, a JSON text" + check);
}

// The body isn't quoted, because it may repeat the credentials. Mimir and Cortex answer 401 "no org id" if the tenant isn't named.
MetricAnswer refused_query(int status, std::string_view body) {
  const auto begin = "the server refused us (HTTP " + std::to_string(status) + "): ";
  if (body.find("no org id") != std::string_view::npos)
    return error(begin + "it needs the name of a tenant: add X-Scope-OrgID to the MetricSource's spec.prometheus.headers");
  return error(begin + (status == 401 ? "it needs credentials that it knows" : "the credentials or the tenant don't allow queries") +
               ": check the MetricSource's secretRef, basicAuthRef and headers");
}

MetricAnswer read_body(int status, std::string_view body) {
  if (status == 401 || status == 403) return refused_query(status, body);
  const auto reply = reconcile::parse_untrusted(body, max_depth);
  if (!reply.is_object()) return unreadable(status, body);
  const auto text = [&](const char* key) { return reconcile::text_at(reply, key); };
  if (text("status") == "error") {
    // 400 bad_data is caused by the query; 422 is execution; 503 is timeout, canceled or unavailable.
    const bool invalid = text("errorType") == "bad_data";
    return error((invalid ? "the query is invalid: " : "the server could not answer: ") + text("error"));
  }
  const auto data = reply.find("data");
  if (status != 200 || text("status") != "success" || data == reply.end() || !data->is_object()) return unreadable(status, body);
  if (const auto lack = missing_from(reply))
    return error("the answer is partial, because the server couldn't read all of its data" + (lack->empty() ? "" : ": " + *lack));
  return read_result(*data);
}

// Prometheus' engine begins its remarks like this (util/annotations/annotations.go), and counts those beyond the tenth in one more line.
bool is_about_query(std::string_view warning) {
  return warning.starts_with("PromQL info") || warning.starts_with("PromQL warning") || warning.ends_with("annotations omitted");
}

bool is_unreserved(char c) {  // RFC 3986, 2.3
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_' || c == '~';
}

}  // namespace

std::optional<std::string> missing_from(const json& reply) {
  if (const auto warnings = reply.find("warnings"); warnings != reply.end() && warnings->is_array())
    for (const auto& warning : *warnings) {
      if (!warning.is_string()) return std::string();
      if (!is_about_query(warning.get_ref<const std::string&>())) return warning.get<std::string>();
    }
  const auto is_partial = reply.find("isPartial");
  return is_partial != reply.end() && *is_partial == true ? std::optional(std::string()) : std::nullopt;
}

std::string expand(std::string_view query, const Scope& scope) {
  const std::pair<std::string_view, std::string_view> words[] = {{"$(namespace)", scope.name_space},
                                                                 {"$(cluster)", scope.cluster},
                                                                 {"$(set)", scope.set},
                                                                 {"$(revision)", scope.revision},
                                                                 {"$(step)", scope.step}};
  std::string out;
  while (!query.empty()) {
    const auto* word =
        std::find_if(std::begin(words), std::end(words), [&](const auto& w) { return !w.second.empty() && query.starts_with(w.first); });
    if (word == std::end(words)) {
      out += query.front();
      query.remove_prefix(1);
    } else {
      out += word->second;
      query.remove_prefix(word->first.size());
    }
  }
  return out;
}

std::string query_url(std::string_view address, std::string_view query) {
  while (address.ends_with('/')) address.remove_suffix(1);
  std::string out(address);
  out += "/api/v1/query?query=";
  constexpr std::string_view hex = "0123456789ABCDEF";
  for (const char c : query) {
    if (is_unreserved(c)) {
      out += c;
      continue;
    }
    const auto byte = static_cast<unsigned char>(c);
    out.append({'%', hex[byte >> 4], hex[byte & 15]});
  }
  return out + "&partial_response=false&deny_partial_response=1";
}

reconcile::Query question(std::string id, const api::MetricSource& source, std::string_view query) {
  const auto& prometheus = source.spec.prometheus;
  const auto ref = [&](const std::optional<api::NameRef>& name, const char* key) -> std::optional<reconcile::KeyRef> {
    if (!name) return std::nullopt;
    return reconcile::KeyRef{source.metadata.name_space.str(), name->name.str(), key};
  };
  reconcile::HttpQuery http;
  http.url = query_url(prometheus.address.view(), query);
  http.bearer_token = ref(prometheus.secret_ref, "token");
  http.ca = ref(prometheus.ca_ref, "ca.crt");
  if (const auto& login = prometheus.basic_auth_ref) http.login = reconcile::HttpLogin{source.metadata.name_space.str(), login->name.str()};
  for (const auto& h : prometheus.headers) http.headers.push_back({h.name.str(), h.value.str(), ref(h.secret_ref, "token")});
  http.timeout = api::timeout(prometheus);
  reconcile::Query out;
  out.id = std::move(id);
  out.http = std::move(http);
  return out;
}

MetricAnswer read_answer(const reconcile::Fact& fact) {
  MetricAnswer answer;
  if (fact.body)
    answer = read_body(fact.status, *fact.body);
  else if (fact.body.error().reason == reply_too_long)
    answer = error("the answer is too long, it may be many series: aggregate with sum() or max() (" + fact.body.error().message + ")");
  else
    answer = error(fact.body.error().message);
  answer.time = std::chrono::floor<std::chrono::seconds>(fact.time);
  return answer;
}

}  // namespace endstate::metrics
