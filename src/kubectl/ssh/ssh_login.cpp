#include "src/kubectl/ssh/ssh_login.hpp"

#include <pwd.h>
#include <unistd.h>

#include <map>
#include <sstream>
#include <thread>

#include "reconcile/base/strings.hpp"
#include "src/kubectl/input/files.hpp"

namespace endstate::kubectl {
namespace {

struct SshSettings {
  std::map<std::string, std::string> values;  // those that say how a host is reached
  std::string host_name;                      // empty unless the configuration gives another
  std::vector<std::string> files;             // that ssh has read
  bool differs_from(const SshSettings& other) const { return values != other.values || !host_name.empty(); }
};

SshSettings ssh_settings(const std::string& destination, const SetupArgs& args, const AskSsh& ask) {
  constexpr std::string_view reading = "debug1: Reading configuration data ";
  std::vector<std::string> words{"ssh", "-G", "-v"};
  for (const auto& option : args.ssh_options) words.insert(words.end(), {"-o", option});
  words.insert(words.end(), {"--", destination});
  SshSettings out;
  std::istringstream lines(ask(std::move(words)));
  for (std::string line; std::getline(lines, line);) {
    if (line.ends_with('\r')) line.pop_back();
    const auto key = line.substr(0, line.find(' ')), value = line.substr(line.find(' ') + 1);
    if (line.starts_with(reading)) out.files.push_back(line.substr(reading.size()));
    if (key == "hostname" && value != destination) out.host_name = value;
    for (const char* known : {"user", "port", "proxyjump", "proxycommand", "identityfile"})
      if (key == known) out.values[key] += value;
  }
  return out;
}

// Without a User in its configuration, ssh reports the local one.
bool configures_user(SshSettings& settings, const SetupArgs& args) {
  const auto* local = ::getpwuid(::getuid());  // NOLINT(concurrency-mt-unsafe): no other thread asks
  const auto user = settings.values["user"];
  if (user.empty() || local == nullptr || user != local->pw_name) return !user.empty();
  std::string all;
  for (const auto& file : settings.files) all.append(read_whole_file(file).value_or("")) += '\n';
  for (const auto& option : args.ssh_options) all.append(option) += '\n';
  std::ranges::replace_if(
      all, [](char c) { return c == '=' || c == '"'; }, ' ');
  std::istringstream lines(all);
  for (std::string line; std::getline(lines, line);) {
    std::string key, value;
    std::istringstream(line) >> key >> value;
    if (reconcile::lower(key) == "user" && value == user) return true;
  }
  return false;
}

}  // namespace

std::string ask_ssh(std::vector<std::string> words) {
  constexpr int most_looks = 2'000;  // `Match exec` may hang
  const auto run = SshRun::start(std::move(words), "");
  for (int look = 0; run && look < most_looks; ++look, std::this_thread::sleep_for(std::chrono::milliseconds(5)))
    if ((*run)->ended()) return (*run)->output();
  return {};
}

SshLogin ssh_login(const std::string& name, const std::string& address, const SetupArgs& args, const AskSsh& ask) {
  const auto of_any = ssh_settings("unknown.invalid", args, ask);
  auto of_address = ssh_settings(address, args, ask), of_name = ssh_settings(name, args, ask);
  const bool by_name =
      !of_name.host_name.empty() ? of_any.host_name.empty() : of_name.differs_from(of_any) && !of_address.differs_from(of_any);
  SshLogin out{.destination = by_name ? name : address};
  if (by_name && of_name.host_name.empty()) out.options.push_back("HostName=" + address);
  if (!args.ssh_user.empty() || !configures_user(by_name ? of_name : of_address, args))
    out.options.push_back("User=" + (args.ssh_user.empty() ? "root" : args.ssh_user));
  return out;
}

}  // namespace endstate::kubectl
