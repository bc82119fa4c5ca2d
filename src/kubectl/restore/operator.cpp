#include "src/kubectl/restore/operator.hpp"

#include "src/kubectl/objects/installation.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr std::chrono::minutes longest_operator_stop{2};
constexpr const char* restoring_flag = "--restoring";

Result<Json> change_operator(Client& client, const Json& spec) {
  return patch_json(client, core_resource::deployment, std::string(v1alpha1::system_namespace), operator_deployment, {{"spec", spec}});
}

}  // namespace

Result<void> stop_operator(Client& client) {
  const auto scaled = change_operator(client, {{"replicas", 0}});
  if (!scaled) return fail(scaled.error());
  std::vector<std::string> selector;
  for (const auto& label : dig(*scaled, "spec.selector.matchLabels").items())
    selector.push_back(label.key() + "=" + label.value().get<std::string>());
  for (const auto end = client.mono() + longest_operator_stop;; client.sleep(std::chrono::milliseconds(500))) {
    const auto pods = list_json(client, core_resource::pod, std::string(v1alpha1::system_namespace), join_with(selector, ","));
    if (!pods) return fail(pods.error());
    if (pods->empty()) return {};
    if (client.mono() >= end) return fail(Code::unavailable, "the operator's pods don't stop: does a GitOps tool scale it up again?");
  }
}

Result<void> start_operator(Client& client, std::int64_t replicas, bool restoring) {
  const auto deployment = get_operator(client);
  if (!deployment) return fail(deployment.error());
  auto containers = dig_items(*deployment, "spec.template.spec.containers");
  for (auto& container : containers) {
    if (dig_items(container, "args").dump().find("--job-image") == std::string::npos) continue;
    auto& args = container["args"];
    args.erase(std::remove(args.begin(), args.end(), restoring_flag), args.end());
    if (restoring) args.push_back(restoring_flag);
  }
  Json spec{{"replicas", replicas}};
  spec["template"]["spec"]["containers"] = std::move(containers);
  if (const auto changed = change_operator(client, spec); !changed) return fail(changed.error());
  return {};
}

}  // namespace endstate::kubectl
