// A host enters its cluster and leaves it again, with the operator's own loops. Both sides are killed at every point.
#include "src/agent/enrolment_testing.hpp"
#include "src/agent/identity/enrolling.hpp"

namespace endstate::agent::testing {

namespace {

// Stores what an enrolment of format 1 has left, on the host and in the meta cluster.
void enrolled_without_number(Rig& r) {
  r.enrol({});
  const auto wanted = host_certificate_options(r.uid, 0, {});
  const auto key = make_key().value();
  const auto request = reconcile::to_base64(make_request(key, wanted.common_name, wanted.organizations).value());
  const auto host = r.host();
  REQUIRE(Identity(*host).store_pem("host.pem", plain(sign(request, r.world.wall(), r.life)) + key));
  const json enrolled{{"type", "Enrolled"}, {"status", "True"}, {"reason", "HostEnrolled"}, {"lastTransitionTime", "2026-01-01T00:00:00Z"}};
  r.patch<v1alpha1::Host>(r.meta, "default", "h1", {{"status", {{"phase", "Ready"}, {"conditions", json::array({enrolled})}}}}, "status");
  const json user{{"kind", "User"}, {"name", names::user(r.uid)}};
  r.create<reconcile::RoleBinding>(r.meta, "default", {{"metadata", {{"name", names::role(r.uid)}}}, {"subjects", json::array({user})}});
}
void enrol_first(Rig& r, bool with_number) { with_number ? r.enrol(r.request_token("w1")) : enrolled_without_number(r); }

}  // namespace

TEST_CASE("a host enrols, is claimed, works, is released, and is claimed by another cluster", "[enrolment]") {
  Rig r;
  enrol_first(r, GENERATE(true, false));
  r.start();
  REQUIRE(r.until([&] { return r.enrolment->is_enrolled(); }));
  const std::string folder = "/var/lib/endstate/identity";
  CHECK(r.mode(folder) == 0700);
  CHECK(r.mode(folder + "/host.pem") == 0600);
  CHECK(r.mode(folder + "/enrolment.json") == 0600);
  REQUIRE(r.until([&] { return get(r.at(folder + "/enrolment.json")).find("\"token\"") == std::string::npos; }));
  CHECK(get(r.at(folder + "/host.next")).empty());

  std::vector<std::string> way{"far", "own", "far"};
  for (const auto& cluster : way) {
    INFO(cluster);
    r.claim(cluster);
    REQUIRE(r.until([&] { return r.reports(cluster); }));
    CHECK(r.mode(folder + "/agent.pem") == 0600);
    CHECK(get(r.at(folder + "/cluster.json")).find("\"token\"") == std::string::npos);
    const auto kubelet = get(r.at("/etc/endstate/kubelet/bootstrap-kubeconfig"));
    CHECK(kubelet.find(cluster == "far" ? "https://business:6443" : "https://meta:6443") != std::string::npos);
    CHECK(kubelet.find(folder + "/agent.pem") != std::string::npos);
    CHECK(r.mode("/etc/endstate/kubelet/bootstrap-kubeconfig") == 0600);
    r.world.run_for(1h);
    r.release(cluster);
    REQUIRE(r.until([&] { return r.is_free(); }));
    CHECK(get(r.at("/etc/endstate/kubelet/bootstrap-kubeconfig")).empty());
  }
}

namespace {

constexpr const char* kubelet_config = "/var/lib/kubelet/kubeconfig";
constexpr const char* kubelet_files[] = {"kubelet-client-2026-01-01-00-00-00.pem", "kubelet-client-2026-01-05-00-00-00.pem",
                                         "kubelet-server-2026-01-05-00-00-00.pem", "kubelet-client.key.tmp"};

// Writes the files that a kubelet has after a while, with certificates signed by `signer`.
void certify_kubelet(Rig& r, const std::string& signer, const std::string& server) {
  const auto pki = r.at("/var/lib/kubelet/pki/");
  for (const std::string name : kubelet_files) {
    const auto key = make_key().value();
    const auto request = reconcile::to_base64(make_request(key, "system:node:h1", {"system:nodes"}).value());
    put(pki + name, (name.ends_with(".pem") ? plain(sign(request, r.world.wall(), r.life, signer)) : "") + key);
  }
  std::filesystem::create_symlink(std::string("/var/lib/kubelet/pki/") + kubelet_files[1], pki + "kubelet-client-current.pem");
  put(r.at(kubelet_config), json{{"clusters", {{{"name", "c"}, {"cluster", {{"server", server}}}}}},
                                 {"contexts", {{{"name", "c"}, {"context", {{"cluster", "c"}}}}}},
                                 {"current-context", "c"}}
                                .dump());
}

}  // namespace

TEST_CASE("a released host has no credentials of the cluster any more", "[enrolment]") {
  const endstate::testing::SeededKeys keys(0);
  const auto ca = cluster::make_ca("c", cluster::KeyType::ecdsa, SimWorld(1).wall()).value();
  Rig r(1, {.address = "https://business:6443", .ca = ca.certificate});
  r.net.ca = r.net.accepted = ca.certificate;
  r.signer = ca.key;
  r.enrol(r.request_token("w1"));
  r.start();
  r.claim("far");
  REQUIRE(r.until([&] { return r.reports("far"); }));
  const auto left = [&](const char* path) { return std::filesystem::exists(std::filesystem::symlink_status(r.at(path))); };
  SECTION("the kubelet's keys are deleted, identified by their CA or by the kubeconfig's server") {
    const bool leads = GENERATE(true, false);
    certify_kubelet(r, leads ? "" : ca.key, leads ? "https://business:6443" : "https://business-before:6443");
    r.world.run_for(1h);
    REQUIRE(left("/var/lib/kubelet/pki/kubelet-client-current.pem"));  // nothing is deleted while the host works in the cluster
    r.release("far");
    REQUIRE(r.until([&] { return r.is_free(); }));
    CHECK_FALSE(left("/var/lib/kubelet/pki"));
    CHECK(left(kubelet_config) != leads);  // the kubeconfig itself contains no key
  }
  SECTION("they are also deleted if the host is claimed again at once") {
    certify_kubelet(r, ca.key, "https://business:6443");
    r.release("far");
    r.claim("own");
    REQUIRE(r.until([&] { return r.reports("own"); }));
    CHECK_FALSE(left("/var/lib/kubelet/pki"));
  }
  SECTION("those of another cluster are kept") {
    certify_kubelet(r, "", "https://elsewhere:6443");
    r.release("far");
    REQUIRE(r.until([&] { return r.is_free(); }));
    for (const std::string name : kubelet_files) CHECK(left(("/var/lib/kubelet/pki/" + name).c_str()) == name.ends_with(".pem"));
    CHECK(left(kubelet_config));
  }
}

TEST_CASE("an assigned host doesn't need the meta cluster", "[enrolment]") {
  Rig r;
  r.enrol(r.request_token("w1"));
  r.start();
  r.claim("far");
  REQUIRE(r.until([&] { return r.reports("far"); }));
  r.world.run_for(1min);
  int asked = 0;
  r.env->sim.on_send = [&](const Call& c) { asked += c.cluster == "meta" || c.cluster == "enrol"; };
  r.world.run_for(6h);
  CHECK(asked == 0);
  r.meta.stop();
  r.kill();
  r.start();
  r.world.run_for(10min);
  r.patch<v1alpha1::HostAssignment>(r.business, "", r.uid, {{"spec", {{"revision", "r2"}}}});
  CHECK(r.until([&] {
    return r.object<v1alpha1::HostAssignment>(r.business, "", r.uid).value("/status/observedRevision"_json_pointer, "") == "r2";
  }));
  r.meta.start();
}

TEST_CASE("certificates are renewed at two thirds of their life, each time with a new key", "[enrolment]") {
  Rig r;
  r.life = 2h;
  r.enrol(r.request_token("w1"));
  r.start();
  r.claim("far");
  REQUIRE(r.until([&] { return r.reports("far"); }));
  const auto pem = [&](const char* name) { return get(r.at(std::string("/var/lib/endstate/identity/") + name)); };
  const auto host = pem("host.pem"), agent = pem("agent.pem");
  REQUIRE_FALSE(r.until([&] { return false; }, 75min));
  CHECK(pem("host.pem") == host);
  CHECK(pem("agent.pem") == agent);
  REQUIRE(r.until([&] { return pem("host.pem") != host && pem("agent.pem") != agent; }, 15min));
  REQUIRE_FALSE(r.until([&] { return false; }, 6h));  // three lifetimes of a certificate
  CHECK(check_certificate(pem("host.pem"), pem("host.pem"), names::user(r.uid), {"endstate:hosts", names::identity_group(r.uid, 1)})
            .value()
            .to > r.world.wall());
  r.patch<v1alpha1::HostAssignment>(r.business, "", r.uid, {{"spec", {{"revision", "r2"}}}});
  CHECK(r.until([&] {
    return r.object<v1alpha1::HostAssignment>(r.business, "", r.uid).value("/status/observedRevision"_json_pointer, "") == "r2";
  }));
}

TEST_CASE("a host that is off for three months just before its renewal comes back by itself, and reports its expiry", "[enrolment]") {
  Rig r;
  r.life = names::certificate_life;
  r.enrol(r.request_token("w1"));
  r.start();
  r.claim("far");
  const auto expiry = [&] {
    return r.object<v1alpha1::HostAssignment>(r.business, "", r.uid).value("/status/agent/certificate/notAfter"_json_pointer, "");
  };
  REQUIRE(r.until([&] { return !expiry().empty(); }));
  const auto first = expiry();
  const auto is_renewed_after = [&](std::chrono::days off) {
    r.kill();
    r.op.reset();
    r.world.run_for(off);
    r.start_operator();
    r.start();
    return r.until([&] { return expiry() > first; }, 10min);
  };
  CHECK_FALSE(is_renewed_after(std::chrono::days(29)));
  CHECK(is_renewed_after(std::chrono::days(GENERATE(2, 92))));
}

TEST_CASE("a host whose clock was far ahead for some hours keeps its certificates, and renews them", "[enrolment][clock]") {
  Rig r;
  r.life = 12h;
  r.enrol(r.request_token("w1"));
  r.start();
  r.claim("far");
  REQUIRE(r.until([&] { return r.reports("far"); }));
  r.env->ahead = std::chrono::hours(24 * 365);
  REQUIRE_FALSE(r.until([&] { return false; }, 2h));
  CHECK_FALSE(r.enrolment->is_enrolled());  // by that clock its certificate has expired
  r.env->ahead = {};
  REQUIRE_FALSE(r.until([&] { return false; }, 12h));  // longer than the first certificates are valid
  CHECK(r.enrolment->is_enrolled());
  r.patch<v1alpha1::HostAssignment>(r.business, "", r.uid, {{"spec", {{"revision", "r2"}}}});
  CHECK(r.until([&] {
    return r.object<v1alpha1::HostAssignment>(r.business, "", r.uid).value("/status/observedRevision"_json_pointer, "") == "r2";
  }));
}

TEST_CASE("a host that lost its disk enrols again, and continues in its cluster", "[enrolment]") {
  Rig r;
  r.enrol(r.request_token("w1"));
  r.start();
  r.claim("far");
  REQUIRE(r.until([&] { return r.reports("far"); }));
  r.kill();
  std::filesystem::remove_all(r.at("/var/lib/endstate"));
  r.patch<v1alpha1::HostAssignment>(r.business, "", r.uid, {{"spec", {{"revision", "r2"}}}});
  r.enrol(r.request_token("w2"));
  r.start();
  CHECK(r.until([&] {
    return r.object<v1alpha1::HostAssignment>(r.business, "", r.uid).value("/status/observedRevision"_json_pointer, "") == "r2";
  }));
}

TEST_CASE("a host in service can enrol again, and only its keys change", "[enrolment]") {
  Rig r;
  enrol_first(r, GENERATE(true, false));
  r.start();
  r.claim("far");
  REQUIRE(r.until([&] { return r.reports("far"); }));
  const auto pem = [&](const char* name) { return get(r.at(std::string("/var/lib/endstate/identity/") + name)); };
  const auto agent = pem("agent.pem");
  r.kill();  // `endstate-agent --enrol` keeps the files for the business cluster
  r.enrol(r.request_token("w2"));
  r.start();
  REQUIRE(r.until([&] { return !pem("agent.pem").empty() && pem("agent.pem") != agent; }));
  r.patch<v1alpha1::HostAssignment>(r.business, "", r.uid, {{"spec", {{"revision", "r2"}}}});
  CHECK(r.until([&] {
    return r.object<v1alpha1::HostAssignment>(r.business, "", r.uid).value("/status/observedRevision"_json_pointer, "") == "r2";
  }));
}

TEST_CASE("a host knows the token with which it got its certificate, and doesn't give that up when it is brought again", "[enrolment]") {
  Rig r;
  const auto token = r.request_token("w1");
  r.enrol(token);
  r.start();
  auto brought = r.identity->enrolment().value().value();
  CHECK_FALSE(has_used(*r.identity, brought, r.world.wall()));  // there is no certificate yet
  REQUIRE(r.until([&] { return r.identity->enrolment().value()->token.empty(); }));
  CHECK(has_used(*r.identity, brought, r.world.wall()));
  CHECK_FALSE(has_used(*r.identity, brought, r.world.wall() + 2 * r.life));  // the certificate has expired
  brought.token = "another.0123456789abcdef";
  CHECK_FALSE(has_used(*r.identity, brought, r.world.wall()));
}

namespace {

EnrolmentFile enrolment_of(const std::string& host_uid, std::int64_t number, const std::string& token) {
  return {.host_uid = host_uid,
          .name_space = "default",
          .host = "h1",
          .token = token,
          .identity = number,
          .server = {.address = "https://meta:6443", .ca = {}, .tls_server_name = {}, .proxy = {}}};
}
std::string certificate_for(const EnrolmentFile& enrolment, const std::string& key, reconcile::WallTime now) {
  const auto wanted = host_certificate_options(enrolment.host_uid, enrolment.identity, {});
  return plain(sign(reconcile::to_base64(make_request(key, wanted.common_name, wanted.organizations).value()), now, 1h)) + key;
}
// Stores what a host has that is enrolled and works in a cluster.
std::string make_enrolled(const Machine& m, const EnrolmentFile& enrolment) {
  const auto host = m.host();
  Identity identity(*host);
  auto pem = certificate_for(enrolment, make_key().value(), m.wall);
  REQUIRE(identity.store(enrolment));
  REQUIRE(identity.store_pem("host.pem", pem));
  REQUIRE(identity.store_pem("agent.pem", "certificate 2"));
  return pem;
}

}  // namespace

TEST_CASE("a host that enrols again keeps its certificate and its cluster until it has the new certificate", "[enrolment]") {
  const Machine m;
  const std::string uid = GENERATE("a", "b");  // the same Host again, or another one
  const auto before = enrolment_of("a", 1, ""), brought = enrolment_of(uid, 2, "abcdef.0123456789abcdef");
  const auto old_pem = make_enrolled(m, before), new_pem = certificate_for(brought, make_key().value(), m.wall);
  const auto host = m.host();
  Identity identity(*host);
  const auto name = begin_enrolment(identity, brought, m.wall);
  REQUIRE(name);
  CHECK((identity.pem("host.pem").value() == old_pem));  // the token may be of no use
  CHECK((identity.enrolment().value() == before));
  CHECK(identity.pem("agent.pem").value() == "certificate 2");
  REQUIRE(identity.store_pem(*name + ".pem", new_pem));
  const auto ended = end_enrolment(identity, brought, *name, m.wall);
  REQUIRE((ended && *ended));
  CHECK((identity.pem("host.pem").value() == new_pem));
  CHECK(identity.enrolment().value()->identity == 2);
  CHECK(identity.enrolment().value()->token.empty());
  CHECK(identity.pem("agent.pem").value().empty() == (uid == "b"));
  for (const char* file : {"new.json", "new.pem", "new.next"}) CHECK(identity.pem(file).value().empty());
}

TEST_CASE("if the enrolment of a host is killed at any step, it ends when the same token is brought again", "[enrolment]") {
  const bool enrolled = GENERATE(false, true);
  const auto brought = enrolment_of("a", 2, "abcdef.0123456789abcdef");
  bool killed = true;
  for (int step = 0; killed; ++step) {
    INFO((enrolled ? "an enrolled" : "a new") << " host, killed before step " << step);
    const Machine m;
    if (enrolled) make_enrolled(m, enrolment_of("a", 1, ""));
    std::string approved;                          // a token is valid for one key only
    const auto enrol = [&](HostSystem& machine) {  // like `endstate-agent --enrol`
      Identity identity(machine);
      if (has_used(identity, brought, m.wall)) return;
      const auto name = begin_enrolment(identity, brought, m.wall);
      REQUIRE(name);
      if (identity.pem(*name + ".pem").value().empty()) {
        auto key = identity.pem(*name + ".next").value();
        if (key.empty()) key = make_key().value();
        const auto key_stored = identity.store_pem(*name + ".next", key);
        REQUIRE(key_stored);
        if (approved.empty()) approved = key;
        REQUIRE((key == approved));
        const auto stored = identity.store_pem(*name + ".pem", certificate_for(brought, key, m.wall));
        REQUIRE(stored);
      }
      const auto ended = end_enrolment(identity, brought, *name, m.wall);
      REQUIRE((ended && *ended));
    };
    const auto dying = m.host(), next = m.host();
    dying->kill_before = step;
    try {
      enrol(*dying);
      killed = false;
    } catch (const Killed&) {
    }
    enrol(*next);
    CHECK(Identity(*next).pem("host.pem").value().ends_with(approved));
    CHECK(Identity(*next).enrolment().value()->identity == 2);
  }
}

namespace {

// Enrols the host, and returns what a user brings to enrol it again.
EnrolmentFile enrol_twice(Rig& r) {
  r.enrol(r.request_token("w1"));
  r.start();
  REQUIRE(r.until([&] {
    const bool noted = r.object<v1alpha1::Host>(r.meta, "default", "h1").value("/status/identity"_json_pointer, 0) == 1;
    return noted && r.identity->enrolment().value()->token.empty();
  }));
  return r.enrolment_with(r.request_token("w2"));
}
// Requests the new certificate like `endstate-agent --enrol`. Returns false if there is none after a minute.
bool request_new(Rig& r, const EnrolmentFile& brought) {
  REQUIRE(r.env->connect("command", token_kubeconfig(brought.server, brought.token)));
  auto wanted = host_certificate_options(brought.host_uid, brought.identity, r.life);
  wanted.name = "new";
  Certificate certificate(
      *r.env, *r.identity, std::move(wanted), [] { return std::string("command"); }, [] {}, reconcile::seed_log("command"));
  certificate.start();
  return r.until([&] { return !certificate.pem().empty(); }, 1min);
}
// The service goes on with the new enrolment, and starts again.
void end_by_service(Rig& r, const EnrolmentFile& brought) {
  {
    NewEnrolment service(*r.env, *r.identity, r.life, reconcile::seed_log("service"));
    REQUIRE(r.until([&] {
      service.look();
      return has_used(*r.identity, brought, r.world.wall());
    }));
  }
  r.kill();
  r.start();
}

}  // namespace

TEST_CASE("if an enrolled host enrols again while the operator is down, and the command is interrupted, the service ends the enrolment",
          "[enrolment]") {
  Rig r;
  const auto brought = enrol_twice(r);
  r.claim("far");
  REQUIRE(r.until([&] { return r.reports("far"); }));
  r.op->env.kill();
  r.op.reset();
  const auto name = begin_enrolment(*r.identity, brought, r.world.wall());
  REQUIRE((name && *name == "new"));
  REQUIRE_FALSE(request_new(r, brought));
  r.start_operator();
  end_by_service(r, brought);
  r.patch<v1alpha1::HostAssignment>(r.business, "", r.uid, {{"spec", {{"revision", "r2"}}}});
  CHECK(r.until([&] {
    return r.object<v1alpha1::HostAssignment>(r.business, "", r.uid).value("/status/observedRevision"_json_pointer, "") == "r2";
  }));
}

TEST_CASE("if an enrolled host enrols again, and the command is killed at any step, the service ends the enrolment", "[enrolment]") {
  bool killed = true;
  for (int step = 0; killed; ++step) {
    INFO("killed before step " << step);
    Rig r;
    const auto brought = enrol_twice(r);
    const auto before = r.identity->pem("host.pem").value();
    const auto dying = r.host();
    dying->kill_before = step;
    Identity identity(*dying);
    try {
      const auto name = begin_enrolment(identity, brought, r.world.wall());
      REQUIRE(name);
      REQUIRE(request_new(r, brought));
      const auto ended = end_enrolment(identity, brought, *name, r.world.wall());
      REQUIRE((ended && *ended));
      killed = false;
    } catch (const Killed&) {
    }
    if (r.identity->pem("new.json").value().empty() && !has_used(*r.identity, brought, r.world.wall())) {
      CHECK((r.identity->pem("host.pem").value() == before));  // nothing was requested yet, so it is valid as before
      continue;
    }
    end_by_service(r, brought);
    CHECK(r.enrolment->is_enrolled());
    CHECK(r.identity->pem("new.json").value().empty());
  }
}

TEST_CASE("a new enrolment whose token isn't accepted is given up after an hour, and the host keeps its certificate", "[enrolment]") {
  Rig r;
  auto brought = enrol_twice(r);
  brought.token = "abcdef.0123456789abcdef";
  const auto before = r.identity->pem("host.pem").value();
  REQUIRE(begin_enrolment(*r.identity, brought, r.world.wall()));
  NewEnrolment service(*r.env, *r.identity, r.life, reconcile::seed_log("service"));
  const auto look_for = [&](int minutes) {
    for (int i = 0; i < minutes; ++i) {
      service.look();
      r.world.run_for(1min);
    }
    return !r.identity->pem("new.json").value().empty();
  };
  CHECK(look_for(59));
  CHECK_FALSE(look_for(3));
  CHECK((r.identity->pem("host.pem").value() == before));
}

TEST_CASE("a renewal that arrives after the host has enrolled again doesn't replace the new certificate", "[enrolment]") {
  Rig r;
  r.life = 2h;
  enrol_twice(r);
  REQUIRE(r.world.run_until([&] { return !r.identity->pem("host.next").value().empty(); }, 90min));
  r.world.run_for(30s);  // the renewal is approved, and not signed yet
  r.op->env.kill();
  r.op.reset();
  REQUIRE(r.identity->remove("host.next"));  // like end_enrolment()
  REQUIRE(r.identity->store_pem("host.pem", "new"));
  CHECK_FALSE(r.until([&] { return r.identity->pem("host.pem").value() != "new"; }, 2min));
}

TEST_CASE("on a full disk a new certificate is stored in the space that is reserved for that", "[enrolment][disk]") {
  const Machine m;
  const auto host = m.host();
  Identity identity(*host);
  REQUIRE(identity.store_pem("agent.pem", "old"));
  put(m.at(state_path("reserve")), "reserved");
  host->fail_from = host->steps + 2;  // the first two steps look after the folders
  host->fail_to = host->fail_from + 1;
  REQUIRE(identity.store_pem("agent.pem", "new"));
  CHECK(identity.pem("agent.pem").value() == "new");
  CHECK_FALSE(std::filesystem::exists(m.at(state_path("reserve"))));
}

TEST_CASE("an agent and an operator that are killed at any moment, on a network that loses things: the host arrives, and comes back",
          "[enrolment]") {
  reconcile::for_seeds(15, [](std::uint64_t seed) {
    INFO("seed " << seed);
    Rig r(seed);
    const reconcile::SimFaults faults{.refused = 50, .reply_lost = 50, .request_lost = 20, .watch_cut = 20};
    r.enrol(r.request_token("w1"));
    r.start(faults);
    int kills = 0;
    auto next = r.world.now() + 500ms;
    const auto until = [&](const std::function<bool()>& done) {
      kills = 0;
      REQUIRE(r.until(
          [&] {
            if (kills < 12 && r.world.now() >= next) {
              ++kills;
              next = r.world.now() + std::chrono::milliseconds(r.world.random() % 4000);
              if (r.world.with_probability(300)) {
                r.op->env.kill();
                r.op.reset();
                r.start_operator(faults);
              } else {
                r.kill();
                r.start(faults);
              }
            }
            return done();
          },
          20min));
    };
    const std::string first = seed % 2 == 0 ? "own" : "far", second = seed % 2 == 0 ? "far" : "own";
    r.claim(first);
    until([&] { return r.reports(first); });
    r.release(first);
    until([&] { return r.is_free(); });
    r.claim(second);
    until([&] { return r.reports(second); });
  });
}

TEST_CASE("a HostAssignment brings a new meta cluster only with a later enrolment of the same Host", "[enrolment]") {
  const auto takes = [](const char* uid, int number) {
    reconcile::ObjectMeta assignment;
    const json home{{"hostUID", uid},
                    {"namespace", "default"},
                    {"identity", number},
                    {"token", "abcdef.0123456789abcdef"},
                    {"server", {{"address", "https://new:6443"}}}};
    assignment.annotations.set("endstate.dev/home", home.dump());
    return new_home(assignment, {.host_uid = "0a-1b", .identity = 2}).has_value();
  };
  CHECK(takes("0a-1b", 3));
  CHECK_FALSE(takes("0a-1b", 2));
  CHECK_FALSE(takes("0a-1c", 3));
}

TEST_CASE("the input of endstate-agent --enrol is checked", "[enrolment]") {
  const json good{
      {"hostUID", "0a-1b"}, {"namespace", "default"}, {"token", "abcdef.0123456789abcdef"}, {"server", {{"address", "https://meta:6443"}}}};
  CHECK(parse_enrolment(good.dump()));
  for (const char* key : {"hostUID", "namespace", "token", "server"}) {
    auto bad = good;
    bad.erase(key);
    const auto read = parse_enrolment(bad.dump());
    REQUIRE_FALSE(read);
    CHECK(read.error().message.find("kubectl endstate enrol") != std::string::npos);
  }
  auto climbs = good;
  climbs["hostUID"] = "../x";
  CHECK_FALSE(parse_enrolment(climbs.dump()));
  auto plain_http = good;
  plain_http["server"]["address"] = "http://meta:6443";
  CHECK_FALSE(parse_enrolment(plain_http.dump()));
  CHECK_FALSE(parse_enrolment("hello"));
}

TEST_CASE("a host's certificate is accepted only with its key, its user name and all its groups", "[enrolment]") {
  const auto key = make_key().value(), other = make_key().value();
  CHECK(fingerprint(key).value().size() == 16);
  CHECK(fingerprint(key).value() != fingerprint(other).value());
  const auto request = make_request(key, "endstate:host:u", {"endstate:hosts", "endstate:host:u:1"}).value();
  const auto now = reconcile::parse_rfc3339("2026-01-01T00:00:00Z").value();
  const auto certificate = plain(sign(reconcile::to_base64(request), now, 1h));
  const auto valid = check_certificate(certificate, key, "endstate:host:u", {"endstate:host:u:1", "endstate:hosts"});
  REQUIRE(valid);
  CHECK((valid->from == now && valid->to == now + 1h));
  CHECK_FALSE(check_certificate(certificate, other, "endstate:host:u", {"endstate:hosts", "endstate:host:u:1"}));
  CHECK_FALSE(check_certificate(certificate, key, "endstate:host:v", {"endstate:hosts", "endstate:host:u:1"}));
  CHECK_FALSE(check_certificate(certificate, key, "endstate:host:u", {"endstate:agents", "endstate:host:u:1"}));
  CHECK_FALSE(check_certificate(certificate, key, "endstate:host:u", {"endstate:hosts"}));
  CHECK_FALSE(check_certificate(certificate, key, "endstate:host:u", {"endstate:hosts", "endstate:host:u:2"}));
  CHECK_FALSE(check_certificate("", key, "endstate:host:u", {"endstate:hosts"}));
  CHECK_FALSE(make_request("nonsense", "a", {"b"}));
}

}  // namespace endstate::agent::testing
