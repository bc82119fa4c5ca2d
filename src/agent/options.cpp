#include "src/agent/options.hpp"

#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <CLI/CLI.hpp>

#include "src/common/architecture.hpp"
#include "src/common/command_line.hpp"
#include "src/common/logging.hpp"
#include "src/common/version.hpp"

namespace endstate::agent {
namespace {

reconcile::Labels capacity() {
  reconcile::Labels c;
  struct sysinfo info {};
  c.set("cpu", Text(std::to_string(::sysconf(_SC_NPROCESSORS_ONLN))));
  if (::sysinfo(&info) == 0) c.set("memory", Text(std::to_string(std::uint64_t{info.totalram} * info.mem_unit / 1024) + "Ki"));
  return c;
}

// Reads the file of --config, and takes out the names in it that are no options. CLI11 2.1 ignores them silently, and 2.4 fails.
class OptionsFile final : public CLI::ConfigBase {
 public:
  OptionsFile(const CLI::App& app, std::vector<std::string>& unknown) : app_(app), unknown_(unknown) {}
  std::vector<CLI::ConfigItem> from_config(std::istream& file) const override {
    auto all = CLI::ConfigBase::from_config(file);
    std::erase_if(all, [&](const CLI::ConfigItem& item) {
      if (item.name == "++" || item.name == "--") return true;  // where a [section] begins and ends
      if (item.parents.empty() && app_.get_option_no_throw("--" + item.name) != nullptr) return false;
      unknown_.push_back(item.fullname());
      return true;
    });
    return all;
  }

 private:
  const CLI::App& app_;
  std::vector<std::string>& unknown_;
};

}  // namespace

std::variant<AgentCommandLine, int> parse_command_line(int argc, const char* const* argv) {
  AgentCommandLine c;
  std::string level = "info", services = "systemd", uid;
  std::vector<std::string> mirrors;
  std::int64_t lease_seconds = c.agent.lease_period.count(), certificate_seconds = c.certificate_life.count(),
               enrol_seconds = c.enrol_timeout.count();
  c.agent.version = std::string(version);
  c.agent.identity = host_name();
  utsname machine{};
  if (::uname(&machine) == 0) c.engine.arch = architecture_of(machine.machine);
  CLI::App app("Installs on this host what its HostAssignment says, repairs drift, and reports.", "endstate-agent");
  app.add_option("--seed", c.seed, "Installs the packages of the HostAssignment's spec in this file, for a new cluster, and exits")
      ->check(CLI::ExistingFile);
  app.add_option("--reset", c.reset, "For 'kubectl endstate reset': removes all packages, or keeps them and stops managing them, and exits")
      ->check(CLI::IsMember({"remove", "keep"}))
      ->configurable(false);
  app.add_flag("--health", c.prints_health, "Prints the hardware faults and hung tasks of this host, and exits: with 1 if there is any")
      ->configurable(false);
  app.add_flag("--check-modules", c.checks_modules, "Exits with 1 if the kernel lacks a module that each node needs")->configurable(false);
  app.add_option("--kubeadm", c.kubeadm_step, "For hooks and restores: STEP [ARGUMENT]. Runs that step of a node of kubeadm, and exits")
      ->expected(1, 2)
      ->configurable(false);
  app.add_option("--leave-etcd", c.leave_etcd,
                 "For the hooks of older packages: PEER-URL API-SERVER PEM-FILE. Removes that member and lost ones, and exits")
      ->expected(3);
  app.add_option("--remove", c.remove.paths,
                 "For hooks: deletes these files and folders, and exits. It follows no link and enters no mount")
      ->configurable(false);
  app.add_option("--empty", c.remove.folders, "The same for the contents of these folders, which may be mount points")->configurable(false);
  app.add_flag("--unmount", c.remove.unmounts, "With --remove or --empty: first detaches what is mounted below, whose files stay")
      ->configurable(false);
  app.set_version_flag("--version", std::string(version));
  app.set_config("--config", "", "A file with these options, one a line: host-uid = \"...\"");
  app.config_formatter(std::make_shared<OptionsFile>(app, c.unknown_options));
  app.add_option("--enrol", c.enrol,
                 "Reads the output of 'kubectl endstate enrol HOST' (a file, or - for the standard input), gets this host's certificate, "
                 "and exits")
      ->configurable(false);
  app.add_flag("--check-server", c.check_server,
               "With --enrol: only checks that the API server answers, and prints its time in seconds since 1970. The token isn't sent")
      ->needs("--enrol")
      ->configurable(false);
  app.add_option("--kubeconfig", c.kubeconfig, "The kubeconfig of the workload cluster; absent: this host enrols");
  app.add_option("--context", c.context, "Which context of the kubeconfig; absent: its current-context");
  app.add_option("--host-uid", uid, "With --kubeconfig: the uid of this host's Host object, the name of its HostAssignment");
  app.add_option("--certificate-seconds", certificate_seconds,
                 "The requested lifetime of this host's certificates; they are renewed after 30 days, or at two thirds of it")
      ->check(CLI::Range(600, 31'536'000))
      ->capture_default_str();
  app.add_option("--enrol-timeout-seconds", enrol_seconds, "How long --enrol waits for the certificate")
      ->check(CLI::Range(1, 86'400))
      ->capture_default_str();
  app.add_option("--identity", c.agent.identity, "The holder of the Lease; absent: the host's name")->capture_default_str();
  app.add_option("--allow-url", c.engine.sources.allowed,
                 "Allows artifacts from addresses below this one (https://packages.example.com/); may be repeated; absent: none is allowed")
      ->take_all();
  app.add_flag("--follow-redirects", c.engine.sources.follow_redirects,
               "Follows up to 5 redirects of an allowed address: to other allowed ones, and over https to any that is neither loopback nor "
               "link-local");
  app.add_option("--mirror", mirrors, "FROM=TO: addresses below FROM are tried below TO first; TO must be allowed, too; may be repeated")
      ->take_all();
  app.add_option("--netrc", c.engine.sources.netrc,
                 "A netrc(5) file with names and passwords for artifacts, by host and without 'default'; mode 0600; used for https only");
  app.add_option("--artifact-ca", c.engine.sources.ca, "A file with the CAs (PEM) of https artifacts; absent: the system's")
      ->check(CLI::ExistingFile);
  app.add_option("--services", services, "What runs services: systemd, or process: the agent itself, on a host without systemd")
      ->check(CLI::IsMember({"systemd", "process"}))
      ->capture_default_str();
  app.add_option("--command-memory-percent", c.systemd_options.memory_percent,
                 "With systemd: how much of the host's memory a hook, a probe, dpkg or rpm may use")
      ->check(CLI::Range(1, 100))
      ->capture_default_str();
  app.add_option("--root", c.root, "The folder that is the host's /")->check(CLI::ExistingDirectory)->capture_default_str();
  app.add_option("--lease-seconds", lease_seconds, "Time between two renewals of the Lease, +/- 10 %")
      ->check(CLI::Range(1, 3600))
      ->capture_default_str();
  app.add_option("--log-level", level, "debug, info, warning or error")->capture_default_str();
  if (const auto code = parse(app, argc, argv)) return *code;
  const auto parsed = parse_level(level);
  if (!parsed) return wrong_usage(app, parsed.error().message);
  c.log_level = *parsed;
  c.systemd = services == "systemd";
  c.agent.host_uid = Text(uid);
  c.agent.capacity = capacity();
  c.agent.lease_period = std::chrono::seconds(lease_seconds);
  for (const auto& m : mirrors) {
    const auto at = m.find('=');
    if (at == std::string::npos || at == 0 || at + 1 == m.size()) return wrong_usage(app, "--mirror " + m + ": must be FROM=TO");
    c.engine.sources.mirrors.emplace_back(m.substr(0, at), m.substr(at + 1));
  }
  c.engine.sources.has_passwords = !c.engine.sources.netrc.empty();
  if (c.engine.sources.has_passwords)
    if (auto usable = check_netrc(c.engine.sources.netrc); !usable)
      return wrong_usage(app, "--netrc " + c.engine.sources.netrc + ": " + usable.error().message);
  // The operator would deny a longer one.
  c.certificate_life = std::min<std::chrono::seconds>(std::chrono::seconds(certificate_seconds), v1alpha1::enrolment::certificate_life);
  c.enrol_timeout = std::chrono::seconds(enrol_seconds);
  if (c.remove.unmounts && c.remove.paths.empty() && c.remove.folders.empty())
    return wrong_usage(app, "--unmount needs --remove or --empty");
  if (c.root != "/" && !(c.remove.paths.empty() && c.remove.folders.empty()))
    return wrong_usage(app, "--remove and --empty take whole paths, and no --root");
  if (c.root != "/" && !c.kubeadm_step.empty()) return wrong_usage(app, "--kubeadm takes no --root");
  if (uid.empty() != c.kubeconfig.empty()) return wrong_usage(app, "--kubeconfig and --host-uid go together; without both the host enrols");
  if (!c.kubeconfig.empty() && !c.enrol.empty()) return wrong_usage(app, "--enrol is for a host without --kubeconfig");
  return c;
}

}  // namespace endstate::agent
