#include <catch2/catch.hpp>

#include "apis/v1alpha1/reasons/api_server.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/hosted/server/plan_encryption.hpp"
#include "controllers/cluster/hosted/testing.hpp"
#include "controllers/cluster/hosted/testing_meta.hpp"

using namespace endstate::cluster;
using namespace endstate::cluster::meta_testing;
using api::EncryptionStage;

namespace {

// A hosted cluster with objects. Each is stored with the key that its API server wrote with.
struct Vault {
  MetaCluster m;
  std::map<std::string, std::string> stored{};  // by "resource/namespace/name"; "": plain text
  std::map<std::string, EncryptionState> configs{};
  std::string unwritable{};

  explicit Vault(MetaCluster from) : m(std::move(from)) {
    for (int i = 0; i < 100; ++i) stored["secrets/a/s" + std::to_string(i)];
    for (const auto* name : {"secrets/a-b/x", "secrets/z/x", "configmaps/a/c"}) stored[name];
  }
  EncryptionState serving() const {
    const auto servers = m.facts.workloads.find("hz-a-apiserver");
    const auto file = servers == m.facts.workloads.end() ? "" : mounted_files(site_of(m.cluster), servers->second.spec).encryption_file;
    return file.empty() ? EncryptionState{} : configs.at(file);
  }
  void write(const std::string& object) {
    const auto config = serving();
    const bool encrypts = std::ranges::any_of(config.resources, [&](const auto& r) { return object.starts_with(r.view()); });
    stored[object] = encrypts ? config.writer.str() : "";
  }
  void answer(const reconcile::Query& q) {
    std::vector<std::string> names{"a", "a-b", "empty", "z"};
    const auto prefix = std::string(q.resource->plural) + "/" + q.name_space + "/";
    if (q.resource->plural != "namespaces") names.clear();
    for (const auto& [object, key] : stored)
      if (object.starts_with(prefix)) names.push_back(object.substr(prefix.size()));
    m.facts.rewrite.lists.emplace(q.id, names);
  }
  void wipe_etcd() {
    for (const std::string name : {"hz-a-etcd-compact-0", "hz-a-etcd-defragment-0"}) {
      std::erase_if(m.facts.jobs, [&](const auto& j) { return j->metadata.name == name; });
      auto job = std::make_shared<reconcile::Job>();
      job->metadata.name = name;
      job->metadata.creation_timestamp = m.now += 1s;
      m.facts.jobs.push_back(job);
    }
  }
  // `limit`: the operator dies after that many actions, and forgets what it has done.
  void step(std::size_t limit = 1000) {
    const auto p = m.pass(limit);
    m.facts.rewrite.lists.clear();
    m.facts.rewrite.failure.clear();
    if (const auto& state = m.facts.encryption) configs[config_file(*state)] = *state;
    for (const auto& q : p.plan.queries)
      if (q.id.starts_with(endstate::rewrite_mark)) answer(q);
    for (const auto& a : p.plan.actions) {
      if (!a.mark.starts_with(endstate::rewrite_mark) || limit < p.plan.actions.size()) continue;
      const auto object = std::string(a.kind->resource->plural) + "/" + a.name_space.str() + "/" + a.name.str();
      if (object == unwritable) {
        m.facts.rewrite.failure = "patch " + object + ": denied";
        continue;
      }
      write(object);
      m.facts.rewrite.done.insert(a.mark);
    }
    if (limit < p.plan.actions.size()) m.facts.rewrite = {};
    if (stage() == EncryptionStage::compact && m.now > m.facts.encryption->since + 20s && m.now < m.facts.encryption->since + 30s)
      wipe_etcd();
    m.tick();
    const auto keys = serving().keys;
    const auto is_unreadable = [&](const auto& object) {
      return !object.second.empty() && std::ranges::none_of(keys, [&](const auto& key) { return key.name == object.second; });
    };
    REQUIRE(std::ranges::none_of(stored, is_unreadable));
  }
  void settle(int rounds = 45) {
    for (int i = 0; i < rounds; ++i) step();
  }
  EncryptionStage stage() const { return m.facts.encryption ? m.facts.encryption->stage : EncryptionStage::none; }
  std::set<std::string> keys_of(std::string_view resource) const {
    std::set<std::string> out;
    for (const auto& [object, key] : stored)
      if (object.starts_with(resource)) out.insert(key);
    return out;
  }
  std::set<std::string> newest() const { return {m.facts.encryption.value().keys.front().name.str()}; }
  void rotate() { m.cluster.metadata.annotations.set(api::annotation::rotate_ca, "encryption"); }
};

const std::set<std::string> plain_text{""};

Vault encrypted() {
  Vault v(running_unencrypted());
  v.m.cluster.spec.control_plane.encryption.emplace();
  v.settle();
  v.m.operations.clear();
  return v;
}

}  // namespace

TEST_CASE("a new cluster encrypts from its first API server on", "[hosted][encryption]") {
  Vault v{MetaCluster(1)};
  v.m.cluster.spec.control_plane.encryption.emplace();
  v.settle(25);
  REQUIRE(v.m.is("Ready", ConditionStatus::true_));
  CHECK(v.m.is("Encrypted", ConditionStatus::true_));
  CHECK(v.m.operations.empty());
  CHECK(v.configs.size() == 1);
  v.write("secrets/a/new");
  CHECK(v.keys_of("secrets/a/new") == v.newest());
}

TEST_CASE("encryption is turned on, widened and turned off in stages, and a field that is left out changes nothing",
          "[hosted][encryption]") {
  Vault v(running_unencrypted());
  CHECK(v.m.why("Encrypted").empty());
  auto& spec = v.m.cluster.spec.control_plane.encryption;
  spec.emplace();
  std::vector<EncryptionStage> stages;
  for (int i = 0; i < 45; ++i) {
    v.step();
    if (stages.empty() || stages.back() != v.stage()) stages.push_back(v.stage());
    if (v.stage() <= EncryptionStage::compact && v.stage() != EncryptionStage::none) REQUIRE(v.m.is("Encrypted", ConditionStatus::false_));
  }
  CHECK(stages == std::vector{EncryptionStage::trust, EncryptionStage::switch_, EncryptionStage::rewrite, EncryptionStage::compact,
                              EncryptionStage::retire, EncryptionStage::none});
  CHECK(v.m.operations.front() == api::operation::control_plane_update);
  CHECK(v.m.is("Encrypted", ConditionStatus::true_));
  CHECK(v.keys_of("secrets") == v.newest());
  CHECK(v.keys_of("configmaps") == plain_text);
  spec.reset();
  CHECK(v.m.idle());
  spec = api::Encryption{.resources = {"secrets", "configmaps"}};
  v.settle();
  CHECK(v.keys_of("") == v.newest());
  spec->enabled = false;
  v.settle();
  CHECK(v.keys_of("") == plain_text);
  CHECK(v.m.why("Encrypted").empty());
}

TEST_CASE("a request replaces the key once, although its annotation can't be removed at first", "[hosted][encryption]") {
  auto v = encrypted();
  v.rotate();
  v.m.refused = {v.m.cluster.metadata.name.str()};
  v.step();
  v.m.refused.clear();
  REQUIRE(v.stage() == EncryptionStage::trust);
  REQUIRE(v.m.cluster.metadata.annotations.has(api::annotation::rotate_ca));
  const auto p = v.m.pass();
  CHECK_FALSE(v.m.cluster.metadata.annotations.has(api::annotation::rotate_ca));
  CHECK(std::ranges::count(p.plan.events, "RemoveRequest", &reconcile::EventNote::action) == 1);
}

TEST_CASE("a new key reaches every object, although the operator dies and the status is lost", "[hosted][encryption]") {
  auto v = encrypted();
  Random random(GENERATE(1U, 2U, 3U));
  for (int rotation = 0; rotation < 2; ++rotation) {
    const auto before = v.newest();
    v.rotate();
    for (int i = 0; i < 25; ++i) {
      v.step(random(2) == 0 ? 1000 : random(2));
      if (random(20) == 0) v.m.cluster.status = {};
    }
    v.settle();
    CHECK(v.newest() != before);
    CHECK(v.keys_of("secrets") == v.newest());
    CHECK(v.stage() == EncryptionStage::none);
  }
  CHECK(std::set(v.m.operations.begin(), v.m.operations.end()) == std::set<std::string>{"CertificateRotation"});
}

TEST_CASE("the rewrite waits for an API server that shuts down, and for an object that can't be written", "[hosted][encryption]") {
  auto v = encrypted();
  auto leaving = std::make_shared<reconcile::Pod>(*v.m.facts.pods.at(0));
  leaving->metadata.name = "hz-a-apiserver-old";
  leaving->metadata.labels.set(api::label::component, "apiserver");
  leaving->metadata.deletion_timestamp = v.m.now + 60s;
  v.rotate();
  v.unwritable = "secrets/a/s7";
  v.step();
  v.m.facts.pods.push_back(leaving);
  v.settle(15);
  CHECK(v.stage() == EncryptionStage::trust);
  v.settle();
  CHECK(v.stage() == EncryptionStage::rewrite);
  CHECK(v.m.why("Stalled") == api::reason::rewrite_failed);
  CHECK(v.m.is("Ready", ConditionStatus::true_));
  v.stored.erase(v.unwritable);
  v.settle(20);
  CHECK(v.stage() == EncryptionStage::none);
  CHECK(v.keys_of("secrets") == v.newest());
}

TEST_CASE("a lost or older Secret of the keys reaches no API server, and none is made in its place", "[hosted][encryption]") {
  auto v = encrypted();
  const auto older = v.m.facts.encryption;
  v.rotate();
  v.settle();
  const auto before = v.m.facts.workloads.at("hz-a-apiserver").spec.raw;
  const bool is_gone = GENERATE(true, false);
  v.m.facts.encryption = is_gone ? std::nullopt : older;
  if (is_gone) v.m.facts.secrets.erase("encryption");
  if (is_gone && GENERATE(true, false)) v.m.cluster.status = {};
  v.settle(5);
  CHECK(v.m.why("Stalled") == (is_gone ? api::reason::key_lost : api::reason::key_replaced));
  CHECK(v.m.facts.secrets.contains("encryption") == !is_gone);
  CHECK(v.m.facts.workloads.at("hz-a-apiserver").spec.raw == before);
}

TEST_CASE("an old key stays while a snapshot may need it, and the one before the newest always does", "[hosted][encryption]") {
  const WallTime t{1000h};
  const EncryptionState state{.keys = {{"d", t + 3h}, {"c", t + 2h}, {"b", t + 1h, t + 2h}, {"a", t, t + 1h}},
                              .stage = EncryptionStage::rewrite};
  const auto kept = [&](std::vector<WallTime> snapshots) {
    const auto step =
        next_encryption({.state = state, .settled = true, .rewritten = true, .snapshots = std::move(snapshots), .now = t + 4h});
    std::string names;
    for (const auto& key : step.value().next.keys) names += key.name.str();
    return names;
  };
  CHECK(kept({}) == "dc");
  CHECK(kept({t + 30min, t + 4h}) == "dca");
  CHECK(kept({t + 90min}) == "dcb");
}

TEST_CASE("a new key isn't used before a backup has it, and old keys stay for the backups that need them", "[hosted][encryption]") {
  auto v = encrypted();
  const auto first = v.newest();
  const bool has_backups = GENERATE(true, false);
  if (has_backups) v.m.facts.backups.oldest = v.m.now;
  v.m.cluster.spec.control_plane.etcd->snapshots = api::EtcdSnapshots{.enabled = false};
  v.m.cluster.status.control_plane.etcd.reset();
  v.rotate();
  v.step();
  REQUIRE(v.stage() == EncryptionStage::trust);
  v.m.facts.backups.lacking = "default";
  v.settle(20);
  CHECK(v.stage() == EncryptionStage::trust);
  CHECK(v.keys_of("secrets") == first);
  v.m.facts.backups.lacking.clear();
  v.settle();
  v.rotate();
  v.settle();
  CHECK(v.m.facts.encryption->keys.size() == (has_backups ? 3 : 2));
}
