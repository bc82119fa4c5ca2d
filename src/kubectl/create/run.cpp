#include "src/kubectl/create/run.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"
#include "src/kubectl/create/creation_progress.hpp"
#include "src/kubectl/create/obstacles.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/text/progress_lines.hpp"
#include "src/kubectl/text/text.hpp"
#include "src/kubectl/versions/lock.hpp"
#include "src/kubectl/versions/source.hpp"
#include "src/kubectl/wait/operator_pulse.hpp"

namespace endstate::kubectl {
namespace {

using namespace std::chrono_literals;
using reconcile::Code, reconcile::resource_of;

constexpr auto creation_poll = 1s;
constexpr auto line_pause = 5s;                                   // between two lines about the same thing
constexpr auto balancer_patience = 20s;                           // until the user is told what a load balancer needs
constexpr auto stalled_patience = 60s;                            // some causes, such as a failed pull, go away by themselves
constexpr int first_node_port = 30'000, last_node_port = 32'767;  // kube-apiserver's default
constexpr auto least_verify_time = 60s, most_verify_time = 300s;

// `client` may be null.
Result<ClusterRequest> checked_cluster_request(Client* client, CreateClusterArgs args, MakeAddons make_addons,
                                               const std::string& name_space) {
  auto source = checked_options(args.source);
  if (source && client != nullptr) source = with_stored_source(*client, *source);
  if (!source) return reconcile::fail(source.error());
  args.source = *source;
  const auto folder = std::filesystem::path(args.kubeconfig_out).parent_path();
  if (std::error_code ignored; !args.kubeconfig_out.empty() && (::access(folder.empty() ? "." : folder.c_str(), W_OK) != 0 ||
                                                                std::filesystem::is_directory(args.kubeconfig_out, ignored)))
    return reconcile::fail(Code::invalid, "--kubeconfig-out: can't write " + args.kubeconfig_out + "; name a file in a folder that exists");
  if (!args.source.lock.empty()) {
    std::ostream nowhere(nullptr);
    const auto lock = obtain_lock(args.source, nowhere);
    if (!lock) return reconcile::fail(lock.error());
    args.source.version = lock->kubernetes;
  }
  auto request = read_cluster_request(args, name_space);
  if (!request) return request;
  // The add-ons' values don't depend on the checksums, so they are checked before the network is used.
  const auto wrong = wrong_addons(request->addons, catalog_packages(catalog_sources(args.source.version, {}), args.source).cluster);
  if (!wrong.empty()) return reconcile::fail(Code::invalid, join_with(wrong, "\n"));
  const auto own = make_addons(args);
  if (!own) return reconcile::fail(own.error());
  for (const auto& entry : own->entries) request->addons.push_back(entry);
  request->addon_versions = own->versions;
  return request;
}

// A Host without the label counts as amd64.
std::vector<std::string> architectures_in_namespace(const MetaFacts& facts) {
  std::set<std::string> out;
  for (const auto& host : facts.hosts.value_or(std::vector<Ref<v1alpha1::Host>>()))
    out.insert(host->metadata.labels.get(v1alpha1::label::architecture) == "arm64" ? "arm64" : "amd64");
  return {out.begin(), out.end()};
}

// Returns the version that the plugin must add, or nullopt if the number is enough. `given` are the flags as they were typed.
Result<std::optional<CatalogPackages>> own_version(const CatalogOptions& given, CatalogOptions source, const MetaFacts& facts,
                                                   std::ostream& log) {
  if (given.lock.empty() && !says_source(given)) return std::optional<CatalogPackages>();
  const auto archs = architectures_in_namespace(facts);
  const bool lacks_arm = std::ranges::count(archs, "arm64") > std::ranges::count(source.archs, "arm64");
  if (given.lock.empty() && given.archs.empty() && (source.archs.empty() || lacks_arm)) source.archs = archs;
  auto packages = packages_for(source, facts.releases, dig_text(facts.effective_spec, "packageVersion.name"), log);
  if (!packages) return reconcile::fail(packages.error());
  return std::optional(std::move(*packages));
}

// Returns whether the Cluster has that version, or gets it, without naming it.
bool is_found_by_number(Client& client, const Json& version, const MetaFacts& facts) {
  const auto name = dig_text(version, "metadata.name");
  if (const auto has = dig_text(facts.effective_spec, "packageVersion.name"); !has.empty()) return has == name;
  auto all = facts.control_planes;
  add_as_stored(client, version, all);
  const auto* found = find_version(all, dig_text(version, "spec.kubernetesVersion")).version;
  return found != nullptr && found->metadata.name == name;
}

void print_creation_notes(const ClusterRequest& request, const MetaFacts& facts, std::ostream& err) {
  if (!facts.unread.empty()) err << "Note: you may not read " << join_with(facts.unread, ", ") << ", so they weren't checked.\n";
  if (!facts.cluster.is_null()) return;
  if (facts.nodes && facts.nodes->size() < 3 && !request.args.control_plane_replicas && !request.args.etcd_replicas)
    err << "Note: the meta cluster has fewer than 3 nodes, so the control plane has one replica, and is down while that restarts. etcd "
           "can grow later.\n";
  if (is_switched_off(request.addons, "network"))
    err << "Note: Nodes have the taint " << v1alpha1::taint::not_ready
        << " until your network runs, so all of its pods must tolerate that. Cilium's chart needs --set "
           "'operator.tolerations[0].operator=Exists'.\n";
  const auto is_usual = [](const Json& port) { return port.is_null() || (port >= first_node_port && port <= last_node_port); };
  if (has_node_ports(request, facts) &&
      !(is_usual(dig(request.endpoint, "port")) && is_usual(request.args.tunnel_port.value_or(first_node_port))))
    err << "Warning: node ports are from " << first_node_port << " to " << last_node_port
        << ", unless the meta cluster has another range. If it refuses yours, edit the Cluster's endpoint and tunnel.\n";
  if (const auto host = dig_text(request.endpoint, "host"); host.empty() || !range_of_address(host).empty())
    err << "Note: with a DNS name as --endpoint, the control plane could move to another address without a change on each host.\n";
}

std::vector<Json> with_addon_versions(const ClusterRequest& request, const ClusterObjects& objects) {
  auto out = request.addon_versions;
  for (auto& object : objects.all()) out.push_back(std::move(object));
  return out;
}

// kustomize refuses an object that two files have. So a printed cluster has AddonVersions of its own, unless it exists with shared ones.
ClusterRequest with_unshared_addons(ClusterRequest request, const MetaFacts& facts) {
  for (auto& version : request.addon_versions) {
    const auto name = dig_text(version, "metadata.name");
    const auto names_it = [&](const Json& entry) { return dig_text(entry, "versionRef.name") == name; };
    if (std::ranges::any_of(dig_items(facts.cluster, "spec.addons"), names_it)) continue;
    const auto own = name + "-" + reconcile::hash_of(request.name_space + "/" + request.args.name).substr(0, 5);
    for (auto& entry : request.addons)
      if (names_it(entry)) entry["versionRef"]["name"] = own;
    version["metadata"]["name"] = own;
  }
  return request;
}

int print_for_git(const CatalogOptions& given, const ClusterRequest& asked, const MetaFacts& facts, std::ostream& out, std::ostream& err) {
  if (!facts.cluster.is_null() && !facts.set.is_null() && dig_items(facts.cluster, "spec.workers").empty()) {
    err << "kubectl-endstate: Cluster " << asked.args.name << " has a MachineSet of its own, which this output would lack, so that a prune "
        << "would wipe its hosts. To get the short form, run: kubectl endstate export cluster " << asked.args.name << "\n";
    return exit_code::no;
  }
  const auto request = with_unshared_addons(asked, facts);
  auto objects = cluster_objects(request);
  const auto differences = existing_differences(objects.cluster, facts);
  // Whoever applies what is printed loses no later edit.
  if (differences.empty() && !facts.cluster.is_null()) objects.cluster["spec"] = dig(facts.cluster, "spec");
  print_creation_notes(request, facts, err);
  if (!given.lock.empty() || says_source(given) || !given.ca_file.empty())
    err << "Note: the Cluster has only the number of its version. To give it packages with these flags of the catalog, first run `kubectl "
           "endstate catalog add "
        << request.args.source.version << "` with them, or keep what its -o yaml prints in Git.\n";
  if (request.args.expose == "NodePort" && !request.endpoint.contains("port") && !facts.has_node_port_address)
    err << "Note: without a port in --endpoint, the Cluster gets node ports only if `bootstrap` has made the meta cluster.\n";
  for (const auto& lines : {meta_obstacles(request, facts), differences})
    for (const auto& line : lines) err << "Warning: " << plain(line) << "\n";
  out << yaml_stream(with_addon_versions(request, objects));
  return exit_code::good;
}

// Follows the new objects until they are ready, and prints what changes.
class CreationWatch {
 public:
  CreationWatch(const Session& s, const ClusterRequest& request, bool with_workers)
      : s_(s),
        args_(request.args),
        with_workers_(with_workers),
        start_(s.client.mono()),
        unstalled_(start_),
        shown_(s.out, terminal_of(s.out), start_, line_pause) {}

  int run() {
    for (;; s_.client.sleep(creation_poll)) {
      const auto looked = look();
      if (!looked && (looked.error().code == Code::not_found || looked.error().code == Code::forbidden)) return s_.fail(looked.error());
      const auto now = s_.client.mono();
      if (looked) progress_ = *looked;
      const bool is_ready = looked && progress_.control_plane_ready && (progress_.workers_ready || !with_workers_);
      if (const auto doubt = is_ready ? pulse_.doubt() : ""; !doubt.empty()) progress_.lines["operator"] = doubt;
      const bool done = is_ready && !progress_.lines.contains("operator");
      ProgressLines::Lines lines(progress_.lines.begin(), progress_.lines.end());
      std::stable_partition(lines.begin(), lines.end(), [](const auto& line) { return !line.first.starts_with("machine "); });
      if (done) {
        shown_.show_last(lines, now);
        return exit_code::good;
      }
      if (!looked) lines.emplace_back("meta cluster", looked.error().message);
      if (progress_.waits_for_balancer && now - start_ >= balancer_patience) lines.emplace_back("load balancer", balancer_advice());
      shown_.show(lines, now);
      if (progress_.stalled.empty()) unstalled_ = now;
      if (now - unstalled_ >= stalled_patience) return give_up("the cluster needs your help", exit_code::no);
      if (args_.timeout.count() > 0 && now - start_ >= args_.timeout)
        return give_up("the cluster isn't ready after " + std::to_string(args_.timeout.count()) + " s", exit_code::pending);
    }
  }
  bool workers_ready() const { return progress_.workers_ready; }

 private:
  Result<CreationProgress> look() const {
    const auto set_name = args_.name + "-" + created_pool;
    const auto cluster = get_json(s_.client, resource_of<v1alpha1::Cluster>, s_.name_space, args_.name);
    if (!cluster) return reconcile::fail(cluster.error());
    const auto set = get_json(s_.client, resource_of<v1alpha1::MachineSet>, s_.name_space, set_name);
    if (!set) return reconcile::fail(set.error());
    if (cluster->is_null()) return reconcile::fail({Code::not_found, "the Cluster was deleted", {}, "NotFound"});
    const auto machines =
        list_json(s_.client, resource_of<v1alpha1::Machine>, s_.name_space, std::string(v1alpha1::label::set_name) + "=" + set_name);
    if (!machines) return reconcile::fail(machines.error());
    return creation_progress(*cluster, *set, *machines);
  }

  std::string balancer_advice() const {
    return "it has no address yet; see kubectl -n " + s_.name_space +
           " get services. On bare servers it takes a program such as MetalLB, with a free address. Without one, delete the Cluster and "
           "use --expose NodePort";
  }

  int give_up(const std::string& why, int code) const {
    s_.err << "kubectl-endstate: " << why << ":\n";
    for (const auto& line : progress_.stalled) s_.err << "  " << plain(line) << "\n";
    for (const auto& [what, state] : progress_.lines)
      if (progress_.stalled.empty() && !state.starts_with("ready")) s_.err << "  " << plain(what) << ": " << plain(state) << "\n";
    if (progress_.waits_for_balancer) s_.err << "  load balancer: " << balancer_advice() << "\n";
    s_.err << "The objects stay, and endstate goes on. `kubectl endstate describe cluster " << args_.name << " -n " << s_.name_space
           << "` shows more, and this command waits again if you repeat it.\n";
    return code;
  }

  const Session& s_;
  const CreateClusterArgs& args_;
  const bool with_workers_;
  reconcile::MonoTime start_, unstalled_;
  CreationProgress progress_;
  ProgressLines shown_;
  OperatorPulse pulse_{s_.client};
};

int finish_creation(const Session& s, const ClusterRequest& request, const CreationSteps& steps) {
  const auto& args = request.args;
  const auto start = s.client.mono();
  const auto target = args.name + " -n " + s.name_space;
  // Without these add-ons no node gets ready until the user has installed others.
  const bool own_network = is_switched_off(request.addons, "network") || is_switched_off(request.addons, "kube-proxy");
  CreationWatch watch(s, request, !own_network);
  if (const int code = args.wait ? watch.run() : exit_code::good; code != exit_code::good) return code;

  if (args.kubeconfig_out.empty()) {
    s.out << "Its kubeconfig: kubectl endstate kubeconfig " << target << " --output " << args.name << ".kubeconfig\n";
  } else {
    if (const int code = steps.write_kubeconfig({{"Cluster", args.name}, args.kubeconfig_out}); code != exit_code::good) return code;
    s.out << "Its kubeconfig is in " << args.kubeconfig_out << "\n";
  }
  s.out << "Back it up with `kubectl endstate backup setup`, unless a BackupTarget selects it already.\n";
  if (!args.wait || !args.verify || args.workers == 0) return exit_code::good;
  if (!watch.workers_ready()) {
    s.out << "Install your own network in the cluster now, and then run: kubectl endstate verify " << target << "\n";
    return exit_code::good;
  }
  const auto left = args.timeout.count() == 0 ? most_verify_time : args.timeout - (s.client.mono() - start) / 1s * 1s;
  return steps.verify({.cluster = args.name, .image = {}, .timeout = std::clamp(left, least_verify_time, most_verify_time), .output = {}});
}

}  // namespace

int print_cluster_unchecked(const CreateClusterArgs& args, MakeAddons make_addons, const std::string& name_space, std::ostream& out,
                            std::ostream& err) {
  const auto request = checked_cluster_request(nullptr, args, make_addons, name_space);
  if (!request) return report_catalog_error(request.error(), err);
  err << "Warning: there is no kubeconfig, so nothing was checked against a meta cluster.\n";
  return print_for_git(args.source, *request, {}, out, err);
}

int run_create_cluster(const Session& s, const CreateClusterArgs& args, const CreationSteps& steps) {
  const auto request = checked_cluster_request(&s.client, args, steps.make_addons, s.name_space);
  if (!request) return request.error().code == Code::invalid ? report_catalog_error(request.error(), s.err) : s.fail(request.error());
  const auto facts = read_meta_facts(s.client, *request);
  if (!facts) return s.fail(facts.error());
  if (args.delivery == Delivery::yaml) return print_for_git(args.source, *request, *facts, s.out, s.err);

  auto obstacles = meta_obstacles(*request, *facts);
  const auto add = [&](const std::vector<std::string>& lines) { obstacles.insert(obstacles.end(), lines.begin(), lines.end()); };
  auto source = request->args.source;
  source.check = source.check && obstacles.empty();  // the files of a mirror are large
  const auto version = own_version(args.source, source, *facts, s.err);
  if (!version) obstacles.push_back(version.error().message);
  auto cluster = cluster_objects(*request);
  std::vector<Json> objects;
  if (version && *version) {
    objects = (*version)->objects();
    if (!is_found_by_number(s.client, objects.back(), *facts))
      cluster.cluster["spec"]["packageVersion"]["name"] = dig(objects.back(), "metadata.name");
  }
  add(existing_differences(cluster.cluster, *facts));
  for (auto& object : with_addon_versions(*request, cluster)) objects.push_back(std::move(object));
  if (facts->installed == true) {
    const auto refusals = refusals_to_create(s.client, objects);
    if (!refusals) return s.fail(refusals.error());
    add(*refusals);
  }
  if (has_node_ports(*request, *facts) && facts->cluster.is_null()) add(node_port_refusals(s.client, *request));
  if (!obstacles.empty()) return report_catalog_error({Code::conflict, "nothing was created:\n- " + join_with(obstacles, "\n- ")}, s.err);

  print_creation_notes(*request, *facts, s.err);
  if (args.delivery == Delivery::create) store_source(s.client, request->args.source, s.err);
  for (const auto& object : objects)
    if (const auto made = create_missing(s.client, object, args.delivery, s.out); !made)
      return s.fail(made.error().message + "; run the same command again to go on", exit_code::server);
  return args.delivery == Delivery::create ? finish_creation(s, *request, steps) : exit_code::good;
}

}  // namespace endstate::kubectl
