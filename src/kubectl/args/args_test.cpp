#include "src/kubectl/args/args.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <iostream>
#include <sstream>

using namespace endstate::kubectl;

namespace {

struct Parsed {
  std::variant<Args, int> result;
  std::string out, err;
  int code() const { return std::holds_alternative<int>(result) ? std::get<int>(result) : -1; }
  const Args& args() const { return std::get<Args>(result); }
};

Parsed parse(std::vector<const char*> words) {
  words.insert(words.begin(), "kubectl-endstate");
  std::ostringstream out, err;
  auto* old_out = std::cout.rdbuf(out.rdbuf());
  auto* old_err = std::cerr.rdbuf(err.rdbuf());
  auto result = parse_args(static_cast<int>(words.size()), words.data());
  std::cout.rdbuf(old_out);
  std::cerr.rdbuf(old_err);
  return {std::move(result), out.str(), err.str()};
}

bool one_line(const std::string& text) { return !text.empty() && text.find('\n') == text.size() - 1; }

}  // namespace

TEST_CASE("targets are named as kubectl names them", "[args]") {
  const std::vector<std::string> all{"MachineSet", "Cluster", "Machine"};
  for (const auto* text :
       {"machineset/w", "machinesets/w", "ems/w", "MachineSet/w", "machinesets.endstate.dev/w", "machinesets.v1alpha1.endstate.dev/w"}) {
    INFO(text);
    const auto t = parse_target({text}, all);
    REQUIRE(t);
    CHECK(t->kind == "MachineSet");
    CHECK(t->name == "w");
  }
  CHECK(parse_target({"cluster", "hz-a"}, all)->kind == "Cluster");
  for (const auto* text : {"w", "deployment/w", "machineset/", "/w", "machineset/a/b", "machinesets.apps/w"}) {
    INFO(text);
    CHECK_FALSE(parse_target({text}, all));
  }
  CHECK_FALSE(parse_target({"machine/w"}, {"MachineSet"}));
}

TEST_CASE("kubeconfig takes a cluster's name, as it is or with its kind", "[args]") {
  for (const auto& words :
       std::vector<std::vector<const char*>>{{"kubeconfig", "hz-a"}, {"kubeconfig", "cluster/hz-a"}, {"kubeconfig", "ecl", "hz-a"}}) {
    const auto parsed = parse(words);
    REQUIRE(parsed.code() == -1);
    const auto& args = std::get<KubeconfigArgs>(parsed.args().command);
    CHECK((args.target.name == "hz-a" && args.output.empty()));
  }
  CHECK(std::get<KubeconfigArgs>(parse({"kubeconfig", "hz-a", "--output", "f"}).args().command).output == "f");
  const auto both = parse({"--user", "mine", "kubeconfig", "hz-a", "--user", "alice"});
  CHECK((both.args().common.user == "mine" && std::get<KubeconfigArgs>(both.args().command).user == "alice"));
  for (const auto& words : std::vector<std::vector<const char*>>{{"kubeconfig"}, {"kubeconfig", "machine/m"}}) {
    const auto parsed = parse(words);
    CHECK(parsed.code() == 2);
    CHECK(one_line(parsed.err));
  }
}

TEST_CASE("rollout's verbs and flags are read", "[args]") {
  const auto status = parse({"rollout", "status", "machineset/w", "-n", "prod", "--timeout", "10m", "--kubeconfig", "k"});
  REQUIRE(status.code() == -1);
  CHECK(status.args().common.name_space == "prod");
  CHECK(status.args().common.kubeconfig == "k");
  const auto& s = std::get<RolloutArgs>(status.args().command);
  CHECK(s.verb == RolloutVerb::status);
  CHECK(s.watch);
  CHECK(s.timeout == std::chrono::minutes(10));
  CHECK_FALSE(std::get<RolloutArgs>(parse({"rollout", "status", "ems/w", "--watch=false"}).args().command).watch);
  const auto undo = parse({"rollout", "undo", "machineset", "w", "--to-revision", "3", "--dry-run=server", "--force"});
  REQUIRE(undo.code() == -1);
  const auto& u = std::get<RolloutArgs>(undo.args().command);
  CHECK(u.verb == RolloutVerb::undo);
  CHECK(u.revision == 3);
  CHECK(u.force);
  CHECK(u.dry_run == DryRun::server);
  CHECK(std::get<RolloutArgs>(parse({"rollout", "promote", "ems/w", "--step", "few"}).args().command).step == "few");
}

TEST_CASE("diff wants files or a revision", "[args]") {
  const auto files = parse({"diff", "-f", "a.yaml", "-f", "-", "--machine-seconds", "90"});
  REQUIRE(files.code() == -1);
  const auto& d = std::get<DiffArgs>(files.args().command);
  CHECK(d.files == std::vector<std::string>{"a.yaml", "-"});
  CHECK(d.machine_time == std::chrono::seconds(90));
  CHECK(std::get<DiffArgs>(parse({"diff", "machineset/w", "--to-revision", "2"}).args().command).to_revision == 2);
}

TEST_CASE("wrong input is one line and exit code 2", "[args]") {
  const std::vector<std::vector<const char*>> wrong{{},
                                                    {"frobnicate"},
                                                    {"--frobnicate"},
                                                    {"rollout"},
                                                    {"rollout", "status"},
                                                    {"rollout", "status", "w"},
                                                    {"rollout", "status", "cluster/w"},
                                                    {"rollout", "status", "ems/w", "--timeout", "soon"},
                                                    {"rollout", "status", "ems/w", "--frobnicate"},
                                                    {"rollout", "status", "ems/w", "-o", "wide"},
                                                    {"rollout", "pause", "ems/w", "--dry-run=maybe"},
                                                    {"rollout", "undo", "ems/w", "--to-revision", "0"},
                                                    {"rollout", "undo", "ems/w", "--to-revision", "x"},
                                                    {"diff"},
                                                    {"diff", "machineset/w"},
                                                    {"diff", "--to-revision", "3"},
                                                    {"diff", "-f", "a", "machineset/w", "--to-revision", "3"},
                                                    {"diff", "-f", "a", "--machine-seconds", "0"},
                                                    {"describe"},
                                                    {"describe", "guardledger", "g"},
                                                    {"describe", "host", "h", "-A"},
                                                    {"describe", "host/h", "-l", "a=b"},
                                                    {"describe", "host/h", "i"},
                                                    {"describe", "host", "host/h"},
                                                    {"rollout", "pause", "machineset"},
                                                    {"rollout", "pause", "-A"},
                                                    {"rollout", "pause", "ems/w", "--all"},
                                                    {"rollout", "pause", "ems/w", "--timeout", "1m3"},
                                                    {"rollout", "undo", "cluster/w"},
                                                    {"version", "-o", "wide"},
                                                    {"repair"},
                                                    {"repair", "list", "r"},
                                                    {"repair", "start"},
                                                    {"repair", "start", "host/h"},
                                                    {"repair", "start", "m", "--dry-run=maybe"},
                                                    {"repair", "ack"},
                                                    {"repair", "ack", "r"},
                                                    {"repair", "ack", "host/h", "known"},
                                                    {"repair", "release"},
                                                    {"repair", "release", "machine/m"},
                                                    {"repair", "cancel", "host/h"},
                                                    {"top", "--watch", "--once"},
                                                    {"top", "--interval", "0s"},
                                                    {"top", "--request-timeout", "-1s"}};
  for (const auto& words : wrong) {
    const auto p = parse(words);
    std::string all;
    for (const auto* w : words) all.append(w).append(" ");
    INFO(all << "-> " << p.err);
    CHECK(p.code() == 2);
    CHECK(one_line(p.err));
    CHECK(p.out.empty());
  }
}

TEST_CASE("--help works at every level, and lists the exit codes", "[args]") {
  const std::vector<std::vector<const char*>> where{{"--help"},
                                                    {"rollout", "--help"},
                                                    {"rollout", "status", "--help"},
                                                    {"rollout", "undo", "--help"},
                                                    {"diff", "--help"},
                                                    {"describe", "--help"},
                                                    {"repair", "--help"},
                                                    {"repair", "start", "--help"},
                                                    {"top", "--help"}};
  for (const auto& words : where) {
    const auto p = parse(words);
    CHECK(p.code() == 0);
    CHECK(p.err.empty());
    CHECK(p.out.size() > 100);
  }
  for (const auto& words :
       {std::vector<const char*>{"rollout", "status", "--help"}, {"rollout", "pause", "--help"}, {"diff", "--help"}, {"top", "--help"}})
    CHECK(parse(words).out.find("Exit codes") != std::string::npos);
  for (const auto& words : {std::vector<const char*>{"kubeconfig", "--help"}, {"rollout", "history", "--help"}})
    CHECK(parse(words).out.find("1 there is none") != std::string::npos);
  CHECK(parse({"--version"}).code() == 0);
}

TEST_CASE("leader: for people, or as JSON", "[args]") {
  CHECK(std::get<LeaderArgs>(parse({"leader"}).args().command).output.empty());
  CHECK(std::get<LeaderArgs>(parse({"leader", "-o", "json"}).args().command).output == "json");
  CHECK(parse({"leader", "-o", "wide"}).code() == 2);
}

TEST_CASE("rights takes one Cluster, and doctor takes nothing", "[args]") {
  CHECK(std::get<RightsArgs>(parse({"rights", "hz-a"}).args().command).target.name == "hz-a");
  CHECK(std::get<RightsArgs>(parse({"rights", "cluster/hz-a"}).args().command).target.name == "hz-a");
  CHECK(std::holds_alternative<DoctorArgs>(parse({"doctor"}).args().command));
}

TEST_CASE("enrol: one Host, as kubectl prints it too", "[args]") {
  const auto host = [](const Parsed& p) { return std::get<EnrolArgs>(p.args().command).host; };
  CHECK(host(parse({"enrol", "h1"})) == "h1");
  CHECK(host(parse({"enrol", "host.endstate.dev/h1", "--server", "https://10.0.0.1"})) == "h1");
  for (const auto& words : std::vector<std::vector<const char*>>{{"enrol"},
                                                                 {"enrol", "h1", "h2"},
                                                                 {"enrol", "machine/h1"},
                                                                 {"enrol", "h1", "--server", "10.0.0.1"},
                                                                 {"enrol", "h1", "--timeout", "soon"}}) {
    const auto p = parse(words);
    CHECK(p.code() == 2);
    CHECK(one_line(p.err));
  }
}

TEST_CASE("repair: its verbs, names with and without their kind, and reasons of several words", "[args]") {
  const auto of = [](const std::vector<const char*>& words) {
    const auto p = parse(words);
    INFO(p.err);
    REQUIRE(p.code() == -1);
    return std::get<RepairArgs>(p.args().command);
  };
  CHECK(of({"repair", "list"}).verb == RepairVerb::list);
  CHECK(of({"repair", "list", "--all", "-o", "json"}).all);
  auto a = of({"repair", "start", "--dry-run", "workers-a", "--rule", "p/silent"});  // the flag doesn't take the name as its value
  CHECK((a.verb == RepairVerb::start && a.kind == "Machine" && a.name == "workers-a" && a.rule == "p/silent"));
  CHECK(a.dry_run == DryRun::client);
  CHECK(of({"repair", "start", "machine", "workers-a", "--dry-run=server"}).dry_run == DryRun::server);
  CHECK(of({"repair", "start", "ema/workers-a"}).dry_run == DryRun::none);
  a = of({"repair", "ack", "workers-a-1", "disk", "is", "ordered"});
  CHECK((a.verb == RepairVerb::ack && a.kind == "Repair" && a.name == "workers-a-1" && a.text == "disk is ordered"));
  CHECK(of({"repair", "release", "h1"}).kind.empty());
  CHECK(of({"repair", "release", "host/h1"}).kind == "Host");
  CHECK(of({"repair", "release", "repair.endstate.dev/r", "new disk"}).text == "new disk");
  CHECK(of({"repair", "cancel", "r"}).text.empty());
  CHECK(parse({"repair", "ack", "r", std::string(257, 'x').c_str()}).code() == 2);
}

TEST_CASE("create cluster: repeated flags don't take the name, and all that is missing is named", "[kubectl]") {
  const auto parsed = parse({"create", "cluster", "--arch", "amd64,arm64", "--addon", "network=off", "--set", "coredns.upstream=a,b",
                             "prod", "--kubernetes=1.34.3", "--workers", "0", "--expose", "nodeport", "--wait=false", "--dry-run"});
  const auto& args = std::get<CreateClusterArgs>(parsed.args().command);
  CHECK(args.name == "prod");
  CHECK(args.expose == "NodePort");
  CHECK(args.source.archs == std::vector<std::string>{"amd64", "arm64"});
  CHECK(args.values == std::vector<std::string>{"coredns.upstream=a,b"});
  CHECK((!args.wait && args.verify && args.source.check && args.delivery == Delivery::dry_run_client));
  CHECK_THAT(parse({"create", "cluster", "prod"}).err, Catch::Contains("--kubernetes VERSION --workers N;"));
  CHECK(parse({"catalog", "add"}).code() == exit_code::usage);
  CHECK(std::get<CatalogArgs>(parse({"catalog", "export", "out", "v1.34.3"}).args().command).source.version == "v1.34.3");
  CHECK(std::get<VerifyArgs>(parse({"verify", "cluster/prod"}).args().command).cluster == "prod");
}

TEST_CASE("kubectl's flags stand before, between or after the words of a command, in any spelling", "[args]") {
  const auto p = parse({"--as",
                        "on-call",
                        "--as-group",
                        "a",
                        "rollout",
                        "-n=prod",
                        "--as-group=b,c",
                        "-v=6",
                        "pause",
                        "--as-group",
                        "d",
                        "ems/w",
                        "--as-uid=7",
                        "-s",
                        "https://h",
                        "--token",
                        "t",
                        "--user",
                        "u",
                        "--cluster",
                        "c",
                        "--request-timeout=1m30s",
                        "--insecure-skip-tls-verify",
                        "--cache-dir",
                        "/x",
                        "--warnings-as-errors",
                        "--wait=false"});
  INFO(p.err);
  REQUIRE(p.code() == -1);
  const auto& c = p.args().common;
  CHECK((c.as == "on-call" && c.as_uid == "7" && c.name_space == "prod" && c.server == "https://h" && c.insecure));
  CHECK((c.token == "t" && c.user == "u" && c.cluster == "c" && c.request_timeout == std::chrono::seconds(90)));
  auto groups = c.as_groups;
  std::ranges::sort(groups);
  CHECK(groups == std::vector<std::string>{"a", "b,c", "d"});
  CHECK_FALSE(std::get<RolloutArgs>(p.args().command).wait.wanted);
  CHECK(parse({"top", "--request-timeout", "0"}).args().common.request_timeout == std::chrono::hours(24));
  CHECK(parse({"help", "rollout"}).code() == 0);
  CHECK(std::get<VersionArgs>(parse({"version", "--client", "-o=yaml"}).args().command).output == "yaml");
  const auto enrol = parse({"--server", "https://mine", "enrol", "h1", "--server", "https://theirs"});
  CHECK(enrol.args().common.server == "https://mine");
  CHECK(std::get<EnrolArgs>(enrol.args().command).server == "https://theirs");
}

TEST_CASE("all that lists takes -A and -l", "[args]") {
  for (auto words : std::vector<std::vector<const char*>>{{"top"},
                                                          {"describe", "hosts"},
                                                          {"repair", "list"},
                                                          {"catalog", "list"},
                                                          {"rollout", "status"},
                                                          {"rollout", "history"},
                                                          {"rollout", "pause"}}) {
    words.insert(words.end(), {"-A", "-l", "a=b"});
    const auto p = parse(words);
    INFO(p.err);
    CHECK(p.code() == -1);
  }
}

TEST_CASE("describe takes every kind of users, with any number of names", "[args]") {
  const auto targets = [](const std::vector<std::string>& words) {
    const auto all = parse_targets(words, kinds_of_users());
    std::string out = all ? "" : all.error().message;
    for (const auto& t : all.value_or(std::vector<ObjectArg>())) out += t.kind + "/" + t.name + " ";
    return out;
  };
  CHECK(targets({"HOSTS", "a", "b"}) == "Host/a Host/b ");
  CHECK(targets({"ecb/a", "RepairPolicies.endstate.dev/b.c"}) == "ChangeBudget/a RepairPolicy/b.c ");
  CHECK(targets({"empv,ecpv,emt,ere"}) == "MachinePackageVersion/ ClusterPackageVersion/ MetricSource/ Repair/ ");
  CHECK_THAT(targets({"machinset/w"}), Catch::Contains("did you mean machineset"));
  CHECK_THAT(targets({"hosts.endstate.io"}), Catch::Contains("did you mean host"));
  CHECK_THAT(targets({"budget"}), Catch::Contains("did you mean changebudget"));
  CHECK_THAT(targets({"pod", "p"}), !Catch::Contains("did you mean"));
  CHECK_THAT(parse({"kubeconfig", "clsuter/a"}).err, Catch::Contains("did you mean cluster"));
}
