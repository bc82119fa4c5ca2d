// Tests each request of a plan: the generated Secret, read back as facts, is what was requested, for every step in the life of a CA.
#include "controllers/pki/keys/generate.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "controllers/cluster/hosted/children/secret_requests.hpp"
#include "controllers/pki/keys/pki.hpp"

using namespace endstate::cluster;
using namespace std::chrono_literals;
using nlohmann::json;
namespace api = endstate::v1alpha1;

namespace {

const WallTime now = std::chrono::sys_days(std::chrono::year(2026) / 3 / 1);

Site site() {
  Site s;
  s.name = "hz-a";
  s.name_space = "prod";
  s.uid = "u1";
  s.members = 1;
  s.service_address = "10.96.7.1";
  s.member_addresses = {"10.96.8.1"};
  return s;
}

// A Secret that keeps what is written, as an API server does.
struct Stored {
  json object;
  reconcile::Secret found;
  void write(const std::string& body) {
    const auto b = json::parse(body);
    if (object.is_null())
      object = b;
    else
      object.merge_patch(b);
    found.metadata.uid = "s1";
    found.metadata.resource_version = "7";
  }
  std::string get(const std::string& key) const {
    return object["data"].contains(key) ? from_base64(object["data"][key].get<std::string>()).value() : "";
  }
};

// With a braced list of Secrets, an unqualified call of generate() would be a call of std::generate.
reconcile::Result<std::string> ask(const reconcile::Value& request, const std::vector<std::string>& secrets) {
  return generate(request, secrets, now);
}
std::string made(const reconcile::Action& action, const std::vector<std::string>& secrets = {}) {
  REQUIRE(action.secret_request);
  REQUIRE(action.secret_request->secrets.size() == secrets.size());
  auto body = ask(action.secret_request->what, secrets);
  INFO((body ? std::string() : body.error().message));
  REQUIRE(body);
  return *body;
}
reconcile::Action step(KeyStep what, CaName ca, const Stored* stored = nullptr, const std::string& leaf = {},
                       KeyType type = KeyType::ecdsa) {
  return key_action(site(), {.step = what, .ca = ca, .leaf = leaf, .exists = stored != nullptr, .why = "test"}, wanted_leaves(site(), "f1"),
                    type, stored ? &stored->found : nullptr);
}

}  // namespace

TEST_CASE("a CA's Secret has Cluster API's keys and labels, and no owner with which it could be deleted", "[pki][generate]") {
  Stored ca;
  const auto action = step(KeyStep::make_ca, CaName::cluster);
  CHECK(action.verb() == reconcile::Verb::create);
  CHECK(action.name == "hz-a-ca");
  ca.write(made(action));
  CHECK(ca.object["metadata"]["labels"]["cluster.x-k8s.io/cluster-name"] == "hz-a");
  CHECK_FALSE(ca.object["metadata"].contains("ownerReferences"));
  CHECK(fits({ca.get("tls.crt"), ca.get("tls.key")}));
  CHECK(ca.get("ca.crt") == ca.get("tls.crt"));
  CHECK(action.secret_request->what.json().find("PRIVATE") == std::string::npos);  // a request contains no key
}

TEST_CASE("every leaf can be generated, is as requested, and is trusted for its usage", "[pki][generate]") {
  const auto type = GENERATE(KeyType::ecdsa, KeyType::rsa);
  std::map<CaName, Stored> cas;
  for (const auto ca : all_cas) cas[ca].write(made(step(KeyStep::make_ca, ca, nullptr, {}, type)));
  for (const auto& wanted : wanted_leaves(site(), "f1")) {
    const auto& spec = wanted.spec;
    INFO(spec.name);
    Stored leaf;
    const auto action = step(KeyStep::make_leaf, spec.ca, nullptr, spec.name, type);
    CHECK(action.secret_request->secrets.at(0).name == "hz-a-" + std::string(secret_suffix(spec.ca)));
    leaf.write(made(action, {cas[spec.ca].object.dump()}));
    CHECK(leaf.object["metadata"]["ownerReferences"][0]["uid"] == "u1");
    CHECK(fits({leaf.get("tls.crt"), leaf.get("tls.key")}));
    const auto facts = read_certificates(leaf.get("tls.crt"))->at(0);
    CHECK((facts.common_name == spec.common_name && facts.organization == spec.organization));
    CHECK((facts.dns_names == spec.dns_names && facts.addresses == spec.addresses));
    CHECK((facts.server == spec.server && facts.client == spec.client && facts.key_type == type));
    CHECK(verify(leaf.get("tls.crt"), cas[spec.ca].get("ca.crt"), spec.server ? ExtendedKeyUsage::server : ExtendedKeyUsage::client, now));
    CHECK_FALSE(verify(leaf.get("tls.crt"), cas[spec.ca == CaName::etcd ? CaName::cluster : CaName::etcd].get("ca.crt"),
                       spec.server ? ExtendedKeyUsage::server : ExtendedKeyUsage::client, now));
    if (!wanted.made_for.empty()) CHECK(leaf.object["metadata"]["annotations"][std::string(api::annotation::made_for)] == wanted.made_for);
  }
}

TEST_CASE("a kubeconfig for users contains the keys, one for pods refers to files", "[pki][generate]") {
  Stored ca, admin, scheduler;
  ca.write(made(step(KeyStep::make_ca, CaName::cluster)));
  admin.write(made(step(KeyStep::make_leaf, CaName::cluster, nullptr, "kubeconfig"), {ca.object.dump()}));
  const auto outside = json::parse(admin.get("value"));
  CHECK(outside["clusters"][0]["cluster"]["server"] == "https://10.96.7.1:6443");
  CHECK(from_base64(outside["clusters"][0]["cluster"]["certificate-authority-data"].get<std::string>()).value() == ca.get("ca.crt"));
  CHECK(from_base64(outside["users"][0]["user"]["client-key-data"].get<std::string>()).value() == admin.get("tls.key"));
  CHECK(outside["current-context"] == outside["contexts"][0]["name"]);
  scheduler.write(made(step(KeyStep::make_leaf, CaName::cluster, nullptr, "scheduler"), {ca.object.dump()}));
  const auto inside = json::parse(scheduler.get("kubeconfig"));
  CHECK(inside["users"][0]["user"]["client-key"] == "client.key");
  CHECK(scheduler.get("kubeconfig").find("PRIVATE") == std::string::npos);
}

TEST_CASE("a CA through trust, switch and retire: its leaves are trusted as long as it is in the bundle", "[pki][generate]") {
  Stored ca, leaf;
  ca.write(made(step(KeyStep::make_ca, CaName::cluster)));
  leaf.write(made(step(KeyStep::make_leaf, CaName::cluster, nullptr, "scheduler"), {ca.object.dump()}));
  const auto old_leaf = leaf.get("tls.crt"), old_key = ca.get("tls.key");
  const auto trusted = [&](const std::string& certificate) {
    return verify(certificate, ca.get("ca.crt"), ExtendedKeyUsage::client, now).has_value();
  };

  const auto trust = step(KeyStep::trust, CaName::cluster, &ca);
  CHECK((trust.verb() == reconcile::Verb::merge_patch && trust.uid == "s1" && trust.resource_version == "7"));
  ca.write(made(trust, {ca.object.dump()}));
  CHECK(read_certificates(ca.get("ca.crt"))->size() == 2);
  CHECK(fits({ca.get("next.crt"), ca.get("next.key")}));
  CHECK(trusted(old_leaf));
  CHECK_FALSE(ask(trust.secret_request->what, {ca.object.dump()}));  // there is already a next CA

  ca.write(made(step(KeyStep::switch_, CaName::cluster, &ca), {ca.object.dump()}));
  CHECK(fits({ca.get("tls.crt"), ca.get("tls.key")}));
  CHECK(ca.get("tls.key") != old_key);
  CHECK(ca.get("next.crt").empty());
  CHECK_FALSE(ca.object["data"].contains("next.key"));
  CHECK(trusted(old_leaf));
  leaf.write(made(step(KeyStep::make_leaf, CaName::cluster, &leaf, "scheduler"), {ca.object.dump()}));
  CHECK(trusted(leaf.get("tls.crt")));
  CHECK_FALSE(ask(step(KeyStep::switch_, CaName::cluster, &ca).secret_request->what, {ca.object.dump()}));  // there is no next CA

  ca.write(made(step(KeyStep::retire, CaName::cluster, &ca), {ca.object.dump()}));
  CHECK(read_certificates(ca.get("ca.crt"))->size() == 1);
  CHECK(trusted(leaf.get("tls.crt")));
  CHECK_FALSE(trusted(old_leaf));
}

TEST_CASE("signing keys through trust, switch and retire", "[pki][generate]") {
  const auto of_keys = [](KeyStep what, const Stored* stored) {
    return key_action(site(), {.step = what, .exists = true, .why = "test", .signing_keys = true}, {}, KeyType::ecdsa, &stored->found);
  };
  Stored keys;
  keys.write(made(step(KeyStep::make_signing_keys, {})));
  const auto old = keys.get("tls.crt");
  const auto trust = of_keys(KeyStep::trust, &keys);
  CHECK(trust.name == "hz-a-sa");
  keys.write(made(trust, {keys.object.dump()}));
  CHECK(keys.get("tls.crt") == old);
  CHECK(keys.get("ca.crt") == old + keys.get("next.crt"));
  CHECK(fits({keys.get("next.crt"), keys.get("next.key")}));
  CHECK_FALSE(ask(trust.secret_request->what, {keys.object.dump()}));  // there are already next keys
  const auto next = keys.get("next.crt");
  keys.write(made(of_keys(KeyStep::switch_, &keys), {keys.object.dump()}));
  CHECK(keys.get("tls.crt") == next);
  CHECK(fits({keys.get("tls.crt"), keys.get("tls.key")}));
  const auto both = read_public_keys(keys.get("ca.crt"));
  REQUIRE(both);
  REQUIRE(both->size() == 2);
  CHECK(both->front() == read_public_key(old).value());
  CHECK(both->back() == read_public_key(next).value());
  CHECK_FALSE(keys.object["data"].contains("next.key"));
  keys.write(made(of_keys(KeyStep::retire, &keys), {keys.object.dump()}));
  CHECK(keys.get("ca.crt") == next);
}

TEST_CASE("an invalid request is refused, and no error contains a key", "[pki][generate]") {
  Stored ca, keys;
  ca.write(made(step(KeyStep::make_ca, CaName::cluster)));
  keys.write(made(step(KeyStep::make_signing_keys, {})));
  CHECK(fits({keys.get("tls.crt"), keys.get("tls.key")}));
  const auto request = step(KeyStep::make_leaf, CaName::cluster, nullptr, "scheduler").secret_request->what;
  auto foreign = ca.object;
  foreign["data"]["tls.key"] = keys.object["data"]["tls.key"];
  auto garbled = ca.object;
  garbled["data"]["tls.crt"] = "***";
  for (const auto& secrets : std::vector<std::vector<std::string>>{
           {}, {"no JSON"}, {"{}"}, {foreign.dump()}, {garbled.dump()}, {ca.object.dump(), ca.object.dump()}}) {
    const auto body = ask(request, secrets);
    REQUIRE_FALSE(body);
    CHECK(body.error().message.find("PRIVATE") == std::string::npos);
    CHECK(body.error().code == reconcile::Code::invalid);
  }
  const auto other = ask("a request of another type", {ca.object.dump()});
  REQUIRE_FALSE(other);
  CHECK(other.error().code == reconcile::Code::invalid);
}
