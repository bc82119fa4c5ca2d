#include "controllers/cluster/addons/variables.hpp"

#include <algorithm>

#include "controllers/cluster/addons/pattern.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/network.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::addons {
namespace {

constexpr std::string_view variable_start = "${endstate.";
constexpr unsigned dns_in_range = 10;  // as with kubeadm

struct TemplatePiece {
  enum Kind : std::uint8_t { literal, variable, unclosed };
  Kind kind = literal;
  std::string_view text;  // of a variable: its name
};

std::vector<TemplatePiece> template_pieces(std::string_view text) {
  std::vector<TemplatePiece> out;
  for (auto at = text.find(variable_start); at != std::string_view::npos; at = text.find(variable_start)) {
    const bool escaped = at > 0 && text[at - 1] == '$';
    if (at > 0) out.push_back({TemplatePiece::literal, text.substr(0, escaped ? at - 1 : at)});
    text.remove_prefix(at + variable_start.size());
    if (escaped) {
      out.push_back({TemplatePiece::literal, variable_start});
      continue;
    }
    const auto end = std::min(text.find_first_of("} \n"), text.size());
    const bool closed = end < text.size() && text[end] == '}';
    out.push_back({closed ? TemplatePiece::variable : TemplatePiece::unclosed, text.substr(0, end)});
    text.remove_prefix(closed ? end + 1 : end);
  }
  if (!text.empty()) out.push_back({TemplatePiece::literal, text});
  return out;
}

// Returns why a value can't be used, and whether the pattern itself is the cause.
std::pair<std::string, bool> value_fault(const v1alpha1::AddonValue& declared, std::string_view value) {
  if (declared.pattern.empty()) return {};
  const auto matches = matches_pattern(declared.pattern.view(), value);
  if (!matches) return {"the pattern of the value " + declared.name.str() + " can't be used: " + matches.error().message, true};
  if (*matches) return {};
  return {"the value " + declared.name.str() + " is " + reconcile::quote(cut(value, 100)) + ", but must match " + declared.pattern.str(),
          false};
}

}  // namespace

AddonVariables variables_of(const v1alpha1::Cluster& cluster, std::string_view root_ca) {
  const auto site = cluster::site_of(cluster);
  const auto& plane = cluster.status.control_plane;
  AddonVariables out{{"podCIDR", site.pod_range},
                     {"serviceCIDR", site.service_range},
                     {"clusterDNS", address_of(site.service_range, dns_in_range)},
                     {"clusterDomain", site.service_domain}};
  auto &host = out["apiHost"], &port = out["apiPort"];
  auto &tunnel = out[std::string(tunnel_variable)], &trust = out[std::string(trust_variable)];
  if (plane.endpoint) {
    host = plane.endpoint->host.str();
    port = std::to_string(v1alpha1::port(*plane.endpoint));
  }
  if (plane.tunnel) tunnel = std::to_string(v1alpha1::port(*plane.tunnel));
  if (!root_ca.empty()) trust = "ca-" + reconcile::hash_of(root_ca);  // never a number for YAML
  return out;
}

AddonValues values_of(const std::vector<v1alpha1::AddonValue>& declared, const reconcile::Labels& given) {
  AddonValues out;
  std::string names;
  for (const auto& d : declared) {
    names += (names.empty() ? "" : ", ") + d.name.str();
    const bool is_given = given.has(d.name.view());
    const auto value = is_given ? given.get(d.name.view()) : d.default_value.view();
    out.variables["values." + d.name.str()] = std::string(value);
    const auto [fault, of_pattern] = value_fault(d, value);
    if (fault.empty() || !out.error.empty()) continue;
    out.of_cluster = !of_pattern;  // a default that doesn't match makes the value a required one
    out.error = of_pattern ? fault : fault + (is_given ? ": correct it" : ": set it") + " in the Cluster's spec.addons";
  }
  for (const auto& entry : given) {
    if (out.variables.contains("values." + entry.first.str())) continue;
    out.of_cluster = true;
    out.error = "it has no value " + reconcile::quote(cut(entry.first.view(), 100)) +
                (names.empty() ? ", and no others" : ", only " + names) + ": correct the Cluster's spec.addons";
    break;
  }
  return out;
}

std::vector<std::string> variables_in(std::string_view text) {
  std::vector<std::string> out;
  for (const auto& piece : template_pieces(text))
    if (piece.kind == TemplatePiece::variable) out.emplace_back(piece.text);
  return out;
}

bool is_one_variable(std::string_view text) {
  const auto pieces = template_pieces(text);
  return pieces.size() == 1 && pieces.front().kind == TemplatePiece::variable;
}

reconcile::Result<std::string> replace_variables(std::string_view text, const AddonVariables& variables) {
  const auto pieces = template_pieces(text);
  std::string out;
  for (const auto& piece : pieces) {
    if (piece.kind == TemplatePiece::literal) {
      out += piece.text;
      continue;
    }
    const auto refuse = [&](const std::string& why) {
      return reconcile::fail(reconcile::Code::invalid, std::string(variable_start).append(cut(piece.text, 100)) + why);
    };
    if (piece.kind == TemplatePiece::unclosed) return refuse(" has no closing }");
    const auto found = variables.find(piece.text);
    if (found == variables.end()) {
      std::string known;
      for (const auto& entry : variables) known += (known.empty() ? "" : ", ") + entry.first;
      return refuse("} is unknown. The variables are " + known);
    }
    if (!found->second) return refuse("} isn't set in this cluster");
    // It could add lines to a configuration file or a script.
    if (pieces.size() > 1 && found->second->find_first_of("\r\n") != std::string::npos)
      return refuse("} has a line break, which is only allowed where the variable is the whole scalar");
    out += *found->second;
  }
  return out;
}

}  // namespace endstate::addons
