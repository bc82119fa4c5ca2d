#include "controllers/cluster/hosted/children/own_settings.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "controllers/common/quantity.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::cluster {
namespace {

constexpr std::string_view gates_flag = "--feature-gates";

std::string_view name_of_flag(const reconcile::Text& flag) { return flag.view().substr(0, flag.view().find('=')); }

// With another value of these, a component may be ready and yet have lost the cluster's data or identity, so no rollback would follow.
std::string_view why_reserved(std::string_view flag) {
  constexpr std::pair<std::string_view, std::string_view> reserved[] = {
      {" --emulated-version ", "it belongs to the ClusterPackageVersion"},
      {" --encryption-provider-config ", "use controlPlane.encryption"},
      {" --advertise-address --secure-port ", "use controlPlane.endpoint"},
      {" --cluster-cidr --service-cluster-ip-range --service-account-issuer ", "it follows from clusterNetwork"},
      {" --config-file --data-dir --wal-dir --name --force-new-cluster --initial-cluster --initial-cluster-state --initial-cluster-token "
       "--etcd-prefix --etcd-servers --etcd-servers-overrides ",
       "the cluster could lose its data"}};
  for (const auto& [flags, why] : reserved)
    if (flags.find(" " + std::string(flag) + " ") != std::string_view::npos) return why;
  return {};
}

bool exceeds_limit(const v1alpha1::ComponentResources& resources, std::string_view name) {
  return resources.limits.has(name) && parse_quantity(resources.requests.get(name)) > parse_quantity(resources.limits.get(name));
}

std::string fault_in(const v1alpha1::ComponentSettings& own) {
  for (const auto& flag : own.args)
    if (const auto why = why_reserved(name_of_flag(flag)); !why.empty())
      return "args: " + std::string(name_of_flag(flag)) + " can't be set here: " + std::string(why);
  for (const auto* amounts : {&own.resources.requests, &own.resources.limits})
    for (const auto& [name, amount] : *amounts) {
      if (name != "cpu" && name != "memory" && name != "ephemeral-storage")
        return "resources: " + name.str() + " is none of cpu, memory and ephemeral-storage";
      if (parse_quantity(amount) < Quantity{}) return "resources: " + amount.str() + " is no quantity like 500m or 2Gi";
      if (exceeds_limit(own.resources, name)) return "resources: the request of " + name.str() + " exceeds its limit";
    }
  return {};
}

}  // namespace

v1alpha1::ComponentSettings& settings_in(v1alpha1::ClusterComponents& all, ControlPlanePart part) {
  return *std::array{&all.etcd, &all.kube_api_server, &all.kube_controller_manager, &all.kube_scheduler}[static_cast<std::size_t>(part)];
}

v1alpha1::ComponentSettings own_part(v1alpha1::ClusterComponents all, ControlPlanePart part) {
  auto out = std::move(settings_in(all, part));
  if (part == ControlPlanePart::etcd) return out;
  for (auto at = out.args.begin(); const auto& gate : all.feature_gates)
    at = out.args.emplace(at, std::string(gates_flag) + "=" + gate.name.str() + (gate.enabled.value_or(true) ? "=true" : "=false")) + 1;
  return out;
}

v1alpha1::ComponentSettings noted_settings(const reconcile::ObjectMeta& workload) {
  constexpr int deepest = 4;
  v1alpha1::ComponentSettings out;
  if (!workload.annotations.has(own_settings_note)) return out;
  const auto note = reconcile::parse_untrusted(workload.annotations.get(own_settings_note), deepest);
  for (const auto& flag : reconcile::value_at(note, "/args"))
    if (flag.is_string()) out.args.emplace_back(flag.get<std::string>());
  for (auto [path, into] : {std::pair{"/resources/requests", &out.resources.requests}, {"/resources/limits", &out.resources.limits}})
    for (const auto& item : reconcile::value_at(note, path).items())
      if (item.value().is_string()) into->set(item.key(), item.value().get<std::string>());
  return out;
}

// Of a feature gate that is given twice, the last value counts.
std::vector<reconcile::Text> with_own_args(std::vector<reconcile::Text> args, const std::vector<reconcile::Text>& own) {
  std::erase_if(args, [&](const auto& flag) {
    return name_of_flag(flag) != gates_flag && std::ranges::count(own, name_of_flag(flag), name_of_flag) > 0;
  });
  args.insert(args.end(), own.begin(), own.end());
  return args;
}

v1alpha1::ComponentResources with_own_resources(v1alpha1::ComponentResources usual, const v1alpha1::ComponentResources& own) {
  for (const auto& [name, amount] : own.limits) {
    usual.limits.set(name, amount);
    if (exceeds_limit(usual, name)) usual.requests.set(name, amount);
  }
  for (const auto& [name, amount] : own.requests) {
    usual.requests.set(name, amount);
    if (exceeds_limit(usual, name)) usual.limits.set(name, amount);
  }
  return usual;
}

std::string fault_in(const v1alpha1::ClusterComponents& all) {
  for (const auto part : all_parts)
    if (const auto fault = fault_in(own_part(all, part)); !fault.empty())
      return "controlPlane.components." + std::string(component_name(part)) + "." + fault;
  return {};
}

}  // namespace endstate::cluster
