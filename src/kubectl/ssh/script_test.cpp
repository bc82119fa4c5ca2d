#include "src/kubectl/ssh/script.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>
#include <thread>

#include "controllers/enrolment/token_life.hpp"
#include "reconcile/parse/yaml.hpp"
#include "src/kubectl/args/args.hpp"
#include "src/kubectl/ssh/ssh.hpp"
#include "src/kubectl/ssh/ssh_login.hpp"

using namespace endstate::kubectl;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

std::string failure_of(std::vector<std::string> command, const std::string& input) {
  const auto run = SshRun::start(std::move(command), input);
  REQUIRE(run);
  for (;; std::this_thread::sleep_for(2ms))
    if (const auto failure = (*run)->ended()) return *failure;
}
// With this in the place of main, the script only prints its values.
std::string showing(std::string script, const std::string& command) {
  return script.replace(script.rfind("main <"), 4, command + " | sed 's/^/error: /'; true");
}
std::variant<Args, int> parsed(std::vector<const char*> words) {
  words.insert(words.begin(), "kubectl-endstate");
  return parse_args(static_cast<int>(words.size()), words.data());
}

}  // namespace

TEST_CASE("the script has its values as text, and the agent as it is", "[enrol]") {
  const std::string text = R"({"a":"it's $(false) `false` \n \\"})";
  const auto bundle = embedded_bundle("abc");
  CHECK(bundle.sha256 == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  const auto script =
      setup_script({.host = "h1", .enrolment = text + "\n"}, {.mirror = "https://m/k", .allow_urls = {"https://o/"}}, bundle);
  CHECK(failure_of({"sh"}, showing(script, R"(say "$enrolment")")) == text);
  CHECK(failure_of({"sh"}, showing(script, R"(say "$allowed")")) == R"(["https://m/k/", "https://o/"])");
  CHECK(failure_of({"sh"}, showing(script, "bundle | base64 -d")) == "abc");
}

TEST_CASE("a script that is cut off runs no command", "[enrol]") {
  auto script = showing(setup_script({.host = "h1"}, {}, embedded_bundle("abc")), "say ran");
  script.insert(script.find("host="), "echo 'error: ran'\n");
  REQUIRE(failure_of({"sh"}, script) == "ran; ran");
  for (std::size_t size = script.size() - 2; size > 200; size -= size > script.size() - 90 ? 3 : 197)
    CHECK_THAT(failure_of({"sh"}, script.substr(0, size)), Contains("yntax error"));
}

TEST_CASE("user data holds the script, and fits into 16 KB with an RSA-4096 CA", "[enrol]") {
  const auto script = setup_script({.host = std::string(63, 'h'), .enrolment = std::string(2'400, 'x')},
                                   {.form = EnrolForm::cloud_init, .agent_url = "https://example.com/a.tar.gz"}, embedded_bundle("abc"));
  const auto data = cloud_config(script);
  CHECK(data.size() < usual_user_data_bytes);
  const auto config = nlohmann::json::parse(reconcile::yaml_to_json(data).value());
  CHECK(config["write_files"][0]["content"] == script);
  CHECK(config["runcmd"][0][1] == config["write_files"][0]["path"]);
}

TEST_CASE("a failure of ssh says what to do, and only the script's last line is a success", "[enrol]") {
  CHECK(ssh_failure(0, "Welcome\r\nenrolled as Host default/h1\r\n").empty());
  CHECK_THAT(ssh_failure(0, "Please login as the user ubuntu\n"), Contains("didn't finish: Please login"));
  CHECK(ssh_failure(1, "error: swap: on\nerror: clock: \x1B off\n") == "swap: on; clock:   off");
  CHECK_THAT(ssh_failure(255, "Host key verification failed.\r\n"), Contains("accept-new"));
  CHECK_THAT(ssh_failure(255, "root@h1: Permission denied (publickey).\n"), Contains("IdentityFile"));
  CHECK_THAT(ssh_failure(1, "sudo: a password is required\n"), Contains("sudo without a password"));
  CHECK(SshRun::start({"/nowhere/ssh"}, "").error().code == reconcile::Code::not_found);
  for (const auto& word : ssh_command({"h1"}, {})) CHECK_THAT(word, !Contains("StrictHostKeyChecking"));
}

TEST_CASE("enrol: options that don't go together are refused", "[enrol]") {
  const auto good =
      parsed({"enrol", "--ssh-option", "A=1,2", "--ssh-option", "B=2", "h1", "--ssh", "--skip-check", "swap,ca", "--ttl", "2h"});
  const auto& args = std::get<EnrolArgs>(std::get<Args>(good).command);
  CHECK(args.host == "h1");
  CHECK(args.ttl == 2h);
  CHECK(args.setup.ssh_options == std::vector<std::string>{"A=1,2", "B=2"});
  CHECK(args.setup.skip_checks == std::vector<std::string>{"swap", "ca"});
  for (const auto& words : std::vector<std::vector<const char*>>{{"enrol", "--all"},
                                                                 {"enrol", "h1", "--all", "--ssh"},
                                                                 {"enrol", "-l", "", "--ssh"},
                                                                 {"enrol", "h1", "--ssh", "--script"},
                                                                 {"enrol", "h1", "--cloud-init"},
                                                                 {"enrol", "h1", "--mirror", "https://m/"},
                                                                 {"enrol", "h1", "--ssh", "--mirror", "m.example.com"},
                                                                 {"enrol", "h1", "--ssh", "--mirror", "https://a:b@m/"},
                                                                 {"enrol", "h1", "--ssh", "--allow-url", "https://m/\"x"},
                                                                 {"enrol", "h1", "--ssh", "--skip-check", "all"},
                                                                 {"enrol", "h1", "--ttl", "soon"},
                                                                 {"hosts", "import"}})
    CHECK(std::holds_alternative<int>(parsed(words)));
}

TEST_CASE("a token lasts as long as its request says, within bounds", "[enrol]") {
  using endstate::enrolment::requested_token_life, endstate::enrolment::with_token_life;
  CHECK(requested_token_life("r1") == 1h);
  CHECK(requested_token_life(with_token_life("r1", 24h)) == 24h);
  CHECK(requested_token_life(with_token_life("r1", 1000h)) == 168h);
  CHECK(requested_token_life("r1;ttl=-5") == 1min);
  CHECK(requested_token_life("r1;ttl=99999999999999999999") == 1h);
}

TEST_CASE("ssh logs in as the user's configuration says, which may know a host by its name or its address", "[enrol]") {
  std::map<std::string, std::string> configured;
  const auto login = [&](const SetupArgs& args = {}) {
    const auto found = ssh_login("h1", "192.0.2.1", args, [&](std::vector<std::string> words) { return configured[words.back()]; });
    auto text = found.destination;
    for (const auto& option : found.options) text += " " + option;
    return text;
  };
  CHECK(login() == "192.0.2.1 User=root");
  configured["h1"] = "user ops-of-site\nport 2222\nhostname h1\nproxyjump bastion\n";
  CHECK(login() == "h1 HostName=192.0.2.1");
  configured["192.0.2.1"] = "user ubuntu-of-site\nhostname 192.0.2.1\n";
  CHECK(login() == "192.0.2.1");
  CHECK(login({.ssh_user = "admin"}) == "192.0.2.1 User=admin");
  configured["h1"] = "hostname 203.0.113.5\n";
  CHECK(login() == "h1 User=root");
}
