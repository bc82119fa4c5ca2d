// One thing that is wrong in a fleet (problems.hpp finds them).
#pragma once
#include <algorithm>
#include <vector>

#include "apis/v1alpha1/common.hpp"

namespace endstate {

enum class Urgency : std::uint8_t { critical, warning, waiting };
consteval auto describe(const Urgency*) {
  return reconcile::names("Urgency says whether a person must react at once, within the day, or is only waited for.", "Critical", "Warning",
                          "Waiting");
}

// Among problems of the same urgency, one of an earlier layer may be the cause of a later one.
enum class ProblemLayer : std::uint8_t { leader, power, host, node, packages, control_plane, addons, pods, backups, changes, foresight };

struct FleetProblem {
  Urgency urgency{};
  ProblemLayer layer{};
  reconcile::Text kind{}, name_space{}, name{};  // of an object; or Rack and its failure domain
  reconcile::Text cluster{};                     // in that namespace; empty: none, or several
  reconcile::Text title{}, reason{}, message{};
  reconcile::WallTime since{};
  reconcile::Text holds_up{}, next{};
  std::vector<reconcile::Text> clusters{};  // if there are several

  bool concerns(const reconcile::ObjectMeta& of) const {
    return name_space == of.name_space && (cluster == of.name || std::ranges::contains(clusters, of.name));
  }
};
consteval auto describe(const FleetProblem*) {
  using P = FleetProblem;
  using reconcile::field;
  constexpr reconcile::Rules always{.required = true};
  return reconcile::object(
      "Something that is wrong.", field<&P::urgency>("urgency", "How soon a person must react.", always),
      field<&P::kind>("kind", "The kind of the object, or Rack.", always), field<&P::name_space>("namespace", "Its namespace.", always),
      field<&P::name>("name", "Its name.", always), field<&P::cluster>("cluster", "The Cluster that it concerns."),
      field<&P::title>("title", "What is wrong, in a few words.", always), field<&P::reason>("reason", "The cause, in CamelCase.", always),
      field<&P::message>("message", "The cause, for people.", always), field<&P::since>("since", "When it began."),
      field<&P::holds_up>("holdsUp", "What waits because of it."), field<&P::next>("next", "The command to run next."),
      field<&P::clusters>("clusters", "The Clusters that it concerns, if there are several."));
}
using FleetProblems = std::vector<FleetProblem>;

}  // namespace endstate
