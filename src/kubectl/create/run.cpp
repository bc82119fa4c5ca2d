#include "src/kubectl/create/run.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/names.hpp"
#include "src/kubectl/access/run.hpp"
#include "src/kubectl/catalog/publishers.hpp"
#include "src/kubectl/catalog/run.hpp"
#include "src/kubectl/create/creation_progress.hpp"
#include "src/kubectl/create/node_ports.hpp"
#include "src/kubectl/create/obstacles.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/rollout/operator_pulse.hpp"
#include "src/kubectl/text/progress_lines.hpp"
#include "src/kubectl/text/text.hpp"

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

// All that the command would create, and what stands in its way.
struct CreationPlan {
  ClusterChoices choices;
  std::vector<Json> objects;
  std::vector<std::string> obstacles;
  std::optional<reconcile::Error> no_packages;
};

Result<ClusterRequest> checked_cluster_request(CreateClusterArgs args, const OwnAddons& own, const std::string& name_space) {
  const auto source = checked_options(args.source);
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
  for (const auto& entry : own.entries) request->addons.push_back(entry);
  request->addon_versions = own.versions;
  return request;
}

Result<CatalogPackages> packages_for_cluster(const ClusterRequest& request, const MetaFacts& facts, bool check, std::ostream& log) {
  if (const auto* stored = usable_release(request, facts)) return stored->packages;
  auto source = request.args.source;
  if (source.lock.empty()) source.archs = wanted_architectures(request, facts);
  const auto lock = obtain_lock(source, log);
  if (!lock) return reconcile::fail(lock.error());
  if (check && source.check)
    if (const auto good = check_copies(*lock, source, log); !good) return reconcile::fail(good.error());
  return catalog_packages(*lock, source);
}

Json without_limits(Json components) {
  for (auto& component : components)
    if (dig(component, "resources").is_object()) component["resources"].erase("limits");
  return components;
}

CreationPlan plan_creation(const ClusterRequest& request, const MetaFacts& facts, std::ostream& log) {
  CreationPlan plan;
  plan.choices = cluster_choices(request, facts);
  plan.obstacles = meta_obstacles(request, plan.choices, facts);
  // The files of a mirror are large: they aren't downloaded for a run that fails anyway.
  const auto packages = packages_for_cluster(request, facts, plan.obstacles.empty() || request.args.delivery == Delivery::yaml, log);
  if (!packages) {
    plan.no_packages = packages.error();
    return plan;
  }
  auto objects = cluster_objects(request, plan.choices, *packages);
  auto differences = existing_differences(objects, facts);
  if (const char* path = "spec.controlPlane.components";
      request.args.expected_nodes > 0 && !facts.cluster.is_null() && dig(objects.cluster, path) != without_limits(dig(facts.cluster, path)))
    differences.push_back("Cluster " + request.args.name + " exists with other " + path + " (--expected-nodes): use kubectl edit");
  plan.obstacles.insert(plan.obstacles.end(), differences.begin(), differences.end());
  // Whoever applies what -o yaml prints loses no later edit.
  if (differences.empty() && !facts.cluster.is_null()) objects.cluster["spec"] = dig(facts.cluster, "spec");
  if (differences.empty() && !facts.set.is_null()) objects.set["spec"] = dig(facts.set, "spec");
  plan.objects = packages->objects();
  plan.objects.insert(plan.objects.end(), request.addon_versions.begin(), request.addon_versions.end());
  for (auto& object : objects.all()) plan.objects.push_back(std::move(object));
  return plan;
}

void print_creation_notes(const ClusterRequest& request, const MetaFacts& facts, const ClusterChoices& choices, std::ostream& err) {
  if (!facts.unread.empty()) err << "Note: you may not read " << join_with(facts.unread, ", ") << ", so they weren't checked.\n";
  if (!facts.cluster.is_null()) return;
  if (choices.etcd_members == 1 && !request.args.control_plane_replicas && !request.args.etcd_replicas)
    err << "Note: the meta cluster has fewer than 3 nodes, so the control plane has one replica, and is down while that restarts. etcd "
           "can't get more members later.\n";
  if (is_switched_off(request.addons, "network"))
    err << "Note: Nodes have the taint " << v1alpha1::taint::not_ready
        << " until your network runs, so all of its pods must tolerate that. Cilium's chart needs --set "
           "'operator.tolerations[0].operator=Exists'.\n";
  const auto is_usual = [](const Json& port) { return port >= first_node_port && port <= last_node_port; };
  if (request.args.expose == "NodePort" && !(is_usual(dig(request.endpoint, "port")) && is_usual(dig(request.tunnel, "port"))))
    err << "Warning: node ports are from " << first_node_port << " to " << last_node_port
        << ", unless the meta cluster has another range. If it refuses yours, edit the Cluster's endpoint and tunnel.\n";
  if (const auto host = dig_text(request.endpoint, "host"); host.empty() || !range_of_address(host).empty())
    err << "Note: with a DNS name as --endpoint, the control plane could move to another address without a change on each host.\n";
}

int print_creation_plan(const ClusterRequest& request, const MetaFacts& facts, std::ostream& out, std::ostream& err) {
  const auto plan = plan_creation(request, facts, err);
  if (plan.no_packages) return report_catalog_error(*plan.no_packages, err);
  print_creation_notes(request, facts, plan.choices, err);
  for (const auto& line : plan.obstacles) err << "Warning: " << plain(line) << "\n";
  out << yaml_stream(plan.objects);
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
    const auto set_name = args_.name + "-workers";
    const auto cluster = get_json(s_.client, resource_of<v1alpha1::Cluster>, s_.name_space, args_.name);
    if (!cluster) return reconcile::fail(cluster.error());
    const auto set = get_json(s_.client, resource_of<v1alpha1::MachineSet>, s_.name_space, set_name);
    if (!set) return reconcile::fail(set.error());
    if (cluster->is_null() || set->is_null())
      return reconcile::fail({Code::not_found, "the Cluster or its MachineSet was deleted", {}, "NotFound"});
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

int finish_creation(const Session& s, const ClusterRequest& request, Interruption& interruption) {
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
    if (const int code = run_kubeconfig(s, {{"Cluster", args.name}, args.kubeconfig_out}); code != exit_code::good) return code;
    s.out << "Its kubeconfig is in " << args.kubeconfig_out << "\n";
  }
  s.out << "Back it up with `kubectl endstate backup setup`, unless a BackupTarget selects it already.\n";
  if (!args.wait || !args.verify || args.workers == 0) return exit_code::good;
  if (!watch.workers_ready()) {
    s.out << "Install your own network in the cluster now, and then run: kubectl endstate verify " << target << "\n";
    return exit_code::good;
  }
  const auto left = args.timeout.count() == 0 ? most_verify_time : args.timeout - (s.client.mono() - start) / 1s * 1s;
  return run_verify(s, {.cluster = args.name, .image = {}, .timeout = std::clamp(left, least_verify_time, most_verify_time), .output = {}},
                    interruption);
}

}  // namespace

int print_cluster_unchecked(const CreateClusterArgs& args, const OwnAddons& own, const std::string& name_space, std::ostream& out,
                            std::ostream& err) {
  if (args.expose.empty()) return report_catalog_error({Code::invalid, add_expose}, err);
  const auto request = checked_cluster_request(args, own, name_space);
  if (!request) return report_catalog_error(request.error(), err);
  err << "Warning: there is no kubeconfig, so nothing was checked against a meta cluster, not even the ranges of pods and Services.\n";
  return print_creation_plan(*request, {}, out, err);
}

int run_create_cluster(const Session& s, const CreateClusterArgs& args, const OwnAddons& own, Interruption& interruption) {
  const auto exposed = with_node_ports(s.client, s.name_space, args);
  const auto request = exposed ? checked_cluster_request(*exposed, own, s.name_space) : reconcile::fail(exposed.error());
  if (!request) return report_catalog_error(request.error(), s.err);
  const auto facts = read_meta_facts(s.client, *request);
  if (!facts) return s.fail(facts.error());
  if (args.delivery == Delivery::yaml) return print_creation_plan(*request, *facts, s.out, s.err);

  auto plan = plan_creation(*request, *facts, s.err);
  if (plan.no_packages) plan.obstacles.push_back(plan.no_packages->message);
  if (facts->installed == true) {
    const auto refusals = refusals_to_create(s.client, plan.objects);
    if (!refusals) return s.fail(refusals.error());
    plan.obstacles.insert(plan.obstacles.end(), refusals->begin(), refusals->end());
  }
  if (exposed->expose == "NodePort" && facts->cluster.is_null())
    for (auto& line : node_port_refusals(s.client, *request)) plan.obstacles.push_back(std::move(line));
  if (!plan.obstacles.empty())
    return report_catalog_error({Code::conflict, "nothing was created:\n- " + join_with(plan.obstacles, "\n- ")}, s.err);

  print_creation_notes(*request, *facts, plan.choices, s.err);
  for (const auto& object : plan.objects)
    if (const auto made = create_missing(s.client, object, args.delivery, s.out); !made)
      return s.fail(made.error().message + "; run the same command again to go on", exit_code::server);
  return args.delivery == Delivery::create ? finish_creation(s, *request, interruption) : exit_code::good;
}

}  // namespace endstate::kubectl
