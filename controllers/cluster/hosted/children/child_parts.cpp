#include "controllers/cluster/hosted/children/child_parts.hpp"

#include <map>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/hosted/children/own_settings.hpp"
#include "controllers/cluster/hosted/children/safeguards.hpp"
#include "controllers/cluster/hosted/children/sizes.hpp"

namespace endstate::cluster {

namespace api = v1alpha1;

namespace {

constexpr int user = 65532;  // "nonroot" of distroless images; any number but 0 would do

std::string_view program(ControlPlanePart part) {
  constexpr std::string_view names[] = {"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"};
  return names[static_cast<std::size_t>(part)];
}

std::string flag_name(std::string_view flag) { return std::string(flag.substr(0, flag.find('='))); }

constexpr const char *node_key = "kubernetes.io/hostname", *zone_key = "topology.kubernetes.io/zone";

Object term(const Site& site, std::string_view component, const char* topology) {
  return {{"labelSelector", {{"matchLabels", selector(site, component)}}}, {"topologyKey", topology}};
}
Object preferred(const Site& site, std::string_view component, const char* topology, int weight) {
  return {{"weight", weight}, {"podAffinityTerm", term(site, component, topology)}};
}

// Replicas prefer different nodes, so that a small meta cluster can still run a control plane. Members of etcd require them unless they may
// share one: a node that fails with two of three members takes the cluster down.
Object affinity(const Site& site, ControlPlanePart part) {
  const auto component = suffix(part);
  if (!site.former_pods && part == ControlPlanePart::etcd && site.members_apart)
    return {{"podAntiAffinity", {{"requiredDuringSchedulingIgnoredDuringExecution", Object::array({term(site, component, node_key)})}}}};
  auto terms = Object::array({preferred(site, component, node_key, 100)});
  if (site.former_pods) terms.push_back(preferred(site, component, zone_key, 50));
  return {{"podAntiAffinity", {{"preferredDuringSchedulingIgnoredDuringExecution", terms}}}};
}
// Spreads pods evenly over zones, but never leaves one Pending for it. A pod without this has the former template (former.hpp).
Object spread(const Site& site, ControlPlanePart part) {
  return Object::array({{{"maxSkew", 1},
                         {"topologyKey", zone_key},
                         {"whenUnsatisfiable", "ScheduleAnyway"},
                         {"labelSelector", {{"matchLabels", selector(site, suffix(part))}}}}});
}

Object toleration(const api::Toleration& t) {
  Object out{{"operator", t.op == api::TolerationOperator::exists ? "Exists" : "Equal"}};
  if (!t.key.empty()) out["key"] = t.key.str();
  if (!t.value.empty()) out["value"] = t.value.str();
  if (t.effect) out["effect"] = reconcile::name_of(*t.effect);
  if (t.toleration_seconds) out["tolerationSeconds"] = *t.toleration_seconds;
  return out;
}

std::vector<std::string> flags_of(const Site& site, const PartVersion& version, const PodSketch& sketch) {
  auto out = merge_flags(sketch.flags, version.component.args);
  if (sketch.part == ControlPlanePart::api_server && !site.former_admission && needs_our_admission_flag(version.component))
    out.insert(out.begin(), std::string(admission_flag) + "=" + std::string(node_restriction));
  return out;
}

api::ComponentResources or_usual(api::ComponentResources given, const PodSketch& sketch) {
  if (given.requests.empty() && given.limits.empty()) given.requests = {{"cpu", sketch.cpu}, {"memory", sketch.memory}};
  return given;
}

Object container(const Site& site, const PartVersion& version, const PodSketch& sketch) {
  auto mounts = sketch.mounts;
  mounts.push_back({{"name", "pki"}, {"mountPath", key_folder}, {"readOnly", true}});
  const auto command = std::string(program(sketch.part));
  const auto amounts = with_own_resources(or_usual(version.component.resources, sketch), version.own_resources);
  Object out{{"name", command},
             {"image", version.component.image.str()},
             {"imagePullPolicy", "IfNotPresent"},
             {"command", {command}},
             {"args", flags_of(site, version, sketch)},
             {"ports", sketch.ports},
             {"resources", resources(site, amounts, sketch)},
             {"volumeMounts", mounts},
             {"startupProbe", sketch.startup},
             {"livenessProbe", sketch.liveness},
             {"readinessProbe", sketch.readiness},
             {"terminationMessagePolicy", "FallbackToLogsOnError"},  // why it ended can be read from the pod
             {"securityContext", container_security()}};
  if (!sketch.environment.empty()) out["env"] = sketch.environment;
  return out;
}

}  // namespace

// One read-only folder with files of several Secrets, and only those that are named: a CA's key is only in the pod that signs with it.
Object key_volume(const Site& site, const std::vector<KeyFile>& files) {
  std::vector<std::string> order;
  std::map<std::string, Object> items;
  for (const auto& f : files) {
    auto [at, fresh] = items.try_emplace(f.secret, Object::array());
    if (fresh) order.push_back(f.secret);
    at->second.push_back({{"key", f.key}, {"path", f.path}});
  }
  auto sources = Object::array();
  for (const auto& secret : order) sources.push_back({{"secret", {{"name", site.child(secret)}, {"items", items.at(secret)}}}});
  return {{"name", "pki"}, {"projected", {{"defaultMode", 0440}, {"sources", sources}}}};
}

Object resources(const Site& site, const api::ComponentResources& given, const PodSketch& sketch) {
  const auto amounts = with_memory_limit(or_usual(given, sketch), site, sketch.part, sketch.memory);
  Object out = Object::object();
  if (!amounts.requests.empty()) out["requests"] = object_of(amounts.requests);
  if (!amounts.limits.empty()) out["limits"] = object_of(amounts.limits);
  return out;
}

Object host_aliases(const Site& site, std::int64_t members) {
  auto out = Object::array();
  for (std::int64_t i = 0; i < members; ++i)
    out.push_back({{"ip", site.member_addresses.at(static_cast<std::size_t>(i))}, {"hostnames", {site.member_host(i)}}});
  return out;
}

Object pod_security() {
  return {{"runAsNonRoot", true},
          {"runAsUser", user},
          {"runAsGroup", user},
          {"fsGroup", user},
          {"fsGroupChangePolicy", "OnRootMismatch"},
          {"seccompProfile", {{"type", "RuntimeDefault"}}}};
}
Object container_security() {
  return {{"allowPrivilegeEscalation", false}, {"readOnlyRootFilesystem", true}, {"capabilities", {{"drop", {"ALL"}}}}};
}

std::string key_path(std::string_view file) { return std::string(key_folder) + "/" + std::string(file); }

void add_pair(std::vector<KeyFile>& files, std::string_view secret, std::string_view path) {
  files.push_back({std::string(secret), "tls.crt", std::string(path) + ".crt"});
  files.push_back({std::string(secret), "tls.key", std::string(path) + ".key"});
}

reconcile::Labels child_labels(const Site& site, std::string_view component) {
  return {{api::label::cluster_name, site.name},
          {api::label::component, component},
          {"app.kubernetes.io/name", component},
          {"app.kubernetes.io/instance", site.name},
          {"app.kubernetes.io/managed-by", "endstate"}};
}

Object object_of(const reconcile::Labels& labels) {
  Object out = Object::object();
  for (const auto& [key, value] : labels) out[key.str()] = value.str();
  return out;
}

Object selector(const Site& site, std::string_view component) {
  return {{std::string(api::label::cluster_name), site.name}, {std::string(api::label::component), component}};
}

reconcile::ObjectMeta metadata(const Site& site, std::string_view name, std::string_view component, bool owned) {
  reconcile::ObjectMeta out;
  out.name = name;
  out.name_space = site.name_space;
  out.labels = child_labels(site, component);
  if (owned)
    out.owner_references = {{.api_version = "endstate.dev/v1alpha1",
                             .kind = "Cluster",
                             .name = site.name,
                             .uid = site.uid,
                             .controller = true,
                             .block_owner_deletion = true}};
  return out;
}

ChildObject child(const reconcile::Kind& kind, reconcile::ObjectMeta meta, const Object& spec) {
  return {.kind = &kind, .metadata = std::move(meta), .spec = {spec.dump()}};
}

std::vector<std::string> merge_flags(std::vector<std::string> ours, const std::vector<reconcile::Text>& theirs) {
  for (const auto& flag : theirs) {
    const auto name = flag_name(flag.view());
    std::erase_if(ours, [&](const auto& f) { return flag_name(f) == name; });
  }
  for (const auto& flag : theirs) ours.push_back(flag.str());
  return ours;
}

Object ip_block(const std::string& range) {
  const auto parts = split_range(range);
  Object block{{"cidr", parts.cidr}};
  for (const auto& one : parts.except) block["except"].push_back(one);
  return {{"ipBlock", block}};
}

void place(const Site& site, Object& pod_spec) {
  auto tolerations = Object::array(), secrets = Object::array();
  for (const auto& t : site.placement.tolerations) tolerations.push_back(toleration(t));
  for (const auto& s : site.placement.image_pull_secrets) secrets.push_back({{"name", s.name.str()}});
  pod_spec["nodeSelector"] = object_of(site.placement.node_selector);
  pod_spec["tolerations"] = tolerations;
  pod_spec["priorityClassName"] = site.placement.priority_class_name.str();
  pod_spec["imagePullSecrets"] = secrets;
}

Object http_probe(std::string_view path, int port, bool tls) {
  return {{"httpGet", {{"path", path}, {"port", port}, {"scheme", tls ? "HTTPS" : "HTTP"}}}};
}
Object with(Object probe, int period, int failures, int timeout) {
  probe["periodSeconds"] = period;
  probe["failureThreshold"] = failures;
  probe["timeoutSeconds"] = timeout;
  return probe;
}

Object pod_template(const Site& site, const PartVersion& version, const PodSketch& sketch) {
  const auto part = suffix(sketch.part);
  auto volumes = sketch.volumes;
  volumes.push_back(key_volume(site, sketch.files));
  const auto labels = object_of(child_labels(site, part));
  Object spec{{"automountServiceAccountToken", false},
              {"enableServiceLinks", false},
              {"terminationGracePeriodSeconds", sketch.grace.count()},
              {"securityContext", pod_security()},
              {"hostAliases", host_aliases(site, sketch.part == ControlPlanePart::etcd ? site.named_members() : site.members)},
              {"affinity", affinity(site, sketch.part)},
              {"containers", Object::array({container(site, version, sketch)})},
              {"volumes", volumes}};
  if (!site.former_pods) {
    spec["topologySpreadConstraints"] = spread(site, sketch.part);
    place(site, spec);
  }
  return {{"metadata", {{"labels", labels}, {"annotations", {{std::string(api::annotation::trust), version.trust}}}}}, {"spec", spec}};
}

}  // namespace endstate::cluster
