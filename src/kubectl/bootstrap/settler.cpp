#include "src/kubectl/bootstrap/settler.hpp"

#include "apis/v1alpha1/machine_set.hpp"
#include "controllers/model/addons.hpp"
#include "src/kubectl/client/phases.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/enrolment/run_enrol.hpp"
#include "src/kubectl/kubeadm/access.hpp"
#include "src/kubectl/kubeadm/members.hpp"
#include "src/kubectl/objects/clusters.hpp"

namespace endstate::kubectl {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

Settler::Settler(const Session& s, const MetaRequest& request, const MetaSources& sources, const Probed& probed,
                 const reconcile::Credentials& credentials)
    : s_(s),
      system_(s.in(std::string(api::system_namespace))),
      request_(request),
      sources_(sources),
      probed_(probed),
      credentials_(credentials),
      watch_(system_, request.args.timeout) {}

int Settler::install() {
  const int code = end_phase(s_, install_objects());
  return code == exit_code::good ? until_operator_runs() : code;
}

int Settler::enrol_members() {
  constexpr const char* spare_mark = "spare";  // reserves a Host for nothing, until the named members have joined
  auto set = get_json(s_.client, resource_of<api::MachineSet>, system_.name_space, meta_set_name);
  if (!set) return end_phase(s_, fail(set.error()));
  set_ = std::move(*set);
  const int code = end_phase(s_, create(meta_hosts(request_, s_.name_space, spare_mark)));
  return code == exit_code::good ? enrol(system_) : code;
}

int Settler::join_members() {
  const auto begun = then(retry_failed(system_, {meta_set_name}), [&] { return set_.is_null() ? take_first() : name_image(); });
  if (!begun) return end_phase(s_, begun);
  if (const int code = watch_.until_ready({meta_set_name}); code != exit_code::good) return code;
  const int code = end_phase(s_, widen());
  return code == exit_code::good ? watch_.until_ready({meta_set_name}) : code;
}

int Settler::settle() {
  const auto settled = then(
      reserve(request_.members), [&] { return reserve(request_.spares); }, [&] { return upgrade_chart(); }, [&] { return spread(); });
  if (const int code = settled ? until_operator_runs() : end_phase(s_, settled); code != exit_code::good) return code;
  const auto handed = hand_over_addons();
  return handed ? until_addons_run() : end_phase(s_, handed);
}

int Settler::enrol_others() const { return request_.others.empty() ? exit_code::good : enrol(s_); }

Result<void> Settler::patch(const reconcile::Resource& resource, const std::string& name, const Json& change,
                            const std::string& name_space) const {
  const auto patched = patch_json(s_.client, resource, name_space.empty() ? system_.name_space : name_space, name, change);
  return patched ? Result<void>() : fail(patched.error());
}
Result<void> Settler::create(const std::vector<Json>& objects) const {
  std::ostream nowhere(nullptr);
  for (const auto& object : objects)
    if (auto made = create_missing(s_.client, object, Delivery::create, nowhere); !made) return made;
  return {};
}

// A running operator gets a new image only when all members have it, and that takes the new CRDs.
Result<void> Settler::install_objects() {
  auto kubeadm = read_kubeadm(s_.client);
  const auto running = kubeadm ? get_operator(s_.client) : fail(kubeadm.error());
  if (!running) return fail(running.error());
  config_ = std::move(kubeadm->config);
  addons_ = meta_addons(request_, sources_, config_);
  const auto cluster = get_json(s_.client, resource_of<api::Cluster>, system_.name_space, meta_cluster_name);
  if (!cluster && cluster.error().code != Code::not_found) return fail(cluster.error());  // the first run has no CRDs yet
  const bool has_operator = dig(*running, "status.availableReplicas") > 0;
  // An operator that starts would bring back the versions that the Cluster names.
  if (!has_operator && cluster && element_named(dig_items(*cluster, "spec.addons"), addons::network_addon) != nullptr)
    if (auto handed = hand_over_addons(); !handed) return handed;
  auto objects = meta_objects(addons_, cluster.value_or(Json()), has_operator);
  objects.push_back({{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", {{"name", s_.name_space}}}});
  if (auto applied = apply_all(s_.client, objects); !applied) return applied;
  if (running->is_null() || operator_image(*running) == sources_.image.name()) return upgrade_chart();
  const auto earlier = deployed_values(s_.client, credentials_);
  auto rendered = earlier ? render_chart(chart_values(request_, sources_.image, *earlier)) : fail(earlier.error());
  if (!rendered) return fail(rendered.error());
  std::erase_if(*rendered, [](const Json& object) { return dig_text(object, "kind") != "CustomResourceDefinition"; });
  std::ranges::for_each(*rendered, mark_for_release);
  return apply_all(s_.client, *rendered);
}

Result<void> Settler::upgrade_chart() {
  if (std::exchange(has_upgraded_chart_, true)) return {};
  const auto earlier = deployed_values(s_.client, credentials_);
  return earlier ? upgrade_release(s_.client, credentials_, chart_values(request_, sources_.image, *earlier)) : fail(earlier.error());
}

int Settler::until_operator_runs() const {
  return watch_.until([&]() -> Result<Awaited> {
    const auto found = get_operator(s_.client);
    if (!found) return fail(found.error());
    const auto& wanted = dig(*found, "spec.replicas");
    const bool runs = dig(*found, "status.observedGeneration") == dig(*found, "metadata.generation") &&
                      dig(*found, "status.replicas") == wanted && dig(*found, "status.updatedReplicas") == wanted &&
                      dig(*found, "status.availableReplicas") == wanted;
    const auto& progress = dig_condition(*found, "Progressing");
    return Awaited{{{"endstate", runs ? "runs" : "is starting"}},
                   runs,
                   dig_text(progress, "status") == "False" ? "the operator doesn't start: see kubectl get pods --all-namespaces" : ""};
  });
}

int Settler::enrol(const Session& in) const {
  EnrolArgs args{.host = {}, .server = {}, .tls_server_name = {}, .setup = request_.args.setup};
  args.setup.skip_checks.emplace_back("ports");  // they were free before the first host got its kubelet
  args.setup.for_control_plane = &in == &system_;
  return run_enrol(in, args, credentials_);
}

Result<void> Settler::reserve(const std::vector<InventoryHost>& hosts) const {
  for (const auto& host : hosts)
    if (auto done = patch(resource_of<api::Host>, host.name, reserving(meta_set_name, {})); !done) return done;
  return {};
}

Result<void> Settler::take_first() const {
  const auto node = get_json(s_.client, core_resource::node, "", probed_.seed);
  if (!node) return fail(node.error());
  if (node->is_null()) return fail(Code::not_found, "the MachineSet of the members is gone, and so is the first member");
  if (auto done = patch(resource_of<api::Host>, probed_.seed, reserving(meta_set_name, *node)); !done) return done;
  return create(member_objects(request_, sources_, config_, probed_.keys));
}

// All other packages are the user's from the first run on.
Result<void> Settler::name_image() const {
  const auto package = image_package(sources_.image);
  if (auto made = create({package}); !made) return made;
  auto slots = dig(set_, "spec.template.spec.packages");
  for (auto& slot : slots)
    if (dig(slot, "name") == dig(package, "spec.packageName")) slot["versionRef"]["name"] = dig(package, "metadata.name");
  if (slots == dig(set_, "spec.template.spec.packages")) return {};
  Json change;
  change["spec"]["template"]["spec"]["packages"] = slots;
  return patch(resource_of<api::MachineSet>, meta_set_name, change);
}

// This is also the way of a replacement.
Result<void> Settler::widen() const {
  const auto wanted = std::ssize(request_.members);
  if (!set_.is_null() && dig(set_, "spec.replicas") >= wanted) return {};
  if (auto done = reserve(request_.members); !done) return done;
  return patch(resource_of<api::MachineSet>, meta_set_name, {{"spec", {{"replicas", wanted}}}});
}

// All replicas have begun on the first host, and spread when they are replaced.
Result<void> Settler::spread() const {
  if (request_.members.size() == 1) return {};
  Json change;
  change["spec"]["template"] = annotating("endstate.dev/spread", "true");
  if (auto done = patch(core_resource::deployment, "coredns", change, "kube-system"); !done) return done;
  return patch(core_resource::deployment, operator_deployment, change);
}

Result<void> Settler::hand_over_addons() const {
  for (const auto& addon : addons_)
    if (auto made = create({addon.version()}); !made) return made;
  const auto written = edit_addons(system_, meta_cluster_name, [&](const Json& cluster, Json& list) {
    list = with_meta_addons(addons_, cluster);
    return Result<void>();
  });
  return written ? Result<void>() : fail(written.error());
}

int Settler::until_addons_run() const {
  std::string failure;
  const int code = watch_.until_reported([&]() -> Result<Awaited> {
    const auto found = s_.client.get<api::Cluster>(system_.name_space, meta_cluster_name);
    if (!found || !*found) return found ? fail(Code::not_found, "the Cluster meta was deleted") : fail(found.error());
    failure.clear();
    return look_at_meta_addons(addons_, **found, failure);
  });
  return code == exit_code::good && !failure.empty() ? s_.fail(plain(failure), exit_code::no) : code;
}

}  // namespace endstate::kubectl
