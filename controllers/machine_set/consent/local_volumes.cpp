#include "controllers/machine_set/consent/local_volumes.hpp"

#include <algorithm>

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/model/local_volumes.hpp"

namespace endstate::machine_set {
namespace {

// Returns why the machine must stay, or "".
std::string why_it_stays(const LocalVolumes& volumes, const MachineFact& f) {
  const auto& annotations = f.machine->metadata.annotations;
  if (!f.has_node || annotations.has(api::kubeadm::orphan) || !annotations.get(api::annotation::force_delete).empty()) return {};
  if (!volumes.unknown.empty()) return "may have local volumes (" + volumes.unknown + ")";
  return f.volume_claim.empty() ? "" : "has the local volume of the claim " + std::string(f.volume_claim);
}

}  // namespace

LocalVolumes read_local_volumes(const reconcile::Fact* answer, const std::vector<reconcile::ObjectMeta>& nodes) {
  if (answer == nullptr) return {.claims = {}, .unknown = "no answer yet", .is_answered = false};
  if (!answer->body) return {.claims = {}, .unknown = "they can't be listed: " + answer->body.error().message};
  const LocalVolumeIndex index(*answer);
  LocalVolumes out;
  for (const auto& node : nodes)
    if (auto claim = index.claim_on(node); !claim.empty()) out.claims.emplace(node.name, std::move(claim));
  return out;
}

HeldDeletions hold_for_volumes(const MachineSetSnapshot& s, const Facts& facts, reconcile::Plan& plan) {
  HeldDeletions out;
  if (!s.volumes || s.cluster.is_forced || std::ranges::none_of(plan.actions, deletes_machine)) return out;
  if (s.cluster.sight.seen) plan.queries.push_back(ask_for_local_volumes(s.cluster.connection, volumes_period / 2));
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
