#include "controllers/cluster/addons/reflectors.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <tuple>

#include "apis/v1alpha1/names.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"

namespace endstate::addons {
namespace {

using reconcile::Node;

constexpr std::string_view asn_key = "kube-router.io/node.asn", client_key = "kube-router.io/rr.client",
                           server_key = "kube-router.io/rr.server";
constexpr std::string_view own_asn = "64512", reflection_id = "6513";  // the first is kube-router's default, which a full mesh has
constexpr std::size_t max_node_writes = 100;
// If the pods of new reflectors don't work, this keeps endstate from replacing those of one node after the other.
constexpr int most_per_wanted = 3;
// A new reflector's pod starts again, and announces nothing for ten seconds. A client that loses a reflector then has no route to its node.
constexpr std::chrono::seconds reflector_starts{60};

enum class Fitness : std::uint8_t { silent, closed, open };

Fitness fitness_of(const Node& node) {
  const auto& conditions = node.status.conditions;
  const auto ready = std::ranges::find_if(conditions, [](const auto& c) { return c.type == "Ready"; });
  if (ready == conditions.end() || ready->status == reconcile::ConditionStatus::unknown) return Fitness::silent;
  const bool is_closed = node.spec.unschedulable.value_or(false) || std::ranges::any_of(node.spec.taints, [](const auto& t) {
                           return t.key == v1alpha1::taint::not_ready || t.key == v1alpha1::taint::isolated;
                         });
  return is_closed || ready->status != reconcile::ConditionStatus::true_ ? Fitness::closed : Fitness::open;
}
bool is_reflector(const Node& node) { return node.metadata.labels.has(reflector_label); }
bool has_role(const Node& node) {
  const auto& notes = node.metadata.annotations;
  return notes.has(asn_key) && notes.has(client_key) && notes.has(server_key) == is_reflector(node);
}

class ReflectorsPlanner {
 public:
  explicit ReflectorsPlanner(const ReflectorsSnapshot& s) : s_(s), wanted_(wanted_reflectors(*s.cluster)) {
    for (const auto& m : s.machines)
      if (m->status.node_ref) machines_[m->status.node_ref->name.view()] = m.get();
  }

  reconcile::Plan run() {
    out_.rest = reconcile::rest_after(s_.nodes.size());
    if (wanted_ == 0) {
      for (const auto& node : s_.nodes)
        if (node->metadata.annotations.get(client_key) == reflection_id) remove_role(*node);
      return std::move(out_);
    }
    const auto chosen = choose();
    auto room = std::ptrdiff_t{wanted_} * most_per_wanted - std::ranges::count_if(s_.nodes, [](const auto& node) {
                  return is_reflector(*node) && fitness_of(*node) != Fitness::silent;
                });
    std::set<const Node*> written;
    for (const auto* node : chosen)
      if (!is_reflector(*node) && room-- > 0) write_role(**written.insert(node).first, true);
    // Clients forget at once what they have learned from a former reflector, even from a silent one.
    const auto settled = std::ranges::count_if(chosen, [&](const Node* node) {
      return is_reflector(*node) && !is_new(*node) && !has_returned(*node) && fitness_of(*node) == Fitness::open;
    });
    const auto starts = [&](const Node* node) { return written.contains(node) || is_new(*node, reflector_starts); };
    const bool may_leave = (settled > 0 && std::ranges::none_of(chosen, starts)) ||
                           std::ranges::all_of(s_.nodes, [&](const auto& node) { return leaves(*node); });
    for (const auto& node : s_.nodes) {
      const bool retires = leaves(*node) ? may_leave : settled == wanted_ && std::ranges::count(chosen, node.get()) == 0;
      const bool stays = is_reflector(*node) && !retires;
      if (is_reflector(*node) && (is_new(*node) || has_returned(*node))) reconcile::look_again(out_.again, std::chrono::seconds(30));
      if (!written.contains(node.get()) && (!has_role(*node) || stays != is_reflector(*node))) write_role(*node, stays);
    }
    return std::move(out_);
  }

 private:
  bool is_new(const Node& node, std::chrono::seconds age = reflector_settles) const {
    const auto text = node.metadata.labels.get(reflector_label);
    std::int64_t since = 0;
    std::from_chars(text.data(), text.data() + text.size(), since);
    return since <= unix_time() && since > unix_time() - age.count();
  }
  bool has_returned(const Node& node) const {
    return is_reflector(node) && std::ranges::any_of(node.status.conditions, [&](const auto& c) {
             return c.type == "Ready" && std::chrono::abs(s_.now - c.last_transition_time) < reflector_settles;
           });
  }
  // The start of a new reflector's pod may close its node for a moment.
  Fitness fitness(const Node& node) const {
    const auto plain = fitness_of(node);
    return plain == Fitness::closed && is_reflector(node) && is_new(node) ? Fitness::open : plain;
  }
  const v1alpha1::Machine& machine_of(const Node& node) const {
    static const v1alpha1::Machine none;
    const auto found = machines_.find(node.metadata.name.view());
    return found == machines_.end() ? none : *found->second;
  }
  std::string_view rack_of(const Node& node) const { return machine_of(node).status.failure_domain.view(); }
  bool leaves(const Node& node) const { return is_leaving(machine_of(node)); }

  // The oldest nodes are the last that a set gives up.
  std::vector<const Node*> choose() const {
    std::vector<const Node*> left, out;
    for (const auto& node : s_.nodes)
      if (fitness(*node) != Fitness::silent && !node->metadata.deleting() && !leaves(*node)) left.push_back(node.get());
    std::map<std::string_view, int> in_rack;
    while (std::ssize(out) < wanted_ && !left.empty()) {
      const auto best = std::ranges::min_element(left, {}, [&](const Node* node) {
        return std::tuple(fitness(*node) != Fitness::open, !is_reflector(*node), has_returned(*node), machine_of(*node).metadata.deleting(),
                          in_rack[rack_of(*node)], node->metadata.creation_timestamp, node->metadata.name.view());
      });
      ++in_rack[rack_of(**best)];
      out.push_back(*best);
      left.erase(best);
    }
    return out;
  }

  static reconcile::Path path(const char* map, std::string_view key) { return {"metadata", map, std::string(key)}; }
  void write_role(const Node& node, bool reflects) {
    reconcile::MergePatch patch;
    if (!node.metadata.annotations.has(asn_key)) patch.set(path("annotations", asn_key), reconcile::Text(own_asn));
    patch.set(path("annotations", client_key), reconcile::Text(reflection_id));
    if (reflects) patch.set(path("annotations", server_key), reconcile::Text(reflection_id));
    if (!reflects) patch.remove(path("annotations", server_key)).remove(path("labels", reflector_label));
    if (reflects && !is_reflector(node)) patch.set(path("labels", reflector_label), reconcile::Text(std::to_string(unix_time())));
    write(node, patch, reflects ? "it reflects routes" : "it gets its routes from reflectors");
  }
  // kube-router would obey them if it came back as a full mesh.
  void remove_role(const Node& node) {
    reconcile::MergePatch patch;
    for (const auto key : {asn_key, client_key, server_key}) patch.remove(path("annotations", key));
    write(node, patch.remove(path("labels", reflector_label)), "the add-on network is off");
  }
  void write(const Node& node, const reconcile::MergePatch& patch, const char* why) {
    if (out_.actions.size() >= max_node_writes) return;
    out_.actions.push_back(reconcile::write::on(reconcile::kind_of<Node>, node.metadata, reconcile::write::Patch{patch}, why));
    out_.actions.back().cluster = connection_of(*s_.cluster);
  }
  std::int64_t unix_time() const { return std::chrono::floor<std::chrono::seconds>(s_.now.time_since_epoch()).count(); }

  const ReflectorsSnapshot& s_;
  const int wanted_;
  std::map<std::string_view, const v1alpha1::Machine*> machines_;  // by the name of the Node
  reconcile::Plan out_;
};

}  // namespace

bool looks_after_roles(const v1alpha1::Cluster& cluster) {
  const auto* network = in_force(cluster, network_addon);
  const bool is_off = network != nullptr && (!enabled(*network) || has_own_versions(*network));
  // Its pods need their roles until they are pruned, which a replacement that can't be applied holds up.
  const auto* applied = entry_named(cluster.status.addons, network_addon);
  const bool has_pods =
      applied != nullptr && std::ranges::any_of(applied->objects, [](const auto& o) { return o.name == reflector_daemons; });
  return wanted_reflectors(cluster) > 0 || (is_off && !has_pods && cluster.spec.control_plane.type == v1alpha1::ControlPlaneType::hosted);
}

bool is_leaving(const v1alpha1::Machine& machine) {
  return machine.metadata.deleting() && machine.status.operation && machine.status.operation->type == v1alpha1::OperationType::delete_;
}

bool is_alike_for_reflectors(const Node& a, const Node& b) {
  return has_role(a) && has_role(b) && is_reflector(a) == is_reflector(b) && fitness_of(a) == fitness_of(b);
}

reconcile::Plan plan_reflectors(const ReflectorsSnapshot& snapshot) { return ReflectorsPlanner(snapshot).run(); }

}  // namespace endstate::addons
