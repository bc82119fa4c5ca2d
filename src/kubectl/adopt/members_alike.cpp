#include "src/kubectl/adopt/members_alike.hpp"

#include <algorithm>

#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/objects/member_keys.hpp"

namespace endstate::kubectl {
namespace {

// kubeadm join makes admin.conf. Any other file of the host may be missing on a new one, or be meant for this one alone.
bool runs_on_any_member(const std::string& manifest) {
  constexpr int deepest = 32;
  const Json pod = reconcile::parse_untrusted(reconcile::yaml_config_to_json(manifest).value_or("null"), deepest);
  for (const auto& volume : dig_items(pod, "spec.volumes"))
    if (const auto path = dig_text(volume, "hostPath.path"); !path.empty() && path != "/etc/kubernetes/admin.conf") return false;
  return pod.is_object();
}

}  // namespace

Json control_plane_taints(const Json& node) {
  auto out = Json::array();
  for (const auto& taint : dig_items(node, "spec.taints"))
    if (dig_text(taint, "key") == "node-role.kubernetes.io/control-plane") out.push_back(taint);
  return out;
}

std::vector<std::string> differences(const FoundNode& member, const FoundNode& first) {
  std::vector<std::string> out;
  const auto compare = [&](const std::string& what, const auto& value_of) {
    const std::string own = std::invoke(value_of, member), other = std::invoke(value_of, first);
    if (own != other) out.push_back(what + " is " + own + ", but on " + first.name() + " it is " + other);
  };
  compare("the API server's version", &FoundNode::kubeadm_version);
  compare("the API server's port", &FoundNode::port);
  compare("the kubelet's version", &FoundNode::kubelet_version);
  compare("the kubelet's path", &FoundNode::kubelet_path);
  compare("kubeadm's path", &FoundNode::kubeadm_path);
  compare("the runtime", [](const FoundNode& n) { return n.runtime + " " + n.runtime_version; });
  compare("the kubelet's own configuration", [](const FoundNode& n) { return n.kubelet_patch.is_null() ? "{}" : n.kubelet_patch.dump(); });
  compare("the control plane's taint", [](const FoundNode& n) { return control_plane_taints(n.node).dump(); });
  const auto own = MemberKeys(member.keys).files(), other = MemberKeys(first.keys).files();
  for (const auto& [path, content] : other)
    if (!own.contains(path) || own.at(path) != content)
      out.push_back(path + (own.contains(path) ? " has another content than on " : " is missing, but is on ") + first.name());
  for (const auto& [path, content] : own)
    if (!other.contains(path)) out.push_back(path + " isn't on " + first.name());
  return out;
}

OtherStaticPods other_static_pods(const std::vector<FoundNode>& nodes) {
  const auto members = std::ranges::count(nodes, true, &FoundNode::is_member);
  std::map<std::string, std::map<std::string, std::int64_t>> found;  // how many members have each content of each path
  for (const auto& node : nodes)
    for (const MemberKeys pods(node.static_pods); const auto& [path, content] : pods.files()) ++found[path][content];
  OtherStaticPods out;
  for (const auto& [path, contents] : found) {
    const auto usual = std::ranges::find_if(contents, [&](const auto& one) { return 2 * one.second > members; });
    const bool is_given = usual != contents.end() && runs_on_any_member(usual->first);
    if (is_given) out.lines += "600 " + path + " " + reconcile::to_base64(usual->first) + "\n";
    out.notes.push_back(is_given
                            ? "gives new members the static pod " + path
                            : "doesn't give new members the static pod " + path + ", which differs among the members or needs their files");
  }
  return out;
}

}  // namespace endstate::kubectl
