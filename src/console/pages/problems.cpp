// The fleet's problems, as the pages show them.
#include <ranges>

#include "src/console/pages/pages.hpp"

namespace endstate::console {
namespace {

constexpr std::size_t max_attention = 100;

json problem_json(const FleetProblem& problem) {
  json out{{"urgency", reconcile::name_of(problem.urgency)}, {"since", nullptr}};
  out.update(described_json(problem));
  return out;
}

json attention_json(std::ranges::forward_range auto&& problems) {
  json out{{"count", std::ranges::distance(problems)}, {"first", json::array()}};
  for (const auto& one : problems | std::views::take(max_attention)) out["first"].push_back(problem_json(one));
  return out;
}

Ref<FleetProblems> problems_in(const FleetPicture& p) {
  return p.once_in_a_while<FleetProblems>("problems", [&] {
    FleetRecords records;
    records.each([&]<class T>(Refs<T>& list) { list = p.all<T>(); });
    return std::make_shared<const FleetProblems>(problems_of(records, p.now, p.leaderless_since));
  });
}

auto concerning(const api::Cluster& c) {
  return [&meta = c.metadata](const FleetProblem& p) { return p.concerns(meta); };
}

}  // namespace

json attention_in(const FleetPicture& p) { return attention_json(*problems_in(p)); }

json attention_in(const FleetPicture& p, const api::Cluster& cluster) {
  const auto all = problems_in(p);
  return attention_json(*all | std::views::filter(concerning(cluster)));
}

bool is_troubled(const FleetPicture& p, const api::Cluster& cluster) {
  return std::ranges::any_of(*problems_in(p), [is_its = concerning(cluster)](const FleetProblem& one) {
    return one.urgency != Urgency::waiting && one.layer < ProblemLayer::changes && is_its(one);
  });
}

json server_problem_json(const FleetPicture& p, const Ref<api::Host>& host, const Ref<api::Machine>& machine) {
  const auto cluster = machine ? p.find<api::Cluster>(machine->metadata.name_space, machine->spec.cluster_name) : nullptr;
  const auto problem = problem_of_server(host.get(), machine.get(), cluster.get(), p.now);
  return problem ? problem_json(*problem) : json();
}

}  // namespace endstate::console
