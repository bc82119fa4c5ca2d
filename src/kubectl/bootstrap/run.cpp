// Each step sees what an earlier run has done, so the same command finishes an interrupted one.
#include "src/kubectl/bootstrap/run.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "src/kubectl/bootstrap/ground.hpp"
#include "src/kubectl/catalog/publishers.hpp"
#include "src/kubectl/catalog/run.hpp"
#include "src/kubectl/catalog/web.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/create/node_ports.hpp"
#include "src/kubectl/hosts/bundle.hpp"
#include "src/kubectl/hosts/import.hpp"
#include "src/kubectl/hosts/input.hpp"
#include "src/kubectl/hosts/run.hpp"
#include "src/kubectl/kubeadm/access.hpp"
#include "src/kubectl/kubeadm/members.hpp"
#include "src/kubectl/kubeadm/watch.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/objects/resources.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

constexpr std::size_t image_tag_digits = 16;
constexpr const char* spare_mark = "spare";  // reserves a Host for nothing, until the named members have joined

Result<MetaRequest> load_request(BootstrapArgs args) {
  args.source.archs = {std::string(own_architecture())};
  auto source = checked_options(args.source);
  if (!source) return fail(source.error());
  args.source = std::move(*source);
  const auto table = read_whole_file(args.inventory);
  const auto inventory = table ? read_inventory(*table) : InventoryFile{.problems = {table.error().message}};
  if (!inventory.problems.empty())
    return fail(Code::invalid, args.inventory + ": " + join_with(inventory.problems, "\n" + args.inventory + ": "));
  const auto config = args.kubeadm_config.empty() ? Result<std::string>() : read_whole_file(args.kubeadm_config);
  if (!config) return fail(Code::invalid, "--kubeadm-config: " + config.error().message);
  if (const auto bundle = load_agent_bundle(args.setup); !bundle) return fail(Code::invalid, bundle.error().message);
  return read_meta_request(args, inventory.hosts, *config);
}

// Returns its path.
Result<std::string> find_image(const std::string& given) {
  auto path = find_image_archive(given);
  if (!path) return fail(Code::invalid, path.error().message);
  constexpr std::streamsize magic_at = 257;
  std::string magic(5, ' ');
  std::ifstream(*path, std::ios::binary).ignore(magic_at).read(magic.data(), std::ssize(magic));
  if (magic != "ustar") return fail(Code::invalid, *path + ": it can't be read as the tar archive of an image");
  return path;
}

// A file that kubectl reads is replaced only if it is the one that an earlier run has written.
Result<std::string> save_kubeconfig(const std::string& text, const BootstrapArgs& args, const Common& common) {
  const auto variable = [](const char* name) { return std::string(std::getenv(name) != nullptr ? std::getenv(name) : ""); };
  const auto listed = split_at(variable("KUBECONFIG"), ':');
  const auto usual = !common.kubeconfig.empty() ? common.kubeconfig : !listed.empty() ? listed.front() : variable("HOME") + "/.kube/config";
  const auto without_keys = [](const std::string& config) {
    auto lines = split_at(config, '\n');
    std::erase_if(lines, [](const std::string& line) { return line.find(" client-") != std::string::npos; });
    return lines;
  };
  for (const auto& path :
       args.kubeconfig_out.empty() ? std::vector<std::string>{usual, "meta.kubeconfig"} : std::vector{args.kubeconfig_out}) {
    std::error_code ignored;
    if (args.kubeconfig_out.empty() && std::filesystem::exists(path, ignored) &&
        without_keys(read_whole_file(path).value_or("")) != without_keys(text))
      continue;
    std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
    if (const auto written = write_private(path, text); !written) return fail(written.error());
    return path == usual ? "kubectl reads its kubeconfig from " + path
                         : "To use it: export KUBECONFIG=" + std::filesystem::absolute(path).string();
  }
  return fail(Code::conflict, usual + " and meta.kubeconfig are those of other clusters: give --kubeconfig-out FILE");
}

// The steps that go through the API of the new cluster.
class Settler {
 public:
  Settler(const Session& s, const MetaRequest& request, const MetaSources& sources, const Probed& probed,
          const reconcile::Credentials& credentials)
      : s_(s),
        system_(s.in(std::string(api::system_namespace))),
        request_(request),
        sources_(sources),
        probed_(probed),
        credentials_(credentials),
        watch_(system_, request.args.timeout) {}

  int run() {
    if (const auto done = install(); !done) return again(done.error());
    if (const int code = until_operator_runs(); code != exit_code::good) return code;
    if (const auto done = import_hosts(); !done) return again(done.error());
    if (const int code = enrol(system_); code != exit_code::good) return code;
    if (const auto done = retry_failed(system_, {meta_set_name}); !done) return again(done.error());
    if (const auto done = set_.is_null() ? take_first() : name_image(); !done) return again(done.error());
    if (const int code = watch_.until_ready({meta_set_name}); code != exit_code::good) return code;
    if (const auto done = widen(); !done) return again(done.error());
    if (const int code = watch_.until_ready({meta_set_name}); code != exit_code::good) return code;
    if (const auto done = settle(); !done) return again(done.error());
    if (const int code = until_operator_runs(); code != exit_code::good) return code;
    return request_.others.empty() ? exit_code::good : enrol(s_);
  }

 private:
  int again(const reconcile::Error& error) const {
    return s_.fail(error.message + "; run the same command again to go on", exit_code::server);
  }
  static bool is_operator(const Json& object) {
    return dig_text(object, "kind") == "Deployment" && dig_text(object, "metadata.name") == operator_deployment;
  }
  Result<void> patch(const reconcile::Resource& resource, const std::string& name, const Json& change,
                     const std::string& name_space = {}) const {
    const auto patched = patch_json(s_.client, resource, name_space.empty() ? system_.name_space : name_space, name, change);
    return patched ? Result<void>() : fail(patched.error());
  }
  Result<void> create(const std::vector<Json>& objects) const {
    std::ostream nowhere(nullptr);
    for (const auto& object : objects)
      if (auto made = create_missing(s_.client, object, Delivery::create, nowhere); !made) return made;
    return {};
  }

  // A running operator gets a new image only when all members have it.
  Result<void> install() {
    auto kubeadm = read_kubeadm(s_.client);
    const auto running = kubeadm ? get_operator(s_.client) : fail(kubeadm.error());
    if (!running) return fail(running.error());
    config_ = std::move(kubeadm->config);
    auto objects = meta_objects(request_, sources_, config_);
    operator_ = *std::ranges::find_if(objects, is_operator);
    if (!running->is_null()) std::erase_if(objects, is_operator);
    objects.push_back({{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", {{"name", s_.name_space}}}});
    return apply_all(s_.client, objects);
  }

  int until_operator_runs() const {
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

  Result<void> import_hosts() {
    auto set = get_json(s_.client, resource_of<api::MachineSet>, system_.name_space, meta_set_name);
    if (!set) return fail(set.error());
    set_ = std::move(*set);
    return create(meta_hosts(request_, s_.name_space, spare_mark));
  }

  int enrol(const Session& in) const {
    EnrolArgs args{.host = {}, .server = {}, .tls_server_name = {}, .setup = request_.args.setup};
    args.setup.skip_checks.emplace_back("ports");  // they were free before the first host got its kubelet
    args.setup.for_control_plane = &in == &system_;
    return run_enrol(in, args, credentials_);
  }

  Result<void> reserve(const std::vector<InventoryHost>& hosts) const {
    for (const auto& host : hosts)
      if (auto done = patch(resource_of<api::Host>, host.name, reserving(meta_set_name, {})); !done) return done;
    return {};
  }

  Result<void> take_first() const {
    const auto node = get_json(s_.client, core_resource::node, "", probed_.seed);
    if (!node) return fail(node.error());
    if (node->is_null()) return fail(Code::not_found, "the MachineSet of the members is gone, and so is the first member");
    if (auto done = patch(resource_of<api::Host>, probed_.seed, reserving(meta_set_name, *node)); !done) return done;
    return create(member_objects(request_, sources_, config_, probed_.keys));
  }

  // All other packages are the user's from the first run on.
  Result<void> name_image() {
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
  Result<void> widen() const {
    const auto wanted = std::ssize(request_.members);
    if (!set_.is_null() && dig(set_, "spec.replicas") >= wanted) return {};
    if (auto done = reserve(request_.members); !done) return done;
    return patch(resource_of<api::MachineSet>, meta_set_name, {{"spec", {{"replicas", wanted}}}});
  }

  // All replicas have begun on the first host, and spread when they are replaced.
  Result<void> settle() const {
    for (const auto* hosts : {&request_.members, &request_.spares})
      if (auto done = reserve(*hosts); !done) return done;
    if (auto applied = apply_all(s_.client, {operator_}); !applied || request_.members.size() == 1) return applied;
    Json spread;
    spread["spec"]["template"] = annotating("endstate.dev/spread", "true");
    if (auto done = patch(core_resource::deployment, "coredns", spread, "kube-system"); !done) return done;
    return patch(core_resource::deployment, operator_deployment, spread);
  }

  const Session &s_, system_;
  const MetaRequest& request_;
  const MetaSources& sources_;
  const Probed& probed_;
  const reconcile::Credentials& credentials_;
  const GroundWatch watch_;
  Json config_, operator_, set_;  // set_: as it was before this run
};

Result<reconcile::Credentials> credentials_in(const Probed& probed) {
  return reconcile::parse_kubeconfig(probed.kubeconfig, "", "", "admin.conf of a member");
}

// The Hosts that an earlier run has made.
struct KnownHosts {
  std::map<std::string, std::string> uids;
  std::set<std::string> enrolled, broken;
};
KnownHosts known_hosts(const Probed& probed, const std::string& name_space) {
  KnownHosts out;
  const auto credentials = credentials_in(probed);
  if (!credentials) return out;
  Client client(*credentials, {});
  for (const auto& place : {std::string(api::system_namespace), name_space})
    for (const auto& host : list_json(client, resource_of<api::Host>, place).value_or(std::vector<Json>())) {
      const auto name = dig_text(host, "metadata.name");
      out.uids[name] = identity_in(host);
      if (dig_text(dig_condition(host, "Enrolled"), "status") == "True") out.enrolled.insert(name);
      if (dig_text(host, "status.phase") == "Failed" || !dig(host, "spec.maintenance").is_null()) out.broken.insert(name);
    }
  return out;
}

Result<MetaSources> read_sources(CatalogOptions options, const std::string& image, std::ostream& log) {
  const auto lock = make_lock(options, log);
  if (!lock) return fail(lock.error());
  options.layout = Layout::kubeadm;
  std::ostream nowhere(nullptr);
  auto programs = make_lock(options, nowhere);
  if (!programs) return fail(programs.error());
  return MetaSources{catalog_packages(*lock, options), std::move(*programs), {sha256_of_file(image).substr(0, image_tag_digits)}};
}

// Everything up to an API server that answers. `probed` is brought up to date.
Result<void> lay_ground(const MetaRequest& request, const MetaSources& sources, const std::string& image, const KnownHosts& known,
                        Probed& probed, std::ostream& out) {
  const Ground ground(request, out);
  std::vector<InventoryHost> lacking;
  for (const auto* hosts : {&request.members, &request.spares})
    for (const auto& host : *hosts)
      if (!known.broken.contains(host.name) && probed.images[host.name].find(sources.image.archive()) == std::string::npos)
        lacking.push_back(host);
  if (auto copied = ground.copy_image(lacking, sources.image, image); !copied) return copied;
  const auto begun = std::ranges::find(request.members, probed.seed, &InventoryHost::name);
  const auto& first = begun != request.members.end() ? *begun : request.members.front();
  // Until the first host has a Host, its seed may be unfinished although kubeadm is through.
  if (!known.uids.empty()) return {};
  out << first.name << ": gets Kubernetes " << request.args.source.version << std::endl;
  const auto attempt = std::to_string(std::chrono::system_clock::now().time_since_epoch().count());
  auto seeded = ground.seed(first, seed_assignment(member_packages(request, sources, ""), first, attempt));
  if (!seeded) return fail(seeded.error());
  probed = std::move(*seeded);
  return {};
}

}  // namespace

int run_bootstrap(const BootstrapArgs& args, const Common& common, std::ostream& out, std::ostream& err) {
  const auto request = load_request(args);
  const auto image = request ? find_image(args.image) : fail(request.error());
  const auto sources = image ? read_sources(request->args.source, *image, err) : fail(image.error());
  if (!sources) return report_catalog_error(sources.error(), err);
  const auto name_space = common.name_space.empty() ? "default" : common.name_space;
  if (common.prints_yaml) {
    auto objects = init_configuration(*request, request->members.front());
    for (const auto& more : {meta_objects(*request, *sources, objects.at(1)), meta_hosts(*request, name_space, meta_set_name),
                             member_objects(*request, *sources, objects.at(1), "")})
      objects.insert(objects.end(), more.begin(), more.end());
    objects.back()["spec"]["replicas"] = request->members.size();
    err << "note: this is for reading. The package kubeadm-settings lacks the cluster's keys, which only kubeadm init makes\n";
    out << yaml_stream(objects);
    return exit_code::good;
  }
  const Ground ground(*request, out);
  auto probed = ground.probe();
  const auto known = known_hosts(probed, name_space);
  std::vector<InventoryHost> fresh;
  for (const auto* hosts : {&request->members, &request->spares, &request->others})
    for (const auto& host : *hosts)
      if (!known.enrolled.contains(host.name)) fresh.push_back(host);
  if (const auto checked = ground.check(fresh, known.uids, !probed.seed.empty() || !probed.kubeconfig.empty()); !checked)
    return report_catalog_error({Code::conflict, "nothing was changed:\n" + checked.error().message}, err);
  out << "The meta cluster is " << join_with(args.members, ", ") << " at " << request->endpoint() << ", with "
      << counted(std::ssize(request->spares), "spare") << ", and " << counted(std::ssize(request->others), "host") << " for other clusters."
      << std::endl;
  if (args.dry_run) return exit_code::good;

  const auto laid = lay_ground(*request, *sources, *image, known, probed, out);
  const auto credentials = laid ? credentials_in(probed) : fail(laid.error());
  const auto saved = credentials ? save_kubeconfig(probed.kubeconfig, args, common) : fail(credentials.error());
  if (!saved)
    return report_catalog_error({Code::conflict, "run the same command again when this is mended:\n" + saved.error().message}, err);
  Client client(*credentials, {.timeout = common.request_timeout});
  const Session session{client, name_space, out, err};
  if (const int code = Settler(session, *request, *sources, probed, *credentials).run(); code != exit_code::good) return code;
  out << "The meta cluster runs endstate. " << *saved << "\n";
  return exit_code::good;
}

}  // namespace endstate::kubectl
