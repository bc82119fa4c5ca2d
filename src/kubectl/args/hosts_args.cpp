#include "src/kubectl/args/hosts_args.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "reconcile/base/strings.hpp"
#include "reconcile/json/bounds.hpp"

namespace endstate::kubectl {
namespace {

// Returns what is wrong with an address that is written into the agent's options, or "". The address isn't repeated: it may have a
// password.
std::string setup_url_problem(const std::string& flag, const std::string& url) {
  const auto begin = url.find("://");
  if ((!url.starts_with("https://") && !url.starts_with("http://") && !url.starts_with("file:///")) || url.size() == begin + 3)
    return flag + ": give an address that starts with https://, http:// or file:///";
  if (url.find('@', begin) < url.find('/', begin + 3)) return flag + ": leave out the name and password; the agent has --netrc for them";
  if (std::any_of(url.begin(), url.end(), [](unsigned char c) { return c <= ' ' || c > '~' || c == '"' || c == '\\' || c == '#'; }))
    return flag + ": write blanks, quotes, #, \\ and letters other than ASCII as %XX";
  return {};
}

std::string setup_urls_problem(const SetupArgs& args) {
  std::vector<std::pair<std::string, std::string>> urls;
  if (!args.agent_url.empty()) urls.emplace_back("--agent-url", args.agent_url);
  if (!args.mirror.empty()) urls.emplace_back("--mirror", args.mirror);
  for (const auto& url : args.allow_urls) urls.emplace_back("--allow-url", url);
  for (const auto& [flag, url] : urls)
    if (auto problem = setup_url_problem(flag, url); !problem.empty()) return problem;
  return {};
}

std::string setup_form_problem(const CLI::App& command, const SetupArgs& args) {
  const auto given = [&](const char* flag) { return command.count(flag) > 0; };
  if (args.form == EnrolForm::token)
    for (const char* flag :
         {"--agent", "--agent-url", "--agent-sha256", "--mirror", "--allow-url", "--skip-check", "--proxy", "--control-plane"})
      if (given(flag)) return std::string(flag) + " needs --ssh, --script or --cloud-init";
  if (args.form != EnrolForm::ssh)
    for (const char* flag : {"--ssh-user", "--ssh-option"})
      if (given(flag)) return std::string(flag) + " needs --ssh";
  if (args.form == EnrolForm::ssh || args.form == EnrolForm::token) {
    if (!args.output_dir.empty()) return "--output-dir needs --cloud-init or --script";
  }
  if (given("--token-file") && args.all) return "--token-file has the token of one Host: give no --all or -l";
  if (args.all && args.form != EnrolForm::ssh && args.output_dir.empty())
    return "each Host gets its own token, so several Hosts need --ssh, or --cloud-init or --script with --output-dir FOLDER";
  if (args.form == EnrolForm::cloud_init && args.agent_url.empty())
    return "user data is too small for the agent: put its bundle on a web server, and give --agent-url URL";
  return {};
}

}  // namespace

void add_group_option(CLI::App& command, std::vector<std::string>& groups) {
  command.add_option("--group", groups, "With Ansible's inventory: the groups whose hosts are meant, with commas; all is one of them")
      ->allow_extra_args(false)
      ->delimiter(',');
}

void add_import_options(CLI::App& command, ImportArgs& args) {
  command.add_option("file", args.file,
                     "A CSV file with the columns name, address, idc, room, rack, serialNumber, vendor, model, bmc and labels, of which "
                     "the first two are required, or the JSON of ansible-inventory --list; -: the standard input");
  command.add_flag("--dry-run{client}", args.dry_run, "client: only says what would be done; server: the API server checks it, too")
      ->check(CLI::IsMember({"none", "client", "server"}));
  command.add_option("-o,--output", args.output, "yaml or json: prints the Hosts instead of writing them, and needs no cluster")
      ->check(CLI::IsMember({"yaml", "json"}));
  add_group_option(command, args.groups);
  command.add_option("--bmc-secret", args.bmc_secret, "The Secret with `username` and `password` for all BMCs of the file");
  command.add_option("--network", args.network, "A name for the network of these hosts, if a separate one uses the same addresses");
  command.add_flag("--overwrite", args.overwrite, "Also changes values that another program has set, and the address of a Host in use");
}

std::string check_import_options(const ImportArgs& args) {
  if (args.file.empty()) return "name a CSV file, or - for the standard input";
  if (args.bmc_secret.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") != std::string::npos)
    return "--bmc-secret: give the name of a Secret in the Hosts' namespace";
  if (args.network.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos)
    return "--network: give a name of small letters, digits and hyphens";
  return {};
}

void add_setup_options(CLI::App& command, SetupArgs& args) {
  command.add_flag("--ssh")->description("Checks the host, installs the agent and enrols it, with your own ssh");
  command.add_flag("--script")->description("Prints a shell script that does this on the host");
  command.add_flag("--cloud-init")->description("Prints user data that does this at the host's first start; needs --agent-url");
  command.add_flag("--all", args.all, "All Hosts of the namespace that aren't enrolled");
  command.add_option("-l,--selector", args.selector, "Only those of them with these labels, as in kubectl");
  command.add_option("--output-dir", args.output_dir, "With --cloud-init or --script: a folder that gets one file for each Host");
  command.add_option("--token-file", args.token_file, "Uses the token that a Host's installer has got, which --ttl says the life of");
  command.add_flag("--control-plane", args.for_control_plane, "A host's firewall also gets the ports of a control plane on machines");
  add_ssh_options(command, args);
}

void add_login_options(CLI::App& command, SetupArgs& args) {
  command.add_option("--ssh-user", args.ssh_user,
                     "Who logs in, with sudo that asks for no password; absent: as ssh is configured, else root");
  command.add_option("--ssh-option", args.ssh_options, "NAME=VALUE, as for ssh -o; may be repeated")->allow_extra_args(false);
}

void add_ssh_options(CLI::App& command, SetupArgs& args) {
  command.add_option("--arch", args.arch, "The hosts' architecture; absent: that of each host over ssh, else this machine's")
      ->check(CLI::IsMember({"amd64", "arm64"}));
  command.add_option("--agent", args.agent, "The agent's bundle; absent: the one that is installed with this plugin");
  command.add_option("--agent-url", args.agent_url, "Hosts download the bundle from there");
  command.add_option("--agent-sha256", args.agent_sha256, "The checksum of --agent-url; absent: that of --agent");
  command.add_option("--mirror", args.mirror, "The agent may download from below this address, and not from the catalog's publishers");
  const auto repeated = [&](const char* name, std::vector<std::string>& values, const char* what) {
    return command.add_option(name, values, what)->allow_extra_args(false);
  };
  repeated("--allow-url", args.allow_urls, "The agent may also download from below this address; may be repeated");
  repeated("--skip-check", args.skip_checks, "Leaves out a check of the host; may be repeated")
      ->delimiter(',')
      ->check(CLI::IsMember({"systemd", "architecture", "cgroups", "swap", "clock", "ports", "noexec", "server", "identity", "ca",
                             "address", "selinux", "firewall", "nftables", "networkd", "modules"}));
  command.add_option("--proxy", args.proxy, "http://[USER:PASSWORD@]HOST:PORT, for the downloads of the agent, containerd, apt and dnf");
  command.add_option("--no-proxy", args.no_proxy, "Names, domains and ranges that hosts reach without it, with commas")->needs("--proxy");
  add_login_options(command, args);
  command.add_option("--parallel", args.parallel, "How many hosts are enrolled at a time")
      ->check(CLI::Range(1, 100))
      ->capture_default_str();
}

std::string proxy_problem(const std::string& flag, const std::string& url, const std::string& no_proxy) {
  if (!reconcile::matches_pattern("^https?://([-A-Za-z0-9._~%:]+@)?([-A-Za-z0-9._]+|[[][0-9A-Fa-f:]+]):[0-9]{1,5}/?$", url))
    return flag + ": give http://HOST:PORT, like http://proxy.example.com:3128; in a password, write signs as %XX";
  if (!reconcile::matches_pattern("^[-A-Za-z0-9._:/*,]*$", no_proxy))
    return "--no-proxy: give names, domains and ranges with commas and without blanks, like .example.com,10.0.0.0/8";
  return {};
}

std::string no_proxy_note(const std::string& no_proxy) {
  return no_proxy.find('/') == std::string::npos
             ? ""
             : "apt and dnf may not know the ranges in --no-proxy: also list each of their repositories that is named by an address";
}

std::string finish_setup_options(const CLI::App& command, SetupArgs& args) {
  for (const auto& [flag, form] :
       {std::pair{"--ssh", EnrolForm::ssh}, {"--script", EnrolForm::script}, {"--cloud-init", EnrolForm::cloud_init}}) {
    if (command.count(flag) == 0) continue;
    if (args.form != EnrolForm::token) return "give only one of --ssh, --script and --cloud-init";
    args.form = form;
  }
  if (command.count("--selector") > 0 && args.selector.empty()) return "--selector is empty: give labels like rack=r1, or --all";
  args.all = args.all || !args.selector.empty();
  if (auto problem = setup_form_problem(command, args); !problem.empty()) return problem;
  return finish_ssh_options(command, args);
}

std::string finish_ssh_options(const CLI::App& command, SetupArgs& args) {
  args.agent_sha256 = reconcile::lower(args.agent_sha256);
  if (!args.agent_sha256.empty()) {
    if (args.agent_url.empty()) return "--agent-sha256 needs --agent-url";
    if (args.agent_sha256.size() != 64 || args.agent_sha256.find_first_not_of("0123456789abcdef") != std::string::npos)
      return "--agent-sha256: give the 64 digits that sha256sum prints";
  }
  if (command.count("--ssh-user") > 0 && (args.ssh_user.empty() || args.ssh_user.starts_with('-')))
    return "--ssh-user: give the name of a user";
  if (const auto* proxy = command.get_option_no_throw("--proxy"); proxy != nullptr && proxy->count() > 0)
    if (auto problem = proxy_problem("--proxy", args.proxy, args.no_proxy); !problem.empty()) return problem;
  for (const auto& option : args.ssh_options)
    if (option.starts_with('-') || option.find_first_of("= ") == std::string::npos)
      return "--ssh-option: give NAME=VALUE as for ssh -o, like IdentityFile=key or Port=2222";
  return setup_urls_problem(args);
}

}  // namespace endstate::kubectl
