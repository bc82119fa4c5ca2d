#include "controllers/repair/alerts.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <tuple>

#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/metric_source/metric_answer.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::repair {
namespace {

using nlohmann::json;

constexpr std::size_t max_alert_type = 316, max_alert_message = 300, max_alert_machine = 253;
constexpr int max_alert_depth = 16;                      // Prometheus' answers have 6 levels
constexpr std::chrono::milliseconds alert_early{5'000};  // an answer is a little younger than the period when the next query is due

bool is_alert_type(std::string_view name) {  // condition_type_pattern without a prefix, as names of alerts are
  const auto is_word = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9'); };
  return !name.empty() && name.size() <= max_alert_type && is_word(name.front()) &&
         std::all_of(name.begin(), name.end(), [&](char c) { return is_word(c) || c == '-' || c == '_' || c == '.'; });
}

// The labels that say more than the alert's name and its machine.
std::string list_labels(const json& labels, std::string_view machine_label) {
  std::string out;
  for (const auto& [name, value] : labels.items()) {
    if (name == "__name__" || name == "alertname" || name == "alertstate" || name == machine_label || !value.is_string()) continue;
    out += (out.empty() ? "" : ", ") + name + "=" + value.get<std::string>();
    if (out.size() > max_alert_message) break;
  }
  return std::string(cut(out, max_alert_message));
}

// Returns nullopt for a series that is no alert of a machine.
std::optional<FiringAlert> read_series(const v1alpha1::AlertSource& what, const json& series) {
  const auto labels = series.is_object() ? series.find("metric") : series.end();
  if (!series.is_object() || labels == series.end() || !labels->is_object()) return std::nullopt;
  const auto machine_label = v1alpha1::machine_label(what);
  FiringAlert out{.machine = reconcile::text_at(*labels, machine_label), .type = reconcile::text_at(*labels, "alertname"), .message = {}};
  if (out.type.empty()) out.type = what.name.str();
  if (out.machine.empty() || out.machine.size() > max_alert_machine || !is_alert_type(out.type)) return std::nullopt;
  out.message = list_labels(*labels, machine_label);
  return out;
}

bool is_alert_before(const FiringAlert& a, const FiringAlert& b) {
  return std::tie(a.machine, a.type, a.message) < std::tie(b.machine, b.type, b.message);
}

// Returns the series of the answer, or null if it has none: then it is no answer to a query for series.
json find_series(const std::string& body) {
  auto reply = reconcile::parse_untrusted(body, max_alert_depth);
  if (!reply.is_object() || !reply.contains("status") || reply["status"] != "success" || metrics::missing_from(reply)) return {};
  const auto data = reply.find("data");
  if (data == reply.end() || !data->is_object() || !data->contains("resultType") || (*data)["resultType"] != "vector") return {};
  const auto result = data->find("result");
  return result != data->end() && result->is_array() ? std::move(*result) : json();
}

}  // namespace

std::string alert_query_id(const v1alpha1::AlertSource& what) { return "alerts/" + what.name.str(); }

reconcile::Query alert_query(const v1alpha1::AlertSource& what, const v1alpha1::MetricSource& source) {
  const auto text =
      what.query.empty() ? "ALERTS{alertstate=\"firing\"," + std::string(v1alpha1::machine_label(what)) + "!=\"\"}" : what.query.str();
  auto out = metrics::question(alert_query_id(what), source, text);
  out.max_age = alert_period - alert_early;
  out.http->max_bytes = max_answer;
  return out;
}

FiringAlerts read_alerts(const v1alpha1::AlertSource& what, const reconcile::Fact& fact) {
  FiringAlerts out;
  const auto series = fact.body && fact.status == 200 ? find_series(*fact.body) : json();
  if (!series.is_array()) {
    const auto answer = metrics::read_answer(fact);  // knows what can be wrong with an answer
    out.error =
        answer.kind == metrics::MetricAnswer::Kind::error ? answer.message : "the answer has no series: the query must select alerts";
    return out;
  }
  for (const auto& one : series) {
    if (auto alert = read_series(what, one))
      out.alerts.push_back(std::move(*alert));
    else
      ++out.dropped;
  }
  auto& all = out.alerts;
  std::sort(all.begin(), all.end(), is_alert_before);
  const auto is_same = [](const FiringAlert& a, const FiringAlert& b) { return a.machine == b.machine && a.type == b.type; };
  all.erase(std::unique(all.begin(), all.end(), is_same), all.end());
  return out;
}

void choose_alerts(FiringAlerts& answer, const FindMachine& find, std::string_view former) {
  std::vector<FiringAlert> signs, others, unknown;
  for (auto& alert : answer.alerts) {
    const auto machine = find(alert.machine);
    const auto is_this = [&](const v1alpha1::MachineSign& sign) { return sign.type == alert.type; };
    const bool is_sign = machine && std::any_of(machine->status.signs.begin(), machine->status.signs.end(), is_this);
    auto& group = !machine ? unknown : is_sign ? signs : others;
    group.push_back(std::move(alert));
  }
  answer.cut = signs.size() + others.size() > max_alerts;
  if (!unknown.empty()) {
    const auto same = std::find_if(unknown.begin(), unknown.end(), [&](const FiringAlert& a) { return a.machine == former; });
    answer.unknown = (same != unknown.end() ? *same : unknown.front()).machine;
  }
  answer.alerts.clear();
  for (auto* group : {&signs, &others, &unknown})
    for (auto& alert : *group)
      if (answer.alerts.size() < max_alerts) answer.alerts.push_back(std::move(alert));
  std::sort(answer.alerts.begin(), answer.alerts.end(), is_alert_before);
}

}  // namespace endstate::repair
