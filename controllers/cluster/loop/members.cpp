#include "controllers/cluster/loop/members.hpp"

#include "controllers/cluster/etcd/members.hpp"
#include "controllers/cluster/etcd/space.hpp"
#include "controllers/cluster/hosted/children/sizes.hpp"
#include "controllers/cluster/hosted/server/rewrite.hpp"
#include "controllers/cluster/loop/server_sources.hpp"
#include "controllers/cluster/members/upkeep.hpp"
#include "controllers/common/fresh.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::cluster {
namespace {

// An answer from before the last write doesn't count.
void read_keys_of_members(const reconcile::Memory& memory, ClusterSnapshot& s) {
  const auto read = memory.facts.find(encryption_suffix);
  const auto written = memory.done.find(encryption_suffix);
  if (read == memory.facts.end() || (written != memory.done.end() && written->second >= read->second.at)) return;
  reconcile::Pool pool;
  const auto& body = read->second.body;
  auto secret = body ? reconcile::decode<reconcile::Secret>(*body, pool) : reconcile::fail(body.error());
  s.members.knows_encryption = secret || secret.error().code == reconcile::Code::not_found;
  if (!secret) return;
  s.hosted.encryption = read_encryption(*secret);
  s.hosted.secrets.emplace(encryption_suffix, std::make_shared<const reconcile::Secret>(std::move(*secret)));
  s.hosted.rewrite = read_rewrite(memory);
}

void read_jobs_of_etcd(const reconcile::Snapshot& given, ClusterSnapshot& s) {
  const auto is_foreign = [prefix = etcd_job_prefix(*s.cluster)](const auto& o) { return !o->metadata.name.view().starts_with(prefix); };
  s.members.knows_jobs = is_fresh<reconcile::Job, reconcile::Pod>(given.view);
  s.hosted.jobs = given.view.list<reconcile::Job>("", api::system_namespace);
  std::erase_if(s.hosted.jobs, is_foreign);
  if (!s.hosted.jobs.empty()) s.hosted.pods = given.view.list<reconcile::Pod>("", api::system_namespace);
  for (const auto& [id, fact] : given.memory.facts) {
    if (fact.body && id.starts_with("log/")) s.hosted.logs[id] = *fact.body;
    if (id != etcd_pods_question || given.now.mono - fact.at >= etcd_pods_age) continue;
    s.members.cant_list_etcd = !fact.body;
    if (fact.body) s.members.etcd = read_static_etcd(*fact.body);
  }
}

}  // namespace

std::vector<StaticEtcd> read_static_etcd(const std::string& pod_list) {
  constexpr int deepest_list = 32;
  std::vector<StaticEtcd> out;
  const auto list = reconcile::parse_untrusted(pod_list, deepest_list);
  for (const auto& item : reconcile::list_at(list, "/items")) {
    reconcile::Pool pool;
    const auto pod = reconcile::decode<reconcile::Pod>(item.dump(), pool);
    if (!pod || !pod->metadata.annotations.has("kubernetes.io/config.mirror") || !is_ready(*pod) || pod->spec.containers.empty()) continue;
    std::vector<Text> flags;
    for (const char* words : {"/spec/containers/0/command", "/spec/containers/0/args"})
      for (const auto& word : reconcile::list_at(item, words))
        if (word.is_string()) flags.emplace_back(word.get<std::string>());
    const auto quota = quota_in(flags, 0);
    out.push_back({pod->spec.node_name.str(), pod->status.pod_ip.str(), pod->spec.containers.front().image.str(),
                   quota > 0 ? quota : usual_etcd_quota});
  }
  return out;
}

void read_member_upkeep(const reconcile::Snapshot& given, const MakeEtcdJob& make_job, ClusterSnapshot& s) {
  read_keys_of_members(given.memory, s);
  if (!make_job) return;
  s.members.etcd_job = [make_job, cluster = s.cluster](const JobSketch& sketch, const std::string& url) {
    return make_job(*cluster, sketch, url);
  };
  read_jobs_of_etcd(given, s);
}

}  // namespace endstate::cluster
