#include "controllers/pki/rotation.hpp"

#include <algorithm>
#include <catch2/catch.hpp>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/keys.hpp"
#include "controllers/cluster/hosted/testing.hpp"

using namespace endstate::cluster;
using namespace std::chrono_literals;
namespace reason = endstate::v1alpha1::reason;

namespace {

using endstate::v1alpha1::KeyRotation, endstate::v1alpha1::RotationStage;

constexpr std::size_t at(CaName ca) { return static_cast<std::size_t>(ca); }

// Simulates the generation of keys: facts with numbers instead of keys.
struct World {
  RotationInput in;
  int keys = 0;

  World() {
    in.now = std::chrono::sys_days(std::chrono::year(2026) / 3 / 1);
    in.settled = true;
    in.audience.hosts.emplace();  // all hosts are known: there are none, and no Nodes
    in.audience.tokens.emplace();
    want("apiserver", CaName::cluster);
    want("etcd-peer", CaName::etcd);
    want("front-proxy-client", CaName::front_proxy);
    in.wanted.push_back(in.wanted.front());
    in.wanted.back().spec.name = "kubeconfig";
    in.wanted.back().made_for = "https://10.0.0.1:6443";
  }
  void want(const std::string& name, CaName ca) {
    in.wanted.push_back({{.name = name,
                          .ca = ca,
                          .common_name = name,
                          .organization = {},
                          .dns_names = {"a"},
                          .addresses = {},
                          .server = true,
                          .client = false},
                         {}});
  }
  CertificateFacts made(std::chrono::seconds life) {
    CertificateFacts c;
    c.key_id = std::to_string(++keys);
    c.fingerprint = "f" + c.key_id;
    c.not_before = in.now;
    c.not_after = in.now + life;
    return c;
  }
  CaState& ca(CaName name) { return in.cas[at(name)]; }
  void apply_to_signing_keys(KeyStep step) {
    auto& k = in.signing_keys;
    if (step == KeyStep::trust) {
      k.next = "keys" + std::to_string(++keys);
      if (k.trusted.empty()) k.trusted = {k.fingerprint};
      k.trusted.push_back(k.next);
    }
    if (step == KeyStep::switch_) k.fingerprint = std::exchange(k.next, {});
    if (step == KeyStep::retire) k.trusted = {k.fingerprint};
  }
  void apply(const RotationStep& s) {
    if (s.signing_keys) return apply_to_signing_keys(s.step);
    auto& c = ca(s.ca);
    switch (s.step) {
      case KeyStep::make_ca:
        c.exists = true;
        c.issuing = made(ca_lifetime);
        c.trusted = {*c.issuing};
        break;
      case KeyStep::make_signing_keys: in.signing_keys = {true, {}, "keys"}; break;
      case KeyStep::make_leaf: {
        const auto wanted = std::find_if(in.wanted.begin(), in.wanted.end(), [&](const auto& w) { return w.spec.name == s.leaf; });
        REQUIRE(wanted != in.wanted.end());
        REQUIRE(s.exists == in.leaves.contains(s.leaf));
        auto leaf = made(leaf_lifetime);
        leaf.issuer_key_id = c.issuing->key_id;
        leaf.common_name = wanted->spec.common_name;
        leaf.dns_names = wanted->spec.dns_names;
        leaf.server = true;
        in.leaves[s.leaf] = {leaf, wanted->made_for};
        break;
      }
      case KeyStep::trust:
        c.next = made(ca_lifetime);
        c.trusted.push_back(*c.next);
        break;
      case KeyStep::switch_: c.issuing = std::exchange(c.next, std::nullopt); break;
      case KeyStep::retire: c.trusted = {*c.issuing}; break;
    }
  }
  void record() {
    for (const auto name : all_cas) {
      const auto& c = ca(name);
      in.recorded.cas[at(name)].clear();
      for (const auto& x : {c.issuing, c.next})
        if (x) in.recorded.cas[at(name)].push_back(x->fingerprint);
    }
    if (in.signing_keys.exists) in.recorded.signing_keys = {in.signing_keys.fingerprint};
    if (!in.signing_keys.next.empty()) in.recorded.signing_keys.push_back(in.signing_keys.next);
  }
  RotationPlan plan() const { return plan_rotation(in); }
  // Applies all steps, then stores the status.
  RotationPlan pass() {
    auto p = plan();
    for (const auto& s : p.steps) {
      apply(s);
      if (s.step == KeyStep::trust && secret_of(s) == in.asked) in.asked.clear();
    }
    if (p.confirmation != Confirmation::pending) in.confirmed.clear();
    record();
    in.rotations = p.rotations;
    return p;
  }
  const KeyRotation* rotation(std::string_view name) const {
    for (const auto& one : in.rotations)
      if (one.name == name) return &one;
    return nullptr;
  }
  // Repeats passes until this stage of the rotation and its start time are stored.
  void reach(const std::string& name, RotationStage stage) {
    in.asked = name;
    for (int i = 0; i < 20; ++i) {
      pass();
      if (const auto* one = rotation(name); one && one->stage == stage && one->start_time != WallTime{}) return;
    }
    FAIL("it doesn't come to that stage");
  }
  int rounds() {  // until there are no more steps
    for (int i = 1; i < 50; ++i) {
      const auto p = plan();
      REQUIRE_FALSE(p.problem);
      if (p.steps.empty()) return i;
      for (const auto& s : p.steps) apply(s);
      record();
    }
    FAIL("it doesn't come to rest");
    return 0;
  }
};

World settled_world() {
  World w;
  w.rounds();
  return w;
}
std::vector<KeyStep> steps(const RotationPlan& p) {
  std::vector<KeyStep> out;
  for (const auto& s : p.steps) out.push_back(s.step);
  return out;
}
using Steps = std::vector<KeyStep>;

}  // namespace

TEST_CASE("a new cluster gets its CAs first, and leaves when the status has recorded the CAs", "[pki][rotation]") {
  World w;
  const auto first = w.plan();
  CHECK(steps(first) == Steps{KeyStep::make_ca, KeyStep::make_ca, KeyStep::make_ca, KeyStep::make_signing_keys});
  for (const auto& s : first.steps) w.apply(s);
  CHECK(w.plan().steps.empty());  // the CAs aren't recorded yet; if one were lost now, a leaf of it would be worthless
  w.record();
  CHECK(steps(w.plan()) == Steps{KeyStep::make_leaf, KeyStep::make_leaf, KeyStep::make_leaf, KeyStep::make_leaf});
  w.rounds();
  const auto done = w.plan();
  CHECK(done.steps.empty());
  CHECK_FALSE(done.problem);
  CHECK(done.next == renewal_of_leaf(*w.in.leaves.at("apiserver").certificate));
}

TEST_CASE("a CA or signing keys that are lost, unreadable or exchanged are never generated again", "[pki][rotation]") {
  struct Row {
    std::string what;
    void (*harm)(World&);
    std::string_view reason;
    std::string_view secret;
  };
  const Row rows[] = {
      {"the CA's Secret is gone", [](World& w) { w.ca(CaName::cluster) = {}; }, reason::key_lost, "ca"},
      {"etcd's", [](World& w) { w.ca(CaName::etcd) = {}; }, reason::key_lost, "etcd"},
      {"the front proxy's", [](World& w) { w.ca(CaName::front_proxy) = {}; }, reason::key_lost, "proxy"},
      {"the signing keys are gone", [](World& w) { w.in.signing_keys = {}; }, reason::key_lost, "sa"},
      {"the CA can't be read", [](World& w) { w.ca(CaName::cluster).error = "no PEM"; }, reason::key_not_usable, "ca"},
      {"its certificate is missing", [](World& w) { w.ca(CaName::cluster).issuing.reset(); }, reason::key_not_usable, "ca"},
      {"its bundle is empty", [](World& w) { w.ca(CaName::cluster).trusted.clear(); }, reason::key_not_usable, "ca"},
      {"its bundle is another's", [](World& w) { w.ca(CaName::cluster).trusted[0].key_id = "x"; }, reason::key_not_usable, "ca"},
      {"it is another", [](World& w) { w.ca(CaName::etcd).issuing->fingerprint = "x"; }, reason::key_replaced, "etcd"},
      {"the signing keys are others", [](World& w) { w.in.signing_keys.fingerprint = "x"; }, reason::key_replaced, "sa"},
      {"they can't be read", [](World& w) { w.in.signing_keys.error = "no PEM"; }, reason::key_not_usable, "sa"},
  };
  for (const auto& row : rows) {
    INFO(row.what);
    auto w = settled_world();
    row.harm(w);
    w.in.leaves.clear();  // so that there are steps to take
    w.in.asked = row.secret;
    const auto p = w.plan();
    REQUIRE(p.problem);
    CHECK(p.problem->reason == row.reason);
    CHECK(p.problem->secret == row.secret);
    for (const auto& s : p.steps) CHECK(s.step == KeyStep::make_leaf);  // only of CAs without a problem
    for (const auto& s : p.steps) CHECK(secret_suffix(s.ca) != row.secret);
  }
}

TEST_CASE("a leaf is replaced for each fault, and for nothing else", "[pki][rotation]") {
  struct Row {
    std::string what;
    void (*change)(World&);
    bool replaced;
  };
  const Row rows[] = {
      {"nothing", [](World&) {}, false},
      {"another name", [](World& w) { w.in.wanted[0].spec.common_name = "x"; }, true},
      {"another organization", [](World& w) { w.in.wanted[0].spec.organization = "x"; }, true},
      {"another DNS name", [](World& w) { w.in.wanted[0].spec.dns_names = {"b"}; }, true},
      {"another address", [](World& w) { w.in.wanted[0].spec.addresses = {"10.0.0.1"}; }, true},
      {"another usage", [](World& w) { w.in.wanted[0].spec.client = true; }, true},
      {"unreadable", [](World& w) { w.in.leaves["apiserver"].certificate.reset(); }, true},
      {"missing", [](World& w) { w.in.leaves.erase("apiserver"); }, true},
      {"a second before its time", [](World& w) { w.in.now = renewal_of_leaf(*w.in.leaves["apiserver"].certificate) - 1s; }, false},
      {"made by a clock that was ahead", [](World& w) { w.in.leaves["apiserver"].certificate->not_before = w.in.now + 1h; }, true},
      {"another kind of key", [](World& w) { w.in.leaves["apiserver"].certificate->key_type = KeyType::rsa; }, false},
  };
  for (const auto& row : rows) {
    INFO(row.what);
    auto w = settled_world();
    row.change(w);
    CHECK(steps(w.plan()) == (row.replaced ? Steps{KeyStep::make_leaf} : Steps{}));
  }
  auto w = settled_world();
  w.in.wanted.back().made_for = "https://10.0.0.2:6443";
  REQUIRE(w.plan().steps.size() == 1);
  CHECK(w.plan().steps[0].leaf == "kubeconfig");
  w = settled_world();
  w.in.now = renewal_of_leaf(*w.in.leaves["apiserver"].certificate);
  CHECK(w.plan().steps.size() == 4);  // all have the same age
}

TEST_CASE("renewal: at two thirds of a leaf's life, at four fifths of a CA's", "[pki][rotation]") {
  CertificateFacts c;
  c.not_before = WallTime{0s};
  c.not_after = WallTime{300s};
  CHECK(renewal_of_leaf(c) == WallTime{200s});
  CHECK(renewal_of_ca(c) == WallTime{240s});
}

TEST_CASE("a CA's rotation waits for all programs at each step", "[pki][rotation]") {
  auto w = settled_world();
  const auto old = *w.ca(CaName::cluster).issuing;
  const auto due = renewal_of_ca(old);
  const auto tend = [&] {  // leaves have shorter lifetimes: renew them
    for (auto& [name, leaf] : w.in.leaves) leaf.certificate->not_before = w.in.now, leaf.certificate->not_after = w.in.now + leaf_lifetime;
  };
  w.in.now = due - 1s;
  tend();
  w.ca(CaName::etcd).issuing->not_after += 24h, w.ca(CaName::front_proxy).issuing->not_after += 24h;
  CHECK(w.plan().steps.empty());
  w.in.now = due;
  w.in.settled = false;
  CHECK(w.plan().steps.empty());
  w.in.settled = true;
  const auto trust = w.plan();
  REQUIRE(steps(trust) == Steps{KeyStep::trust});
  w.apply(trust.steps[0]);
  w.in.settled = false;
  CHECK(w.pass().steps.empty());
  CHECK(w.rotation("ca")->start_time == WallTime{});  // not all programs trust it yet
  w.in.settled = true;
  CHECK(w.pass().steps.empty());  // the time since which all trust it isn't stored yet
  CHECK(w.rotation("ca")->start_time == w.in.now);
  const auto swap = w.pass();
  REQUIRE(steps(swap) == Steps{KeyStep::switch_});
  w.in.settled = false;
  CHECK(steps(w.pass()) == Steps{KeyStep::make_leaf, KeyStep::make_leaf});
  CHECK(w.pass().steps.empty());
  CHECK(w.rotation("ca")->stage == RotationStage::switch_);
  w.in.settled = true;
  CHECK(w.pass().steps.empty());
  CHECK(w.pass().steps.empty());
  CHECK(w.rotation("ca")->stage == RotationStage::retire);  // stored before the step is taken
  REQUIRE(steps(w.pass()) == Steps{KeyStep::retire});
  w.in.settled = false;
  w.pass();
  CHECK(w.rotation("ca"));
  w.in.settled = true;
  w.pass();
  CHECK(w.in.rotations.empty());
  CHECK(w.plan().steps.empty());
  CHECK(w.ca(CaName::cluster).trusted.size() == 1);
  CHECK(w.ca(CaName::cluster).issuing->key_id != old.key_id);
}

TEST_CASE("each stage waits only for the hosts and programs that it would cut off", "[pki][rotation]") {
  using Hosts = std::optional<HostProgress>;
  const auto hosts = [](std::int64_t live, std::int64_t current, std::int64_t renewed, std::int64_t strangers = 0) -> Hosts {
    return HostProgress{.nodes = live + strangers,
                        .strangers = strangers,
                        .hosts = live,
                        .current = current,
                        .renewed = renewed,
                        .waiting = {"h1"},
                        .silent = {"dead"}};
  };
  struct Row {
    std::string what, secret;
    RotationStage stage;
    Hosts hosts;
    std::chrono::seconds after;  // since the start of the stage
    std::string_view reason;     // empty: the rotation proceeds
  };
  constexpr auto trust = RotationStage::trust, swap = RotationStage::switch_;
  const Row rows[] = {
      {"no Node at all", "ca", trust, hosts(0, 0, 0), 0s, ""},
      {"a host hasn't the bundle", "ca", trust, hosts(3, 2, 0), 48h, reason::waiting_for_hosts},
      {"all have it, but pods were not restarted", "ca", trust, hosts(3, 3, 0), 24h - 1s, reason::waiting_for_clients},
      {"a day later", "ca", trust, hosts(3, 3, 0), 24h, ""},
      {"a Node that isn't ours runs pods too", "ca", trust, hosts(0, 0, 0, 1), 1h, reason::waiting_for_clients},
      {"nothing is known of hosts", "ca", trust, {}, 1000h, reason::waiting_for_connection},
      {"a host has a certificate of the old CA", "ca", swap, hosts(3, 3, 2), 1000h, reason::waiting_for_hosts},
      {"all have new ones", "ca", swap, hosts(3, 3, 3), 0s, ""},
      {"a Node that isn't ours", "ca", swap, hosts(3, 3, 3, 1), 1h, reason::waiting_for_clients},
      {"a day later", "ca", swap, hosts(3, 3, 3, 1), 24h, ""},
      {"nothing is known of hosts", "ca", swap, {}, 1000h, reason::waiting_for_connection},
      {"etcd's: the control plane's own", "etcd", trust, {}, 0s, ""},
      {"etcd's", "etcd", swap, hosts(3, 0, 0), 0s, ""},
      {"the front proxy's", "proxy", trust, hosts(3, 0, 0), 0s, ""},
      {"signing keys: only API servers verify", "sa", trust, {}, 0s, ""},
      {"tokens in pods", "sa", swap, hosts(1, 1, 1), 24h, reason::waiting_for_clients},
      {"kubelets have renewed them", "sa", swap, hosts(1, 1, 1), 25h, ""},
      {"no pod", "sa", swap, hosts(0, 0, 0), 0s, ""},
      {"nothing is known of Nodes", "sa", swap, {}, 1000h, reason::waiting_for_connection},
  };
  for (const auto& row : rows) {
    INFO(row.secret << ", " << reconcile::name_of(row.stage) << ": " << row.what);
    auto w = settled_world();
    w.reach(row.secret, row.stage);
    w.in.now += row.after;
    w.in.audience.hosts = row.hosts;
    const auto p = w.pass();
    const bool goes = !p.steps.empty() || (w.rotation(row.secret) && w.rotation(row.secret)->stage == RotationStage::retire);
    CHECK(goes == row.reason.empty());
    CHECK((p.holds.empty() ? std::string_view() : p.holds.front().reason) == row.reason);
    if (!row.reason.empty()) CHECK(p.next);  // checked again later
    if (row.reason == reason::waiting_for_hosts) {
      CHECK(w.rotation("ca")->waiting_hosts == 1);
      CHECK(w.rotation("ca")->silent_hosts == std::vector<reconcile::Text>{"dead"});
    }
  }
}

TEST_CASE("a confirmation ends the wait for programs in pods once, but not the wait for hosts", "[pki][rotation]") {
  auto w = settled_world();
  w.reach("ca", RotationStage::trust);
  w.in.audience.hosts = HostProgress{.nodes = 2, .hosts = 2, .current = 1};
  w.in.confirmed = "ca";
  CHECK(w.pass().confirmation == Confirmation::pending);  // it must be stored first
  CHECK(w.rotation("ca")->confirmed == true);
  const auto next = w.pass();
  CHECK(next.confirmation == Confirmation::accepted);
  CHECK(next.steps.empty());
  CHECK(w.pass().holds.at(0).reason == reason::waiting_for_hosts);
  w.in.audience.hosts->current = 2;
  CHECK(steps(w.pass()) == Steps{KeyStep::switch_});
  w.pass();
  w.pass();
  CHECK_FALSE(w.rotation("ca")->confirmed);
  w.in.confirmed = "ca";  // repeated, e.g. by a tool that reapplies annotations: it would otherwise take effect years later
  CHECK(w.pass().confirmation == Confirmation::useless);
  w.in.confirmed = "nonsense";
  CHECK(w.pass().confirmation == Confirmation::useless);
}

TEST_CASE("the next CA doesn't sign before the add-ons were restarted with it", "[pki][rotation][addons]") {
  auto w = settled_world();
  w.reach("ca", RotationStage::trust);
  auto& audience = w.in.audience;
  audience.hosts = HostProgress{.nodes = 2, .hosts = 2, .current = 2};
  audience.trust = 0s;
  audience.restarts_addons = true;
  const auto waits = [&] { return w.pass().holds.at(0).reason == "WaitingForAddons"; };
  CHECK(waits());
  audience.addons = {.status = reconcile::ConditionStatus::true_, .last_transition_time = w.rotation("ca")->start_time - 1h};
  CHECK(waits());  // of an earlier rotation
  audience.addons = {.status = reconcile::ConditionStatus::false_, .last_transition_time = w.in.now};
  SECTION("they are") {
    w.in.now += 48h;
    CHECK(waits());
    audience.addons->status = reconcile::ConditionStatus::true_;
  }
  SECTION("a confirmation overrides that only after an hour") {
    w.in.confirmed = "ca";
    w.pass();
    CHECK(w.pass().confirmation == Confirmation::accepted);
    CHECK(waits());
    w.in.now += 1h;
  }
  CHECK(steps(w.pass()) == Steps{KeyStep::switch_});
}

TEST_CASE("a confirmation from before pods could have the next keys is removed and ends no wait", "[pki][rotation]") {
  const std::string name = GENERATE("ca", "sa");
  auto w = settled_world();
  w.in.audience.hosts->nodes = 1;
  w.in.asked = w.in.confirmed = name;  // together with the request
  CHECK(w.pass().confirmation == Confirmation::early);
  w.in.settled = false;  // the new key exists, but the controller manager still gives only the old one to pods
  w.in.confirmed = name;
  CHECK(w.pass().confirmation == Confirmation::early);
  w.in.settled = true;
  w.reach(name, name == "ca" ? RotationStage::trust : RotationStage::switch_);
  CHECK_FALSE(w.rotation(name)->confirmed);
  CHECK(w.pass().holds.at(0).reason == reason::waiting_for_clients);
  w.in.confirmed = name;
  CHECK(w.pass().confirmation == Confirmation::pending);
  CHECK(w.rotation(name)->confirmed == true);
}

TEST_CASE("no rotation starts automatically while hosts can't be informed or can't be seen", "[pki][rotation]") {
  auto w = settled_world();
  w.ca(CaName::cluster).issuing->not_before = w.in.now - 9 * ca_lifetime;  // it has nearly expired
  auto& hosts = w.in.audience.hosts;
  SECTION("an agent doesn't report which data it has") {
    hosts = HostProgress{.nodes = 2, .hosts = 2, .current = 1};
    CHECK(w.pass().holds.at(0).reason == reason::waiting_for_hosts);
    w.in.asked = "ca";  // a user who asks for it knows the state
    CHECK(steps(w.pass()) == Steps{KeyStep::trust});
  }
  SECTION("the cluster is out of sight, or the operator doesn't use its own new kubeconfig yet") {
    hosts.reset();
    w.in.asked = GENERATE("", "ca");
    w.in.audience.seen = GENERATE(false, true);
    const auto p = w.pass();
    CHECK(p.steps.empty());
    CHECK(p.holds.at(0).reason == reason::waiting_for_connection);
    CHECK((p.holds[0].message.find("can't be seen") == std::string::npos) == w.in.audience.seen);
  }
  SECTION("all hosts have the current data") {
    hosts = HostProgress{.nodes = 2, .hosts = 2, .current = 2};
    CHECK(steps(w.pass()) == Steps{KeyStep::trust});
  }
}

TEST_CASE("signing keys are replaced on request; old ones are trusted while a Secret holds a token of theirs", "[pki][rotation]") {
  auto w = settled_world();
  w.in.now += 20 * 365 * 24h;  // signing keys don't expire
  for (auto& [name, leaf] : w.in.leaves) leaf.certificate->not_before = w.in.now, leaf.certificate->not_after = w.in.now + leaf_lifetime;
  for (auto& ca : w.in.cas) ca.issuing->not_after = w.in.now + 10 * ca_lifetime;
  w.in.asked = "sa";
  const auto first = w.plan();
  REQUIRE(steps(first) == Steps{KeyStep::trust});
  CHECK(secret_of(first.steps[0]) == "sa");
  w.reach("sa", RotationStage::switch_);
  CHECK(w.in.signing_keys.trusted.size() == 2);
  CHECK(w.in.signing_keys.fingerprint != "keys");
  w.in.audience.tokens = {{"ci/robot", w.in.now - 1h}, {"ci/new", w.in.now + 1h}};
  w.in.now += 30h;
  SECTION("such Secrets are named until they are deleted") {
    const auto p = w.pass();
    REQUIRE(p.holds.size() == 1);
    CHECK(p.holds[0].reason == reason::legacy_tokens_remain);
    CHECK(p.holds[0].message.find("1 Secrets hold tokens of the old keys, which never end: ci/robot") != std::string::npos);
    CHECK(p.ask_tokens);
    w.in.audience.tokens = {{"ci/new", w.in.now}};
    w.in.audience.tokens->front().made = w.rotation("sa")->start_time + 1h;
  }
  SECTION("the Secrets were not listed yet") {
    w.in.audience.tokens.reset();
    const auto p = w.pass();
    CHECK(p.ask_tokens);
    CHECK(p.steps.empty());
    w.in.audience.tokens.emplace();
  }
  SECTION("a user's confirmation") {
    w.in.confirmed = "sa";
    w.pass();
    CHECK(w.pass().confirmation == Confirmation::accepted);
  }
  w.pass();
  CHECK(steps(w.pass()) == Steps{KeyStep::retire});
  CHECK(w.in.signing_keys.trusted == std::vector<std::string>{w.in.signing_keys.fingerprint});
  w.pass();
  CHECK(w.in.rotations.empty());
}

TEST_CASE("Secrets that users restore or edit during a rotation", "[pki][rotation]") {
  auto w = settled_world();
  const auto before = w.ca(CaName::cluster);
  w.reach("ca", RotationStage::trust);
  const auto trusting = w.ca(CaName::cluster);
  w.in.audience.hosts = HostProgress{.nodes = 2, .hosts = 2, .current = 2};
  SECTION("the Secret from before the rotation is restored: the next CA has signed nothing yet") {
    w.ca(CaName::cluster) = before;
    CHECK_FALSE(w.pass().problem);
    CHECK(w.in.rotations.empty());
  }
  SECTION("the next CA is removed: the current one keeps signing") {
    w.ca(CaName::cluster).next.reset();
    for (int i = 0; i < 6; ++i) CHECK_FALSE(w.pass().problem);
    CHECK(w.ca(CaName::cluster).issuing->key_id == before.issuing->key_id);
  }
  SECTION("the next CA isn't in the bundle") {
    w.ca(CaName::cluster).trusted = before.trusted;
    CHECK(w.pass().problem->reason == reason::key_not_usable);
    CHECK(w.rotation("ca"));
    w.ca(CaName::cluster) = trusting;
    CHECK_FALSE(w.pass().problem);
  }
  SECTION("after the switch") {
    w.in.now += 24h;
    w.reach("ca", RotationStage::switch_);
    const auto both = w.ca(CaName::cluster);
    w.ca(CaName::cluster) = GENERATE_COPY(before, trusting);
    CHECK(w.plan().problem->reason == reason::key_replaced);
    w.ca(CaName::cluster) = both;
    w.ca(CaName::cluster).trusted = {*both.issuing};  // the old CA was removed, but hosts still have certificates of it
    const auto p = w.pass();
    REQUIRE(p.problem);
    CHECK(p.problem->message.find("2 of 2 hosts have certificates of the old CA") != std::string::npos);
    w.in.audience.hosts->renewed = 2;
    CHECK_FALSE(w.pass().problem);
  }
}

TEST_CASE("while a CA is replaced, no program receives a certificate that it doesn't trust, whatever the order", "[pki][rotation]") {
  // Each program runs with a bundle and a certificate that it loaded at some moment; `settled` means that all of them are up to date.
  for (unsigned seed = 0; seed < 300; ++seed) {
    auto w = settled_world();
    const auto asked = all_cas[seed % std::size(all_cas)];
    w.in.asked = secret_suffix(asked);
    Random random(seed * 2654435761u + 1);
    struct Program {
      CaName ca;
      std::string leaf, issuer;
      std::vector<std::string> trusted;
    };
    std::vector<Program> programs;
    const auto take_in = [&](Program& p) {
      p.issuer = w.in.leaves[p.leaf].certificate->issuer_key_id;
      p.trusted.clear();
      for (const auto& c : w.ca(p.ca).trusted) p.trusted.push_back(c.key_id);
    };
    for (const auto& wanted : w.in.wanted) {
      programs.push_back({wanted.spec.ca, wanted.spec.name, {}, {}});
      take_in(programs.back());
    }
    const auto up_to_date = [&](const Program& p) {
      Program fresh = p;
      take_in(fresh);
      return fresh.issuer == p.issuer && fresh.trusted == p.trusted;
    };
    bool retired = false;
    for (int round = 0; round < 400 && !retired; ++round) {
      if (random(2) == 0) take_in(programs[random(static_cast<unsigned>(programs.size()))]);
      if (random(3) == 0) w.record();
      w.in.settled = std::all_of(programs.begin(), programs.end(), up_to_date);
      const auto p = w.plan();
      REQUIRE_FALSE(p.problem);
      for (const auto& s : p.steps)
        if (random(2) == 0) {  // the operator may die between any two steps
          retired = retired || s.step == KeyStep::retire;
          if (s.step == KeyStep::trust) w.in.asked.clear();
          w.apply(s);
        }
      if (random(2) == 0) w.in.rotations = p.rotations;
      for (const auto& a : programs)
        for (const auto& b : programs)
          if (a.ca == b.ca) {
            INFO("seed " << seed << ", round " << round << ": " << a.leaf << " meets " << b.leaf);
            REQUIRE(std::find(a.trusted.begin(), a.trusted.end(), b.issuer) != a.trusted.end());
          }
    }
    CHECK(retired);
  }
}
