// A meta cluster for tests: objects, addresses and pods that become healthy or don't, and an operator that may die between any two actions.
#pragma once
#include <algorithm>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>
#include <set>

#include "apis/v1alpha1/cluster_info.hpp"
#include "controllers/cluster/etcd/members.hpp"
#include "controllers/cluster/hosted/children/child_fit.hpp"
#include "controllers/cluster/hosted/children/server_files.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/cluster/hosted/replica_repair.hpp"
#include "controllers/cluster/plan.hpp"
#include "controllers/common/marks.hpp"
#include "controllers/pki/key_request.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/sim/sim_trace.hpp"
#include "reconcile/sim/violation.hpp"
#include "reconcile/tls/server_info.hpp"

namespace endstate::cluster::meta_testing {

using namespace std::chrono_literals;
using api::ClusterPhase, api::ConditionStatus;
using nlohmann::json;
using reconcile::Action, reconcile::kind_of, reconcile::Verb;

constexpr std::size_t at(CaName ca) { return static_cast<std::size_t>(ca); }

// Its API server.
struct MetaObjects {
  api::Cluster cluster;
  HostedFacts facts;
  reconcile::ConnectionState connection;
  std::vector<reconcile::Ref<api::Machine>> machines;
  WallTime now = std::chrono::sys_days(std::chrono::year(2026) / 3 / 1);
  std::map<std::string, CaName> issuers;           // of leaves
  std::string fatal_flag;                          // API servers that have it never become ready
  std::set<std::string> broken;                    // package/component whose pods never become ready
  std::vector<std::string> operations;             // of permits
  std::string reached = "https://10.96.0.1:6443";  // the endpoint that the operator uses
  std::string jobs_fail;                           // why Jobs fail from now on; empty: they succeed
  std::set<std::string> refused;                   // names of objects that the API server refuses
  bool rewrites = false;                           // whether a webhook changes the registry of each image and adds a container
  std::optional<reconcile::Refused> no;            // the guard's answer to everything except rollbacks
  int keys = 0, versions = 0, addresses = 0, writes = 0, jobs = 0;
  std::shared_ptr<reconcile::SimTrace> sent = std::make_shared<reconcile::SimTrace>(0);  // of this world and its copies
  std::string snapshot_job;                                                              // the last one that was created
  bool gone = false, volumes_kept = false;
  std::set<std::string> inside;  // names of the objects that the cluster loop has written in the hosted cluster

  std::string version() { return std::to_string(++versions); }
  CertificateFacts certificate(std::chrono::seconds life) {
    CertificateFacts c;
    c.key_id = std::to_string(++keys);
    c.fingerprint = "f" + c.key_id;
    c.not_before = now;
    c.not_after = now + life;
    return c;
  }
  template <class Request>
  static const reconcile::ObjectMeta* metadata_in(const Action& a) {
    const auto* request = a.secret_request->what.as<Request>();
    return request ? &request->metadata : nullptr;
  }
  void write_key(const Action& a) {
    const auto name = a.name.str().substr(5);
    REQUIRE((a.verb() == Verb::create) == !facts.secrets.contains(name));
    if (a.verb() == Verb::merge_patch) REQUIRE(a.resource_version == facts.secrets[name]->metadata.resource_version);
    auto secret = std::make_shared<reconcile::Secret>();
    secret->metadata.name = a.name;
    secret->metadata.name_space = "prod";
    secret->metadata.uid = a.name;
    secret->metadata.resource_version = version();
    if (facts.secrets.contains(name)) secret->metadata.annotations = facts.secrets[name]->metadata.annotations;
    for (const auto* made : {metadata_in<KeyRequest>(a), metadata_in<EncryptionRequest>(a)})
      if (made && !made->name.empty()) secret->metadata.annotations = made->annotations;
    facts.secrets[name] = secret;
    if (const auto* files = a.secret_request->what.as<EncryptionRequest>()) return void(facts.encryption = files->state);
    if (a.secret_request->what.as<ServerSettingsRequest>()) return;
    REQUIRE(a.secret_request->what.as<KeyRequest>());
    const auto& request = *a.secret_request->what.as<KeyRequest>();
    if (name == "sa") {
      write_signing_keys(request);
    } else if (request.step == KeyStep::make_leaf) {
      const auto& wanted = request.leaf;
      const auto signer = a.secret_request->secrets.at(0).name;
      const auto issuer = std::find_if(std::begin(all_cas), std::end(all_cas),
                                       [&](CaName ca) { return signer == "hz-a-" + std::string(secret_suffix(ca)); });
      auto c = certificate(leaf_lifetime);
      c.issuer_key_id = facts.cas[at(*issuer)].issuing->key_id;
      issuers[name] = *issuer;
      c.common_name = wanted.common_name;
      c.organization = wanted.organization;
      c.dns_names = wanted.dns_names;
      c.addresses = wanted.addresses;
      c.server = wanted.server, c.client = wanted.client;
      facts.leaves[name] = {c, request.made_for};
    } else {
      write_ca(request.step, name);
    }
  }
  void write_signing_keys(const KeyRequest& request) {
    auto& k = facts.signing_keys;
    if (request.step == KeyStep::make_signing_keys) {
      k = {true, {}, "k" + std::to_string(++keys)};
      return;
    }
    REQUIRE(request.signing_keys);
    if (request.step == KeyStep::trust) {
      k.next = "k" + std::to_string(++keys);
      k.trusted = {k.fingerprint, k.next};
    }
    if (request.step == KeyStep::switch_) k.fingerprint = std::exchange(k.next, {});
    if (request.step == KeyStep::retire) k.trusted = {k.fingerprint};
  }
  void write_ca(KeyStep step, const std::string& name) {
    for (const auto which : all_cas) {
      auto& ca = facts.cas[at(which)];
      if (name != secret_suffix(which)) continue;
      if (step == KeyStep::make_ca) ca.exists = true, ca.issuing = certificate(ca_lifetime), ca.trusted = {*ca.issuing};
      if (step == KeyStep::trust) ca.next = certificate(ca_lifetime), ca.trusted.push_back(*ca.next);
      if (step == KeyStep::switch_) ca.issuing = std::exchange(ca.next, std::nullopt);
      if (step == KeyStep::retire) ca.trusted = {*ca.issuing};
    }
  }
  static void take_metadata(reconcile::ObjectMeta& meta, const json& body) {
    meta.name = body["metadata"]["name"].get<std::string>();
    meta.name_space = body["metadata"]["namespace"].get<std::string>();
    for (const auto& [k, v] : body["metadata"]["labels"].items()) meta.labels.set(k, v.get<std::string>());
    if (body["metadata"].contains("annotations"))
      for (const auto& [k, v] : body["metadata"]["annotations"].items()) meta.annotations.set(k, v.get<std::string>());
    if (!body["metadata"].contains("ownerReferences")) return;
    meta.owner_references = {{.api_version = {},
                              .kind = "Cluster",
                              .name = "hz-a",
                              .uid = body["metadata"]["ownerReferences"][0]["uid"].get<std::string>(),
                              .controller = true,
                              .block_owner_deletion = {}}};
  }
  void rewrite(json& spec) const {
    if (!rewrites || !spec.contains("template")) return;
    auto& containers = spec["template"]["spec"]["containers"];
    for (auto& c : containers)
      if (const auto image = c["image"].get<std::string>(); !image.starts_with("mirror/")) c["image"] = "mirror/" + image;
    containers.push_back({{"name", "sidecar"}, {"image", "mirror/sidecar"}});
  }
  void write_child(const Action& a) {
    auto body = json::parse(encode_body(a));
    rewrite(body["spec"]);
    if (a.verb() == Verb::apply) {
      REQUIRE(body["metadata"]["uid"] == a.name.str());
      REQUIRE(body["metadata"]["resourceVersion"] == a.resource_version.str());
    }
    if (a.kind == &kind_of<reconcile::Deployment> || a.kind == &kind_of<reconcile::StatefulSet>) {
      auto& w = facts.workloads[a.name.str()];
      const bool changed = w.spec.raw.view() != body["spec"].dump();
      take_metadata(w.metadata, body);
      w.metadata.uid = a.name;
      w.metadata.resource_version = version();
      if (changed) w.metadata.generation = w.metadata.generation.value_or(0) + 1;
      w.spec.raw = body["spec"].dump();
      return;
    }
    auto found = std::find_if(facts.children.begin(), facts.children.end(),
                              [&](const ChildObject& c) { return c.kind == a.kind && c.metadata.name == a.name; });
    if (a.kind == &kind_of<reconcile::Service> && !body["spec"].contains("clusterIP"))
      body["spec"]["clusterIP"] =
          found != facts.children.end() ? json::parse(found->spec.raw.view())["clusterIP"] : json("10.96.0." + std::to_string(++addresses));
    if (found == facts.children.end()) found = facts.children.insert(found, ChildObject{a.kind, {.creation_timestamp = now}, {}});
    take_metadata(found->metadata, body);
    found->metadata.uid = a.name;
    found->metadata.resource_version = version();
    found->spec.raw = body["spec"].dump();
  }
  void patch_child(const Action& a) {
    auto& c = *std::find_if(facts.children.begin(), facts.children.end(),
                            [&](const ChildObject& one) { return one.kind == a.kind && one.metadata.name == a.name; });
    const auto patch = json::parse(encode_body(a));
    auto spec = json::parse(c.spec.raw.view());
    spec.merge_patch(patch.value("spec", json::object()));
    c.spec.raw = spec.dump();
    c.metadata.resource_version = version();
    const auto notes = patch.value("/metadata/annotations"_json_pointer, json::object());
    for (const auto& [key, value] : notes.items())
      if (value.is_null())
        c.metadata.annotations.erase(key);
      else
        c.metadata.annotations.set(key, value.get<std::string>());
  }
  void replace_template(const Action& a) {
    auto& w = facts.workloads.at(a.name.str());
    const json before{{"spec", json::parse(w.spec.raw.view())}, {"metadata", {{"annotations", json::object()}}}};
    const auto after = before.patch(json::parse(encode_body(a)));
    w.spec.raw = after["spec"].dump();
    for (const auto& [key, value] : after["metadata"]["annotations"].items()) w.metadata.annotations.set(key, value.get<std::string>());
    ++*w.metadata.generation;
  }
  void write_job(const Action& a) {
    if (a.verb() == Verb::remove) {
      std::erase_if(facts.jobs, [&](const auto& j) { return j->metadata.name == a.name; });
      return;
    }
    REQUIRE(std::none_of(facts.jobs.begin(), facts.jobs.end(), [&](const auto& j) { return j->metadata.name == a.name; }));
    auto job = std::make_shared<reconcile::Job>();
    take_metadata(job->metadata, json::parse(encode_body(a)));
    if (a.name.view().starts_with("hz-a-etcd-snapshot-")) snapshot_job = encode_body(a);
    job->metadata.uid = "job-" + std::to_string(++jobs);
    job->metadata.creation_timestamp = now;
    facts.jobs.push_back(job);
  }
  // Ends all running Jobs.
  void end_jobs() {
    for (auto& job : facts.jobs) {
      if (!job->status.conditions.empty()) continue;
      auto ended = std::make_shared<reconcile::Job>(*job);
      ended->status.conditions.push_back({.type = jobs_fail.empty() ? "Complete" : "Failed",
                                          .status = ConditionStatus::true_,
                                          .reason = {},
                                          .message = jobs_fail,
                                          .last_transition_time = now,
                                          .observed_generation = {}});
      job = ended;
    }
  }
  void annotate_pod(const Action& a) {
    REQUIRE(a.verb() == Verb::merge_patch);  // no pod of etcd is ever deleted, least of all by force
    for (auto& p : facts.pods) {
      if (p->metadata.name != a.name) continue;
      auto pod = std::make_shared<reconcile::Pod>(*p);
      const auto patch = json::parse(encode_body(a));
      for (const auto& [key, value] : patch["metadata"]["annotations"].items())
        if (value.is_null())
          pod->metadata.annotations.erase(key);
        else
          pod->metadata.annotations.set(key, value.get<std::string>());
      p = pod;
    }
  }
  // Simulates members of etcd: one without data starts only if its pod has the annotation for it.
  void play_etcd() {
    if (!facts.workloads.contains("hz-a-etcd")) return facts.pods.clear();
    const auto members = static_cast<std::size_t>(json::parse(facts.workloads["hz-a-etcd"].spec.raw.view())["replicas"].get<int>());
    for (auto i = facts.pods.size(); i < members; ++i) {
      auto pod = std::make_shared<reconcile::Pod>();
      pod->metadata.name = "hz-a-etcd-" + std::to_string(i);
      pod->metadata.name_space = "prod";
      pod->metadata.uid = pod->metadata.name;
      facts.pods.push_back(pod);
    }
    for (auto& p : facts.pods) {
      const bool has_data = volumes_kept && !facts.volumes.empty();
      if (is_ready(*p) || (!has_data && !p->metadata.annotations.has(api::annotation::initial_cluster))) continue;
      auto pod = std::make_shared<reconcile::Pod>(*p);
      pod->status.conditions = {
          {.type = "Ready", .status = ConditionStatus::true_, .reason = {}, .message = {}, .last_transition_time = {}}};
      p = pod;
    }
  }
  void set_first_member(ConditionStatus ready) {
    auto pod = std::make_shared<reconcile::Pod>(*facts.pods.at(0));
    pod->status.conditions.at(0).status = ready;
    facts.pods[0] = pod;
  }
  void remove(const Action& a) {
    const auto name = a.name.str();
    if (a.kind == &kind_of<reconcile::StatefulSet>) {
      const auto& w = facts.workloads.at(name);
      REQUIRE(w.status.observed_generation == w.metadata.generation);  // its controller knows what becomes of the volumes
      volumes_kept = keeps_volumes(w);
    }
    if (a.kind == &kind_of<reconcile::Secret>) {
      facts.secrets.erase(name.substr(5));
      facts.leaves.erase(name.substr(5));
    } else if (facts.workloads.erase(name) == 0 ||
               (a.kind != &kind_of<reconcile::Deployment> && a.kind != &kind_of<reconcile::StatefulSet>)) {
      std::erase_if(facts.children, [&](const ChildObject& c) { return c.kind == a.kind && c.metadata.name == a.name; });
    }
  }
  static void take_annotations(reconcile::ObjectMeta& meta, const Action& a) {
    const auto notes = json::parse(encode_body(a)).value("/metadata/annotations"_json_pointer, json::object());
    for (const auto& [key, value] : notes.items())
      if (value.is_null())
        meta.annotations.erase(key);
      else
        meta.annotations.set(key, value.get<std::string>());
  }
  void annotate_volume(const Action& a) {
    for (auto& volume : facts.volumes) {
      if (volume->metadata.name != a.name) continue;
      auto changed = std::make_shared<reconcile::PersistentVolumeClaim>(*volume);
      take_annotations(changed->metadata, a);
      volume = changed;
    }
  }
};

struct MetaCluster : MetaObjects {
  explicit MetaCluster(std::int64_t replicas = 3) {
    cluster.metadata.name = "hz-a";
    cluster.metadata.name_space = "prod";
    cluster.metadata.uid = "u1";
    cluster.metadata.resource_version = "1";
    cluster.metadata.finalizers = {api::finalizer::cluster};
    cluster.spec.control_plane.type = api::ControlPlaneType::hosted;
    cluster.spec.control_plane.replicas = replicas;
    cluster.spec.control_plane.rehearse_upgrades = false;  // nothing plays their Jobs, unless `rehearse` is set
    cluster.spec.control_plane.etcd = api::Etcd{.replicas = replicas, .storage = {}};
    cluster.spec.package_version = api::PackageVersionRef{"v1.33.1"};
    api::ClusterNetwork network;
    network.services.cidr_blocks = {"10.112.0.0/16"};
    cluster.spec.cluster_network = network;
    facts.synced = true;
    facts.users.emplace();  // the cluster is in sight and has no Node
    facts.synced = facts.nodes_known = true;
    for (const auto* v : {"v1.33.1", "v1.34.4"}) add_package(v);
  }
  void add_package(const std::string& version) {
    auto p = std::make_shared<api::ClusterPackageVersion>();
    p->metadata.name = version;
    p->spec.kubernetes_version = version;
    p->spec.components.etcd.image = "r/etcd:3.6.4";
    p->spec.components.kube_api_server.image = "r/kube-apiserver:" + version;
    p->spec.components.kube_controller_manager.image = "r/kube-controller-manager:" + version;
    p->spec.components.kube_scheduler.image = "r/kube-scheduler:" + version;
    facts.packages[version] = p;
  }

  PlanRehearsal rehearse;

  ClusterPlan plan() const {
    ClusterSnapshot s;
    s.cluster = std::make_shared<api::Cluster>(cluster);
    s.connection = connection;
    s.machines = machines;
    s.hosted = facts;
    const auto answer = [&](const char* name) {
      return inside.contains(name) ? reconcile::Fact{} : reconcile::Fact{.body = reconcile::fail(reconcile::Code::not_found, name)};
    };
    s.admins_binding = answer("endstate:cluster-admins");
    s.admins_record = answer("endstate-cluster-admins");
    s.now = now;
    s.rehearse = rehearse;
    return plan_in_full(s);
  }

  void write(const Action& a, const ClusterPlan& p) {
    sent->add(a);
    if (a.guarded) REQUIRE(p.plan.permit);
    if (!a.cluster.empty()) return void(inside.insert(a.name.str()));
    if (a.name.view().starts_with("data-")) return annotate_volume(a);
    if (a.kind == &kind_of<reconcile::Job>) return write_job(a);
    if (a.kind == &kind_of<reconcile::Pod>) return annotate_pod(a);
    ++writes;
    const bool workload = a.kind == &kind_of<reconcile::Deployment> || a.kind == &kind_of<reconcile::StatefulSet>;
    const bool starts_again = a.mark.starts_with(restart_mark) && json::parse(encode_body(a))["spec"]["replicas"] > 0;
    if ((a.verb() == Verb::remove && a.mark != unused_settings_mark) ||
        (workload && a.verb() != Verb::create && !a.mark.starts_with(endstate::standstill_mark) && !starts_again))
      REQUIRE(a.guarded);  // as guard::disruptive requires
    if (a.kind == &kind_of<api::Cluster>) {
      if (a.verb() == Verb::json_patch) gone = true;
      const auto text = encode_body(a);
      const auto body = text.empty() ? json() : json::parse(text);
      if (body.is_object() && body["metadata"].contains("annotations"))
        for (const auto& [key, value] : body["metadata"]["annotations"].items()) cluster.metadata.annotations.erase(key);
    } else if (a.verb() == Verb::remove) {
      remove(a);
    } else if (a.secret_request) {
      write_key(a);
    } else if (workload && a.verb() == Verb::merge_patch) {
      auto& w = facts.workloads.at(a.name.str());
      auto spec = json::parse(w.spec.raw.view());
      spec.merge_patch(json::parse(encode_body(a))["spec"]);
      take_annotations(w.metadata, a);
      w.spec.raw = spec.dump();
      ++*w.metadata.generation;
    } else if (a.verb() == Verb::json_patch) {
      replace_template(a);
    } else if (a.verb() == Verb::merge_patch) {
      patch_child(a);
    } else {
      write_child(a);
    }
  }

  // ---- a pass of the operator, which may carry out only the first `limit` actions and then die before it writes the status ----
  ClusterPlan pass(std::size_t limit = 1000) {
    const auto p = plan();
    if (p.plan.permit) operations.push_back(p.plan.permit->operation.str());
    auto actions = p.plan.actions;
    std::stable_sort(actions.begin(), actions.end(), [](const Action& a, const Action& b) { return a.stage < b.stage; });
    std::size_t done = 0;
    bool failed = false;
    std::uint8_t stage = 0;
    facts.refused_writes.clear();
    const bool held = no && p.plan.permit && p.plan.permit->operation != api::operation::control_plane_rollback;
    for (const auto& a : actions) {
      if (failed && a.stage > stage) break;  // like the actor
      if (held && a.guarded) continue;
      if (done++ >= limit) continue;
      stage = a.stage;
      if (refused.contains(a.name.str())) {
        facts.refused_writes.push_back({a.kind->resource, a.name.str(), "refused " + a.name.str()});
        failed = true;
        continue;
      }
      write(a, p);
      if (a.mark.starts_with(child_mark)) remember(facts.applied, a.mark);
    }
    if (p.status) REQUIRE(reconcile::find_violation(*p.status) == "");  // otherwise the API server would refuse the whole status
    if (done <= limit && p.status) cluster.status = *p.status;
    return p;
  }
  // ---- Kubernetes' controllers ----
  void tick(std::chrono::seconds by = 5s) {
    now += by;
    end_jobs();
    play_etcd();
    const bool store = std::all_of(facts.pods.begin(), facts.pods.end(),
                                   [](const auto& p) { return !p->metadata.name.view().starts_with("hz-a-etcd-") || is_ready(*p); });
    for (auto& [name, w] : facts.workloads) {
      const auto spec = json::parse(w.spec.raw.view());
      const std::int64_t n = spec["replicas"];
      const auto package = std::string(w.metadata.annotations.get(api::annotation::package_version));
      const bool good = !broken.contains(package + "/" + name.substr(5)) && (fatal_flag.empty() || !flag_of(w, fatal_flag));
      w.status.observed_generation = w.metadata.generation;
      if (spec.value("paused", false)) continue;
      w.status.replicas = good ? n : n + 1;
      w.status.updated_replicas = good ? n : 1;
      w.status.ready_replicas = w.status.available_replicas = name == "hz-a-etcd" && !store ? 0 : n;
      w.status.conditions.clear();
      if (!good)
        w.status.conditions.push_back({.type = "Progressing",
                                       .status = ConditionStatus::false_,
                                       .reason = "ProgressDeadlineExceeded",
                                       .message = "has timed out progressing",
                                       .observed_generation = {}});
    }
    if (facts.leaves.contains("kubeconfig") && facts.workloads.contains("hz-a-apiserver"))
      connection = {
          .known = true, .reachable = ConditionStatus::true_, .message = {}, .version = cluster.status.control_plane.package_version.str()};
    if (connection.known) connection.server = server();
  }
  // Returns the connection of the operator: it uses the newest kubeconfig.
  std::shared_ptr<const reconcile::ServerInfo> server() const {
    const auto& ca = facts.cas[0];
    if (!ca.issuing) return nullptr;
    reconcile::ServerInfo out{.server = reached, .issuer = ca.issuing->fingerprint};
    if (standby_connection(cluster).secret_name == "hz-a-kubeconfig-inner") {
      const auto& made_for = facts.leaves.at("kubeconfig-inner").made_for;
      out.server = made_for.substr(0, made_for.find(' '));
      out.tls_server_name = made_for.substr(made_for.rfind(' ') + 1);
    }
    for (const auto& c : ca.trusted) {
      out.cas.push_back(c.fingerprint);
      out.ca += "-----BEGIN CERTIFICATE-----\n" + c.fingerprint + "\n-----END CERTIFICATE-----\n";
    }
    return std::make_shared<const reconcile::ServerInfo>(out);
  }
  // Adds a machine in service whose host reports the hash of its connection data, and the CA of its certificates.
  void host_reports(const std::string& hash, const std::string& issuer) {
    auto assignment = std::make_shared<api::HostAssignment>();
    assignment->spec.node_name = "n1";
    assignment->status.cluster_info = api::ClusterInfoReport{.hash = hash, .issuers = {issuer}};
    auto node = std::make_shared<reconcile::Node>();
    node->metadata.name = "n1";
    facts.users = ClusterUsers{.hosts = {{std::make_shared<api::Machine>(), assignment, now}}, .nodes = {node}};
  }
  std::string info_hash() const { return endstate::cluster_info(cluster, connection)->hash.str(); }
  void settle(int rounds = 60) {
    for (int i = 0; i < rounds && !gone; ++i) {
      pass();
      tick();
    }
  }
  bool is(std::string_view type, ConditionStatus status) const {
    const auto* c = reconcile::find_condition(cluster.status.conditions, type);
    return c && c->status == status;
  }
  std::string why(std::string_view type) const {
    const auto* c = reconcile::find_condition(cluster.status.conditions, type);
    return c ? c->reason.str() : std::string();
  }
  bool idle() const { return plan().plan.actions.empty(); }
};

inline MetaCluster running(std::int64_t replicas = 3) {
  static std::map<std::int64_t, MetaCluster> made;  // most cases begin with it, and it takes longer than they do
  auto [at, is_new] = made.try_emplace(replicas, replicas);
  if (is_new) at->second.settle();
  MetaCluster m = at->second;
  REQUIRE(m.is("Ready", ConditionStatus::true_));
  m.sent = std::make_shared<reconcile::SimTrace>(0);
  m.operations.clear();
  m.writes = 0;
  return m;
}

inline void add_volumes(MetaCluster& m, const std::string& size = "10Gi") {
  for (std::int64_t i = 0; i < site_of(m.cluster).members; ++i) {
    auto volume = std::make_shared<reconcile::PersistentVolumeClaim>();
    volume->metadata.name = "data-hz-a-etcd-" + std::to_string(i);
    volume->spec.raw = json{{"resources", {{"requests", {{"storage", size}}}}}}.dump();
    m.facts.volumes.push_back(volume);
  }
  m.settle(2);
}

// One whose spec doesn't mention encryption, and that has none.
inline MetaCluster running_unencrypted() {
  MetaCluster m(1);
  m.cluster.spec.control_plane.encryption = api::Encryption{.enabled = false, .resources = {}};
  m.settle(20);
  m.cluster.spec.control_plane.encryption.reset();
  m.operations.clear();
  m.writes = 0;
  return m;
}

}  // namespace endstate::cluster::meta_testing
