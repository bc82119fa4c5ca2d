// The copy listens only inside its pod, and accepts only a certificate that is made here. `kubectl port-forward` leads to it, in the
// background.
#include "src/kubectl/backup/open.hpp"

#include <netinet/in.h>

#include <ctime>

#include "apis/v1alpha1/identity.hpp"
#include "controllers/pki/keys/pki.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/archive/archive.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/backup/run.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/jobs/copy_steps.hpp"
#include "src/kubectl/jobs/start.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/member_keys.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr std::string_view opened_label = "endstate.dev/opened";  // a hash of the subject
constexpr std::chrono::seconds longest_forwarding_start{30};

// kubectl ends when one of its connections breaks.
constexpr const char* forwarding_script = R"sh(exec >/dev/null 2>&1; pod=$1 ports=$2; shift 2
while [ -n "$(kubectl "$@" get pod "$pod" --ignore-not-found -o name || echo unknown)" ]; do
  kubectl "$@" port-forward "$pod" "$ports"
  sleep 1
done)sh";

std::string opened_mark(const Session& s, const BackupArgs& args) { return reconcile::hash_of(s.name_space + "/" + args.cluster); }

int free_port() {
  const OpenFile socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in address{.sin_family = AF_INET, .sin_port = 0, .sin_addr = {htonl(INADDR_LOOPBACK)}, .sin_zero = {}};
  socklen_t size = sizeof address;
  auto* any = reinterpret_cast<sockaddr*>(&address);  // NOLINT(*-reinterpret-cast): the API of sockets
  return ::bind(socket.descriptor(), any, size) == 0 && ::getsockname(socket.descriptor(), any, &size) == 0 ? ntohs(address.sin_port) : 0;
}

std::vector<std::string> kubectl_flags(const Common& c) {
  std::vector<std::string> out{"--namespace=" + std::string(v1alpha1::system_namespace)};
  for (const auto& [flag, value] :
       std::initializer_list<std::pair<const char*, std::string>>{{"--kubeconfig=", c.kubeconfig},
                                                                  {"--context=", c.context},
                                                                  {"--cluster=", c.cluster},
                                                                  {"--user=", c.user},
                                                                  {"--server=", c.server},
                                                                  {"--tls-server-name=", c.tls_server_name},
                                                                  {"--certificate-authority=", c.certificate_authority},
                                                                  {"--client-certificate=", c.client_certificate},
                                                                  {"--client-key=", c.client_key},
                                                                  {"--as=", c.as},
                                                                  {"--insecure-skip-tls-verify=", c.insecure ? "true" : ""}})
    if (!value.empty()) out.push_back(flag + value);
  for (const auto& group : c.as_groups) out.push_back("--as-group=" + group);
  return out;
}

class BackupOpener {
 public:
  BackupOpener(const Session& s, const BackupArgs& args, const Common& flags) : s_(s), args_(args), flags_(flags) {}

  Result<void> run(reconcile::WallTime at) {
    const auto cluster = s_.client.get<v1alpha1::Cluster>(s_.name_space, args_.cluster);
    if (!cluster) return fail(cluster.error());
    if (auto allowed = check_reader(); !allowed) return allowed;
    if (!output_of({{"kubectl", "version", "--client"}})) return fail(Code::invalid, "this needs kubectl in the PATH, for a port-forward");
    const auto opened = open_target(s_.client, args_.target);
    if (!opened) return fail(opened.error());
    const auto index = newest_backup(opened->bucket, (*cluster)->metadata.key().str(), v1alpha1::identity_of((*cluster)->metadata).str(),
                                     backup::backup_name(at));
    if (!index) return fail(index.error());
    if (!*index)
      return fail(Code::invalid, "it has no backup up to " + reconcile::format_rfc3339(at) + ": see kubectl endstate backup list");
    backup_ = (*index)->name;
    if (auto started = start(**cluster, *opened->target); !started) return started;
    auto served = serve();
    if (!served) std::ignore = delete_job(s_.client, job_);
    return served;
  }

 private:
  // The copy shows all Secrets of the cluster, as its keys would. One that is lost needn't be readable.
  Result<void> check_reader() const {
    const auto cluster = existing_object(s_.client, {"Cluster", s_.name_space, args_.cluster});
    const auto keys = !cluster                   ? cluster
                      : is_on_machines(*cluster) ? member_keys_secret(s_.client, *cluster)
                                                 : get_json(s_.client, core_resource::secret, s_.name_space, args_.cluster + "-ca");
    if (keys || keys.error().code == Code::invalid) return {};
    auto error = keys.error();
    error.message = "only those who may read a cluster's keys may open its backups: " + error.message;
    return fail(std::move(error));
  }

  Result<void> start(const v1alpha1::Cluster& cluster, const v1alpha1::BackupTarget& target) {
    const auto options = job_options(s_.client);
    if (!options) return fail(options.error());
    const auto& name = cluster.status.control_plane.package_version;
    const auto package =
        name.empty() ? Ref<v1alpha1::ClusterPackageVersion>() : s_.client.get<v1alpha1::ClusterPackageVersion>("", name.view());
    const auto components = package ? components_for(cluster, package->get(), target) : fail(package.error());
    if (!components) return fail(components.error());
    const auto lifetime = args_.lasts + args_.timeout;
    const auto ca = cluster::make_ca("endstate-reader", cluster::KeyType::ecdsa, s_.client.now(), lifetime);
    auto leaf =
        ca ? cluster::make_leaf(
                 *ca, {.name = {}, .common_name = reader_name, .organization = {}, .dns_names = {}, .addresses = {}, .client = true},
                 cluster::KeyType::ecdsa, s_.client.now(), lifetime)
           : ca;
    if (!leaf) return fail(leaf.error());
    reader_ = std::move(*leaf);
    job_ = "open-" + args_.cluster.substr(0, 32) + "-" + reconcile::hash_of(ca->certificate);
    const auto first = backup::copy_steps(
        {.options = *options,
         .components = *components,
         .service_range = cluster::site_of(cluster).service_range,
         .opening = backup::reading_step(*options, "copy",
                                         {"--target=" + target.metadata.name.str(), "--subject=" + cluster.metadata.key().str(),
                                          "--backup=" + backup_, "--reader-ca=" + reconcile::to_base64(ca->certificate)}),
         .flags = reader_flags()});
    auto meta = backup::system_metadata(job_);
    meta.labels.set(opened_label, opened_mark(s_, args_));
    const auto last = backup::plugin_step(*options, "hold", {"--seconds=" + std::to_string(args_.lasts.count())});
    auto job = job_manifest(backup::job_with(std::move(meta), backup::system_pod(*options, first, last)));
    job["spec"].update({{"activeDeadlineSeconds", lifetime.count()}, {"ttlSecondsAfterFinished", 60}});
    if (const auto made = create_json(s_.client, reconcile::resource_of<reconcile::Job>, job); !made) return fail(made.error());
    s_.out << "starting a copy of " << args_.cluster << " as it was at " << reconcile::format_rfc3339(backup::backup_time(backup_).value())
           << std::endl;
    return {};
  }

  Result<void> serve() const {
    std::string pod, certificates;
    const auto ready = await_job(s_.client, job_, "hold", s_.client.mono() + args_.timeout, [&](const reconcile::Pod& running) {
      pod = running.metadata.name.str();
      certificates = s_.client
                         .send({.query = "container=hold",
                                .path = "/api/v1/namespaces/" + running.metadata.name_space.str() + "/pods/" + pod + "/log"})
                         .value_or("");
      return certificates.ends_with("END CERTIFICATE-----\n");
    });
    if (!ready) return fail(ready.error());
    const auto port = std::to_string(free_port());
    ProgramCall forwarding{{"setsid", "--fork", "timeout", std::to_string(args_.lasts.count()), "sh", "-c", forwarding_script,
                            "endstate-backup-open", pod, port + ":" + std::to_string(backup::drill_port)}};
    for (auto& flag : kubectl_flags(flags_)) forwarding.words.push_back(std::move(flag));
    if (const auto started = output_of(std::move(forwarding)); !started) return fail(started.error());
    const auto text = kubeconfig("https://127.0.0.1:" + port, certificates);
    const auto credentials = reconcile::parse_kubeconfig(text, "", "", "the copy's kubeconfig");
    if (!credentials) return fail(credentials.error());
    for (const auto end = s_.client.mono() + longest_forwarding_start;
         !Client(*credentials, {.timeout = std::chrono::seconds(5)}).send({.path = "/version"});
         s_.client.sleep(std::chrono::milliseconds(300)))
      if (s_.client.mono() >= end)
        return fail(Code::invalid, "kubectl port-forward doesn't reach the copy: may you create pods/portforward in endstate-system?");
    const auto file = args_.output.empty() ? args_.cluster + "-" + backup_ + ".kubeconfig" : args_.output;
    if (auto written = write_private(file, text); !written) return written;
    s_.out << "It can be read for " << reconcile::format_duration(args_.lasts) << ", or until `kubectl endstate backup close "
           << args_.cluster << "`: kubectl --kubeconfig " << file << " get namespaces\n";
    return {};
  }

  std::string kubeconfig(const std::string& server, const std::string& certificates) const {
    const auto name = args_.cluster + "-" + backup_;
    const auto entry = [&](const char* kind, const Json& value) { return Json::array({{{"name", name}, {kind, value}}}); };
    return yaml_stream(
        {Json{{"apiVersion", "v1"},
              {"kind", "Config"},
              {"current-context", name},
              {"contexts", entry("context", {{"cluster", name}, {"user", name}})},
              {"clusters", entry("cluster", {{"server", server}, {"certificate-authority-data", reconcile::to_base64(certificates)}})},
              {"users", entry("user", {{"client-certificate-data", reconcile::to_base64(reader_.certificate)},
                                       {"client-key-data", reconcile::to_base64(reader_.key)}})}}});
  }

  const Session& s_;
  const BackupArgs& args_;
  const Common& flags_;
  std::string backup_, job_;
  cluster::KeyPair reader_;
};

}  // namespace

std::optional<reconcile::WallTime> parse_moment(const std::string& text, reconcile::WallTime now) {
  if (text.empty()) return now;
  for (const auto& exact : {backup::backup_time(text), reconcile::parse_rfc3339(text)})
    if (exact) return exact;
  const std::time_t seconds = std::chrono::floor<std::chrono::seconds>(now).time_since_epoch().count();
  for (const std::string_view format : {"%H:%M", "%H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S"}) {
    std::tm parts{};
    ::localtime_r(&seconds, &parts);
    parts.tm_sec = 0;
    const char* rest = ::strptime(text.c_str(), format.data(), &parts);
    if (rest == nullptr || *rest != 0) continue;
    const auto on_day = [&](int days) {
      auto day = parts;
      day.tm_mday += days;
      day.tm_isdst = -1;
      return std::mktime(&day);
    };
    return reconcile::WallTime(std::chrono::seconds(on_day(format.starts_with("%H") && on_day(0) > seconds ? -1 : 0)));
  }
  return std::nullopt;
}

int run_backup_open(const Session& s, const BackupArgs& args, const Common& flags) {
  const auto at = parse_moment(args.at, s.client.now());
  if (!at) return s.fail("--at: give a time like 09:00 or '2026-01-31 09:00', or a name that `backup list` shows", exit_code::usage);
  if (!flags.token.empty()) return s.fail("--token would stay in the list of processes: put it into a kubeconfig", exit_code::usage);
  const auto done = BackupOpener(s, args, flags).run(*at);
  if (!done && done.error().code == Code::cancelled) return s.fail(done.error().message, exit_code::pending);
  return done ? exit_code::good : fail_backup_work(s, done.error());
}

int run_backup_close(const Session& s, const BackupArgs& args) {
  const auto jobs = list_json(s.client, reconcile::resource_of<reconcile::Job>, std::string(v1alpha1::system_namespace),
                              std::string(opened_label) + "=" + opened_mark(s, args));
  if (!jobs) return s.fail(jobs.error());
  for (const auto& job : *jobs) {
    if (const auto gone = delete_job(s.client, dig_text(job, "metadata.name")); !gone) return s.fail(gone.error());
    s.out << "job.batch/" << dig_text(job, "metadata.name") << " deleted" << (s.client.is_dry_run() ? " (dry run)" : "") << "\n";
  }
  if (jobs->empty()) s.err << "No backup of " << args.cluster << " is open.\n";
  return exit_code::good;
}

}  // namespace endstate::kubectl
