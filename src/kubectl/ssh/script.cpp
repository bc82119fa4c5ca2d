#include "src/kubectl/ssh/script.hpp"

#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <sstream>

#include "apis/v1alpha1/proxy.hpp"
#include "reconcile/tls/base64.hpp"

namespace endstate::kubectl {
namespace {

std::string allowed_urls(const SetupArgs& args, const std::string& stored_mirror) {
  std::vector<std::string> urls{args.mirror};
  if (args.mirror.empty())
    urls = {"https://dl.k8s.io/", "https://github.com/containerd/containerd/releases/", "https://github.com/opencontainers/runc/releases/",
            "https://github.com/containernetworking/plugins/releases/"};
  if (args.mirror.empty() && !stored_mirror.empty()) urls.push_back(stored_mirror);
  urls.insert(urls.end(), args.allow_urls.begin(), args.allow_urls.end());
  std::string out;
  for (const auto& url : urls) out.append(out.empty() ? "[\"" : ", \"").append(url).append(url.ends_with('/') ? "\"" : "/\"");
  return out + "]";
}

// Without comments, indentation and empty lines, to fit into user data.
std::string compact_setup_source() {
  std::istringstream lines{std::string(script_body(setup_source())).append(script_body(settle_source()))};
  std::string out;
  for (std::string line; std::getline(lines, line);)
    if (const auto first = line.find_first_not_of(' '); first != std::string::npos && line[first] != '#') out.append(line, first) += '\n';
  return out;
}

std::string epoch_seconds(reconcile::WallTime time) {
  return std::to_string(std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count());
}

}  // namespace

AgentBundle embedded_bundle(std::string_view bytes) {
  AgentBundle out;
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  ::SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), digest.data());
  constexpr std::string_view digits = "0123456789abcdef";
  for (const unsigned byte : digest) out.sha256.append({digits[byte >> 4U], digits[byte & 15U]});
  constexpr std::size_t in_a_line = 3'000;
  for (std::size_t at = 0; at < bytes.size(); at += in_a_line) out.base64.append(reconcile::to_base64(bytes.substr(at, in_a_line))) += '\n';
  return out;
}

std::string setup_script(const SetupTarget& target, const SetupArgs& args, const AgentBundle& bundle, std::string_view work) {
  std::string skipped;
  for (const auto& name : args.skip_checks) skipped.append(name) += ' ';
  std::string out = "#!/bin/sh\n# Installs endstate-agent and enrols this machine as Host " + target.host + ". Run it as root before " +
                    reconcile::format_rfc3339(target.expires) + ".\n{\n";
  out += sh_assignment("host", target.host) + sh_assignment("host_uid", target.host_uid);
  out += sh_assignment("enrolment", std::string_view(target.enrolment).substr(0, target.enrolment.find('\n')));
  out += sh_assignment("made", epoch_seconds(target.made)) + sh_assignment("expires", epoch_seconds(target.expires));
  out += sh_assignment("keeps_allowed", args.mirror.empty() && args.allow_urls.empty() ? "yes" : "");
  out += sh_assignment("allowed", allowed_urls(args, target.stored_mirror)) + sh_assignment("skipped", skipped);
  out += sh_assignment("patience", args.form == EnrolForm::cloud_init ? "180" : "0");
  out += sh_assignment("agent_url", args.agent_url) + sh_assignment("agent_sha256", bundle.sha256);
  out += sh_assignment("address", target.address) + sh_assignment("is_member", args.for_control_plane ? "yes" : "");
  out += sh_assignment("proxy", args.proxy.empty() ? "" : v1alpha1::proxy_file_text(args.proxy, args.no_proxy));
  out += compact_setup_source();
  if (args.agent_url.empty()) out.append("bundle() {\ncat <<'END_OF_BUNDLE'\n").append(bundle.base64).append("END_OF_BUNDLE\n}\n");
  return out.append(work).append(" </dev/null\n}\n");
}

std::string machine_that_refused(std::string_view failure) {
  for (const char* machine : {"x86_64", "aarch64"})
    if (failure.find(std::string("architecture: the agent isn't built for ") + machine) != std::string_view::npos) return machine;
  return {};
}

// The script is indented as little as YAML allows, to fit into user data.
std::string cloud_config(std::string_view script) {
  std::string out = "#cloud-config\nwrite_files:\n- path: /run/endstate-enrol.sh\n  permissions: '0600'\n  content: |\n";
  std::istringstream lines{std::string(script)};
  for (std::string line; std::getline(lines, line);) out.append("   ").append(line) += '\n';
  return out + "runcmd:\n- [sh, /run/endstate-enrol.sh]\n";
}

}  // namespace endstate::kubectl
