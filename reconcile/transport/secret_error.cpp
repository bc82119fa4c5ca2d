#include "reconcile/transport/secret_error.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "reconcile/base/strings.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/tls/base64.hpp"

namespace reconcile {
namespace {

constexpr int deepest_secret = 128;
constexpr std::size_t shortest_hidden_value = 4, longest_secret_key = 253;

// Each value as it is sent and as it is stored, and each of its lines, also as a message would quote them. The longest come first.
std::vector<std::string> forms_of_secret_values(const nlohmann::json& secret) {
  std::vector<std::string> out;
  const auto add = [&](std::string_view text) {
    if (text.size() < shortest_hidden_value) return;
    const auto quoted = quote(text);
    out.emplace_back(text);
    out.push_back(quoted.substr(1, quoted.size() - 2));
  };
  for (const bool is_encoded : {true, false})
    for (const auto& value : value_at(secret, is_encoded ? "/data" : "/stringData")) {
      if (!value.is_string()) continue;
      const auto& sent = value.get_ref<const std::string&>();
      const auto stored = is_encoded ? from_base64_lines(sent).value_or("") : sent;
      add(is_encoded ? sent : to_base64(sent));
      add(stored);
      for (std::size_t at = 0, end = 0; at < stored.size(); at = end + 1) {
        end = std::min(stored.find('\n', at), stored.size());
        add(std::string_view(stored).substr(at, end - at));
      }
    }
  std::ranges::stable_sort(out, std::ranges::greater(), &std::string::size);
  return out;
}

// Returns where a message ends after these words, or 0 if it doesn't have them.
std::size_t end_of_words(const std::string& message, std::string_view words) {
  const auto at = message.find(words);
  return at == std::string::npos ? 0 : at + words.size();
}

}  // namespace

std::string secret_fault(std::string_view secret_json) {
  const auto secret = parse_untrusted(secret_json, deepest_secret);
  for (const std::string field : {"data", "stringData"}) {
    const auto& values = value_at(secret, "/" + field);
    if (!values.is_object() && !values.is_null()) return field + " is no map of keys and texts";
    for (const auto& [key, value] : values.items()) {
      const auto name = field + "." + std::string(cut(key, longest_secret_key));
      if (value.is_structured()) return name + " is no text: write `|` before a value of several lines";
      if (!value.is_string() && !value.is_null()) return name + " is no text: put the value into quotes";
      if (field == "data" && value.is_string() && !from_base64_lines(value.get_ref<const std::string&>()))
        return name + " isn't Base64: encode it, or use stringData";
    }
  }
  return {};
}

Error without_secret_values(Error error, std::string_view secret_json) {
  const bool is_about_content = error.code == Code::invalid || error.http_status == 500 || error.cause == Cause::admission;
  if (!is_about_content) return error;
  auto& message = error.message;
  if (const auto fault = secret_fault(secret_json); !fault.empty() && error.cause != Cause::admission) {
    message = "the API server refuses it: " + fault;
  } else if (const auto webhook = end_of_words(message, "denied the request"); webhook > 0) {
    message = message.substr(0, webhook) + "; its reason isn't shown, because it may quote the Secret";
  } else {
    // After these words comes the error of a parser, which quotes a character (k8s.io/kubernetes pkg/apis/core/validation).
    if (const auto end = end_of_words(message, "<secret contents redacted>\""); end > 0) message.erase(end);
    const auto from = end_of_words(message, " denied request: ");  // the name of a policy stays
    for (const auto& value : forms_of_secret_values(parse_untrusted(secret_json, deepest_secret)))
      for (auto at = from; (at = message.find(value, at)) != std::string::npos;) message.replace(at, value.size(), "***"), at += 3;
  }
  return error;
}

}  // namespace reconcile
