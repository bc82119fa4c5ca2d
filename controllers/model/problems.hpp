// What is wrong in a fleet, the cause before its effects. `status`, `describe`, the console, the Host's status and the alerts' metrics read
// it, and have no list of their own. It is made from statuses alone, so it is only as new as the operator. Pure.
//
// A server has one problem at most, servers that fail alike have one together, and planned work is none.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "controllers/model/records.hpp"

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
      field<&P::holds_up>("holdsUp", "What waits because of it."), field<&P::next>("next", "The command to run next."));
}
using FleetProblems = std::vector<FleetProblem>;

// The worst first. Kinds that the reader may not list are simply missing. `leaderless_since` is set if no operator leads.
FleetProblems problems_of(const FleetRecords& records, reconcile::WallTime now, std::optional<reconcile::WallTime> leaderless_since = {});

// Either may be null. `cluster` is that of the Machine, if it is known.
std::optional<FleetProblem> problem_of_server(const v1alpha1::Host* host, const v1alpha1::Machine* machine,
                                              const v1alpha1::Cluster* cluster, reconcile::WallTime now);

// Returns when the cluster was last seen, or nullopt if it is in sight or was never connected.
std::optional<reconcile::WallTime> out_of_sight_since(const v1alpha1::Cluster& cluster);

}  // namespace endstate
