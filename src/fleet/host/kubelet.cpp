#include "src/fleet/host/kubelet.hpp"

#include <string_view>
#include <utility>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/transport/url.hpp"

namespace endstate::fleet {
namespace {

using namespace std::chrono_literals;
using reconcile::Call, reconcile::Verb;

constexpr std::string_view kubelet_manager = "kubelet";

constexpr std::string_view kernel_deadlock = "KernelDeadlock";  // the condition's type

std::uint64_t fingerprint_of(std::string_view version, std::string_view boot, std::string_view status, std::string_view reason,
                             bool deadlock) {
  std::string all;
  for (const auto part : {version, boot, status, reason, deadlock ? kernel_deadlock : std::string_view()}) all.append(part).push_back('\n');
  return fingerprint(all);
}

std::uint64_t reported_by(const SeenNode& node) {
  const auto& info = node.status.node_info;
  const SeenCondition* ready = nullptr;
  bool deadlock = false;
  for (const auto& c : node.status.conditions) {
    if (c.type == "Ready") ready = &c;
    if (c.type == kernel_deadlock) deadlock = c.status == "True";
  }
  return ready == nullptr ? 0 : fingerprint_of(info.kubelet_version, info.boot_id, ready->status, ready->reason, deadlock);
}

}  // namespace

// ---- what it does ----

void KubeletModel::rename(const std::string& node_name) {
  if (node_name == node_name_) return;
  node_name_ = node_name;
  node_ = {};
  lease = {};
}

void KubeletModel::restart(Platform& host, bool stays_ready, Now now) {
  if (!stays_ready) reports_ready_ = false;
  ready_at_ = now.mono + host.delay(1s, 3s);
}

void KubeletModel::work(Platform& host, bool may_run, Now now) {
  if (!host.has(FaultKind::kernel_deadlock))
    deadlock_since_ = {};
  else if (deadlock_since_ == WallTime{})
    deadlock_since_ = now.wall;
  const auto* slot = host.kubelet_slot();
  if (slot == nullptr || !slot->actual) started_ = false;
  if (is_ready(slot)) {
    if (!started_) {
      // If the Node was Ready, only the fleet was restarted, and not the kubelet. So the Node must stay Ready.
      reports_ready_ = node_.was_ready;
      ready_at_ = now.mono + host.delay(1s, 3s);
      if (!node_.was_ready || since_ == WallTime{}) since_ = now.wall;
    }
    started_ = true;
    version_ = slot->actual_version;
  }
  if (!started_ || !may_run) {
    reports_ready_ = false;
    return;
  }
  const bool was = node_is_ready(host);
  if (now.mono >= ready_at_) reports_ready_ = true;
  if (node_is_ready(host) != was || ready_since_ == WallTime{}) ready_since_ = now.wall;
}

bool KubeletModel::node_is_ready(const Platform& host) const { return reports_ready_ && !host.has(FaultKind::node_not_ready); }

std::uint64_t KubeletModel::desired_status(const Platform& host) const {
  const bool ready = node_is_ready(host);
  return fingerprint_of("v" + version_.str(), host.boot_id, ready ? "True" : "False", ready ? "KubeletReady" : "KubeletNotReady",
                        host.has(FaultKind::kernel_deadlock));
}

// ---- its Node in the API server ----

void KubeletModel::saw_node(Platform& host, const SeenNode& node, bool creating, Now now) {
  if (is_older(node.metadata.resource_version, node_.version)) return;
  // The Node existed before. (If our own creation is in flight, a Node that appears may be that one.)
  if (!node_.exists && !creating) {
    lease.known = true;
    lease.due = now.mono + host.random.between(0s, host.settings->lease_period / 3);
  }
  node_.exists = true;
  node_.uid = node.metadata.uid;
  node_.version = node.metadata.resource_version;
  node_.reported = reported_by(node);
  for (const auto& c : node.status.conditions) {
    const bool ready = c.type == "Ready" && c.status == "True";
    node_.was_ready = node_.was_ready || ready;
    if (started_) continue;  // these times were written before the fleet was restarted, and are kept
    if (ready) ready_since_ = c.last_transition_time;
    if (c.type == "MemoryPressure") since_ = c.last_transition_time;
    if (c.type == kernel_deadlock) deadlock_since_ = c.last_transition_time;
  }
}

void KubeletModel::saw_node_go(Platform& host, const Text& node_uid, Now now) {
  if (node_.exists && (node_.uid.empty() || node_.uid == node_uid)) node_gone(host, now);
}

void KubeletModel::node_gone(Platform& host, Now now) {
  auto version = std::move(node_.version);
  node_ = {};
  node_.version = std::move(version);  // older objects are still ignored
  node_.register_at = now.mono + host.delay(5s, 15s);
  lease = {};
  reports_ready_ = false;
}

void KubeletModel::node_written(const Platform& host, std::uint64_t sent, const Reply& reply) {
  node_.exists = true;
  node_.uid = reply.uid;
  if (!is_older(reply.resource_version, node_.version)) node_.version = reply.resource_version;
  node_.reported = sent;
  if (node_.reported == desired_status(host) && node_is_ready(host)) node_.was_ready = true;
}

// ---- its writes ----

KubeletNodeStatus KubeletModel::status(const Platform& host, Now now) const {
  const bool ready = node_is_ready(host);
  KubeletNodeStatus s;
  s.capacity = host.facts.capacity;
  s.capacity.erase("endstate.dev/free-disk");  // a value of the agent, which a kubelet doesn't know
  s.allocatable = s.capacity;
  const auto condition = [&](std::string_view type, bool holds, std::string_view reason, std::string_view message) {
    s.conditions.push_back({type, holds ? "True" : "False", reason, message, now.wall, type == "Ready" ? ready_since_ : since_});
  };
  condition("MemoryPressure", false, "KubeletHasSufficientMemory", "kubelet has sufficient memory available");
  condition("DiskPressure", false, "KubeletHasNoDiskPressure", "kubelet has no disk pressure");
  condition("PIDPressure", false, "KubeletHasSufficientPID", "kubelet has sufficient PID available");
  if (ready)
    condition("Ready", true, "KubeletReady", "kubelet is posting ready status");
  else
    condition(
        "Ready", false, "KubeletNotReady",
        host.has(FaultKind::node_not_ready) ? "container runtime is down: simulated by a fault" : "container runtime network not ready");
  // The words are those of node-problem-detector (config/kernel-monitor.json), which would also report False before and after the deadlock.
  if (host.has(FaultKind::kernel_deadlock))
    s.conditions.push_back(
        {kernel_deadlock, "True", "DockerHung", "task docker:1234 blocked for more than 120 seconds.", now.wall, deadlock_since_});
  s.addresses = {{"InternalIP", Text(host.facts.address)}, {"Hostname", Text(host.facts.name)}};
  const auto* runtime = host.runtime_slot();
  s.node_info = {.architecture = "amd64",
                 .boot_id = Text(host.boot_id),
                 .container_runtime_version =
                     runtime != nullptr ? Text("containerd://" + runtime->actual_version.str()) : Text("containerd://unknown"),
                 .kernel_version = host.facts.kernel,
                 .kubelet_version = Text("v" + version_.str()),
                 .machine_id = Text(uuid_of(host.facts.seed, "machine")),
                 .operating_system = "linux",
                 .os_image = "Simulated by endstate-fleet",
                 .system_uuid = Text(host.board())};
  return s;
}

Call KubeletModel::create_call(const Platform& host, Now now) const {
  const auto& facts = host.facts;
  NewNode node;
  node.metadata.name = node_name_;
  node.metadata.labels = {{"kubernetes.io/hostname", node_name_},
                          {"kubernetes.io/os", "linux"},
                          {"kubernetes.io/arch", "amd64"},
                          {"topology.kubernetes.io/zone", facts.idc},
                          {"topology.endstate.dev/rack", facts.rack}};
  node.spec.provider_id = Text("fleet://" + facts.idc + "/" + facts.serial_number);
  node.spec.taints.push_back({.key = v1alpha1::taint::not_ready, .effect = v1alpha1::taint::no_schedule});
  // The Node is created with its status, like by a kubelet, which saves a write: registry/core/node/strategy.go keeps the status.
  node.status = status(host, now);
  for (std::uint32_t i = 0; i < host.settings->node_images; ++i) {
    const auto name = "images.example.com/team/service-" + std::to_string(i);
    node.status.images.push_back(
        {{name + "@sha256:" + std::string(64, static_cast<char>('a' + i % 6)), name + ":v1.2.3"}, 100'000'000 + i});
  }
  // This one follows by an apply, because no later apply could remove a condition that came with the creation.
  std::erase_if(node.status.conditions, [](const auto& c) { return c.type == kernel_deadlock; });
  return {.verb = Verb::create,
          .resource = &reconcile::resource_of<SeenNode>,
          .query = "fieldManager=" + std::string(kubelet_manager),
          .body = reconcile::encode_object("v1", "Node", reconcile::type_of<NewNode>, &node)};
}

Call KubeletModel::status_call(const Platform& host, Now now) const {
  NewNode node;
  node.metadata.name = node_name_;
  node.metadata.uid = node_.uid;
  node.status = status(host, now);
  return {.verb = Verb::apply,
          .resource = &reconcile::resource_of<SeenNode>,
          .name = node_name_,
          .subresource = "status",
          .query = reconcile::apply_query(kubelet_manager),
          .body = reconcile::encode_object("v1", "Node", reconcile::type_of<NewNode>, &node)};
}

Call KubeletModel::renew_call(const Platform& host, Now now) const {
  return lease_call(lease,
                    {.field_manager = kubelet_manager,
                     .name_space = "kube-node-lease",
                     .name = Text(node_name_),
                     .holder = Text(node_name_),
                     .owner = {.api_version = "v1", .kind = "Node", .name = Text(node_name_), .uid = node_.uid}},
                    *host.settings, now);
}

}  // namespace endstate::fleet
