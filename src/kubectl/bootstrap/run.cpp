#include "src/kubectl/bootstrap/run.hpp"

#include <format>
#include <set>

#include "apis/v1alpha1/machine.hpp"
#include "src/catalog/publishers.hpp"
#include "src/catalog/web.hpp"
#include "src/kubectl/bootstrap/image.hpp"
#include "src/kubectl/bootstrap/other_hosts.hpp"
#include "src/kubectl/bootstrap/settler.hpp"
#include "src/kubectl/client/phases.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/helm/call.hpp"
#include "src/kubectl/input/files.hpp"
#include "src/kubectl/inventory/input.hpp"
#include "src/kubectl/objects/kubeconfig_file.hpp"
#include "src/kubectl/objects/maintenances.hpp"
#include "src/kubectl/ssh/bundle.hpp"
#include "src/kubectl/text/text.hpp"
#include "src/kubectl/versions/lock.hpp"
#include "src/kubectl/versions/source.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

constexpr std::size_t image_tag_digits = 16;

Result<MetaRequest> load_request(BootstrapArgs args) {
  auto source = checked_options(args.source);
  if (!source) return fail(source.error());
  args.source = std::move(*source);
  const auto hosts = hosts_in_file(args.inventory, args.groups);
  if (!hosts) return fail(hosts.error());
  const auto config = args.kubeadm_config.empty() ? Result<std::string>() : read_whole_file(args.kubeadm_config);
  if (!config) return fail(Code::invalid, "--kubeadm-config: " + config.error().message);
  auto request = read_meta_request(args, *hosts, *config);
  if (!request) return request;
  for (const auto& path : args.value_files) {
    auto text = read_value_file(path);
    if (!text) return fail(text.error());
    request->value_files.push_back(std::move(*text));
  }
  return request;
}

Result<reconcile::Credentials> credentials_in(const Probed& probed) {
  return reconcile::parse_kubeconfig(probed.kubeconfig, "", "", "admin.conf of a member");
}

// The Hosts that an earlier run has made.
struct KnownHosts {
  std::map<std::string, std::string> uids;
  std::set<std::string> enrolled, broken;
  std::vector<Ref<api::Host>> all;  // of all namespaces
};
KnownHosts known_hosts(const Probed& probed, const std::string& name_space) {
  KnownHosts out;
  const auto credentials = credentials_in(probed);
  if (!credentials) return out;
  Client client(*credentials, {});
  out.all = client.list<api::Host>("").value_or(out.all);
  for (const auto& place : {std::string(api::system_namespace), name_space})
    for (const auto& host : list_json(client, resource_of<api::Host>, place).value_or(std::vector<Json>())) {
      const auto name = dig_text(host, "metadata.name");
      out.uids[name] = identity_in(host);
      if (dig_text(dig_condition(host, "Enrolled"), "status") == "True") out.enrolled.insert(name);
      if (dig_text(host, "status.phase") == "Failed" || !maintenance_reasons_in(host).empty()) out.broken.insert(name);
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

class Bootstrapper {
 public:
  Bootstrapper(MetaRequest request, const Common& common, std::ostream& out, std::ostream& err)
      : request_(std::move(request)),
        common_(common),
        name_space_(common.name_space.empty() ? "default" : common.name_space),
        out_(out),
        err_(err),
        ground_(request_, out) {}

  int run() {
    const int code =
        run_phases({{"check", "checks the servers, the address and the values", [this] { return ended(check()); }, false},
                    {"image", "copies endstate's image to the meta hosts", [this] { return ended(copy_image()); }},
                    {"kubernetes", "installs Kubernetes on the first host", [this] { return ended(seed()); }},
                    {"install", "installs the pod network, the storage and the chart", [this] { return install(); }},
                    {"enrol", "installs the agent on the meta hosts", [this] { return settler_->enrol_members(); }},
                    {"members", "takes the first host over, and joins the others", [this] { return settler_->join_members(); }},
                    {"settle", "runs the new operator on all of them, which then keeps the network and the storage",
                     [this] { return settler_->settle(); }},
                    {"hosts", "installs the agent on the other servers", [this] { return settler_->enrol_others(); }}},
                   request_.args.dry_run, out_, err_);
    if (code == exit_code::good && !request_.args.dry_run) out_ << "The meta cluster runs endstate. " << how_to_use_ << "\n";
    return code;
  }

  // It asks no server.
  int print() {
    const auto chart = then(read_sources_for({}), [&] { return render_chart(chart_values(request_, sources_.image, Json::object())); });
    if (!chart) return report_catalog_error(chart.error(), err_);
    auto objects = init_configuration(request_, request_.members.front());
    for (const auto& more : {meta_objects(meta_addons(request_, sources_, objects.at(1))), *chart,
                             meta_hosts(request_, name_space_, meta_set_name), member_objects(request_, sources_, objects.at(1), "")})
      objects.insert(objects.end(), more.begin(), more.end());
    std::erase_if(objects, [](const Json& object) { return dig_text(object, "kind") == "Secret"; });
    objects.back()["spec"]["replicas"] = request_.members.size();
    err_ << "note: this is for reading. The package kubeadm-settings lacks the cluster's keys, which only kubeadm init makes\n";
    out_ << yaml_stream(objects);
    return exit_code::good;
  }

 private:
  int ended(const Result<void>& done) const { return done ? exit_code::good : report_catalog_error(done.error(), err_); }

  Result<void> read_sources_for(const std::string& found_arch) {
    auto setup = request_.args.setup;
    if (setup.arch.empty()) setup.arch = found_arch.empty() ? own_architecture() : found_arch;
    request_.args.source.archs = {setup.arch};
    if (const auto bundle = load_agent_bundle(setup); !bundle) return fail(Code::invalid, bundle.error().message);
    const auto image = usable_image(request_.args.image, setup.arch);
    auto sources = image ? read_sources(request_.args.source, *image, err_) : fail(image.error());
    if (!sources) return fail(sources.error());
    image_ = *image;
    sources_ = std::move(*sources);
    return {};
  }

  // That of an earlier run, if its cluster answers.
  Result<void> take_stored_source() {
    auto& args = request_.args;
    CatalogSource stored;
    if (const auto credentials = credentials_in(probed_)) {
      Client client(*credentials, {.timeout = common_.request_timeout});
      stored = stored_source(client).value_or(std::nullopt).value_or(stored);
    }
    auto source = with_source(args.source, stored);
    if (!source) return fail(source.error());
    lasting_source_ = args.source = std::move(*source);
    args.setup.mirror = args.source.mirror;
    if (!args.setup.arch.empty() && lasting_source_.archs.empty()) lasting_source_.archs = {args.setup.arch};
    return {};
  }

  int install() {
    if (const int code = settler_->install(); code != exit_code::good) return code;
    const auto source = source_config_map(lasting_source_);
    return source.contains("data") ? ended(apply_json(*client_, source)) : exit_code::good;
  }

  Result<void> check() {
    if (const auto chart = render_chart(chart_values(request_, {"0"}, Json::object())); !chart) return fail(chart.error());
    probed_ = ground_.probe();
    if (auto taken = take_stored_source(); !taken) return taken;
    if (auto read = read_sources_for(probed_.arch); !read) return read;
    known_ = known_hosts(probed_, name_space_);
    if (auto checked = keep_to_one_host_each(request_, name_space_, known_.all, err_); !checked) return checked;
    std::vector<InventoryHost> fresh;
    for (const auto* hosts : {&request_.members, &request_.spares, &request_.others})
      for (const auto& host : *hosts)
        if (!known_.enrolled.contains(host.name)) fresh.push_back(host);
    if (const auto checked = ground_.check(fresh, known_.uids, !probed_.seed.empty() || !probed_.kubeconfig.empty()); !checked)
      return fail(Code::conflict, "nothing was changed:\n" + other_endpoint() + checked.error().message);
    out_ << "The meta cluster is " << join_with(request_.args.members, ", ") << " at " << request_.endpoint() << ", with "
         << counted(std::ssize(request_.spares), "spare") << ", and " << counted(std::ssize(request_.others), "host")
         << " for other clusters." << std::endl;
    return {};
  }

  // Why the members of an earlier run aren't recognised; empty if they are.
  std::string other_endpoint() const {
    for (const auto& [host, endpoint] : probed_.endpoints)
      if (!endpoint.empty() && endpoint != request_.endpoint())
        return std::format("{} is a member of a cluster at {}, not at {}. A meta cluster keeps the address with which it was made\n", host,
                           endpoint, request_.endpoint());
    return {};
  }

  Result<void> copy_image() {
    std::vector<InventoryHost> lacking;
    for (const auto* hosts : {&request_.members, &request_.spares})
      for (const auto& host : *hosts)
        if (!known_.broken.contains(host.name) && probed_.images[host.name].find(sources_.image.archive()) == std::string::npos)
          lacking.push_back(host);
    return ground_.copy_image(lacking, sources_.image, image_);
  }

  // Until the first host has a Host, its seed may be unfinished although kubeadm is through.
  Result<void> seed() {
    if (known_.uids.empty()) {
      const auto begun = std::ranges::find(request_.members, probed_.seed, &InventoryHost::name);
      const auto& first = begun != request_.members.end() ? *begun : request_.members.front();
      out_ << first.name << ": gets Kubernetes " << request_.args.source.version << std::endl;
      const auto attempt = std::to_string(std::chrono::system_clock::now().time_since_epoch().count());
      auto seeded = ground_.seed(first, seed_assignment(member_packages(request_, sources_, ""), first, attempt));
      if (!seeded) return fail(Code::conflict, seeded.error().message);
      probed_ = std::move(*seeded);
    }
    auto credentials = credentials_in(probed_);
    auto saved = credentials ? save_kubeconfig(probed_.kubeconfig, request_.args.kubeconfig_out, common_) : fail(credentials.error());
    if (!saved) return fail(Code::conflict, saved.error().message);
    how_to_use_ = std::move(*saved);
    credentials_ = std::move(*credentials);
    client_ = std::make_unique<Client>(credentials_, Client::Options{.timeout = common_.request_timeout});
    settler_ = std::make_unique<Settler>(Session{*client_, name_space_, out_, err_}, request_, sources_, probed_, credentials_);
    return {};
  }

  MetaRequest request_;
  const Common& common_;
  const std::string name_space_;
  std::ostream &out_, &err_;
  const Ground ground_;
  Probed probed_;
  KnownHosts known_;
  MetaSources sources_;
  CatalogOptions lasting_source_;   // of later versions, which are for other hosts, too
  std::string image_, how_to_use_;  // image_: its path
  reconcile::Credentials credentials_;
  std::unique_ptr<Client> client_;
  std::unique_ptr<Settler> settler_;
};

}  // namespace

int run_bootstrap(const BootstrapArgs& args, const Common& common, std::ostream& out, std::ostream& err) {
  auto request = load_request(args);
  if (!request) return report_catalog_error(request.error(), err);
  Bootstrapper bootstrapper(std::move(*request), common, out, err);
  return common.prints_yaml ? bootstrapper.print() : bootstrapper.run();
}

}  // namespace endstate::kubectl
