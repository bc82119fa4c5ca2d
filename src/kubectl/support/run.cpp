#include "src/kubectl/support/run.hpp"

#include <cstdlib>
#include <filesystem>
#include <map>

#include "apis/v1alpha1/backup.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "controllers/backup/report.hpp"
#include "reconcile/transport/url.hpp"
#include "src/common/programs.hpp"
#include "src/common/version.hpp"
#include "src/kubectl/archive/state.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/input/temporary_folder.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/resources.hpp"
#include "src/kubectl/ssh/remote.hpp"
#include "src/kubectl/support/redaction.hpp"

namespace endstate::kubectl {
namespace {

constexpr reconcile::Resource support_restores{"endstate.dev", "v1alpha1", "clusterrestores", "ClusterRestore"};
constexpr reconcile::Resource support_sets{"apps", "v1", "statefulsets", "StatefulSet"};
constexpr reconcile::Resource support_jobs{"batch", "v1", "jobs", "Job"};
constexpr reconcile::Resource support_claims{"", "v1", "persistentvolumeclaims", "PersistentVolumeClaim"};
constexpr const char* unknown_secrets = "the search for the values of Secrets, so read the archive before you pass it on";
constexpr const char* most_log_lines = "5000";

// For remote.hpp. Before it come the values `since`, in seconds, and `lines`. A host may print only 1 MiB.
constexpr std::string_view journal_script = R"sh({
fact() { printf 'fact %s %s\n' "$1" "$(gzip | base64 | tr -d '\n')"; }
journal() { # FILE MATCH
  text=$(journalctl --quiet --no-pager --output short-iso --since "@$(($(date +%s) - since))" --lines "$lines" "$2" 2>&1) ||
    failed="journalctl has failed: see $1"
  printf '%s\n' "$text" | fact "$1"
}
failed=''
command -v journalctl >/dev/null || { echo 'error: it has no journalctl' >&2; exit 1; }
for unit in endstate-agent kubelet containerd endstate-address; do journal $unit.log --unit=$unit; done
journal kernel.log _TRANSPORT=kernel
{ uname -a; cat /etc/os-release; uptime; df -h / /var/lib; free -m; systemctl --failed --no-pager; ip address; ip route; } 2>&1 |
  fact system.txt
[ -z "$failed" ] || { echo "error: $failed" >&2; exit 1; }
echo 'endstate: done'
} </dev/null
)sh";

class SupportArchive {
 public:
  SupportArchive(const Session& s, const SupportArgs& args, std::filesystem::path folder)
      : s_(s), args_(args), folder_(std::move(folder)) {}

  // Returns what is missing.
  std::vector<std::string> collect() {
    const auto server = s_.client.send({.path = "/version"});
    put("versions.txt", "kubectl-endstate " + std::string(version) + "\n" + server.value_or("") + "\n");
    if (server) {
      read_meta_cluster();
    } else {
      miss("all of the meta cluster", server.error().message);
      miss(unknown_secrets, "the meta cluster doesn't answer");
    }
    read_journals(server.has_value());
    if (!missing_.empty()) put("missing.txt", join_with(missing_, "\n") + "\n");
    return missing_;
  }

 private:
  void miss(const std::string& what, const std::string& why) { missing_.push_back(redaction_.cleaned(what + ": " + plain(why))); }
  void put(const std::string& name, std::string_view text) { put_cleaned(name, redaction_.cleaned(text)); }
  void put_cleaned(const std::string& name, std::string_view text) {
    std::error_code ignored;  // the writing then fails
    std::filesystem::create_directories((folder_ / name).parent_path(), ignored);
    if (const auto written = write_private(folder_ / name, text); !written) miss(name, written.error().message);
  }
  std::vector<Json> listed(const reconcile::Resource& resource, const std::string& name_space = {}, const std::string& selector = {}) {
    auto all = list_json(s_.client, resource, name_space, selector);
    const bool is_new_kind = resource.kind == "AddonVersion" || resource.kind == "ClusterClass";
    const bool is_older = !all && all.error().code == reconcile::Code::not_found && is_new_kind;  // than that kind
    if (!all && !is_older) miss(std::string(resource.plural), all.error().message);
    return all ? std::move(*all) : std::vector<Json>();
  }
  // Those of endstate itself, and of Hosted control planes.
  std::vector<Json> own(const reconcile::Resource& resource) {
    auto all = listed(resource, std::string(v1alpha1::system_namespace));
    for (auto& one : listed(resource, "", std::string(v1alpha1::label::cluster_name)))
      if (dig_text(one, "metadata.namespace") != v1alpha1::system_namespace) all.push_back(std::move(one));
    return all;
  }
  void put_objects(const reconcile::Resource& resource, std::vector<Json> objects) {
    std::string lines;
    for (auto& object : objects) {
      redaction_.clean(object);
      lines.append(object.dump(-1, ' ', false, Json::error_handler_t::replace)) += '\n';
    }
    put_cleaned("objects/" + std::string(resource.plural) + ".jsonl", lines);
  }

  void read_meta_cluster() {
    const auto secrets = list_json(s_.client, core_resource::secret, "");
    if (!secrets) miss(unknown_secrets, secrets.error().message);
    for (const auto& secret : secrets.value_or(std::vector<Json>())) redaction_.learn(secret);
    std::map<const reconcile::Resource*, std::vector<Json>> all;
    for (const auto* resource : state_resources())
      if (resource->group == support_restores.group) all[resource] = listed(*resource);
    for (const auto* resource : {&support_restores, &core_resource::node, &core_resource::event}) all[resource] = listed(*resource);
    for (const auto* resource : {&core_resource::deployment, &core_resource::service, &support_sets, &support_jobs, &support_claims})
      all[resource] = own(*resource);
    const auto pods = all[&core_resource::pod] = own(core_resource::pod);
    for (const auto& [resource, objects] : all)
      for (const auto& object : objects) redaction_.keep_names(object);
    for (auto& [resource, objects] : all) put_objects(*resource, std::move(objects));
    for (const auto& pod : pods)
      for (const char* containers : {"status.initContainerStatuses", "status.containerStatuses"})
        for (const auto& container : dig_items(pod, containers)) {
          if (dig(container, "state.waiting").is_null()) read_log(pod, dig_text(container, "name"), false);
          if (!dig(container, "lastState.terminated").is_null()) read_log(pod, dig_text(container, "name"), true);
        }
  }
  void read_log(const Json& pod, const std::string& container, bool is_previous) {
    const auto name_space = dig_text(pod, "metadata.namespace"), name = dig_text(pod, "metadata.name");
    const auto log = s_.client.send({.query = reconcile::encode_query({{"container", container},
                                                                       {"previous", is_previous ? "true" : ""},
                                                                       {"timestamps", "true"},
                                                                       {"sinceSeconds", std::to_string(args_.since.count())},
                                                                       {"tailLines", most_log_lines}}),
                                     .path = "/api/v1/namespaces/" + name_space + "/pods/" + name + "/log"});
    const auto file = "logs/" + name_space + "/" + name + "/" + container + (is_previous ? ".previous.log" : ".log");
    if (log) put(file, *log);
    if (!log && log.error().code != reconcile::Code::not_found) miss(file, log.error().message);
  }

  void read_journals(bool has_server) {
    const auto hosts = has_server && !args_.hosts.empty() ? listed(reconcile::resource_of<v1alpha1::Host>) : std::vector<Json>();
    const auto script = "since=" + std::to_string(args_.since.count()) + " lines=" + most_log_lines + "\n" + std::string(journal_script);
    std::vector<RemoteJob> jobs;
    for (const auto& name : args_.hosts) {
      std::string address;
      for (const auto& host : hosts)
        if (dig_text(host, "metadata.name") == name && (address.empty() || dig_text(host, "metadata.namespace") == s_.name_space))
          address = dig_text(host, "spec.address");
      const bool is_address = name.find_first_not_of("0123456789.") == std::string::npos;
      if (address.empty() && has_server && !is_address)
        miss("host " + name, "there is no such Host");
      else
        jobs.push_back({name, address.empty() ? name : address, script});
    }
    run_remotely(jobs, args_.ssh, "its journal is read", s_.out);
    for (const auto& job : jobs) {
      if (!job.failure.empty()) miss("host " + job.name, job.failure);
      for (const auto& [file, packed] : job.facts) {
        if (file.find('/') != std::string::npos) continue;  // the host has chosen the name
        const auto text = output_of({{"gzip", "-d"}}, packed);
        text ? put("hosts/" + job.name + "/" + file, *text) : miss("host " + job.name, text.error().message);
      }
    }
  }

  const Session& s_;
  const SupportArgs& args_;
  const std::filesystem::path folder_;
  Redaction redaction_;
  std::vector<std::string> missing_;
};

}  // namespace

int run_support(const Session& s, const SupportArgs& args) {
  const auto name = "endstate-support-" + backup::backup_name(s.client.now());
  const auto file = args.output.empty() ? name + ".tar.gz" : args.output;
  std::error_code ignored;
  if (std::filesystem::exists(file, ignored)) return s.fail(file + " exists: give another --output", exit_code::usage);
  const auto work = TemporaryFolder::make();
  if (!work) return s.fail(work.error().message, exit_code::no);
  const auto missing = SupportArchive(s, args, work->path() / name).collect();
  const auto packed = output_of({{"tar", "-czf", "-", "--owner=0", "--group=0", "-C", work->path(), name}});
  if (const auto written = packed ? write_private(file, *packed) : reconcile::fail(packed.error()); !written)
    return s.fail(written.error().message, exit_code::no);
  for (const auto& line : missing) s.err << "missing: " << line << "\n";
  s.out << "wrote " << file << "\n";
  return missing.empty() ? exit_code::good : s.fail("the archive isn't whole", exit_code::no);
}

}  // namespace endstate::kubectl
