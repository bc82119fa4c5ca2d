#include "src/kubectl/restore/revival.hpp"

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "controllers/backup/report.hpp"
#include "controllers/common/minor.hpp"
#include "controllers/model/members.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/common/encryption_config.hpp"
#include "src/kubectl/archive/etcd_file.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/client/phases.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/enrolment/run_enrol.hpp"
#include "src/kubectl/kubeadm/inspection.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/resources.hpp"
#include "src/kubectl/restore/lost_members.hpp"
#include "src/kubectl/restore/member_restore.hpp"
#include "src/kubectl/restore/obstacles.hpp"
#include "src/kubectl/restore/run.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

constexpr std::string_view paused_for_revival = "restore-onto";
constexpr std::chrono::minutes longest_way_to_endpoint{3};

class Revival {
 public:
  Revival(const Session& s, const RestoreClusterArgs& args, const api::Cluster& cluster, const reconcile::Credentials& meta)
      : s_(s),
        args_(args),
        cluster_(cluster),
        meta_(meta),
        set_(member_set_of(cluster.spec.control_plane).str()),
        restore_(s, args, cluster, {{args.onto, args.onto, ""}}),
        server_{.host = {}, .node = {}, .address = args.onto} {}

  int run(std::istream& answers) {
    const auto ended = [this](const Result<void>& done) { return end_phase(s_, done, exit_code::no); };
    return run_phases(
        {{"check", "reads the backup, and inspects " + args_.onto, [&] { return check(answers); }, false},
         {"pause", "pauses the members' set", [&] { return ended(pause(true)); }},
         {"etcd", "starts the only member with the backup's data", [&] { return ended(revive()); }, true, [this] { return has_data_; }},
         {"node", "registers its Node", [&] { return ended(register_node()); }},
         {"members", "gives the lost members up", [&] { return ended(replace_members()); }},
         {"adopt", "enrols the server, and takes it over", [this] { return adopt(); }}},
        s_.client.is_dry_run(), s_.out, s_.err);
  }

 private:
  Result<void> prepare() {
    if (set_.empty() || !cluster_.spec.control_plane.kubeconfig_secret)
      return fail(Code::invalid, "--onto is for adopted control planes. The meta cluster is bootstrapped again, and gets `restore --from`");
    return then(
        restore_.fetch(), [&] { return read_settings(); }, [&] { return read_configs(); }, [&] { return look(); });
  }
  int check(std::istream& answers) {
    if (const auto prepared = prepare(); !prepared) return s_.fail("nothing was changed:\n" + prepared.error().message, exit_code::no);
    if (has_data_ || is_restore_confirmed(s_, args_, backup::backup_time(args_.backup).value(), answers)) return exit_code::good;
    return s_.fail("nothing was changed: confirm it, or add --yes", exit_code::no);
  }

  int adopt() {
    EnrolArgs enrol{.host = {}, .server = args_.meta_server, .tls_server_name = {}, .setup = args_.ssh};
    enrol.setup.all = true;
    enrol.setup.selector = std::string(api::kubeadm::reserved) + "=" + set_;
    skip_checks_of_bare_hosts(enrol.setup);
    if (const int code = run_enrol(s_, enrol, meta_); code != exit_code::good) return code;
    if (const auto resumed = pause(false); !resumed) return s_.fail(resumed.error());
    if (const int code = GroundWatch(s_, args_.timeout).until([&] { return progress(); }); code != exit_code::good) return code;
    if (const auto ended = on_server("end-revival", "is a member"); !ended) return s_.fail(ended.error().message, exit_code::no);
    s_.out << "Cluster " << args_.cluster << " is restored on " << server_.host
           << ". More members join when there are Hosts with the label " << api::kubeadm::reserved << "=" << set_
           << ". Never start a lost member again without reinstalling it.\n";
    return exit_code::good;
  }

  template <class File>
  Result<std::string> server_file(const File& file) const {
    if (!file.secret_ref) return file.content.str();
    const auto text = read_secret_key(s_.client, s_.name_space, file.secret_ref->name.str(), file.secret_ref->key.str());
    return text && text->contains(encryption_config_kind) ? merged_encryption_config(*text, restore_.keys().encryption()) : text;
  }

  Result<void> read_settings() {
    const auto set = s_.client.get<api::MachineSet>(s_.name_space, set_);
    if (!set) return fail(set.error());
    auto keys = restore_.keys().lines();
    for (const auto& slot : (*set)->spec.template_.spec.packages) {
      if (slot.name != "kubeadm-settings" && slot.name != api::kubeadm::own_settings_slot) continue;
      const auto package = s_.client.get<api::MachinePackageVersion>("", slot.version_ref.name.view());
      if (!package) return fail(package.error());
      for (const auto& file : (*package)->spec.files) {
        const std::filesystem::path path = file.path.view();
        if (path == api::kubeadm::settings_file) request_.settings = file.content;
        if (path.parent_path() == api::kubeadm::patches_folder) request_.patches.set(path.filename().string(), file.content);
        if (path.parent_path() != api::kubeadm::given_server_files) continue;
        const auto text = server_file(file);
        if (!text) return fail(text.error());
        keys += std::format("\n600 {}/{} {}", api::kubeadm::server_files, path.filename().string(), reconcile::to_base64(*text));
      }
    }
    if (request_.settings.empty()) return fail(Code::invalid, "MachineSet " + set_ + " has no package kubeadm-settings");
    request_.keys = keys;
    request_.backup = args_.backup;
    request_.address = server_.address;
    return {};
  }

  // The server gets the version that the members had, also with a backup from before their upgrade.
  Result<void> read_configs() {
    const EtcdFile file(restore_.snapshot());
    const auto text = file.config_map_entry("kube-system", "kubeadm-config", "ClusterConfiguration");
    const auto kubelet = text ? file.config_map_entry("kube-system", "kubelet-config", "kubelet") : text;
    if (!kubelet) return fail(Code::invalid, "kubeadm's configuration can't be read from the backup: " + kubelet.error().message);
    auto config = parse_object(reconcile::yaml_config_to_json(*text).value_or("null"));
    if (!config.is_object()) return fail(Code::invalid, "the backup's ClusterConfiguration can't be read");
    config["kubernetesVersion"] = cluster_.status.control_plane.version.str();
    endpoint_ = "https://" + dig_text(config, "controlPlaneEndpoint");
    if (reconcile::parse_server(endpoint_).value_or(reconcile::ServerEndpoint{}).port.empty()) endpoint_ += ":6443";
    request_.cluster_config = config.dump();
    request_.kubelet_config = *kubelet;
    return {};
  }

  Result<HostFacts> on_server(const char* step, const std::string& doing) {
    request_.name = server_.node;
    request_.revived = backup::backup_name(server_.time);
    const auto done = restore_.on_members(step, doing, request_);
    if (!done) return fail(done.error());
    return done->front().facts;
  }

  Result<void> look() {
    const auto facts = on_server("look-at-server", "is looked at");
    if (!facts) return fail(facts.error());
    const auto& version = cluster_.status.control_plane.version;
    if (const auto found = fact_of(*facts, "kubeadm_version"); cluster::minor_of(found) != cluster::minor_of(version.view()))
      return fail(Code::invalid, args_.onto + " has kubeadm " + found + ": install kubeadm and the kubelet of " + version.str() + " there");
    server_.node = fact_of(*facts, "name");
    server_.host = server_.node.substr(0, server_.node.find('.'));
    server_.time = backup::backup_time(fact_of(*facts, "revived")).value_or(s_.client.now());
    server_.has_agent = facts->contains("agent");
    has_data_ = facts->contains("revived");
    is_registered_ = has_data_ && facts->contains("registered");
    return check_others(facts->contains("begun"), api::kubeadm::settings_in(request_.settings.view()).port);
  }

  // Two control planes with the same keys would both be believed.
  Result<void> check_others(bool has_begun, const std::string& port) {
    const auto hosts = s_.client.list<api::Host>(s_.name_space);
    if (!hosts) return fail(hosts.error());
    std::vector<std::string> servers;
    if (!has_begun) servers.push_back(endpoint_);
    bool is_known = false;
    for (const auto& host : *hosts) {
      const bool is_member = host->spec.consumer_ref && host->metadata.labels.get(api::kubeadm::reserved) == set_;
      if (!(host->spec.address == server_.address)) {
        if (is_member && !has_data_) servers.push_back("https://" + host->spec.address.str() + ":" + port);
        continue;
      }
      if (host->spec.consumer_ref && !is_member)
        return fail(Code::conflict, "Host " + host->metadata.name.str() + " has that address, and is in use");
      is_known = true;
      server_.host = host->metadata.name.str();
      server_.node = node_name_of(*host).str();
    }
    if (!is_known && std::ranges::any_of(*hosts, [&](const auto& host) { return host->metadata.name == server_.host; }))
      return fail(Code::conflict,
                  "Host " + server_.host + " has that server's name, but another address: give the server another host name");
    for (const auto& server : servers)
      if (answers_with_ca(server, restore_.keys().pki("ca.crt")))
        return fail(Code::conflict, "a member still answers at " + server + ": restore without --onto, or switch it off for good");
    return {};
  }

  // A set that is paused for another reason stays so.
  Result<void> pause(bool begins) const {
    const auto set = existing_object(s_.client, {"MachineSet", s_.name_space, set_});
    if (!set) return fail(set.error());
    if (annotation_in(*set, api::annotation::paused) != (begins ? "" : paused_for_revival)) return {};
    const auto done = patch_json(s_.client, resource_of<api::MachineSet>, s_.name_space, set_,
                                 annotating(api::annotation::paused, begins ? Json(paused_for_revival) : Json()));
    return done ? Result<void>() : fail(done.error());
  }

  Result<reconcile::Credentials> await_endpoint() const {
    auto credentials = reconcile::parse_kubeconfig(admin_ + "\n", "", "", "admin.conf of " + args_.onto);
    for (const auto end = s_.client.mono() + longest_way_to_endpoint; credentials; s_.client.sleep(std::chrono::seconds(2))) {
      if (Client(*credentials, {.timeout = std::chrono::seconds(5)}).send({.path = "/version"})) break;
      if (s_.client.mono() >= end)
        return fail(Code::conflict, "the API server runs, but " + credentials->server + " doesn't lead to " + args_.onto);
    }
    return credentials;
  }

  Result<void> revive() {
    if (const auto laid = on_server("lay-out", "gets the keys"); !laid) return fail(laid.error());
    const auto former = then(restore_.compare(), [&] { return restore_.run(); });
    return former ? Result<void>() : fail(former.error());
  }

  Result<void> register_node() {
    const auto facts = on_server("serve", "serves");
    if (!facts) return fail(facts.error());
    admin_ = fact_of(*facts, "admin");
    if (is_registered_) return {};
    const auto credentials = await_endpoint();
    if (!credentials) return fail(credentials.error());
    Client there(*credentials, {});
    const auto nodes = list_json(there, core_resource::node, "");
    if (!nodes) return fail(nodes.error());
    for (const auto& node : *nodes)
      if (const auto name = dig_text(node, "metadata.name"); is_control_plane_node(node) || name == server_.node)
        if (auto gone = delete_object(there, core_resource::node, "", name); !gone) return gone;
    const auto registered = on_server("register", "registers its Node");
    return registered ? Result<void>() : fail(registered.error());
  }

  Result<void> replace_members() const {
    const auto credentials = await_endpoint();
    if (!credentials) return fail(credentials.error());
    Client there(*credentials, {});
    return then(forget_lost_members(s_, there, cluster_, server_), [&] { return offer_server(s_, there, cluster_, server_); });
  }

  Result<Awaited> progress() const {
    const auto host = s_.client.get<api::Host>(s_.name_space, server_.host);
    if (!host) return fail(host.error());
    if (!(*host)->spec.consumer_ref) return Awaited{{{server_.host, "waits for a Machine of " + set_}}};
    const auto machine = s_.client.get<api::Machine>(s_.name_space, (*host)->spec.consumer_ref->name.view());
    if (!machine) return fail(machine.error());
    const auto& status = (*machine)->status;
    return Awaited{{{server_.host, std::string(reconcile::name_of(status.phase))}},
                   verdict_of(**machine).is_ready(),
                   status.phase == api::MachinePhase::failed && status.last_operation ? status.last_operation->message.str() : ""};
  }

  const Session& s_;
  const RestoreClusterArgs& args_;
  const api::Cluster& cluster_;
  const reconcile::Credentials& meta_;
  const std::string set_;
  MemberRestore restore_;
  RevivedServer server_;
  api::kubeadm::RestoreRequest request_;
  std::string endpoint_;
  std::string admin_;                              // the server's admin.conf, once it has the data
  bool has_data_ = false, is_registered_ = false;  // by an earlier run
};

}  // namespace

int revive_control_plane(const Session& s, const RestoreClusterArgs& args, const api::Cluster& cluster, const reconcile::Credentials& meta,
                         std::istream& answers) {
  return Revival(s, args, cluster, meta).run(answers);
}

}  // namespace endstate::kubectl
