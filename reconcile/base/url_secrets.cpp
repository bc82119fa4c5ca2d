#include "reconcile/base/url_secrets.hpp"

namespace reconcile {
namespace {

// `url` is what follows "://". People leave a '/' in a password as it is, so what can't be a port begins a password, too.
std::string_view login_in_url(std::string_view url) {
  const auto authority = url.substr(0, url.find_first_of("/?#"));
  if (const auto at = authority.rfind('@'); at != std::string_view::npos) return url.substr(0, at);
  const auto colon = authority.find(':'), at = url.find('@');
  const bool has_port_at_most = colon == std::string_view::npos || authority.starts_with('[') ||
                                authority.find_first_not_of("0123456789", colon + 1) == std::string_view::npos;
  return url.substr(0, has_port_at_most || at == std::string_view::npos ? 0 : at);
}

}  // namespace

std::vector<std::string_view> url_secrets_in(std::string_view text) {
  constexpr std::string_view after_scheme = "://", ends = " \t\r\n\"\\", signs_of_sentence = ".,:;)'`";
  constexpr std::size_t longest_login = 4096;  // so that a text of many "://" takes linear time
  std::vector<std::string_view> out;
  for (std::size_t at = 0; (at = text.find(after_scheme)) != std::string_view::npos;) {
    text.remove_prefix(at + after_scheme.size());
    auto url = text.substr(0, longest_login);
    url = url.substr(0, url.find_first_of(ends));
    if (const auto login = login_in_url(url.substr(0, url.find(after_scheme))); !login.empty()) {
      out.push_back(login);
      text.remove_prefix(login.size());
      url.remove_prefix(login.size());
    }
    const auto question = url.substr(0, url.find(after_scheme)).find('?');
    if (question == std::string_view::npos) continue;
    text.remove_prefix(question + 1);
    auto query = text.substr(0, text.find_first_of(ends));
    query = query.substr(0, query.find_last_not_of(signs_of_sentence) + 1);  // npos + 1 is 0
    if (!query.empty()) out.push_back(query);
    text.remove_prefix(query.size());
  }
  return out;
}

std::string without_url_secrets(std::string_view text, std::string_view mark) {
  std::string out;
  for (const auto secret : url_secrets_in(text)) {
    const auto before = static_cast<std::size_t>(secret.data() - text.data());
    // bounds.hpp may have cut a text after a mark, and added its hash.
    const bool is_done = secret.starts_with(mark) && secret.substr(mark.size()).starts_with("...");
    out.append(text.substr(0, before)).append(is_done ? secret : mark);
    text.remove_prefix(before + secret.size());
  }
  return out.append(text);
}

}  // namespace reconcile
