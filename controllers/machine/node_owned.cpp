// Records in Machine.status which labels and taints on the Node are ours, before they are set there. Nothing else is ever removed. The
// Node's own annotations prove nothing: a kubelet may write them (NodeRestriction guards only taints and labels), and could make endstate
// remove a quarantine.
#include <algorithm>

#include "controllers/machine/pass.hpp"

namespace endstate::machine {

using reconcile::name_of;

namespace {

// The bounds of the CRD. Further labels and taints are neither recorded nor set, so the operation fails at its deadline.
constexpr std::size_t max_labels = 64, max_taints = 32;

bool is_present(const Node& node, const api::OwnedTaint& t) {
  return std::any_of(node.spec.taints.begin(), node.spec.taints.end(),
                     [&](const auto& x) { return x.key == t.key && x.effect == name_of(t.effect); });
}

// "Hall 2/B" becomes "Hall-2-B". A name with other letters gets a hash, so that two such names stay apart.
std::string as_label_value(const std::string& name) {
  const auto is_letter = [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  auto out = name;
  std::ranges::replace_if(
      out, [&](char c) { return !is_letter(c) && c != '.' && c != '_'; }, '-');
  if (std::ranges::any_of(name, [](unsigned char c) { return c > '~'; })) out = out.substr(0, 48) + "-" + reconcile::hash_of(name);
  out.erase(out.begin(), std::ranges::find_if(out, is_letter));
  while (!out.empty() && !is_letter(out.back())) out.pop_back();
  return out;
}

template <class T>
bool has(const std::vector<T>& all, const T& one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

}  // namespace

// The record is never empty: when a server-side apply removes the last list of an object, the API server makes null of it, and then
// refuses that. Returns whether the stored status has this record.
bool keep_record(Pass& p, api::OwnedNodeParts parts) {
  p.status.owned.reset();
  if (!(parts == api::OwnedNodeParts{})) p.status.owned = std::move(parts);
  return p.status.owned == p.machine.status.owned;
}

// The Node of a pool also says where its Host stands, unless somebody else, such as a cloud provider, has said that.
reconcile::Labels wanted_labels(const Pass& p) {
  auto labels = p.machine.spec.labels;
  if (!labels.has(api::label::node_pool) || !p.in.host || !p.in.node) return labels;
  const auto& owned = p.machine.status.owned;
  const auto& place = p.in.host->spec.hardware;
  for (const auto& [key, value] : {std::pair(api::label::node_zone, place.idc), std::pair(api::label::node_rack, place.rack)}) {
    const bool is_foreign = p.in.node->metadata.labels.has(key) && !(owned && has(owned->labels, Text(key)));
    if (const auto text = as_label_value(value.str()); !text.empty() && !is_foreign && !labels.has(key)) labels.set(key, text);
  }
  return labels;
}

const api::NodeTaint* wanted_taint(const Pass& p, std::string_view key, std::string_view effect) {
  for (const auto& t : p.machine.spec.taints)
    if (t.key == key && effect == name_of(t.effect)) return &t;
  return nullptr;
}

// An older version recorded this in an annotation of the Node. That counts only for labels and taints of the spec, so it can't make us
// remove those of another component.
api::OwnedNodeParts owned_parts(const Pass& p) {
  if (p.machine.status.owned) return *p.machine.status.owned;
  api::OwnedNodeParts out;
  if (!p.in.owned_before) return out;
  for (const Text& key : p.in.owned_before->labels)
    if (p.machine.spec.labels.has(key)) out.labels.push_back(key);
  for (const auto& t : p.in.owned_before->taints)
    if (wanted_taint(p, t.key, name_of(t.effect))) out.taints.push_back(t);
  return out;
}

std::vector<const reconcile::Taint*> contested_taints(const Pass& p) {
  std::vector<const reconcile::Taint*> out;
  const auto owned = owned_parts(p);
  for (const auto& t : p.in.node->spec.taints) {
    const auto* want = wanted_taint(p, t.key, t.effect);
    if (want && !(want->value == t.value) && !has(owned.taints, {want->key, want->effect})) out.push_back(&t);
  }
  return out;
}

bool record_owned(Pass& p) {
  const Node& node = *p.in.node;
  const auto before = owned_parts(p);
  api::OwnedNodeParts now{.cordon = before.cordon};
  const auto labels = wanted_labels(p);
  for (const Text& key : before.labels)
    if (labels.has(key) || node.metadata.labels.has(key)) now.labels.push_back(key);
  for (const auto& [key, value] : labels)
    if (!has(now.labels, key) && now.labels.size() < max_labels) now.labels.push_back(key);
  for (const auto& t : before.taints)
    if (wanted_taint(p, t.key, name_of(t.effect)) || is_present(node, t)) now.taints.push_back(t);
  const auto contested = contested_taints(p);
  for (const auto& t : p.machine.spec.taints) {
    const api::OwnedTaint one{t.key, t.effect};
    const bool is_contested =
        std::any_of(contested.begin(), contested.end(), [&](const auto* x) { return x->key == t.key && x->effect == name_of(t.effect); });
    if (!is_contested && !has(now.taints, one) && now.taints.size() < max_taints) now.taints.push_back(one);
  }
  return keep_record(p, std::move(now));
}

bool record_taint(Pass& p, std::string_view key, api::TaintEffect effect) {
  p.node_kept = true;  // record_owned() would drop it, because it is neither in the spec nor on the Node yet
  auto now = owned_parts(p);
  const api::OwnedTaint one{key, effect};
  if (!has(now.taints, one) && now.taints.size() < max_taints) now.taints.push_back(one);
  return keep_record(p, std::move(now)) && owns_taint(p, key, name_of(effect));
}

// Only such taints may be set or removed.
bool owns_taint(const Pass& p, std::string_view key, std::string_view effect) {
  const auto& owned = p.machine.status.owned;
  return owned && std::any_of(owned->taints.begin(), owned->taints.end(),
                              [&](const api::OwnedTaint& o) { return o.key == key && effect == name_of(o.effect); });
}

}  // namespace endstate::machine
