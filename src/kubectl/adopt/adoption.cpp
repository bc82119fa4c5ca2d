#include "src/kubectl/adopt/adoption.hpp"

#include <algorithm>
#include <set>

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/catalog/kubeadm_packages.hpp"
#include "src/catalog/packages.hpp"
#include "src/kubectl/adopt/members_alike.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/maintenances.hpp"
#include "src/kubectl/objects/member_keys.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::size_t longest_host_name = 63, most_shown_nodes = 8;

std::string folder_of(const std::string& path) { return path.substr(0, path.rfind('/')); }

class AdoptionPlanner {
 public:
  explicit AdoptionPlanner(const AdoptionInput& in) : in_(in), out_{ground_objects(in.args.cluster, in.name_space, in.cluster.config)} {
    std::set<std::string> archs;
    for (const auto& node : in.nodes) archs.insert(dig_text(node.node, "status.nodeInfo.architecture"));
    CatalogOptions options;
    options.mirror = in.args.setup.mirror.substr(0, in.args.setup.mirror.find_last_not_of('/') + 1);
    source_ = source_of(options, {archs.begin(), archs.end()});
    for (const auto& host : in.hosts) host_names_.insert(dig_text(host, "metadata.name"));
  }

  AdoptedSets run() {
    for (const bool members : {false, true})
      for (const auto& node : in_.nodes)
        if (node.is_member == members) add(node);
    return std::move(out_);
  }

 private:
  void refuse(const FoundNode& node, const std::string& why) { out_.refusals.push_back("node " + node.name() + ": " + why); }

  void add(const FoundNode& node) {
    for (const auto& why : node.refusals) refuse(node, why);
    if (!node.refusals.empty()) return;
    if (node.is_member && first_member_ == nullptr) first_member_ = &node;
    if (const auto found = node.is_member ? differences(node, *first_member_) : std::vector<std::string>(); !found.empty())
      return refuse(node, join_with(found, "; ") + ": make them equal");
    auto own = set_for(node.is_member ? *first_member_ : node);
    auto set = std::ranges::find(out_.sets, own.packages, &AdoptedSet::packages);
    if (set == out_.sets.end()) {
      const auto name = name_for(own);
      if (name.empty()) return refuse(node, why_not_member(own));
      own.set = ground_set(out_.objects.cluster, name, own.packages, node.is_member);
      set = out_.sets.insert(set, std::move(own));
    }
    add_host(node, *set);
  }

  // An interrupted run has read them from another member, with that one's modes, and has compared the static pods of all.
  std::string as_stored(const std::string& keys) const {
    const auto without_pods = [](std::string_view lines) {
      auto files = MemberKeys(lines).files();
      std::erase_if(files, [](const auto& file) { return file.first.starts_with("/etc/kubernetes/manifests/"); });
      return files;
    };
    const auto is_begun = [&](const Json& set) { return dig_text(set, "metadata.name") == in_.args.cluster + "-control-plane"; };
    for (const auto& secret : in_.secrets)
      if (auto stored = reconcile::from_base64(dig_text(secret, "data.keys")).value_or("");
          std::ranges::any_of(in_.sets, is_begun) && without_pods(stored) == without_pods(keys))
        return stored;
    return keys;
  }

  AdoptedSet set_for(const FoundNode& node) const {
    AdoptedSet out{.set = {}, .packages = {}, .kubelet_patch = node.kubelet_patch};
    KubeadmSettings settings{{folder_of(node.kubeadm_path), folder_of(node.kubelet_path)}, in_.args.ignored_checks, in_.patches};
    if (!node.kubelet_patch.is_null()) settings.patches["kubeletconfiguration-found+merge.json"] = node.kubelet_patch.dump(2) + "\n";
    if (node.is_member) {
      auto others = other_static_pods(in_.nodes);
      out.notes = std::move(others.notes);
      out.keys = keys_secret(out_.objects.cluster, as_stored(node.keys + others.lines));
      settings.member = {dig_text(in_.cluster.config, "controlPlaneEndpoint"), node.port, control_plane_taints(node.node),
                         dig_text(out.keys, "metadata.name")};
    }
    out.packages = {found_runtime(node.runtime, node.runtime_version), kubeadm_settings(settings),
                    found_program({"kubeadm", node.kubeadm_path}, node.kubeadm_version, source_),
                    found_program({"kubelet", node.kubelet_path}, node.kubelet_version, source_)};
    return out;
  }

  std::string why_not_member(const AdoptedSet& own) const {
    const auto name = in_.args.cluster + "-control-plane";
    std::vector<std::string> other;
    for (const auto& set : in_.sets)
      for (const auto& slot : slots_of(own.packages))
        if (dig_text(set, "metadata.name") == name && dig(set, "spec.template.spec.packages").dump().find(slot.dump()) == std::string::npos)
          other.push_back(dig_text(slot, "versionRef.name"));
    return "MachineSet " + name +
           (other.empty() ? " has more packages, or is being deleted" : " doesn't have what was found here: " + join_with(other, ", ")) +
           ". Give the members back with --undo, and adopt them together";
  }

  // Returns "" if the members would need a second set.
  std::string name_for(const AdoptedSet& own) const {
    std::set<std::string> taken;
    for (const auto& set : in_.sets) {
      auto name = dig_text(set, "metadata.name");
      if (dig_text(set, "spec.clusterName") == in_.args.cluster && dig(set, "spec.template.spec.packages") == slots_of(own.packages) &&
          dig(set, "metadata.deletionTimestamp").is_null())
        return name;
      taken.insert(std::move(name));
    }
    for (const auto& set : out_.sets) taken.insert(dig_text(set.set, "metadata.name"));
    const auto first = in_.args.cluster + (own.keys.is_null() ? "-workers" : "-control-plane");
    if (!own.keys.is_null()) return taken.contains(first) ? "" : first;
    auto name = first;
    for (int n = 2; taken.contains(name); ++n) name = first + "-" + std::to_string(n);
    return name;
  }

  std::string new_host_name(const std::string& node) {
    auto name = node.substr(0, node.find('.'));
    if (name.size() > longest_host_name || host_names_.contains(name)) name = name.substr(0, 40) + "-" + reconcile::hash_of(node);
    host_names_.insert(name);
    return name;
  }

  void add_host(const FoundNode& node, AdoptedSet& set) {
    const auto* host = host_at(in_.hosts, node.node);
    AdoptedHost out{node.name(), host ? dig_text(*host, "metadata.name") : new_host_name(node.name()), host != nullptr,
                    reserving(dig_text(set.set, "metadata.name"), node.node)};
    if (out.name != out.node) out.object["spec"]["nodeName"] = out.node;
    if (host == nullptr) {
      out.object.merge_patch({{"apiVersion", "endstate.dev/v1alpha1"},
                              {"kind", "Host"},
                              {"metadata", {{"name", out.name}, {"namespace", in_.name_space}}},
                              {"spec", {{"address", address_of_node(node.node)}}}});
      if (const auto zone = reconcile::text_at(dig(node.node, "metadata.labels"), "topology.kubernetes.io/zone"); !zone.empty())
        out.object["spec"]["hardware"]["idc"] = zone;
    } else if (const auto user = dig_text(*host, "spec.consumerRef.name"); !user.empty()) {
      return refuse(node, "Host " + out.name + " has its address, and belongs to Machine " + user);
    } else if (auto why = maintenance_reasons_in(*host); std::erase(why, v1alpha1::kubeadm::given_back), !why.empty()) {
      return refuse(node, "its Host " + out.name + " is in maintenance: " + why.front());
    } else {
      out.object["metadata"]["resourceVersion"] = dig_text(*host, "metadata.resourceVersion");
      out.object["spec"]["maintenance"] = nullptr;
      if (!dig(*host, "spec.maintenances").is_null()) out.object["spec"]["maintenances"] = nullptr;
    }
    set.hosts.push_back(std::move(out));
  }

  const AdoptionInput& in_;
  AdoptedSets out_;
  std::string source_;
  const FoundNode* first_member_ = nullptr;
  std::set<std::string> host_names_;
};

}  // namespace

AdoptedSets plan_adoption(const AdoptionInput& in) { return AdoptionPlanner(in).run(); }

const Json* host_at(const std::vector<Json>& hosts, const Json& node) {
  const auto address = address_of_node(node);
  const auto at = std::ranges::find_if(hosts, [&](const Json& host) { return dig_text(host, "spec.address") == address; });
  return at == hosts.end() ? nullptr : &*at;
}

std::int64_t adopted_replicas(const std::vector<Json>& hosts, const std::string& set) {
  return std::ranges::count_if(hosts, [&](const Json& host) {
    const bool waits = !annotation_in(host, v1alpha1::annotation::adopt_node).empty() && maintenance_reasons_in(host).empty();
    return reconcile::text_at(dig(host, "metadata.labels"), v1alpha1::kubeadm::reserved) == set &&
           (waits || !dig(host, "spec.consumerRef").is_null());
  });
}

std::string adoption_text(const AdoptedSets& plan) {
  std::string out;
  for (const auto& set : plan.sets) {
    std::vector<std::string> nodes, versions;
    for (const auto& host : set.hosts)
      if (nodes.size() < most_shown_nodes) nodes.push_back(host.node);
    for (const auto& package : set.packages)
      if (const auto name = dig_text(package, "spec.packageName"); name != "kubeadm-settings")
        versions.push_back(name + " " + dig_text(package, "spec.version"));
    out += kubectl_name(set.set) + " takes " + counted(std::ssize(set.hosts), "node") + ": " + join_with(nodes, ", ") +
           (set.hosts.size() > nodes.size() ? ", ...\n" : "\n") + "  keeps " + join_with(versions, ", ") + "\n";
    if (!set.kubelet_patch.is_null()) out += "  keeps in upgrades what its kubelets have of their own: " + set.kubelet_patch.dump() + "\n";
    if (!set.keys.is_null()) out += "  copies the cluster's keys into " + kubectl_name(set.keys) + ", for new members\n";
    for (const auto& note : set.notes) out += "  " + plain(note) + "\n";
  }
  return out;
}

}  // namespace endstate::kubectl
