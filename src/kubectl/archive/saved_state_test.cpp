#include "src/kubectl/archive/saved_state.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/identity.hpp"
#include "controllers/pki/encryption.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/jobs/steps.hpp"
#include "src/kubectl/objects/member_keys.hpp"
#include "src/kubectl/restore/expectation.hpp"

using namespace endstate;
using namespace endstate::kubectl;
namespace api = endstate::v1alpha1;

namespace {

Json saved(const std::string& kind, const std::string& name, const std::string& rest = "{}") {
  Json out{{"apiVersion", kind == "Secret" || kind == "Namespace" || kind == "ControllerRevision" ? "v1" : "endstate.dev/v1alpha1"},
           {"kind", kind},
           {"metadata", {{"name", name}, {"uid", "uid-" + name}, {"generation", 7}, {"resourceVersion", "9"}}}};
  if (kind != "Namespace" && kind != "BackupTarget") out["metadata"]["namespace"] = "ns";
  out.merge_patch(Json::parse(rest));
  return out;
}
OpenedArchive archive_of(const std::vector<Json>& objects) {
  OpenedArchive out{.manifest = {{"objects", objects.size()}, {"identity", "uid-c"}, {"meta", {{"uid", "old-meta"}}}}};
  for (const auto& object : objects) out.objects.push_back(object.dump());
  return out;
}
const char* const hosted = R"({"spec":{"controlPlane":{"type":"Hosted"}},"status":{"controlPlane":{"certificates":[{}],"etcd":{}}}})";

}  // namespace

TEST_CASE("the state has what specs name, but not what the Jobs of probes do", "[kubectl][backup]") {
  const auto names = [](const Json& object) {
    std::vector<std::string> out;
    for (const auto& one : references_of(object)) out.push_back(one.str());
    return join_with(out, ", ");
  };
  CHECK(names(saved("Host", "h", R"({"spec":{"bmc":{"secretRef":{"name":"a"},"caRef":{"name":"b"}},"installerRef":{"name":"c"}}})")) ==
        "ConfigMap ns/b, CronJob ns/c, Namespace ns, Secret ns/a");
  CHECK(names(saved("BackupTarget", "t", R"({"spec":{"drillKeyRef":{"name":"d"}}})")) == "Secret endstate-system/d");
  CHECK(names(saved("MachineSet", "s", R"({"spec":{"probes":[{"secretRef":{"name":"a"}}]}})")) == "Namespace ns");
  CHECK(names(saved("Cluster", "c", hosted)) == "Namespace ns, Secret ns/c-ca, Secret ns/c-etcd, Secret ns/c-proxy, Secret ns/c-sa");
  const auto with_settings = [&](const char* id) {
    auto cluster = saved("Cluster", "c", hosted);
    cluster["status"]["controlPlane"]["settings"]["current"] = id;
    return names(cluster);
  };
  CHECK(with_settings("components-x") == names(saved("Cluster", "c", hosted)));
  CHECK_THAT(with_settings(GENERATE("audit-y", "audit-y-components-x")), Catch::EndsWith("Secret ns/c-settings-audit-y"));
}

TEST_CASE("a state isn't whole without a cluster's keys, but is without what a user had left out", "[kubectl][backup]") {
  std::vector objects{saved("Namespace", "ns"), saved("Cluster", "c", hosted),
                      saved("Host", "h", R"({"spec":{"bmc":{"secretRef":{"name":"a"}}}})")};
  for (const char* name : {"c-ca", "c-etcd", "c-proxy"}) objects.push_back(saved("Secret", name));
  const auto check = [&](const std::vector<std::string>& missing) {
    auto archive = archive_of(objects);
    archive.manifest["missing"] = missing;
    return check_state(archive.objects, archive.manifest);
  };
  CHECK(check({}) == "it lacks the Secret ns/a");
  CHECK(check({"Secret ns/a", "Secret ns/c-sa"}) == "it lacks the Secret ns/c-sa");
  objects.push_back(saved("Secret", "c-sa"));
  CHECK(check({"Secret ns/a"}).empty());
}

TEST_CASE("the members and spares of a meta cluster that bootstrap has made aren't restored", "[kubectl][backup]") {
  const auto own = [](const std::string& kind, const std::string& name, const char* spec) {
    auto out = saved(kind, name, spec);
    out.merge_patch({{"metadata", {{"namespace", "endstate-system"}, {"labels", {{"endstate.dev/reserved", "meta-control-plane"}}}}}});
    return out;
  };
  const std::vector made{own("Cluster", "meta", R"({"spec":{"controlPlane":{"type":"Machines"}}})"),
                         own("Machine", "m", R"({"spec":{"clusterName":"meta"}})"),
                         own("Host", "member", R"({"spec":{"consumerRef":{"uid":"uid-m"}}})"), own("Host", "spare", "{}")};
  CHECK(std::ranges::all_of(made, is_of_bootstrap));
  auto all = made;
  all.insert(all.end(), {saved("Cluster", "meta", hosted), saved("Host", "free")});
  const SavedState state(archive_of(all));
  CHECK(state.all("Machine").empty());
  for (const char* kind : {"Cluster", "Host"}) {
    REQUIRE(state.all(kind).size() == 1);
    CHECK_FALSE(is_of_bootstrap(state.all(kind).front()));
  }
}

TEST_CASE("a new meta cluster gets the old one's settings, and keys of its own", "[kubectl][backup]") {
  auto meta = saved("Cluster", "meta", R"({"spec":{"controlPlane":{"type":"Machines","audit":{},"encryption":{}}},
    "status":{"controlPlane":{"encryption":{"key":"k"}}}})");
  auto keys = saved("Secret", "meta-encryption", R"({"metadata":{"labels":{"endstate.dev/cluster-name":"meta"}}})");
  meta["metadata"]["namespace"] = keys["metadata"]["namespace"] = "endstate-system";
  CHECK(key_secrets(meta) == std::vector{reference_to(keys)});
  auto archive = archive_of({meta, keys, saved("Secret", "c-encryption")});
  const SavedState state(archive);
  CHECK(state.own_settings().dump() == R"({"audit":{},"encryption":{}})");
  CHECK(state.all("Secret").size() == 1);
  archive.manifest.erase("meta");  // its own backup, for `restore keys`
  CHECK(SavedState(archive).all("Secret").size() == 2);
  CHECK(SavedState(archive).all("Cluster").size() == 1);
}

TEST_CASE("a backup of members is opened with kubeadm's keys and the Cluster's", "[kubectl][backup]") {
  const auto config = [](const std::string& key) {
    return R"({"kind":"EncryptionConfiguration","resources":[{"resources":["secrets"],"providers":[{"aescbc":{"keys":[{"name":")" + key +
           R"("}]}}]}]})";
  };
  auto shared = saved("Secret", "c-keys-1"), own = saved("Secret", "c-encryption");
  shared["data"]["keys"] = reconcile::to_base64("600 /etc/e.yaml " + reconcile::to_base64(config("theirs")));
  own["metadata"]["annotations"]["endstate.dev/encryption"] = R"({"keys":[{"name":"ours"}]})";
  own["data"][cluster::config_file({.keys = {{.name = "ours"}}})] = reconcile::to_base64(config("ours"));
  CHECK(encryption_config_among({shared}) == config("theirs"));
  CHECK(encryption_config_among({own}) == config("ours"));
  CHECK_THAT(encryption_config_among({own, shared}), Catch::Contains("theirs") && Catch::Contains("ours"));
}

TEST_CASE("a cluster takes only its own backups, and only with their keys", "[kubectl][backup]") {
  const auto ca = [](const std::string& text) { return saved("Secret", "c-ca", R"({"data":{"tls.crt":")" + text + "\"}}"); };
  const auto keys = [](const char* name) {
    auto out = saved("Secret", "c-encryption");
    out["metadata"]["annotations"]["endstate.dev/encryption"] = std::string(R"({"keys":[{"name":")") + name + "\"}]}";
    return out;
  };
  const auto archive = archive_of({ca("YQ=="), keys("k1")});
  const auto again = saved("Cluster", "c", R"({"metadata":{"uid":"other"}})");
  CHECK(why_foreign(archive, saved("Cluster", "c"), {ca("Yg=="), keys("k1")}).empty());
  CHECK(why_foreign(archive, again, {ca("YQ=="), keys("k1")}).empty());
  CHECK_THAT(why_foreign(archive, again, {ca("Yg=="), keys("k1")}), Catch::Contains("another cluster's backup"));
  CHECK_THAT(why_foreign(archive, again, {ca("YQ=="), keys("k2")}), Catch::Contains("encrypted with k1"));
}

TEST_CASE("a restored object keeps its identity, and gets its new owners", "[kubectl][backup]") {
  const SavedState state(archive_of({}));
  auto machine = saved("Machine", "m", R"({"metadata":{"ownerReferences":[{"uid":"uid-s"},{"uid":"gone"}]},
    "status":{"observedGeneration":7,"conditions":[{"observedGeneration":6}]}})");
  const auto made = state.restored(machine, {{"uid-s", "new-s"}});
  CHECK(identity_in(made) == "uid-m");
  CHECK(dig(made, "metadata.ownerReferences") == Json::parse(R"([{"uid":"new-s"}])"));
  CHECK(made["status"] == Json::parse(R"({"observedGeneration":1,"conditions":[{"observedGeneration":0}]})"));
  CHECK_FALSE(made["metadata"].contains("resourceVersion"));
  machine["metadata"] = made["metadata"];
  machine["metadata"]["uid"] = "second";
  CHECK(identity_in(state.restored(machine, {})) == "uid-m");
  const auto revision = saved("ControllerRevision", "r", R"({"metadata":{"labels":{"endstate.dev/set-uid":"uid-s"}},"data":"a<b&c"})");
  CHECK_THAT(as_go_writes(state.restored(revision, {{"uid-s", "new-s"}})),
             Catch::Contains("new-s") && Catch::Contains("a\\u003cb\\u0026c"));
}

TEST_CASE("what could undo newer work is restored paused, and free hosts can't be claimed", "[kubectl][backup]") {
  const SavedState state(archive_of({}));
  const auto pause = [&](const Json& object) { return annotation_in(state.restored(object, {}), api::annotation::paused); };
  CHECK(pause(saved("MachineSet", "s")) == paused_for_hosts);
  CHECK(pause(saved("MachineSet", "s", R"({"metadata":{"annotations":{"endstate.dev/paused":"by me"}}})")) == "by me");
  CHECK(pause(saved("Machine", "m", R"({"status":{"operation":{}}})")) == paused_for_person);
  CHECK(pause(saved("ReleaseChannel", "c", R"({"status":{"conditions":[{"type":"Reconciling","status":"True"}]}})")) == paused_for_person);
  auto host = saved("Host", "h", R"({"status":{"phase":"Ready","conditions":[{"type":"Enrolled","status":"True"}]}})");
  CHECK(dig_text(state.restored(host, {}), "status.phase") == "Registered");
  host["spec"]["consumerRef"]["uid"] = "uid-m";
  CHECK(dig_text(dig_condition(state.restored(host, {}), "Enrolled"), "status") == "True");
}

TEST_CASE("a restore installs no server again", "[kubectl][backup]") {
  auto host = saved("Host", "h");
  host["status"]["conditions"] = {{{"type", "Installing"}, {"status", GENERATE("True", "Unknown")}}, {{"type", "Other"}}};
  CHECK(dig(SavedState(archive_of({})).restored(host, {}), "status.conditions") == Json::parse(R"([{"type":"Other"}])"));
}

TEST_CASE("the old meta cluster's own Cluster is left out, with all that is its", "[kubectl][backup]") {
  const SavedState state(archive_of({saved("Cluster", "meta", R"({"spec":{"controlPlane":{"type":"External"}}})"),
                                     saved("Cluster", "c", hosted), saved("MachineSet", "s", R"({"spec":{"clusterName":"meta"}})"),
                                     saved("ControllerRevision", "r", R"({"metadata":{"labels":{"endstate.dev/set-uid":"uid-s"}}})"),
                                     saved("Machine", "m", R"({"spec":{"clusterName":"meta"}})"),
                                     saved("Host", "h", R"({"spec":{"consumerRef":{"uid":"uid-m"}}})"), saved("Host", "free")}));
  CHECK(state.left_out() == std::vector<std::string>{"Cluster ns/meta"});
  for (const char* kind : {"Cluster", "Host"}) CHECK(state.all(kind).size() == 1);
  for (const char* kind : {"MachineSet", "ControllerRevision", "Machine"}) CHECK(state.all(kind).empty());
}

TEST_CASE("a set resumes only if each host is where the backup has left it", "[kubectl][backup]") {
  api::Machine machine{.metadata = {.uid = "m"}};
  machine.status.host_ref = {"h", "uid-h"};
  machine.status.revision = "a";
  api::HostAssignment there{.spec = {.state = api::AssignmentState::active, .machine_uid = "m"}, .status = {.observed_revision = "a"}};
  CHECK(how_host_differs(machine, &there, true).empty());
  CHECK(how_host_differs(machine, &there, false) == "its agent hasn't reported");
  CHECK(how_host_differs(machine, nullptr, true) == "its host has no HostAssignment");
  there.status.observed_revision = "b";
  CHECK(how_host_differs(machine, &there, true) == "its host has the revision b, and the backup a");
  there.status.kept = {.sequence = 9, .machine_uid = "other"};
  CHECK(how_host_differs(machine, &there, true) == "its host was given back since");
}
