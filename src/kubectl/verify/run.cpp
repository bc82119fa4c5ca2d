#include "src/kubectl/verify/run.hpp"

#include <unistd.h>

#include <set>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "controllers/pki/keys/pki.hpp"
#include "controllers/pki/operator_token.hpp"
#include "src/catalog/sources.hpp"
#include "src/kubectl/client/kubeconfig.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/objects/addon_names.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/clusters.hpp"
#include "src/kubectl/objects/resources.hpp"
#include "src/kubectl/objects/signing.hpp"
#include "src/kubectl/text/text.hpp"
#include "src/kubectl/verify/pod_exec.hpp"
#include "src/kubectl/verify/verdicts.hpp"
#include "src/kubectl/verify/workspace.hpp"

namespace endstate::kubectl {
namespace {

using namespace std::chrono_literals;
using reconcile::Code;

constexpr auto verify_poll = 1s;
constexpr auto verify_request_time = 10s;
constexpr auto verify_reminder = 30s;  // between two lines about what is still awaited
constexpr int ended_by_signal = 130;   // as shells report it

// Creates the objects of a run as soon as they can be created, and looks at them.
class ClusterProber {
 public:
  ClusterProber(Client& client, std::string kubeconfig, const Json& workspace, const std::string& image, const Interruption& interruption)
      : client_(client), kubeconfig_(std::move(kubeconfig)), uid_(dig_text(workspace, "metadata.uid")), interruption_(interruption) {
    sight_.site = {.name_space = dig_text(workspace, "metadata.name"), .image = image};
    sight_.can_exec = !kubeconfig_.empty();
  }

  // What can't be read stays as it was last seen. Returns an error if the API server doesn't answer.
  Result<void> look() {
    auto& site = sight_.site;
    auto nodes = list_json(client_, core_resource::node, "");
    if (!nodes) return reconcile::fail(nodes.error());
    sight_.nodes = std::move(*nodes);
    if (site.nodes.empty()) site.nodes = nodes_to_probe(sight_.nodes);
    if (auto pods = list_json(client_, core_resource::pod, site.name_space)) sight_.pods = std::move(*pods);
    if (auto events = list_json(client_, core_resource::event, site.name_space)) sight_.events = std::move(*events);
    if (const auto dns = list_json(client_, core_resource::service, "kube-system", "k8s-app in (kube-dns,coredns)"))
      sight_.has_dns = !dns->empty();
    if (const auto api = get_json(client_, core_resource::api_service, "", "v1beta1.metrics.k8s.io")) sight_.has_metrics = !api->is_null();
    if (site.nodes.empty()) return {};
    sight_.refusal.clear();
    servers_and_clients();
    webhook();
    storage_and_balancer();
    logs_and_exec();
    sight_.metrics.emplace(list_json(client_, core_resource::node_metrics, ""));
    return {};
  }
  ClusterSight& sight() { return sight_; }

 private:
  // Returns the object as it was created, or null.
  const Json& ensure(const reconcile::Resource& resource, const Json& object) {
    const auto name = dig_text(object, "metadata.name");
    auto& made = made_[std::string(resource.kind) + "/" + name];
    if (!made.is_null()) return made;
    auto answer = create_json(client_, resource, object);
    if (!answer && answer.error().code == Code::exists) answer = get_json(client_, resource, dig_text(object, "metadata.namespace"), name);
    if (answer)
      made = std::move(*answer);
    else
      sight_.refusal = answer.error().message;
    return made;
  }

  void servers_and_clients() {
    const auto& site = sight_.site;
    if (api_.empty())
      if (const auto service = get_json(client_, core_resource::service, "default", "kubernetes"); service && !service->is_null())
        api_ = host_and_port(dig_text(*service, "spec.clusterIP"), 443);
    for (std::size_t i = 0; i < site.nodes.size(); ++i) {
      const auto next = probe_server_name(site.next(i));
      ensure(core_resource::pod, probe_server(site, i));
      const auto service_ip = dig_text(ensure(core_resource::service, probe_service(site, next)), "spec.clusterIP");
      const auto pod_ip = dig_text(probe_named(sight_.pods, next), "status.podIP");
      if (!pod_ip.empty() && !service_ip.empty() && !api_.empty())
        ensure(core_resource::pod, probe_client(site, i, pod_ip, service_ip, api_));
    }
  }

  void storage_and_balancer() {
    const auto& site = sight_.site;
    if (has_own_addon(sight_.cluster, storage_addon) && !ensure(core_resource::volume_claim, probe_claim(site)).is_null())
      ensure(core_resource::pod, probe_storage_pod(site));
    if (!has_own_addon(sight_.cluster, addresses_addon_name) || ensure(core_resource::service, probe_balancer(site)).is_null()) return;
    const auto service = get_json(client_, core_resource::service, site.name_space, "balancer").value_or(Json());
    for (const auto& ingress : dig_items(service, "status.loadBalancer.ingress")) sight_.balancer_address = dig_text(ingress, "ip");
    if (!sight_.balancer_address.empty()) ensure(core_resource::pod, probe_balancer_client(site, sight_.balancer_address));
  }

  Result<void> make_certificates() {
    const auto host = "webhook." + sight_.site.name_space + ".svc";
    const auto ca = cluster::make_ca("endstate-verify", cluster::KeyType::ecdsa, client_.now(), 24h);
    if (!ca) return reconcile::fail(ca.error());
    const cluster::LeafSpec spec{
        .name = "webhook", .common_name = host, .organization = {}, .dns_names = {host}, .addresses = {}, .server = true};
    const auto leaf = cluster::make_leaf(*ca, spec, cluster::KeyType::ecdsa, client_.now(), 24h);
    if (!leaf) return reconcile::fail(leaf.error());
    ca_ = ca->certificate;
    leaf_ = *leaf;
    return {};
  }

  void webhook() {
    const auto& site = sight_.site;
    if (const auto made = ca_.empty() ? make_certificates() : Result<void>(); !made) {
      sight_.webhook.emplace(reconcile::fail(made.error()));
      return;
    }
    if (ensure(core_resource::secret, probe_webhook_secret(site, leaf_.certificate, leaf_.key)).is_null()) return;
    ensure(core_resource::pod, probe_webhook_pod(site));
    ensure(core_resource::service, probe_service(site, "webhook"));
    if (ensure(core_resource::validating_webhooks, probe_webhook_configuration(site, uid_, ca_)).is_null()) {
      sight_.webhook.emplace(reconcile::fail(Code::forbidden, sight_.refusal));
    } else if (dig_text(dig_condition(probe_named(sight_.pods, "webhook"), "Ready"), "status") == "True") {
      const auto answer = create_json(client_, core_resource::config_map, probe_config_map(site), true);
      sight_.webhook.emplace(answer ? Result<std::string>() : reconcile::fail(answer.error()));
    }
  }

  void logs_and_exec() {
    const auto& site = sight_.site;
    // Each log may take the whole time of a request, so a look ends early, and the next one goes on from there.
    const auto end = client_.mono() + verify_request_time;
    for (std::size_t n = 0; n < site.nodes.size() && client_.mono() < end && !interruption_.requested; ++n) {
      const auto i = next_log_++ % site.nodes.size();
      const auto pod = probe_client_name(i);
      if (!container_runs(probe_named(sight_.pods, pod), "api")) continue;
      auto& log = sight_.logs[i];
      if (!log || !*log || !shows_api_call(**log))
        log.emplace(client_.send({.resource = &core_resource::pod,
                                  .name_space = site.name_space,
                                  .name = pod,
                                  .subresource = "log",
                                  .query = "container=api&tailLines=50"}));
      if (i > 0 || !*log || !sight_.can_exec || (sight_.exec && *sight_.exec)) continue;
      sight_.exec.emplace(kubectl_exec(kubeconfig_, {"-n", site.name_space, pod, "-c", "api", "--", "/agnhost", "entrypoint-tester"}));
      sight_.can_exec = *sight_.exec || sight_.exec->error().code != Code::not_found;
    }
  }

  Client& client_;
  const std::string kubeconfig_, uid_;
  const Interruption& interruption_;
  ClusterSight sight_;
  std::map<std::string, Json> made_;
  std::string api_, ca_;
  cluster::KeyPair leaf_;
  std::size_t next_log_ = 0;
};

// Looks until no check fails, or until the time is over. A check that has passed stays so: a later look mustn't hide that it works.
Result<std::vector<ClusterCheck>> probe_until_good(const Session& s, const VerifyArgs& args, ClusterProber& prober,
                                                   const Interruption& interruption) {
  const auto start = s.client.mono();
  auto reminded = start;
  std::map<std::string, ClusterCheck> passed;
  for (;; s.client.sleep(verify_poll)) {
    if (const auto cluster = get_json(s.client, reconcile::resource_of<v1alpha1::Cluster>, s.name_space, args.cluster))
      prober.sight().cluster = with_effective_spec(*cluster);
    const auto looked = prober.look();
    auto checks = judge_cluster(prober.sight());
    std::vector<std::string> awaited;
    for (auto& check : checks) {
      // Without the logs, `api` has seen only that pods connect, so it isn't settled before them.
      const bool settles = check.result == CheckOutcome::passed && (check.name != "api" || passed.contains("logs"));
      if (settles && passed.try_emplace(check.name, check).second && args.output.empty()) s.out << check_text(check) << std::flush;
      if (passed.contains(check.name)) check = passed[check.name];
      if (check.result == CheckOutcome::failed) awaited.push_back(check.name);
    }
    const auto now = s.client.mono();
    if (interruption.requested) return reconcile::fail(Code::cancelled, "interrupted");
    if (awaited.empty() || now - start >= args.timeout) {
      if (!awaited.empty() && !looked) return reconcile::fail(looked.error());
      for (const auto& check : checks)
        if (!passed.contains(check.name) && args.output.empty()) s.out << check_text(check);
      return checks;
    }
    if (now - reminded < verify_reminder) continue;
    reminded = now;
    s.err << "Still waiting for: " << join_with(awaited, ", ") << "\n";
  }
}

std::string verify_image_of(const Session& s, const v1alpha1::Cluster& cluster) {
  const auto& wanted = cluster.spec.package_version;
  if (const auto& name = wanted && !wanted->name.empty() ? wanted->name : cluster.status.control_plane.package_version; !name.empty())
    if (const auto package = s.client.get<v1alpha1::ClusterPackageVersion>("", name.view()))
      if (const auto image = (*package)->metadata.annotations.get(v1alpha1::annotation::verify_image); !image.empty())
        return std::string(image);
  return default_verify_image();
}

int verify_with(const Session& s, Client& client, const std::string& kubeconfig, const VerifyArgs& args, Interruption& interruption) {
  const auto unreachable = [&](const reconcile::Error& error) {
    return s.fail("Cluster " + args.cluster + ": " + plain(error.message) +
                      (error.code == Code::forbidden ? "; give an administrator's kubeconfig with --from-kubeconfig"
                                                     : "; does this machine reach the cluster's endpoint?"),
                  exit_code::server);
  };
  remove_dead_workspaces(client);
  interruption.deferred = true;
  const auto workspace = create_workspace(client, args.timeout);
  if (!workspace) return unreachable(workspace.error());
  const auto name = dig_text(*workspace, "metadata.name");
  if (args.output.empty()) s.out << "Verifying " << args.cluster << " with pods in its namespace " << name << "\n" << std::flush;
  ClusterProber prober(client, kubeconfig, *workspace, args.image, interruption);
  const auto checks = probe_until_good(s, args, prober, interruption);
  if (const auto removed = remove_workspace(client, name); !removed)
    s.err << "Warning: the namespace " << name << " is left until the next run: " << plain(removed.error().message) << "\n";
  if (!checks) return checks.error().code == Code::cancelled ? s.fail("interrupted", ended_by_signal) : unreachable(checks.error());

  std::vector<std::string> failed;
  for (const auto& check : *checks)
    if (check.result == CheckOutcome::failed) failed.push_back(check.name);
  if (!args.output.empty()) s.out << checks_json(args.cluster, *checks);
  if (!failed.empty()) return s.fail("Cluster " + args.cluster + " has failed these checks: " + join_with(failed, ", "), exit_code::no);
  if (args.output.empty()) s.out << "Cluster " << args.cluster << " works.\n";
  return exit_code::good;
}

int verify_as_user(const Session& s, const v1alpha1::Cluster& cluster, const VerifyArgs& args, Interruption& interruption) {
  const auto credentials = user_credentials({.kubeconfig = args.from_kubeconfig}, [](const char* name) { return std::getenv(name); });
  if (!credentials) return s.fail("--from-kubeconfig: " + credentials.error().message, exit_code::usage);
  Client client(*credentials, {.timeout = verify_request_time});
  const auto known = cluster.metadata.annotations.get(cluster::adopted_cluster);
  const auto reached = get_json(client, core_resource::name_space, "", "kube-system");
  if (!reached) return s.fail(reached.error());
  if (known.empty() || known != dig_text(*reached, "metadata.uid"))
    return s.fail("--from-kubeconfig: Cluster " + args.cluster + " wasn't adopted from that cluster", exit_code::usage);
  return verify_with(s, client, {}, args, interruption);
}

}  // namespace

void Interruption::request() {
  requested = true;
  if (!deferred) ::_exit(ended_by_signal);
}

int run_verify(const Session& s, const VerifyArgs& given, Interruption& interruption) {
  const auto cluster = s.client.get<v1alpha1::Cluster>(s.name_space, given.cluster);
  if (!cluster) return s.fail(cluster.error());
  auto args = given;
  if (args.image.empty()) args.image = verify_image_of(s, **cluster);
  if (!args.from_kubeconfig.empty()) return verify_as_user(s, **cluster, args, interruption);
  const auto secret_name = kubeconfig_secret(**cluster);
  if (!secret_name) return verify_with(s, s.client, {}, args, interruption);  // the Cluster is the meta cluster itself

  const auto secret = get_json(s.client, core_resource::secret, s.name_space, *secret_name);
  if (!secret) return s.fail(secret.error());
  if (secret->is_null()) return s.fail(plain(why_no_kubeconfig(**cluster)), exit_code::no);
  auto kubeconfig = kubeconfig_of(secret->dump());
  if (!kubeconfig) return s.fail("Secret " + *secret_name + ": " + kubeconfig.error().message, exit_code::no);
  if ((*cluster)->spec.control_plane.machine_set_ref) {
    // The operator's account in an adopted cluster may create no pods.
    const auto signer = signer_of(s, **cluster, *kubeconfig);
    if (auto own = signer ? signed_kubeconfig(*kubeconfig, signer->ca, {"endstate:verify", {signer->administrators}, args.timeout + 1h},
                                              s.client.now())
                          : reconcile::fail(signer.error()))
      kubeconfig = std::move(own);
    else
      s.err << "note: it signs in as the operator, because it can't as an administrator: " << plain(own.error().message) << "\n";
  }
  // This refuses a kubeconfig that names programs or files, before kubectl gets it.
  auto credentials = reconcile::parse_kubeconfig(*kubeconfig, "", "", "Secret " + *secret_name);
  if (!credentials) return s.fail(credentials.error().message, exit_code::no);
  Client client(std::move(*credentials), {.timeout = verify_request_time});
  return verify_with(s, client, *kubeconfig, args, interruption);
}

}  // namespace endstate::kubectl
