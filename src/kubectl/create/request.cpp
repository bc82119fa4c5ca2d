#include "src/kubectl/create/request.hpp"

#include <algorithm>
#include <map>
#include <regex>

#include "controllers/common/network.hpp"
#include "controllers/topology/ranges.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/tls/server_info.hpp"
#include "src/kubectl/client/oidc.hpp"
#include "src/kubectl/input/files.hpp"
#include "src/kubectl/input/selector.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail, reconcile::Result;

constexpr std::size_t longest_flag_value = 2048;  // std::regex needs stack for each character
constexpr int default_api_port = 6443, lowest_tunnel_port = 1024, highest_port = 65'535;

bool flag_matches(const std::string& text, const std::string& form, std::smatch& parts) {
  return text.size() <= longest_flag_value && std::regex_match(text, parts, std::regex(form));
}

Result<Json> read_endpoint_flag(const std::string& typed) {
  const auto text = reconcile::lower(typed);
  Json out;
  std::smatch parts;
  if (const auto address = canonical_address(text)) {
    out["host"] = *address;
  } else if (flag_matches(text, R"((?:https://)?(?:\[([0-9a-f:.]+)\]|([a-z0-9](?:[-a-z0-9.]*[a-z0-9])?))(?::([0-9]{1,5}))?/?)", parts)) {
    out["host"] = parts[1].matched ? parts[1].str() : parts[2].str();
    if (parts[3].matched) out["port"] = std::stoi(parts[3].str());
  }
  const auto host = dig_text(out, "host");
  const bool looks_like_address = host.find_first_not_of("0123456789.") == std::string::npos || host.find(':') != std::string::npos;
  if (host.empty() || (looks_like_address && !canonical_address(host)) || out.value("port", 1) < 1 || out.value("port", 1) > highest_port)
    return fail(Code::invalid, "--endpoint: give HOST or HOST:PORT, like api.example.com:6443, not '" + typed + "'");
  if (looks_like_address && !is_global_unicast(host))
    return fail(Code::invalid, "--endpoint: hosts and pods can't reach " + host + "; give an address of the network, or a DNS name");
  return Result<Json>(std::in_place, std::move(out));
}

void read_exposure_flags(ClusterRequest& request, std::vector<std::string>& wrong) {
  const auto& args = request.args;
  if (!args.endpoint.empty()) {
    auto endpoint = read_endpoint_flag(args.endpoint);
    if (!endpoint) return wrong.push_back(endpoint.error().message);
    request.endpoint = std::move(*endpoint);
  }
  const auto& given = dig(request.endpoint, "port");
  const int port = given.is_null() ? default_api_port : given.get<int>();
  if (args.tunnel_port && (*args.tunnel_port == port || *args.tunnel_port < lowest_tunnel_port))
    wrong.push_back("--tunnel-port: give a port from 1024 on that isn't the API server's (" + std::to_string(port) + ")");
}

void read_addon_flags(ClusterRequest& request, std::vector<std::string>& wrong) {
  std::map<std::string, Json> addons;
  std::smatch parts;
  for (const auto& flag : request.args.addons) {
    if (const auto text = reconcile::lower(flag); !flag_matches(text, "([a-z0-9-]+)=(?:(off|false)|on|true)", parts))
      wrong.push_back("--addon: give NAME=off or NAME=on, like network=off, not '" + flag + "'");
    else
      addons[parts[1].str()]["enabled"] = !parts[2].matched;
  }
  for (const auto& flag : request.args.values) {
    const auto equals = flag.find('=');
    if (const auto name = flag.substr(0, equals);
        equals == std::string::npos || !flag_matches(name, R"(([a-z0-9-]+)\.([A-Za-z0-9]+))", parts))
      wrong.push_back("--set: give ADDON.VALUE=TEXT, like coredns.replicas=4, not '" + flag + "'");
    else if (const auto text = flag.substr(equals + 1); Json::parse(reconcile::quote(text)) != text)
      wrong.push_back("--set " + name + ": the text isn't UTF-8");
    else
      addons[parts[1].str()]["values"][parts[2].str()] = flag.substr(equals + 1);
  }
  for (auto& [name, addon] : addons) {
    addon["name"] = name;
    request.addons.push_back(addon);
  }
}

void read_oidc_flags(ClusterRequest& request, std::vector<std::string>& wrong) {
  const auto& args = request.args;
  if (args.oidc_issuer.empty() && args.oidc_client_id.empty() && args.oidc_ca.empty()) return;
  if (args.oidc_issuer.empty() || args.oidc_client_id.empty()) {
    wrong.emplace_back("give both --oidc-issuer and --oidc-client-id");
    return;
  }
  if (std::smatch parts; !flag_matches(args.oidc_issuer, "https://[^/?#@\\s]+(/[^?#\\s]*)?", parts))
    wrong.emplace_back("--oidc-issuer: give an https URL without a query, as the tokens' claim iss has it");
  OidcIssuer issuer{args.oidc_issuer, args.oidc_client_id};
  if (!args.oidc_ca.empty()) {
    const auto ca = read_whole_file(args.oidc_ca);
    issuer.ca = ca.value_or("");
    if (!ca)
      wrong.push_back("--oidc-ca: " + args.oidc_ca + ": " + ca.error().message);
    else if (reconcile::fingerprints_of(*ca).empty() || ca->find("PRIVATE KEY") != std::string::npos)
      wrong.push_back("--oidc-ca: " + args.oidc_ca + " must have certificates in PEM, and no key");
  }
  request.authentication = authentication_config(issuer);
}

}  // namespace

Result<Json> read_label_selector(std::string_view text) {
  const auto selector = parse_selector(text);
  if (!selector) return fail(selector.error());
  return Result<Json>(std::in_place, Json::parse(reconcile::encode(*selector)));
}

bool is_switched_off(const Json& cluster_addons, std::string_view addon) {
  return std::any_of(cluster_addons.begin(), cluster_addons.end(),
                     [&](const Json& a) { return dig_text(a, "name") == addon && dig(a, "enabled") == false; });
}

Result<ClusterRequest> read_cluster_request(const CreateClusterArgs& args, const std::string& name_space) {
  ClusterRequest request{.args = args, .name_space = name_space};
  std::vector<std::string> wrong;
  // The name begins the names of Services and of a StatefulSet.
  if (std::smatch parts; !flag_matches(args.name, "[a-z]([-a-z0-9]{0,38}[a-z0-9])?", parts))
    wrong.push_back("'" + args.name +
                    "' can't name a cluster: use at most 40 letters in lower case, digits and '-', and begin with a letter");
  if (std::smatch parts; !flag_matches(name_space, "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?", parts))
    wrong.push_back("-n: '" + name_space + "' can't name a namespace");
  if (std::smatch parts; !flag_matches(args.storage_class, "[-a-z0-9.]*", parts))
    wrong.push_back("--storage-class: '" + args.storage_class + "' can't name one; kubectl get storageclasses lists them");
  read_exposure_flags(request, wrong);
  read_addon_flags(request, wrong);
  read_oidc_flags(request, wrong);
  if (!args.host_selector.empty()) {
    if (auto selector = read_label_selector(args.host_selector))
      request.host_selector = std::move(*selector);
    else
      wrong.push_back("--host-selector: " + selector.error().message);
  }
  for (auto& line : wrong_ranges({args.pod_cidr, args.service_cidr}, args.nodes())) wrong.push_back(std::move(line));
  if (!wrong.empty()) return fail(Code::invalid, join_with(wrong, "\n"));
  return request;
}

}  // namespace endstate::kubectl
