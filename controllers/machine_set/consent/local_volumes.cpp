#include "controllers/machine_set/consent/local_volumes.hpp"

#include <algorithm>

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "reconcile/kube/kind.hpp"

namespace endstate::machine_set {
namespace {

using reconcile::field, reconcile::object;

// The fields of a PersistentVolume that say where it is, and whose.
struct NodeRequirement {
  Text key;
  std::vector<Text> values;
};
consteval auto describe(const NodeRequirement*) {
  return object("A rule.", field<&NodeRequirement::key>("key", "A label."), field<&NodeRequirement::values>("values", "Its values."));
}
struct NodeTerm {
  std::vector<NodeRequirement> expressions;
};
consteval auto describe(const NodeTerm*) { return object("Some nodes.", field<&NodeTerm::expressions>("matchExpressions", "The rules.")); }
struct NodeTerms {
  std::vector<NodeTerm> terms;
};
consteval auto describe(const NodeTerms*) { return object("Nodes.", field<&NodeTerms::terms>("nodeSelectorTerms", "Any of these.")); }
struct VolumeAffinity {
  NodeTerms required;
};
consteval auto describe(const VolumeAffinity*) { return object("Its place.", field<&VolumeAffinity::required>("required", "The nodes.")); }
struct VolumeClaim {
  Text name, name_space;
};
consteval auto describe(const VolumeClaim*) {
  return object("A claim.", field<&VolumeClaim::name>("name", "Its name."), field<&VolumeClaim::name_space>("namespace", "Its namespace."));
}
struct PlacedVolumeSpec {
  VolumeClaim claim;
  VolumeAffinity affinity;
};
consteval auto describe(const PlacedVolumeSpec*) {
  return object("The desired state.", field<&PlacedVolumeSpec::claim>("claimRef", "Whose it is."),
                field<&PlacedVolumeSpec::affinity>("nodeAffinity", "Where it is."));
}
struct PlacedVolume {
  reconcile::ObjectMeta metadata;
  PlacedVolumeSpec spec;
};
consteval auto describe(const PlacedVolume*) {
  return object("A volume.", field<&PlacedVolume::metadata>("metadata", "Standard object metadata."),
                field<&PlacedVolume::spec>("spec", "The desired state."));
}
constexpr reconcile::Resource resource(const PlacedVolume*) { return {"", "v1", "persistentvolumes", "PersistentVolume", false}; }

// Returns why the machine must stay, or "".
std::string why_it_stays(const LocalVolumes& volumes, const MachineFact& f) {
  if (!f.has_node || f.machine->metadata.annotations.has(api::kubeadm::orphan)) return {};
  if (!volumes.unknown.empty()) return "may have local volumes (" + volumes.unknown + ")";
  return f.volume_claim.empty() ? "" : "has the local volume of the claim " + std::string(f.volume_claim);
}

}  // namespace

LocalVolumes read_local_volumes(const reconcile::Fact* answer) {
  if (answer == nullptr) return {.claims = {}, .unknown = "no answer yet", .is_answered = false};
  if (!answer->body) return {.claims = {}, .unknown = "they can't be listed: " + answer->body.error().message};
  LocalVolumes out;
  for (const auto& item : answer->items) {
    const auto& spec = static_cast<const PlacedVolume*>(item.get())->spec;
    const auto& terms = spec.affinity.required.terms;
    if (spec.claim.name.empty() || terms.size() != 1) continue;
    for (const auto& rule : terms.front().expressions)
      if (rule.key == "kubernetes.io/hostname" && rule.values.size() == 1)
        out.claims.emplace(rule.values.front(), spec.claim.name_space.str() + "/" + spec.claim.name.str());
  }
  return out;
}

HeldDeletions hold_for_volumes(const MachineSetSnapshot& s, const Facts& facts, reconcile::Plan& plan) {
  HeldDeletions out;
  if (!s.volumes || std::ranges::none_of(plan.actions, deletes_machine)) return out;
  plan.queries.push_back({.id = std::string(volumes_question),
                          .cluster = s.cluster.connection,
                          .resource = &reconcile::resource_of<PlacedVolume>,
                          .max_age = volumes_period / 2,
                          .items = &reconcile::kind_of<PlacedVolume>});
  std::erase_if(plan.actions, [&](const reconcile::Action& a) {
    if (!deletes_machine(a)) return false;
    const auto f = std::ranges::find_if(facts.live, [&](const MachineFact& x) { return x.machine->metadata.name == a.name; });
    const auto why = f == facts.live.end() ? "" : why_it_stays(*s.volumes, *f);
    if (why.empty()) return false;
    out.again = s.volumes->is_answered ? volumes_period : std::chrono::seconds(1);
    if (!out.why && s.volumes->is_answered)
      out.why = Problem{api::reason::local_volumes,
                        "machine " + a.name.str() + " should go, but " + why + ": delete its claims, or the Machine to give them up",
                        "Machine", a.name};
    return true;
  });
  return out;
}

}  // namespace endstate::machine_set
