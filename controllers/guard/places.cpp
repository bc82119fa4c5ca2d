#include "controllers/guard/places.hpp"

#include <algorithm>

#include "controllers/model/consent.hpp"

namespace endstate::guard {

void SetPlaces::put(const v1alpha1::MachineSet& set) {
  auto& places = sets_[set.metadata.uid];
  const auto& rollout = set.status.rollout;
  places.replicas = set.metadata.deleting() ? 0 : v1alpha1::replicas(set);
  places.allowed = allowed_unavailable(set.spec.rollout, places.replicas);
  places.recreates = v1alpha1::type(set.spec.rollout) == v1alpha1::RolloutType::recreate;
  places.rolls = rollout && rollout->phase != v1alpha1::RolloutPhase::complete && rollout->phase != v1alpha1::RolloutPhase::rolled_back;
  if (places.replicas == 0) remove_set(set.metadata.uid);
}

void SetPlaces::remove_set(const reconcile::Text& uid) {
  auto& places = sets_[uid];
  places = {.staying = places.staying, .doomed = places.doomed, .gone = places.gone, .out = places.out};
  if (places == OfSet{}) sets_.erase(uid);
}

void SetPlaces::count(const reconcile::Text& set_uid, bool wanted, bool out, std::int64_t sign) {
  auto& set = sets_[set_uid];
  (wanted ? set.staying : out ? set.gone : set.doomed) += sign;
  set.out += wanted && out ? sign : 0;
  if (set == OfSet{}) sets_.erase(set_uid);
}

SetPlaces::Vacancies SetPlaces::vacancies(const BySet& disturbed) const {
  Vacancies out;
  for (const auto& [uid, set] : sets_) {
    const auto left = set.doomed + set.gone;
    const bool replaces = set.recreates && (set.rolls || left > 0);
    const auto unfilled = std::max<std::int64_t>(0, set.replicas - set.staying);
    const auto places = replaces ? unfilled : std::min(unfilled, left);
    const auto at = disturbed.find(uid);
    out.places += places;
    out.empty += std::max<std::int64_t>(0, places - set.doomed + (at == disturbed.end() ? 0 : at->second));
  }
  return out;
}

std::optional<SetPlaces::Limit> SetPlaces::limit_of(const reconcile::Text& set_uid) const {
  const auto at = sets_.find(set_uid);
  if (at == sets_.end() || at->second.allowed == 0 || at->second.recreates) return std::nullopt;
  const auto& set = at->second;
  return Limit{set.allowed, set.out + std::clamp<std::int64_t>(set.replicas - set.staying - set.doomed, 0, set.gone)};
}

}  // namespace endstate::guard
