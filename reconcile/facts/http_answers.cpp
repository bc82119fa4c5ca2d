#include "reconcile/facts/http_answers.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "reconcile/base/strings.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/plan/http.hpp"

namespace reconcile {
namespace {

constexpr int max_device_depth = 16;
constexpr std::size_t max_link = 1'024, max_complaint = 400;

// Returns "scheme://host:port" as it is written, or "" if that is no URL.
std::string_view origin_in(std::string_view url) {
  const auto authority = authority_of(url);
  return authority.empty() ? authority : url.substr(0, url.find("://") + 3 + authority.size());
}
std::string canonical_origin(std::string_view url) {
  auto origin = origin_in(url);
  const std::string_view usual_port = origin.starts_with("https") ? ":443" : ":80";
  if (origin.ends_with(usual_port)) origin.remove_suffix(usual_port.size());
  return lower(origin);
}

// Returns the path of the link on the server of `url`, or "" if it has no path.
std::string on_server_of(std::string_view url, std::string_view link) {
  link.remove_prefix(origin_in(link).size());
  const bool is_path = link.starts_with('/') && !link.starts_with("//") && link.size() <= max_link &&
                       std::all_of(link.begin(), link.end(), [](char c) { return c > ' ' && c < 0x7f && c != '\\'; });
  return is_path ? std::string(origin_in(url)).append(link) : std::string();
}

// Of the registry Base, such as "Base.1.8.Success", and of iLO's own.
bool is_good_news(std::string_view id) { return id.ends_with(".Success") || id.ends_with(".Created") || id.ends_with("ResetRequired"); }

}  // namespace

std::string header_of(const HttpAnswer& answer, std::string_view name) {
  const auto it = std::find_if(answer.headers.begin(), answer.headers.end(), [&](const HttpHeader& h) { return h.name == name; });
  return it == answer.headers.end() ? std::string() : it->value;
}

std::string redirect_of(const HttpAnswer& answer, std::string_view method, std::string_view url) {
  const bool keeps_method = answer.status == 307 || answer.status == 308;
  if (!keeps_method && answer.status != 301 && answer.status != 302) return {};
  const auto location = header_of(answer, "location");
  if (!location.starts_with('/') && canonical_origin(location) != canonical_origin(url)) return {};
  auto target = on_server_of(url, location);
  const bool is_slash = target == std::string(url) + "/" || target + "/" == url;
  return keeps_method || is_slash || method == "GET" || method == "HEAD" ? target : std::string();
}

std::string session_in(const HttpAnswer& answer, std::string_view url) {
  if (auto by_header = on_server_of(url, header_of(answer, "location")); !by_header.empty()) return by_header;
  return on_server_of(url, text_at(parse_untrusted(answer.body, max_device_depth), "@odata.id"));
}

bool says_no_free_session(std::string_view body) {
  const auto has = [&](std::string_view id) { return body.find(id) != std::string_view::npos; };
  return has("SessionLimitExceeded") || has("CreateLimitReachedForResource");
}

std::optional<std::string> complaint_in(std::string_view body) {
  const auto reply = parse_untrusted(body, max_device_depth);
  const auto error = reply.find("error");
  if (error == reply.end() || !error->is_object() || error->empty()) return std::nullopt;
  std::string out;
  const auto infos = error->find("@Message.ExtendedInfo");
  if (infos != error->end() && infos->is_array() && !infos->empty()) {
    for (const auto& info : *infos) {
      auto id = text_at(info, "MessageId");
      if (id.empty()) id = text_at(info, "MessageID");  // iLO 4
      if (is_good_news(id) || text_at(info, "Severity") == "OK" || text_at(info, "MessageSeverity") == "OK") continue;
      const auto text = text_at(info, "Message");
      out.append(out.empty() ? "" : "; ").append(!text.empty() ? text : !id.empty() ? id : "an error");
    }
    if (out.empty()) return std::nullopt;
  } else {
    const auto code = text_at(*error, "code");
    if (is_good_news(code)) return std::nullopt;
    out = text_at(*error, "message");
    if (out.empty()) out = code.empty() ? "an error" : code;
  }
  std::replace_if(
      out.begin(), out.end(), [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return std::string(cut(out, max_complaint));
}

}  // namespace reconcile
