#include "src/kubectl/args/global_flags.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <charconv>
#include <cmath>

namespace endstate::kubectl {
namespace {

struct GlobalFlag {
  std::string_view names;
  std::string Common::*value;
  const char* what;
  bool is_frequent = false;  // the others are only in the help of the program itself
};
constexpr GlobalFlag global_text_flags[] = {
    {"--kubeconfig", &Common::kubeconfig, "The kubeconfig; absent: $KUBECONFIG, else ~/.kube/config", true},
    {"--context", &Common::context, "Which context of the kubeconfig; absent: its current-context", true},
    {"-n,--namespace", &Common::name_space, "The namespace; absent: the context's, else default", true},
    {"--as", &Common::as, "The user to impersonate", true},
    {"--as-uid", &Common::as_uid, "The UID to impersonate"},
    {"--cluster", &Common::cluster, "Which cluster of the kubeconfig; absent: the context's"},
    {"--user", &Common::user, "Which user of the kubeconfig; absent: the context's"},
    {"-s,--server", &Common::server, "The address of the API server"},
    {"--tls-server-name", &Common::tls_server_name, "The name in its certificate, if that is another than the address"},
    {"--certificate-authority", &Common::certificate_authority, "A file with the CA of its certificate"},
    {"--token", &Common::token, "A bearer token, in place of the user's credentials"},
    {"--client-certificate", &Common::client_certificate, "A file with a client certificate, in place of the user's credentials"},
    {"--client-key", &Common::client_key, "A file with its key"},
    {"--username", &Common::username, ""},
    {"--password", &Common::password, ""},
};

std::string long_flag_name(std::string_view names) { return std::string(names.substr(names.find("--"))); }

}  // namespace

void add_global_flags(CLI::App& command, Common& common, std::string& request_timeout) {
  const std::string shown = "Flags of kubectl", rare = command.get_parent() == nullptr ? shown : "";
  for (const auto& flag : global_text_flags)
    if (command.get_option_no_throw(long_flag_name(flag.names)) == nullptr)
      command.add_option(std::string(flag.names), common.*flag.value, flag.what)
          ->group(flag.is_frequent     ? shown
                  : *flag.what == '\0' ? ""
                                       : rare);
  command
      .add_option_function<std::vector<std::string>>(
          "--as-group", [&common](const auto& groups) { common.as_groups.insert(common.as_groups.end(), groups.begin(), groups.end()); },
          "A group to impersonate; may be repeated")
      ->allow_extra_args(false)
      ->group(rare);
  command.add_flag("--insecure-skip-tls-verify", common.insecure, "Trusts any server, so that others can read the credentials")
      ->group(rare);
  command.add_option("--request-timeout", request_timeout, "Longest wait for one answer of the API server; 0: a day")
      ->capture_default_str()
      ->group(shown);
  // These concern kubectl's own caches, logs and profiles.
  for (const char* names : {"-v,--v", "--vmodule", "--cache-dir", "--kuberc", "--log-flush-frequency", "--profile", "--profile-output"})
    command.add_option(names)->type_size(1)->expected(1)->group("");
  for (const char* name : {"--disable-compression", "--match-server-version", "--warnings-as-errors"}) command.add_flag(name)->group("");
}

void read_global_flag(const std::string& flag, const std::string& value, Common& common) {
  for (const auto& known : global_text_flags)
    if (flag == long_flag_name(known.names) || known.names.starts_with(flag + ",")) common.*known.value = value;
  if (flag == "--as-group") common.as_groups.push_back(value);
}

std::vector<std::string> in_plain_spelling(std::vector<std::string> words) {
  if (!words.empty() && words.front() == "help") {
    words.erase(words.begin());
    words.emplace_back("--help");
  }
  for (std::size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
    const auto word = words[i];
    if (word.size() < 3 || word[0] != '-' || word[2] != '=') continue;
    if (word[1] == 'w' || word[1] == 'A') words[i] = (word[1] == 'w' ? "--watch" : "--all-namespaces") + word.substr(2);
    if (std::string_view("flnosv").find(word[1]) == std::string_view::npos) continue;
    words[i] = word.substr(0, 2);
    words.insert(words.begin() + static_cast<std::ptrdiff_t>(++i), word.substr(3));
  }
  return words;
}

std::optional<std::chrono::seconds> parse_seconds(const std::string& text) {
  constexpr double most_seconds = 1e9;
  double sum = 0;
  std::string_view rest = text;
  do {
    const auto number = rest.substr(0, rest.find_first_not_of("0123456789."));
    rest.remove_prefix(number.size());
    const auto unit = rest.substr(0, rest.find_first_of("0123456789."));
    rest.remove_prefix(unit.size());
    double value = 0;
    const auto read = std::from_chars(number.data(), number.data() + number.size(), value);
    if (read.ec != std::errc() || read.ptr != number.data() + number.size()) return std::nullopt;
    const double factor = unit == "s" || number == text ? 1 : unit == "ms" ? 0.001 : unit == "m" ? 60 : unit == "h" ? 3600 : 0;
    if (factor == 0) return std::nullopt;
    sum += value * factor;
  } while (!rest.empty());
  return std::chrono::seconds(static_cast<std::int64_t>(std::ceil(std::min(sum, most_seconds))));
}

}  // namespace endstate::kubectl
