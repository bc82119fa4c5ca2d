#include "src/kubectl/text/describe_spec.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "apis/v1alpha1/effective_spec.hpp"
#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using Lines = std::vector<std::string>;

// Adds "path: value" for each value. Lists of flags get a line for each, because they are merged.
void add_value_lines(const std::string& path, const nlohmann::ordered_json& value, Lines& out) {
  if (!value.is_structured() || value.empty())
    return out.push_back(path + ": " + (value.is_string() ? value.get<std::string>() : value.dump()));
  for (const auto& part : value.items()) {
    auto below = part.value();
    auto place = value.is_object()   ? path + (path.empty() ? "" : ".") + part.key()
                 : below.is_object() ? path + "[" + part.key() + "]"
                                     : path;
    if (value.is_array() && below.is_object() && below.contains("name")) {
      place = path + "[" + below["name"].get<std::string>() + "]";
      below.erase("name");
    }
    add_value_lines(place, below, out);
  }
}

template <class T>
Lines value_lines(const T& spec) {
  Lines out;
  if (const auto json = nlohmann::ordered_json::parse(reconcile::encode(spec)); !json.empty()) add_value_lines("", json, out);
  return out;
}

void add_pools(const api::Cluster& cluster, TextTree& root) {
  if (cluster.spec.workers.empty()) return;
  auto& pools = root.add("pools");
  for (const auto& pool : cluster.spec.workers)
    pools.add(pool.name.str() + ": MachineSet " + set_name_of(cluster, pool).str() + ", " +
              (pool.replicas ? counted(*pool.replicas, "machine") : "which is scaled itself"));
}

std::string origin_of_class(const api::Cluster& cluster, const reconcile::Text& name) {
  const auto& turn = cluster.status.channel;
  const bool is_released = !cluster.spec.class_ref && turn && turn->cluster_class && turn->cluster_class->name == name;
  return "from ClusterClass " + name.str() + (is_released ? ", which ReleaseChannel " + turn->name.str() + " has given it" : "");
}

}  // namespace

void add_effective_spec(const api::Cluster& cluster, TextTree& root) {
  const auto resolved = cluster.status.resolved ? *cluster.status.resolved : api::Resolved();
  const auto& written = written_spec(cluster);
  if (needs_resolving(cluster) && resolved.observed_generation != cluster.metadata.generation)
    root.add("the operator hasn't seen its last edit yet");
  if (resolved.problem) root.add("needs a person: " + resolved.problem->reason.str() + ": " + resolved.problem->message.str());
  if (!resolved.progress.empty()) root.add("under way: " + resolved.progress.str());
  add_pools(cluster, root);

  // A value comes from the first layer that has it.
  const auto effective = value_lines(cluster.spec);
  std::set<std::string> left(effective.begin(), effective.end());
  auto& spec = root.add("effective spec");
  const auto add_origin = [&](const std::string& origin, const Lines& layer) {
    TextTree node{origin};
    for (const auto& line : layer)
      if (left.erase(line) > 0) node.add(line);
    if (!node.below.empty()) spec.below.push_back(std::move(node));
  };
  add_origin("from the Cluster", value_lines(written));
  Lines version;
  std::ranges::copy_if(left, std::back_inserter(version), [](const auto& line) { return line.starts_with("packageVersion."); });
  if (!takes_version_from_channel(written)) add_origin("from the catalog", version);
  for (const auto& line : version) left.erase(line);
  add_origin(origin_of_class(cluster, resolved.cluster_class), value_lines(effective_spec(written, {.class_spec = resolved.class_spec})));
  add_origin("chosen by endstate", effective);
  const auto& runs = cluster.status.control_plane.package_version;
  if (!takes_version_from_channel(written) || !written.channel_ref) return;
  auto& released = spec.add("from ReleaseChannel " + written.channel_ref->name.str());
  released.add(runs.empty() ? "the versions of its packages" : "packageVersion.name: " + runs.str());
}

TextTree tree_of(const api::ClusterClass& of, reconcile::WallTime) {
  const bool is_default = of.metadata.annotations.get(api::annotation::default_class) == "true";
  TextTree root{"ClusterClass " + of.metadata.name.str() + (is_default ? ": a default for new Clusters" : "")};
  for (auto& line : value_lines(of.spec)) root.add(std::move(line));
  return root;
}

}  // namespace endstate::kubectl
