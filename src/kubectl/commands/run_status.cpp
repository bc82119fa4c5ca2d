#include <atomic>
#include <future>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/fence.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/problems.hpp"
#include "reconcile/json/encode.hpp"
#include "src/common/version.hpp"
#include "src/kubectl/client/leader_watch.hpp"
#include "src/kubectl/commands/machine_rows.hpp"
#include "src/kubectl/commands/run.hpp"
#include "src/kubectl/text/problems.hpp"

namespace endstate::kubectl {
namespace {

// What the user may not read is listed in `unread`. Any other error ends the command, because a part of the fleet would seem well.
class StatusReader {
 public:
  StatusReader(const Session& s, bool is_everywhere) : s_(s), is_everywhere_(is_everywhere) {}

  // The two long lists come at the same time. Machines that are known to be well are left out.
  Result<FleetRecords> read() {
    auto hosts = std::async(std::launch::async, [this] { return list<v1alpha1::Host>(*s_.client.for_other_thread()); });
    FleetRecords out;
    std::optional<reconcile::Error> error;
    const auto take = [&]<class T>(std::vector<Ref<T>>& into, Result<std::vector<Ref<T>>> listed) {
      if (listed) return void(into = std::move(*listed));
      const bool is_cluster = std::is_same_v<T, v1alpha1::Cluster>;
      if (listed.error().code == reconcile::Code::forbidden && !is_cluster)
        return unread.emplace_back(reconcile::resource_of<T>.plural), void();
      if (!error) error = listed.error();
    };
    out.each([&]<class T>(std::vector<Ref<T>>& into) {
      if (!error && !std::is_same_v<T, v1alpha1::Host> && !std::is_same_v<T, v1alpha1::Machine>) take(into, list<T>(s_.client));
    });
    const auto await_hosts = [&]() -> const auto& {
      if (hosts.valid()) take(out.hosts, hosts.get());
      return out.hosts;
    };
    if (!error) take(out.machines, suspect_machines(await_hosts));
    await_hosts();
    if (error) return reconcile::fail(*error);
    if (lacks_namespaces_) unread.emplace_back("other namespaces");
    return out;
  }

  Result<std::optional<reconcile::WallTime>> leaderless_since() {
    for (LeaderWatch watch;; s_.client.sleep(std::chrono::milliseconds(200))) {
      const auto lease = s_.client.get<reconcile::Lease>(v1alpha1::system_namespace, v1alpha1::operator_lease);
      if (!lease && lease.error().code == reconcile::Code::forbidden) return unread.emplace_back("whether an operator leads"), std::nullopt;
      if (!lease && lease.error().code != reconcile::Code::not_found) return reconcile::fail(lease.error());
      watch.saw(lease ? **lease : reconcile::Lease{}, {.mono = s_.client.mono(), .wall = s_.client.now()});
      if (watch.is_sure()) return watch.absent_since();
    }
  }

  std::vector<std::string> unread;
  std::multiset<std::string> clusters_of_machines;  // also of those that are left out

 private:
  using Machines = std::vector<Ref<v1alpha1::Machine>>;

  Result<std::vector<MachineRow>> table_of_machines() {
    const auto& kind = reconcile::resource_of<v1alpha1::Machine>;
    const auto table = s_.client.send({.query = "resourceVersion=0&includeObject=None",
                                       .path = std::format("/apis/{}/{}/{}{}", kind.group, kind.version,
                                                           is_everywhere_ ? "" : "namespaces/" + s_.name_space + "/", kind.plural)});
    return table ? machine_rows(*table) : reconcile::fail(table.error());
  }

  // An operator of another version may know other problems, or write none into Hosts.
  bool do_hosts_tell_problems() {
    const auto fence = s_.client.get<v1alpha1::Fence>({}, v1alpha1::fence_name);
    return fence ? (*fence)->spec.version == version : fence.error().code == reconcile::Code::not_found;
  }

  Result<Machines> all_machines() {
    auto all = list<v1alpha1::Machine>(s_.client);
    if (all)
      for (const auto& machine : *all) clusters_of_machines.insert(machine->spec.cluster_name.str());
    return all;
  }

  // Those whose rows show it are read while the Hosts are still on their way.
  Result<Machines> suspect_machines(const auto& await_hosts) {
    constexpr std::size_t listed_in_time_of_one = 25;
    if (!do_hosts_tell_problems()) return all_machines();
    const auto rows = table_of_machines();
    if (!rows) return rows.error().code == reconcile::Code::forbidden ? all_machines() : reconcile::fail(rows.error());
    Machines out;
    std::set<std::string> read;
    for (const bool has_hosts : {false, true}) {
      const auto suspects = has_hosts ? suspects_among(*rows, await_hosts()) : suspects_among(*rows);
      if (suspects.size() * listed_in_time_of_one > rows->size()) return all_machines();
      for (const auto& name : suspects) {
        if (!read.insert(name).second) continue;
        auto named = list<v1alpha1::Machine>(s_.client, "&fieldSelector=metadata.name%3D" + name);
        if (!named) return named;
        out.append_range(*named);
      }
    }
    for (const auto& row : *rows) clusters_of_machines.insert(row.cluster);
    return out;
  }

  // From the API server's cache, which is much faster than etcd.
  template <class T>
  Result<std::vector<Ref<T>>> list(Client& client, const std::string& selector = {}) {
    const auto query = "resourceVersion=0" + selector;
    constexpr bool is_namespaced = reconcile::resource_of<T>.namespaced;
    auto all = client.list<T>(is_everywhere_ || !is_namespaced ? "" : s_.name_space, query);
    const bool may_read_own = is_namespaced && is_everywhere_ && !all && all.error().code == reconcile::Code::forbidden;
    if (may_read_own) lacks_namespaces_ = true;
    return may_read_own ? client.list<T>(s_.name_space, query) : all;
  }

  const Session& s_;
  const bool is_everywhere_;
  std::atomic<bool> lacks_namespaces_ = false;
};

// A Cluster shows itself what its backups mean for it.
bool bears_on(const FleetProblem& p, const v1alpha1::Cluster& cluster, const FleetRecords& records) {
  if (p.kind == "ReleaseChannel") return cluster.spec.channel_ref && cluster.spec.channel_ref->name == p.name;
  if (p.kind == "ChangeBudget")
    return std::ranges::any_of(records.budgets, [&](const auto& budget) {
      return budget->metadata.name == p.name && v1alpha1::matches(budget->spec.cluster_selector, cluster.metadata.labels);
    });
  return p.layer == ProblemLayer::leader || p.concerns(cluster.metadata);
}

}  // namespace

int run_status(const Session& s, const StatusArgs& args, bool is_everywhere) {
  StatusReader reader(s, is_everywhere && args.cluster.empty());
  auto records = reader.read();
  if (!records) return s.fail(records.error());
  const auto leaderless_since = reader.leaderless_since();
  if (!leaderless_since) return s.fail(leaderless_since.error());
  auto problems = problems_of(*records, s.client.now(), *leaderless_since);
  if (!args.cluster.empty()) {
    const auto cluster = s.client.get<v1alpha1::Cluster>(s.name_space, args.cluster);
    if (!cluster) return s.fail(cluster.error());
    std::erase_if(problems, [&](const FleetProblem& p) { return !bears_on(p, **cluster, *records); });
    records->clusters = {*cluster};
    std::erase_if(reader.clusters_of_machines, [&](const auto& name) { return name != args.cluster; });
  }
  if (args.output == "json")
    s.out << R"({"problems":)" << reconcile::encode(problems) << R"(,"unread":)" << nlohmann::json(reader.unread).dump() << "}\n";
  else if (problems.empty() && !reader.unread.empty())
    s.out << "It isn't known whether anything is wrong. What you may read shows no problem.\n";
  else if (problems.empty())
    s.out << "Nothing is wrong in " << counted(std::ssize(records->clusters), "cluster") << " with "
          << counted(std::ssize(reader.clusters_of_machines), "machine") << ".\n";
  else
    s.out << problems_text(problems, s.client.now());
  for (const auto& what : reader.unread) s.err << "note: not known, because you may not read it: " << what << "\n";
  if (!problems.empty() && problems.front().urgency != Urgency::waiting) return exit_code::no;
  return !reader.unread.empty() ? exit_code::pending : problems.empty() ? exit_code::good : exit_code::waits;
}

}  // namespace endstate::kubectl
