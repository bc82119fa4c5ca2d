// Judges the readiness gates of a machine: all of them must be True before its node is opened for pods. While a gate is Unknown, the node
// isn't opened for the first time, but an open node isn't closed either.
#include <algorithm>
#include <array>
#include <bit>
#include <functional>

#include "apis/v1alpha1/downloads.hpp"
#include "apis/v1alpha1/prefetch.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hardware.hpp"
#include "apis/v1alpha1/reasons/info.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/machine/repair/signs.hpp"
#include "controllers/model/members.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine {
namespace {

// If several components report the same type, the status with the highest severity counts.
int severity(ConditionStatus s) { return s == ConditionStatus::true_ ? 0 : s == ConditionStatus::unknown ? 1 : 2; }

constexpr std::array own_types = {api::condition::ready,          api::condition::reconciling,  api::condition::stalled,
                                  api::condition::paused,         api::condition::deleting,     api::condition::host_claimed,
                                  api::condition::packages_ready, api::condition::node_ready,   api::condition::scheduling_open,
                                  api::condition::drained,        api::condition::cordoned,     api::condition::isolated,
                                  api::condition::agent_alive,    api::condition::wiped,        api::condition::external_conditions,
                                  api::prefetch::condition,       api::condition::cluster_info, api::condition::replacement_wanted,
                                  api::validation::condition};

// Others may report a status that Kubernetes doesn't have. The API server would refuse it in a Machine.
ConditionStatus valid_status(ConditionStatus status) { return reconcile::is_known(status) ? status : ConditionStatus::unknown; }

struct Reports {  // what other components report: the worst status of each type
  std::vector<Gate> all;
  void add(const Text& type, ConditionStatus reported, const Text& why, std::string message) {
    const ConditionStatus status = valid_status(reported);
    const auto at = std::find_if(all.begin(), all.end(), [&](const Gate& g) { return g.type == type; });
    if (at == all.end())
      all.push_back({type, status, why, std::move(message)});
    else if (severity(status) > severity(at->status))
      *at = {type, status, why, std::move(message)};
  }
  const Gate* find(const Text& type) const {
    const auto at = std::find_if(all.begin(), all.end(), [&](const Gate& g) { return g.type == type; });
    return at == all.end() ? nullptr : &*at;
  }
};

std::string from(std::string_view source, std::string_view message) {
  std::string text(source);
  if (!message.empty()) text.append(": ").append(cut(message, 1000));
  return text;
}

constexpr std::string_view addon_prefix = "addon.";

Text gate_of_addon(const Text& name) { return Text(std::string(addon_prefix) + name.str()); }

// The gate addon.NAME belongs to the add-on NAME. If the Cluster has disabled that, no pod would ever report it.
bool is_of_disabled_addon(const Pass& p, const Text& type) {
  if (!p.in.cluster) return false;
  const auto& all = p.in.cluster->status.control_plane.addons;
  return std::any_of(all.begin(), all.end(), [&](const auto& a) { return !api::enabled(a) && type == gate_of_addon(a.name); });
}

bool has_only_ready_pods(const Pass& p, std::string_view type) {
  const auto says_ready = [](const auto& c) { return c.type == "Ready" && c.status == ConditionStatus::true_; };
  return std::ranges::all_of(p.in.gate_pods, [&](const auto& pod) {
    return pod->metadata.labels.get(api::label::readiness_gate) != type ||
           (!pod->metadata.deleting() && std::ranges::any_of(pod->status.conditions, says_ready));
  });
}

// The pods of add-ons count without being listed. On a node that serves, they do so from when they are Ready, which the gate's condition
// remembers: an upgrade of endstate from format 5 must neither close nor repair a node whose pod was broken before.
bool counts_unlisted(const Pass& p, std::string_view type) {
  if (!type.starts_with(addon_prefix) || p.node_is != NodeIs::ours) return false;
  return !is_open(p) || p.updating() || find_condition(p.machine.status.conditions, type) != nullptr || has_only_ready_pods(p, type);
}

// That memory must outlast the time between a pod and its successor.
void remember_unlisted(Pass& p) {
  for (const auto& addon : p.in.cluster->status.addons) {
    const Text type = gate_of_addon(addon.name);
    if (find_condition(p.machine.status.conditions, type) && !find_condition(p.status.conditions, type) && !is_of_disabled_addon(p, type))
      p.condition(type, ConditionStatus::unknown, reason::waiting_for_pod, "no pod of this add-on is seen on the node");
  }
}

std::vector<Text> required_types(const Pass& p) {
  std::vector<Text> types;
  const auto add = [&](const std::vector<api::ReadinessGate>& gates) {
    for (const auto& g : gates)
      if (!is_own_condition(g.condition_type) && !is_of_disabled_addon(p, g.condition_type) &&
          std::find(types.begin(), types.end(), g.condition_type) == types.end())
        types.push_back(g.condition_type);
  };
  add(p.machine.spec.readiness_gates);
  if (is_member(p.machine, p.in.cluster.get())) add({{.condition_type = api::kubeadm::member_healthy}});
  for (const Package& package : p.in.packages)
    if (package.version) add(package.version->spec.readiness_gates);
  for (const auto& pod : p.in.gate_pods)
    if (const auto type = pod->metadata.labels.get(api::label::readiness_gate); counts_unlisted(p, type))
      add({{.condition_type = Text(type)}});
  return types;
}

void read_external(Pass& p, Reports& reports) {
  std::string problem;  // the first one
  for (const auto& source : p.in.external) {
    const std::string name = "ConfigMap " + source.config_map.str();
    if (!source.conditions) {
      if (problem.empty()) problem = name + ": " + source.conditions.error().message;
      continue;
    }
    for (const Condition& c : *source.conditions) {
      if (is_own_condition(c.type)) {
        if (problem.empty()) problem = name + ": type " + c.type.str() + " is endstate's own; choose another";
        continue;
      }
      reports.add(c.type, c.status, c.reason.empty() ? Text(reason::unknown) : c.reason, from(name, c.message));
    }
  }
  if (p.in.external.empty()) return;
  p.condition(api::condition::external_conditions, problem.empty() ? ConditionStatus::true_ : ConditionStatus::false_,
              problem.empty() ? reason::readable : reason::malformed, problem);
}

void read_agent(const Pass& p, Reports& reports) {
  if (!p.assignment) return;
  for (const Condition& c : p.assignment->status.conditions) {
    if (is_own_condition(c.type) || c.type == api::downloads_condition) continue;  // the latter holds options, not a state
    if (p.silent())
      reports.add(c.type, ConditionStatus::unknown, reason::agent_silent,
                  "agent: silent, it said " + std::string(name_of(c.status)) + " last");
    else
      reports.add(c.type, c.status, c.reason.empty() ? Text(reason::unknown) : c.reason, from("agent", c.message));
  }
}

// Only conditions that are gates are copied from the Node: of the others, some are good when they are True and some when they are False.
void read_node(const Pass& p, const std::vector<Text>& required, Reports& reports) {
  if (p.node_is != NodeIs::ours) return;
  for (const auto& c : p.in.node->status.conditions)
    if (std::find(required.begin(), required.end(), c.type) != required.end())
      reports.add(c.type, c.status, c.reason.empty() ? Text(reason::unknown) : c.reason, from("node", c.message));
}

// A pod that is being deleted doesn't count any more: the gate is Unknown until the DaemonSet has created the next pod.
void read_gate_pods(const Pass& p, const std::vector<Text>& required, Reports& reports) {
  if (p.node_is != NodeIs::ours) return;
  for (const auto& pod : p.in.gate_pods) {
    const Text type(pod->metadata.labels.get(api::label::readiness_gate));
    if (pod->metadata.deleting() || std::find(required.begin(), required.end(), type) == required.end()) continue;
    const auto& conditions = pod->status.conditions;
    const auto ready = std::find_if(conditions.begin(), conditions.end(), [](const auto& c) { return c.type == "Ready"; });
    const std::string name = "pod " + pod->metadata.key().str();
    if (ready == conditions.end())
      reports.add(type, ConditionStatus::false_, reason::waiting_for_pod, name + " has not started yet");
    else if (ready->status == ConditionStatus::true_)
      reports.add(type, ConditionStatus::true_, reason::ready, name);
    else
      reports.add(type, ready->status, reason::waiting_for_pod, from(name + " is not Ready", ready->message));
  }
}

// The Lease goes with a lost assignment, and a dead host makes no new one. Returns how long the agent may still take.
std::optional<std::chrono::microseconds> left_for_new_lease(const Pass& p) {
  if (p.in.agent_silence || !p.in_service) return std::nullopt;
  const auto* shown = find_condition(p.machine.status.conditions, api::condition::agent_alive);
  const bool is_missed = shown && shown->status == ConditionStatus::unknown;
  return p.left(is_missed ? shown->last_transition_time : p.now, std::chrono::ceil<std::chrono::microseconds>(p.in.agent_lasts));
}

Gate agent_gate(const Pass& p) {
  Gate g{.type = api::condition::agent_alive, .status = ConditionStatus::unknown, .reason = reason::waiting_for_agent, .message = {}};
  if (const auto left = left_for_new_lease(p); !p.in.agent_silence && (!left || left->count() > 0)) {
    g.message = "the agent has not renewed its Lease yet";
  } else if (p.silent()) {
    g.reason = reason::agent_silent;
    g.message = "the agent's Lease has not been renewed for more than " +
                std::to_string(std::chrono::ceil<std::chrono::minutes>(p.in.agent_lasts).count()) +
                " min: look at the host, its network, and the agent's log";
  } else {
    g.status = ConditionStatus::true_;
    g.reason = reason::agent_alive;
  }
  return g;
}

// "v1.34.4+vendor" and "1.34.4-2" are both 1.34.4.
std::string_view numbers_of(std::string_view version) {
  if (version.starts_with('v')) version.remove_prefix(1);
  return version.substr(0, version.find_first_not_of("0123456789."));
}

// Returns the version that the Node must report, or "" if that isn't known: only the catalog's packages are sure to name it. One
// that installs nothing names what an adoption found, and the host's administrator may have replaced that since.
std::string_view promised_kubelet(const Pass& p) {
  for (const Package& package : p.in.packages) {
    if (!package.version || package.version->spec.package_name != "kubelet" || !package.version->spec.install) continue;
    const auto& labels = package.version->metadata.labels;
    if (labels.has(api::label::catalog) || labels.has(api::kubeadm::layout_label)) return package.version->spec.version;
  }
  return {};
}

reconcile::Query kubelet_lease_query(const Pass& p, std::string_view id, std::chrono::milliseconds max_age) {
  return {.id = std::string(id),
          .cluster = p.in.connection,
          .resource = &reconcile::resource_of<reconcile::Lease>,
          .name_space = "kube-node-lease",
          .name = p.in.node->metadata.name.str(),
          .max_age = max_age};
}

// A kubelet that was restarted is healthy on its host before it reaches the API server, and for almost a minute the Node shows the old
// one's Ready. Any package can restart it. So an update doesn't end, and a failed one doesn't recover, before the Node has the new version
// and the kubelet was heard from (loop/kubelet.hpp).
void await_kubelet(Pass& p, Gate& packages, const Gate& node) {
  // A Job is refused only after all other gates have passed. To doubt them after each restart of the operator would be a symptom.
  const bool is_in_doubt = p.updating() || (has_failed(p) && p.status.last_operation->reason != reason::validation_refused);
  if (packages.status != ConditionStatus::true_ || p.differs || p.node_is != NodeIs::ours || !is_in_doubt) return;
  const auto waits = [&](const std::string& message) {
    packages = {packages.type, p.updating() ? ConditionStatus::false_ : ConditionStatus::unknown, reason::packages_pending, message};
  };
  const std::string promised(promised_kubelet(p));
  const auto& reported = p.in.node->status.node_info.kubelet_version;
  if (!promised.empty() && !reported.empty() && numbers_of(reported) != numbers_of(promised))
    return waits(from("kubelet " + promised + " is installed, but the Node still reports another version", reported));
  if (!p.in.kubelet_unheard || node.status != ConditionStatus::true_) return;
  const auto look = *p.in.kubelet_unheard < 2 * kubelet_look ? std::chrono::seconds(2) : kubelet_look;
  p.out.queries.push_back(kubelet_lease_query(p, renewal_query, look - std::chrono::seconds(1)));
  p.again(look);
  waits("the packages are installed, but the kubelet hasn't renewed its Lease since");
}

Gate packages_gate(const Pass& p) {
  Gate g{.type = api::condition::packages_ready, .status = ConditionStatus::false_, .reason = reason::packages_pending, .message = {}};
  const PackageFacts& f = p.packages;
  if (!p.resolved && (!p.assignment || p.differs)) {
    // The guard must see that a host still works on what it was given before.
    const auto& last = p.machine.status.last_operation;
    const bool was_given_up = p.assignment && p.in_service && last && last->result != api::OperationResult::succeeded;
    if (!was_given_up || f.ready || !f.failed.empty()) g.reason = p.unresolved_reason;
    g.message = p.unresolved_message;
    if (p.assignment && p.in_service && f.ready) g.status = ConditionStatus::true_;  // the installed packages still work
  } else if (!p.assignment) {
    g.message = "nothing is assigned to a host yet";
  } else if (!f.failed.empty()) {
    g.reason = reason::package_failed;
    g.message = "package " + f.failed.str() + (f.failed_reason.empty() ? "" : ": " + f.failed_reason.str()) +
                (f.failed_message.empty() ? "" : ": " + f.failed_message.str());
  } else if (f.ready) {
    g.status = ConditionStatus::true_;
    g.reason = reason::ready;
  } else {
    g.message = f.observed ? "package " + f.waiting.str() + " is not Ready yet" : "the agent has not seen its assignment yet";
    // While the agent repairs a package of a machine in service, the machine counts neither as healthy nor as broken.
    if (p.in_service && !p.machine.status.operation && !f.drifted) g.status = ConditionStatus::unknown;
  }
  judge_reboot(p, g);
  if (p.assignment && p.silent() && p.in.agent_silence) {
    g.status = ConditionStatus::unknown;
    g.reason = reason::agent_silent;
    g.message = "the agent is silent: what is installed is not known";
  }
  return g;
}

Gate node_gate(const Pass& p) {
  Gate g{.type = api::condition::node_ready, .status = ConditionStatus::false_, .reason = reason::waiting_for_node, .message = {}};
  if (p.node_is == NodeIs::absent) {
    if (p.in_service) g.reason = reason::node_gone;
    g.message = p.in_service ? "the Node was deleted: it comes back when the kubelet registers again (restart it)"
                             : "the Node has not registered yet";
    return g;
  }
  if (p.node_is == NodeIs::foreign) {
    g.reason = reason::node_name_taken;
    g.message =
        "Node " + p.in.node->metadata.name.str() +
        " exists and belongs to another: delete it, give the machine another host, or have it taken over (annotate the Machine with "
        "endstate.dev/adopt-node=" +
        p.in.node->metadata.uid.str() + ")";
    return g;
  }
  g.status = ConditionStatus::unknown;
  g.reason = reason::unknown;
  for (const auto& c : p.in.node->status.conditions) {
    if (!(c.type == "Ready")) continue;
    g.status = valid_status(c.status);
    g.reason = c.status == ConditionStatus::true_ ? Text(reason::ready) : c.reason.empty() ? Text(reason::node_unhealthy) : c.reason;
    if (c.status != ConditionStatus::true_) g.message = from("node", c.message);
  }
  return g;
}

// Returns how long the machine must wait until the Lease of its kubelet may be read. What silences 10,000 agents isn't a fault of their
// hosts, and must not cause as many requests at once. So if many machines are ill, each has a turn of kubelet_look in a longer period.
std::chrono::seconds until_turn(const Pass& p) {
  const auto turn = static_cast<std::size_t>(kubelet_look.count());
  // A power of two, so that it rarely changes: each change gives all machines other turns.
  const auto wanted = p.in.health.ill / kubelet_reads;
  const auto period = wanted <= turn ? turn : std::bit_ceil(wanted);
  const auto second = static_cast<std::size_t>(std::chrono::floor<std::chrono::seconds>(p.now).time_since_epoch().count());
  const auto place = (std::hash<std::string>{}(p.key()) % period + second) % period;
  return std::chrono::seconds(place < turn ? 0 : period - place);
}

// Only kube-controller-manager says that a Node can't be reached. While it is down, the Node of a dead host stays Ready. So if the agent is
// silent, the kubelet's Lease is read, too. If that has expired, the Node counts as unreachable until the Lease is renewed: a new leader
// can't know how old it is. A Lease that can't be read changes nothing. Before the status says that the agent is silent, it isn't known how
// many others are (MachineInput::health).
void check_kubelet_lease(Pass& p, Gate& node) {
  if (node.status != ConditionStatus::true_ || !p.in_service || !p.in.agent_silence || !p.silent() ||
      !verdict_of(p.machine).causes.has(MachineCause::agent_silent))
    return;
  const auto wait = until_turn(p);
  if (wait == wait.zero()) p.out.queries.push_back(kubelet_lease_query(p, kubelet_query, kubelet_look));
  p.again(wait > wait.zero() ? wait : kubelet_look);
  const auto& signs = p.machine.status.signs;
  const auto known =
      std::find_if(signs.begin(), signs.end(), [&](const auto& s) { return s.type == node.type && s.reason == reason::kubelet_silent; });
  const auto& lease = p.in.kubelet_lease;
  if (!lease && known == signs.end()) return;
  const Text message = lease ? Text("the kubelet has not renewed its Lease since " + reconcile::format_rfc3339(lease->renewed) +
                                    ", and kube-controller-manager has not noticed it: look at both")
                             : known->message;
  if (lease && !lease->is_expired && (known == signs.end() || !(known->message == message))) return;
  node = {node.type, ConditionStatus::unknown, reason::kubelet_silent, message};
}

}  // namespace

bool is_own_condition(std::string_view type) { return std::find(own_types.begin(), own_types.end(), type) != own_types.end(); }

void judge_gates(Pass& p) {
  Reports reports;
  const auto required = required_types(p);
  read_external(p, reports);
  read_agent(p, reports);
  read_node(p, required, reports);
  read_gate_pods(p, required, reports);
  p.gates = {agent_gate(p), packages_gate(p), node_gate(p)};
  check_kubelet_lease(p, p.gates[2]);
  await_kubelet(p, p.gates[1], p.gates[2]);
  for (const Text& type : required) {
    if (const Gate* g = reports.find(type))
      p.gates.push_back(*g);
    else
      p.gates.push_back({type, ConditionStatus::unknown, reason::unknown, "nobody has reported this readiness gate yet"});
  }
  if (auto gate = validation_gate(p)) p.gates.push_back(std::move(*gate));
  for (const Gate& g : reports.all) p.condition(g.type, g.status, g.reason, g.message);
  p.gates_status = ConditionStatus::true_;
  for (std::size_t i = 0; i < p.gates.size(); ++i) {
    const Gate& g = p.gates[i];
    p.condition(g.type, g.status, g.reason, g.message);
    if (severity(g.status) > severity(p.gates_status)) {
      p.gates_status = g.status;
      p.worst_gate = i;
    }
  }
  remember_unlisted(p);
  if (p.in.agent_silence && !p.silent()) p.again(p.in.agent_lasts - *p.in.agent_silence + std::chrono::seconds(1));
  if (const auto left = left_for_new_lease(p); left && left->count() > 0) p.again(*left);
}

}  // namespace endstate::machine
