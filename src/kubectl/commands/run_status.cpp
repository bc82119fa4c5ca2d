#include <future>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/problems.hpp"
#include "reconcile/json/encode.hpp"
#include "src/kubectl/client/leader_watch.hpp"
#include "src/kubectl/commands/run.hpp"
#include "src/kubectl/text/problems.hpp"

namespace endstate::kubectl {
namespace {

// What the user may not read is listed in `unread`. Any other error ends the command, because a part of the fleet would seem well.
class StatusReader {
 public:
  StatusReader(const Session& s, bool is_everywhere) : s_(s), is_everywhere_(is_everywhere) {}

  // The two long lists come at the same time.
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
      if (!error && !std::is_same_v<T, v1alpha1::Host>) take(into, list<T>(s_.client));
    });
    take(out.hosts, hosts.get());
    if (error) return reconcile::fail(*error);
    return out;
  }

  std::optional<reconcile::WallTime> leaderless_since() {
    for (LeaderWatch watch;; s_.client.sleep(std::chrono::milliseconds(200))) {
      const auto lease = s_.client.get<reconcile::Lease>(v1alpha1::system_namespace, v1alpha1::operator_lease);
      if (!lease) return unread.emplace_back("whether an operator leads"), std::nullopt;
      watch.saw(**lease, {.mono = s_.client.mono(), .wall = s_.client.now()});
      if (watch.is_sure()) return watch.absent_since();
    }
  }

  std::vector<std::string> unread;

 private:
  // From the API server's cache, which is much faster than etcd.
  template <class T>
  Result<std::vector<Ref<T>>> list(Client& client) const {
    constexpr bool is_namespaced = reconcile::resource_of<T>.namespaced;
    auto all = client.list<T>(is_everywhere_ || !is_namespaced ? "" : s_.name_space, "resourceVersion=0");
    const bool may_read_own = is_namespaced && is_everywhere_ && !all && all.error().code == reconcile::Code::forbidden;
    return may_read_own ? client.list<T>(s_.name_space, "resourceVersion=0") : all;
  }

  const Session& s_;
  const bool is_everywhere_;
};

// A Cluster shows itself what its backups, its budgets and its channel mean for it.
FleetRecords records_of_cluster(const FleetRecords& all, const Ref<v1alpha1::Cluster>& cluster) {
  FleetRecords out{.clusters = {cluster},
                   .sets = all.sets,
                   .machines = all.machines,
                   .hosts = all.hosts,
                   .budgets = all.budgets,
                   .repairs = all.repairs};
  const auto& name = cluster->metadata.name;
  const auto is_of_other = [&](const auto& object) { return object->spec.cluster_name != name; };
  std::erase_if(out.sets, is_of_other);
  std::erase_if(out.machines, is_of_other);
  std::erase_if(out.repairs, is_of_other);
  std::erase_if(out.hosts, [&](const auto& host) { return host->metadata.labels.get(v1alpha1::label::cluster_name) != name.view(); });
  std::erase_if(out.budgets,
                [&](const auto& budget) { return !v1alpha1::matches(budget->spec.cluster_selector, cluster->metadata.labels); });
  for (const auto& channel : all.channels)
    if (cluster->spec.channel_ref && cluster->spec.channel_ref->name == channel->metadata.name) out.channels.push_back(channel);
  return out;
}

}  // namespace

int run_status(const Session& s, const StatusArgs& args, bool is_everywhere) {
  StatusReader reader(s, is_everywhere && args.cluster.empty());
  auto records = reader.read();
  if (!records) return s.fail(records.error());
  if (!args.cluster.empty()) {
    const auto cluster = s.client.get<v1alpha1::Cluster>(s.name_space, args.cluster);
    if (!cluster) return s.fail(cluster.error());
    records = records_of_cluster(*records, *cluster);
  }
  const auto leaderless_since = reader.leaderless_since();
  const auto problems = problems_of(*records, s.client.now(), leaderless_since);
  if (args.output == "json")
    s.out << R"({"problems":)" << reconcile::encode(problems) << R"(,"unread":)" << nlohmann::json(reader.unread).dump() << "}\n";
  else if (problems.empty())
    s.out << "Nothing is wrong in " << counted(std::ssize(records->clusters), "cluster") << " with "
          << counted(std::ssize(records->machines), "machine") << ".\n";
  else
    s.out << problems_text(problems, s.client.now());
  for (const auto& what : reader.unread) s.err << "note: not known, because you can't read it: " << what << "\n";
  return problems.empty() ? exit_code::good : problems.front().urgency == Urgency::waiting ? exit_code::waits : exit_code::no;
}

}  // namespace endstate::kubectl
