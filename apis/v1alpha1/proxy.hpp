// The file that tells a host its HTTP proxy. `enrol --proxy` or a package writes it; the agent, containerd, apt and dnf get it.
#pragma once
#include <string>
#include <string_view>

namespace endstate::v1alpha1 {

// Lines like https_proxy='URL', which both systemd and a shell read.
inline constexpr std::string_view proxy_file = "/etc/endstate/proxy.env";
inline constexpr std::string_view never_proxied = "localhost,127.0.0.0/8,::1";

// No argument may have a quote or a line break. `direct` is a list with commas, or empty.
inline std::string proxy_file_text(const std::string& url, const std::string& direct) {
  return "http_proxy='" + url + "'\nhttps_proxy='" + url + "'\nno_proxy='" + std::string(never_proxied) +
         (direct.empty() ? "" : "," + direct) + "'\n";
}

// Returns "" if the file doesn't set it.
inline std::string proxy_value(std::string_view text, std::string_view name) {
  const auto all = "\n" + std::string(text) + "\n", start = "\n" + std::string(name) + "=";
  auto at = all.rfind(start);
  if (at == std::string::npos) return {};
  at += start.size();
  auto value = all.substr(at, all.find('\n', at) - at);
  std::erase_if(value, [](char c) { return c == '\'' || c == '"' || c == '\r'; });
  return value;
}

}  // namespace endstate::v1alpha1
