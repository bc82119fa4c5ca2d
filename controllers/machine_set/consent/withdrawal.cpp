#include "controllers/machine_set/consent/withdrawal.hpp"

#include "controllers/machine_set/rollout/refusals.hpp"
#include "controllers/machine_set/rollout/requests.hpp"
#include "controllers/machine_set/rollout/updates.hpp"
#include "controllers/machine_set/write.hpp"
#include "controllers/model/consent.hpp"

namespace endstate::machine_set {
namespace {

bool has_not_begun(const MachineFact& f) {
  const auto& st = f.machine->status;
  const auto& last = st.last_operation;
  return !f.revision.empty() && !f.in_flight && !f.settled && f.has_node && !st.revision.empty() &&
         !(last && last->revision == f.revision && last->result != api::OperationResult::superseded);
}

}  // namespace

std::vector<reconcile::Action> plan_withdrawals(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts,
                                                const RolloutPlan& rollout) {
  const auto& stored = s.set->status;
  // On the way back every machine gets the current revision anyway. A refusal of the API server must reach the status.
  if (rollout.all_back || !(stored.update_revision == revisions.update) || refusal_of(s)) return {};
  const bool edited = has_unseen_word(*s.set);
  auto beyond_step = edited ? rollout.beyond_step : 0;
  auto too_many = edited ? -unavailable_room(s, facts, {}) : 0;
  std::vector<reconcile::Action> out;
  for (auto f = facts.live.rbegin(); f != facts.live.rend() && out.size() < max_actions; ++f) {
    if (!has_not_begun(*f) || f->revision == rollout.current) continue;
    const auto* to = revisions.find(f->machine->status.revision);
    if (!to || to->hash == revisions.update || rollout.is_rejected(to->hash)) continue;
    const bool frees_room = f->available && !f->cordoned;
    const bool is_wanted = f->revision == revisions.update && !is_rejected_in(*s.set, f->revision);
    if (is_wanted && beyond_step <= 0 && (too_many <= 0 || !frees_room)) continue;
    beyond_step -= is_wanted ? 1 : 0;
    too_many -= frees_room ? 1 : 0;
    out.push_back(edit_machine(*s.set, *f->machine, revisions.find(f->revision), *to, false, false,
                               "it hasn't begun with revision " + f->revision.str() + ", and may not any more", rollout.rejected_mark));
  }
  return out;
}

bool is_aborted_in_pause(const MachineSetSnapshot& s, const Revisions& revisions) {
  if (!is_paused(*s.set) || s.cluster.paused || !s.cluster.sight.seen || revisions.current == revisions.update) return false;
  const auto& status = s.set->status;
  const auto value = s.set->metadata.annotations.get(api::annotation::reject);
  if (!value.empty() && revisions.update == parse_request(value).revision && !(status.handled.reject == handled_value(value))) return true;
  return status.rollout && status.rollout->aborted_in_pause.value_or(false) && status.rollout->revision == revisions.update &&
         is_rejected_in(*s.set, revisions.update);
}

}  // namespace endstate::machine_set
