// Tests which certificate requests are approved, denied, and left alone.
#include "controllers/enrolment/rules.hpp"

#include <catch2/catch.hpp>

using namespace endstate::enrolment;
using reconcile::CertificateSigningRequest, reconcile::Text;

namespace {

constexpr std::string_view client = "kubernetes.io/kube-apiserver-client", kubelet = "kubernetes.io/kube-apiserver-client-kubelet",
                           serving = "kubernetes.io/kubelet-serving";

struct Case {
  std::string signer{client}, user = "endstate:host:u1", cn = "endstate:host:u1", o = "endstate:hosts";
  std::vector<std::string> usages{"digital signature", "client auth"}, groups{}, dns{}, ips{};
  std::vector<std::string> os{};  // further organizations
  std::int64_t seconds = 604800;  // 0: not set
  bool more = false;
  RequestingHost host{.uid = "u1", .name = "h1", .address = "10.0.0.1", .meta = true};
};

Judgement judged(const Case& c) {
  CertificateSigningRequest r;
  r.spec.signer_name = c.signer;
  r.spec.username = c.user;
  for (const auto& u : c.usages) r.spec.usages.emplace_back(u);
  for (const auto& g : c.groups) r.spec.groups.emplace_back(g);
  if (c.seconds > 0) r.spec.life = std::chrono::seconds(c.seconds);
  RequestFacts f{.common_name = c.cn, .organizations = {}, .dns_names = c.dns, .addresses = c.ips, .more = c.more};
  if (!c.o.empty()) f.organizations.push_back(c.o);
  f.organizations.insert(f.organizations.end(), c.os.begin(), c.os.end());
  return judge(r, f, c.host);
}
CsrVerdict verdict(const Case& c) { return judged(c).verdict; }

RequestingHost assigned() {
  return {.uid = "u1",
          .name = "h1",
          .address = "10.0.0.1",
          .meta = false,
          .assigned = true,
          .node_name = "h1",
          .hand_over_token = "system:bootstrap:bbbbbb"};
}

}  // namespace

TEST_CASE("a host's own certificate is requested with its token or by itself, and only in the meta cluster", "[enrolment]") {
  CHECK(verdict({}) == CsrVerdict::approve);  // a renewal
  Case by_token{.user = "system:bootstrap:aaaaaa", .os = {"endstate:host:u1:1"}};
  CHECK(verdict(by_token) == CsrVerdict::deny);  // a token of another host, or one that has expired
  by_token.host.enrolment_token = "system:bootstrap:aaaaaa";
  by_token.host.enrolment = 1;
  CHECK(verdict(by_token) == CsrVerdict::approve);
  CHECK(judged(by_token).by_token);
  CHECK(verdict({.user = "endstate:host:u2"}) == CsrVerdict::deny);
  CHECK(verdict({.user = "jane"}) == CsrVerdict::deny);
  CHECK(verdict({.cn = "endstate:host:u2"}) == CsrVerdict::deny);
  CHECK(verdict({.o = "system:masters"}) == CsrVerdict::deny);
  CHECK(verdict({.o = ""}) == CsrVerdict::deny);
  CHECK(verdict({.dns = {"h1"}}) == CsrVerdict::deny);
  CHECK(verdict({.more = true}) == CsrVerdict::deny);
  CHECK(verdict({.usages = {"digital signature", "server auth"}}) == CsrVerdict::deny);
  CHECK(verdict({.usages = {"digital signature", "client auth", "server auth"}}) == CsrVerdict::deny);
  CHECK(verdict({.usages = {"digital signature", "key encipherment", "client auth"}}) == CsrVerdict::approve);
  Case elsewhere{};
  elsewhere.host.meta = false;
  CHECK(verdict(elsewhere) == CsrVerdict::deny);
}

TEST_CASE("an agent's certificate is requested with the token of the hand-over, in the cluster where the host is assigned", "[enrolment]") {
  CHECK(verdict({.user = "system:bootstrap:bbbbbb", .o = "endstate:agents", .host = assigned()}) == CsrVerdict::approve);
  CHECK(verdict({.o = "endstate:agents", .host = assigned()}) == CsrVerdict::approve);
  CHECK(verdict({.user = "system:bootstrap:cccccc", .o = "endstate:agents", .host = assigned()}) == CsrVerdict::deny);
  auto not_yet = assigned();
  not_yet.assigned = false;
  CHECK(verdict({.o = "endstate:agents", .host = not_yet}) == CsrVerdict::wait);
  // The token for the meta cluster isn't valid for this one.
  auto other_token = assigned();
  other_token.enrolment_token = "system:bootstrap:aaaaaa";
  CHECK(verdict({.user = "system:bootstrap:aaaaaa", .o = "endstate:agents", .host = other_token}) == CsrVerdict::deny);
}

TEST_CASE("a certificate must have the number of the host's last enrolment", "[enrolment]") {
  const auto number = [](std::int64_t n) { return "endstate:host:u1:" + std::to_string(n); };
  const auto asked = [&](std::int64_t now, std::vector<std::string> groups, std::vector<std::string> os, const char* o = "endstate:hosts") {
    Case c{.o = o, .groups = std::move(groups), .os = std::move(os)};
    if (std::string_view(o) == "endstate:agents") c.host = assigned();
    c.host.identity = now;
    return verdict(c);
  };
  for (const char* o : {"endstate:hosts", "endstate:agents"}) {
    CHECK(asked(0, {}, {}, o) == CsrVerdict::approve);  // a stored certificate without a number is renewed
    CHECK(asked(2, {number(2)}, {number(2)}, o) == CsrVerdict::approve);
    CHECK(asked(2, {number(1)}, {number(1)}, o) == CsrVerdict::deny);
    CHECK(asked(2, {number(1)}, {number(2)}, o) == CsrVerdict::deny);
    CHECK(asked(2, {}, {number(2)}, o) == CsrVerdict::deny);
    CHECK(asked(2, {}, {}, o) == CsrVerdict::deny);
    CHECK(asked(2, {number(2)}, {}, o) == CsrVerdict::deny);
    CHECK(asked(2, {number(2)}, {number(3)}, o) == CsrVerdict::deny);
    CHECK(asked(2, {number(3)}, {number(3)}, o) == CsrVerdict::wait);  // its enrolment isn't stored yet
    CHECK(asked(2, {"endstate:host:u2:2"}, {number(2)}, o) == CsrVerdict::deny);
    CHECK(asked(2, {number(2)}, {"endstate:host:u2:2"}, o) == CsrVerdict::deny);
    CHECK(asked(2, {number(2)}, {number(2), number(1)}, o) == CsrVerdict::deny);
    CHECK(asked(2, {number(2)}, {"endstate:host:u1:02x"}, o) == CsrVerdict::deny);
  }
  // With the token, the number must be that of this enrolment.
  Case token{.user = "system:bootstrap:aaaaaa", .os = {number(3)}};
  token.host.enrolment_token = "system:bootstrap:aaaaaa";
  token.host.identity = 2;
  token.host.enrolment = 3;
  CHECK(verdict(token) == CsrVerdict::approve);
  for (const auto& os : {std::vector<std::string>{}, {number(2)}, {number(4)}}) {
    token.os = os;
    CHECK(verdict(token) == CsrVerdict::deny);
  }
  token.os = {};
  token.host.identity = 0;
  token.host.enrolment = 1;
  CHECK(verdict(token) == CsrVerdict::deny);  // also on a host that never had a number
  // The first certificate of a kubelet is requested by the agent, too.
  Case kubelet_by_thief{
      .signer = std::string(kubelet), .cn = "system:node:h1", .o = "system:nodes", .groups = {number(1)}, .host = assigned()};
  kubelet_by_thief.host.identity = 2;
  CHECK(verdict(kubelet_by_thief) == CsrVerdict::deny);
  kubelet_by_thief.groups = {number(2)};
  CHECK(verdict(kubelet_by_thief) == CsrVerdict::approve);
}

TEST_CASE("how long a host's certificate lives is bounded", "[enrolment]") {
  CHECK(verdict({.seconds = 180 * 86400}) == CsrVerdict::approve);
  CHECK(verdict({.seconds = 180 * 86400 + 1}) == CsrVerdict::deny);
  CHECK(verdict({.seconds = 0}) == CsrVerdict::deny);  // the signer's default may be a year
}

TEST_CASE("an agent gets no certificate of a cluster without the policy that keeps agents apart", "[enrolment]") {
  Case c{.user = "system:bootstrap:bbbbbb", .o = "endstate:agents", .host = assigned()};
  c.host.not_isolated = "no policy";
  CHECK(verdict(c) == CsrVerdict::wait);
  c.user = "endstate:host:u1";
  CHECK(verdict(c) == CsrVerdict::wait);
}

TEST_CASE("a kubelet gets no certificate for a Node or an address that isn't its own", "[enrolment]") {
  Case c{.signer = std::string(kubelet), .cn = "system:node:h1", .o = "system:nodes", .host = assigned()};
  c.host.node_problem = "Node h1 is there";
  CHECK(verdict(c) == CsrVerdict::wait);
  c.user = "system:node:h1";
  CHECK(verdict(c) == CsrVerdict::wait);
  c.signer = serving;
  c.usages = {"digital signature", "server auth"};
  c.dns = {"h1"};
  CHECK(verdict(c) == CsrVerdict::wait);
  c.host.node_is_new = true;
  CHECK(verdict(c) == CsrVerdict::approve);
  c.host.node_is_new = false;
  c.host.node_problem.clear();
  CHECK(verdict(c) == CsrVerdict::approve);
  c.ips = {"10.0.0.1"};
  c.host.address_problem = "it is another Node's";
  CHECK(verdict(c) == CsrVerdict::deny);
}

TEST_CASE("addresses are compared as addresses", "[enrolment]") {
  const auto with = [](std::string address, std::string ip) {
    Case c{.signer = std::string(serving),
           .user = "system:node:h1",
           .cn = "system:node:h1",
           .o = "system:nodes",
           .usages = {"digital signature", "server auth"},
           .dns = {"h1"},
           .ips = {std::move(ip)},
           .host = assigned()};
    c.host.address = std::move(address);
    return verdict(c);
  };
  for (const char* address : {"fd00::1", "FD00:0:0::1", "fd00:0:0:0:0:0:0:1"}) CHECK(with(address, "fd00::1") == CsrVerdict::approve);
  CHECK(with("fd00::2", "fd00::1") == CsrVerdict::deny);
  CHECK(with("h1.example.com", "10.0.0.1") == CsrVerdict::deny);
}

TEST_CASE("a kubelet's client certificate is for its own Node, and requested by its host's agent or by itself", "[enrolment]") {
  const Case good{.signer = std::string(kubelet), .cn = "system:node:h1", .o = "system:nodes", .host = assigned()};
  CHECK(verdict(good) == CsrVerdict::approve);
  const auto with = [&](auto edit) {
    Case c = good;
    edit(c);
    return verdict(c);
  };
  CHECK(with([](Case& c) { c.user = "system:node:h1"; }) == CsrVerdict::approve);
  CHECK(with([](Case& c) { c.cn = "system:node:h2"; }) == CsrVerdict::deny);
  CHECK(with([](Case& c) { c.o = "system:masters"; }) == CsrVerdict::deny);
  CHECK(with([](Case& c) { c.dns = {"h1"}; }) == CsrVerdict::deny);
  CHECK(with([](Case& c) { c.usages = {"digital signature", "server auth"}; }) == CsrVerdict::deny);
  CHECK(with([](Case& c) { c.host.node_name = ""; }) == CsrVerdict::wait);  // released, or not assigned yet
  CHECK(with([](Case& c) { c.user = "system:node:h2"; }) == CsrVerdict::not_ours);
  CHECK(with([](Case& c) { c.user = "system:bootstrap:kubead"; }) == CsrVerdict::not_ours);  // joined by hand
}

TEST_CASE("a kubelet's serving certificate is for its own name and address, and requested by itself", "[enrolment]") {
  const Case good{.signer = std::string(serving),
                  .user = "system:node:h1",
                  .cn = "system:node:h1",
                  .o = "system:nodes",
                  .usages = {"digital signature", "server auth"},
                  .dns = {"h1"},
                  .ips = {"10.0.0.1"},
                  .host = assigned()};
  CHECK(verdict(good) == CsrVerdict::approve);
  const auto with = [&](auto edit) {
    Case c = good;
    edit(c);
    return verdict(c);
  };
  CHECK(with([](Case& c) { c.ips = {"10.0.0.1", "10.0.0.2"}; }) == CsrVerdict::deny);
  CHECK(with([](Case& c) { c.dns = {"kubernetes.default"}; }) == CsrVerdict::deny);
  // A user has set the address of the Host to the API server's own name.
  CHECK(with([](Case& c) { c.host.address = c.dns.emplace_back("kubernetes.default.svc"); }) == CsrVerdict::deny);
  CHECK(with([](Case& c) { c.dns = c.ips = {}; }) == CsrVerdict::deny);
  CHECK(with([](Case& c) { c.more = true; }) == CsrVerdict::deny);
  CHECK(with([](Case& c) { c.cn = "system:node:h2"; }) == CsrVerdict::deny);
  CHECK(with([](Case& c) { c.usages.push_back("client auth"); }) == CsrVerdict::deny);
  CHECK(with([](Case& c) { c.user = "endstate:host:u1"; }) == CsrVerdict::not_ours);
  CHECK(with([](Case& c) { c.host.node_name = ""; }) == CsrVerdict::not_ours);
}

TEST_CASE("requests of others are left alone", "[enrolment]") {
  CHECK(verdict({.user = "jane", .cn = "jane", .o = "developers"}) == CsrVerdict::not_ours);
  CHECK(verdict({.signer = "example.com/own"}) == CsrVerdict::not_ours);
  CHECK(verdict({.cn = "jane", .o = "developers"}) == CsrVerdict::deny);  // a host that requests a user's certificate
}

TEST_CASE("the requester identifies the host", "[enrolment]") {
  CertificateSigningRequest r;
  CHECK_FALSE(host_uid_of(r));
  r.spec.username = "system:bootstrap:aaaaaa";
  r.spec.groups = {"system:bootstrappers", "system:bootstrappers:endstate", "system:bootstrappers:endstate:u7"};
  CHECK(host_uid_of(r) == "u7");
  r.spec.username = "endstate:host:u1";
  CHECK(host_uid_of(r) == "u1");
  r.spec.username = "system:node:h1";
  CHECK(node_of(r) == "h1");
}
