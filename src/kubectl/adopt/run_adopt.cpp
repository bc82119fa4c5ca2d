#include <filesystem>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/kubeadm_node.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/secret_files.hpp"
#include "controllers/model/members.hpp"
#include "controllers/pki/operator_token.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/adopt/adoption.hpp"
#include "src/kubectl/adopt/run.hpp"
#include "src/kubectl/client/kubeconfig.hpp"
#include "src/kubectl/client/phases.hpp"
#include "src/kubectl/enrolment/run_enrol.hpp"
#include "src/kubectl/input/files.hpp"
#include "src/kubectl/kubeadm/access.hpp"
#include "src/kubectl/kubeadm/embedded.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/clusters.hpp"
#include "src/kubectl/objects/resources.hpp"
#include "src/kubectl/ssh/bundle.hpp"
#include "src/kubectl/text/text.hpp"
#include "src/kubectl/versions/lock.hpp"
#include "src/kubectl/versions/source.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

using cluster::adopted_cluster;
Result<std::map<std::string, std::string>> read_patches(const std::string& folder) {
  std::map<std::string, std::string> out;
  std::error_code error;
  if (folder.empty()) return out;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    const auto name = entry.path().filename().string();
    if (!name.ends_with(".yaml") && !name.ends_with(".json")) continue;  // as kubeadm
    if (name.ends_with(v1alpha1::kubeadm::own_patch_suffix))
      return fail(Code::invalid,
                  "--patches: " + name + " has the settings of a former Cluster: move them into the ConfigMap kubeadm-config");
    auto text = read_whole_file(entry.path().string());
    if (!text || name.find_first_of(" \n") != std::string::npos)
      return fail(Code::invalid, "--patches: " + name + ": " + (text ? "rename it without blanks" : text.error().message));
    out[name] = std::move(*text);
  }
  if (error) return fail(Code::invalid, "--patches: " + error.message());
  return out;
}

std::string uid_of_cluster(Client& client) {
  return dig_text(get_json(client, core_resource::name_space, "", "kube-system").value_or(Json()), "metadata.uid");
}

class Adopter {
 public:
  Adopter(const Session& s, const AdoptArgs& args, const reconcile::Credentials& meta, const reconcile::Credentials& theirs)
      : s_(s), in_{args, s.name_space}, args_(in_.args), meta_(meta), theirs_(theirs), there_(theirs, {}), watch_(s, args.timeout) {
    // The node runs with what it has: its kubelet's ports, its swap and its packet filter.
    skip_checks_of_bare_hosts(args_.setup);
  }

  int run() {
    const int code =
        run_phases({{"check", "inspects the cluster and its nodes", [this] { return check(); }, false},
                    {"connect", "gives the cluster an account for the operator, and the agents' rules", [this] { return connect(); }},
                    {"enrol", "installs the agent on each node", [this] { return enrol(); }},
                    {"first", "takes one node of each set over", [this] { return take_first(); }},
                    {"rest", "takes the other nodes over", [this] { return take_rest(); }}},
                   args_.dry_run, s_.out, s_.err);
    if (code == exit_code::good && !args_.dry_run)
      s_.out << "Cluster " << args_.cluster << " is adopted" << (member_set_.empty() ? ", without its control plane" : "")
             << ". `kubectl endstate adopt " << args_.cluster << " --undo` gives its nodes back.\n";
    return code;
  }

 private:
  int again(const reconcile::Error& error) const { return s_.fail(error.message, exit_code::server); }

  int check() {
    if (const auto read = read_all(); !read)
      return read.error().code == Code::conflict || read.error().code == Code::invalid ? report_catalog_error(read.error(), s_.err)
                                                                                       : s_.fail(read.error());
    inspect();
    plan_ = plan_adoption(in_);
    plan_.objects.cluster.merge_patch(annotating(adopted_cluster, uid_));
    if (!is_meta_) plan_.objects.cluster["spec"]["controlPlane"]["kubeconfigSecret"]["name"] = kubeconfig_name();
    refusals_.insert(refusals_.end(), plan_.refusals.begin(), plan_.refusals.end());
    s_.out << adoption_text(plan_) << std::flush;
    if (!refusals_.empty())
      return report_catalog_error(
          {Code::conflict, "nothing was changed; --selector leaves workers out:\n- " + join_with(refusals_, "\n- ")}, s_.err);
    if (args_.dry_run) note_plan(plan_);
    return exit_code::good;
  }

  std::string kubeconfig_name() const { return args_.cluster + "-kubeconfig"; }

  // An object that exists is kept, with the changes that a run would make.
  void note_unstored(const Json& object, const Json& changes = Json::object()) const {
    auto out = get_json(s_.client, resource_of_manifest(object), dig_text(object, "metadata.namespace"), dig_text(object, "metadata.name"))
                   .value_or(Json());
    if (out.is_null()) out = object;
    out.merge_patch(changes);
    if (auto& all = s_.client.unstored(); std::ranges::count(all, out.dump()) == 0) all.push_back(out.dump());
  }

  void note_plan(const AdoptedSets& plan) const {
    auto members = member_set_;
    for (const auto& set : plan.sets) {
      const auto name = dig_text(set.set, "metadata.name");
      if (!set.keys.is_null()) members = name;
      for (const auto& package : set.packages) note_unstored(package);
      for (const auto& host : set.hosts)
        note_unstored(
            {{"apiVersion", "endstate.dev/v1alpha1"}, {"kind", "Host"}, {"metadata", {{"name", host.name}, {"namespace", s_.name_space}}}},
            host.object);
      note_unstored(set.set, {{"spec", {{"replicas", std::ssize(set.hosts) + adopted_replicas(in_.hosts, name)}}}});
    }
    note_unstored(plan.objects.budget);
    note_unstored(plan.objects.cluster, members.empty() ? Json::object() : naming_members(members));
    note_unstored(plan.objects.policy);
  }

  Result<void> read_all() {
    if (const auto bundle = load_agent_bundle(args_.setup); !bundle) return fail(Code::invalid, bundle.error().message);
    auto patches = read_patches(args_.patches);
    if (!patches) return fail(patches.error());
    in_.patches = std::move(*patches);
    auto cluster = read_kubeadm(there_);
    if (!cluster) return fail(cluster.error());
    in_.cluster = std::move(*cluster);
    for (auto [resource, into] : {std::pair{&resource_of<api::Host>, &in_.hosts}, {&resource_of<api::MachineSet>, &in_.sets}}) {
      auto listed = list_json(s_.client, *resource, s_.name_space);
      if (!listed) return fail(listed.error());
      *into = std::move(*listed);
    }
    if (auto secrets = list_json(s_.client, core_resource::secret, s_.name_space, std::string(api::secret_files::label)))
      in_.secrets = std::move(*secrets);
    if (auto checked = check_ends(); !checked) return checked;
    return choose_nodes();
  }

  Result<void> check_ends() {
    uid_ = uid_of_cluster(there_);
    is_meta_ = uid_ == uid_of_cluster(s_.client);
    const auto existing = get_json(s_.client, resource_of<api::Cluster>, s_.name_space, args_.cluster);
    if (!existing) return fail(existing.error());
    if (!existing->is_null() && annotation_in(*existing, adopted_cluster) != uid_)
      refusals_.push_back("Cluster " + args_.cluster + " exists, and wasn't adopted from this cluster: choose another name");
    const auto is_loopback = [](const std::string& server) {
      return reconcile::parse_server(server).value_or(reconcile::ServerEndpoint{}).loopback;
    };
    if (!is_meta_ && (is_loopback(theirs_.server) || theirs_.insecure))
      refusals_.push_back("--from-kubeconfig needs the cluster's CA, and an address that the operator and the nodes reach, not " +
                          theirs_.server);
    if (args_.meta_server.empty() && is_loopback(meta_.server))
      refusals_.push_back("nodes can't reach the meta cluster at " + meta_.server + ": give --meta-server https://...");
    return {};
  }

  Result<void> choose_nodes() {
    const auto all = list_json(there_, core_resource::node, "");
    const auto selected = all && !args_.node_selector.empty() ? list_json(there_, core_resource::node, "", args_.node_selector) : all;
    if (!selected) return fail(selected.error());
    const auto members = static_cast<std::size_t>(std::ranges::count_if(*all, is_control_plane_node));
    if (args_.control_plane)
      for (auto& line : control_plane_refusals(in_.cluster, members)) refusals_.push_back(std::move(line));
    for (const auto& node : *all)
      if (args_.control_plane && is_control_plane_node(node)) choose(node);
    for (const auto& node : *selected)
      if (!is_control_plane_node(node)) choose(node);
    if (chosen_.empty() && sets_.empty() && refusals_.empty())
      refusals_.emplace_back("there is no worker to adopt; --control-plane adopts the nodes of the control plane");
    return {};
  }

  void choose(const Json& node) {
    const auto name = "node " + dig_text(node, "metadata.name");
    const auto* host = host_at(in_.hosts, node);
    const auto label = [&](std::string_view key) { return reconcile::text_at(dig(*host, "metadata.labels"), key); };
    if (host != nullptr && label(api::label::cluster_name) == args_.cluster) {  // an earlier run has come that far
      if (const auto set = label(api::kubeadm::reserved); !set.empty()) note_set(set, is_control_plane_node(node));
    } else if (const auto machine = annotation_in(node, api::annotation::machine); !machine.empty()) {
      refusals_.push_back(name + " belongs to Machine " + machine);
    } else if (address_of_node(node).empty()) {
      refusals_.push_back(name + " has no internal IPv4 address");
    } else {
      chosen_.push_back(node);
    }
  }

  void note_set(const std::string& name, bool of_members) {
    if (of_members) member_set_ = name;
    if (std::ranges::count(sets_, name) == 0) sets_.push_back(name);
  }

  std::string script_for(const Json& node) const {
    const auto* host = host_at(in_.hosts, node);
    const bool is_member = is_control_plane_node(node);
    std::string patches;
    for (const auto& [name, text] : in_.patches) patches += name + " " + reconcile::to_base64(text) + "\n";
    const auto name = dig_text(node, "metadata.name");
    const auto work = sh_assignment("node", name) + sh_assignment("cluster_config", is_member ? in_.cluster.config_text : "") +
                      sh_assignment("volumes", join_with(extra_volumes(in_.cluster.config), "\n")) + sh_assignment("patches", patches) +
                      std::string(script_body(inspect_source())) + "inspect";
    return setup_script({name, host != nullptr ? identity_in(*host) : "none", "", {}, {}, address_of_node(node)}, args_.setup, {}, work);
  }

  void inspect() {
    std::vector<RemoteJob> jobs;
    jobs.reserve(chosen_.size());
    for (const auto& node : chosen_) jobs.push_back({dig_text(node, "metadata.name"), address_of_node(node), script_for(node)});
    run_remotely(jobs, args_.setup, "is inspected", s_.out);
    for (std::size_t i = 0; i < jobs.size(); ++i)
      in_.nodes.push_back(jobs[i].failure.empty() ? judge_node(chosen_[i], jobs[i].facts, in_.cluster)
                                                  : FoundNode{.node = chosen_[i], .refusals = {jobs[i].failure}});
  }

  Result<void> create(const Json& object) const {
    std::ostream nowhere(nullptr);
    return create_missing(s_.client, object, Delivery::create, nowhere);
  }

  int connect() {
    if (!is_meta_) {
      auto secret = open_cluster(there_, theirs_, s_.err);
      if (!secret) return again(secret.error());
      (*secret)["metadata"].update({{"name", kubeconfig_name()}, {"namespace", s_.name_space}});
      if (const auto applied = apply_json(s_.client, *secret); !applied) return again(applied.error());
    }
    if (const auto source = checked_options({.mirror = args_.setup.mirror, .layout = Layout::kubeadm}))
      store_source(s_.client, *source, s_.err);
    for (const auto* object : {&plan_.objects.budget, &plan_.objects.cluster, &plan_.objects.policy})
      if (const auto made = create(*object); !made) return again(made.error());
    return watch_.until_connected(args_.cluster);
  }

  // By an earlier run, whose Machine may be claiming it just now.
  bool is_prepared(const AdoptedHost& host) const {
    return std::ranges::any_of(in_.hosts, [&](const Json& known) {
      if (dig_text(known, "metadata.name") != host.name) return false;
      auto patched = known;
      patched.merge_patch(host.object);
      return patched == known;
    });
  }

  Result<void> prepare(const AdoptedSet& set) {
    note_set(dig_text(set.set, "metadata.name"), !set.keys.is_null());
    if (auto made = set.keys.is_null() ? Result<void>() : create(set.keys); !made) return made;
    for (const auto& package : set.packages)
      if (auto made = create(package); !made) return made;
    for (const auto& host : set.hosts) {
      if (host.exists && is_prepared(host)) continue;
      const auto made = host.exists ? patch_json(s_.client, resource_of<api::Host>, s_.name_space, host.name, host.object)
                                    : create_json(s_.client, resource_of<api::Host>, host.object);
      if (!made) return fail(made.error());
    }
    return {};
  }

  // A set that an earlier run has made is never made smaller.
  Result<void> widen(const std::string& name) const {
    const auto hosts = list_json(s_.client, resource_of<api::Host>, s_.name_space);
    const auto set = hosts ? s_.client.get<api::MachineSet>(s_.name_space, name) : fail(hosts.error());
    if (!set) return fail(set.error());
    const auto wanted = adopted_replicas(*hosts, name);
    if (wanted <= api::replicas(**set)) return {};
    return scale_set(s_.client, s_.name_space, name, wanted);
  }

  int enrol() {
    for (const auto& set : plan_.sets)
      if (const auto prepared = prepare(set); !prepared) return again(prepared.error());
    EnrolArgs nodes{.host = {}, .server = args_.meta_server, .tls_server_name = {}, .setup = args_.setup};
    nodes.setup.selector = std::string(api::kubeadm::reserved) + " in (" + join_with(sets_, ",") + ")";
    return run_enrol(s_, nodes, meta_);
  }

  // Each set begins with one node, and the next begins when that is well.
  int take_first() {
    if (const auto retried = retry_failed(s_, sets_); !retried) return again(retried.error());
    for (const auto& set : plan_.sets) {
      auto marked = set.set;
      marked.merge_patch(annotating(unfinished_adoption, "true"));
      if (const auto made = create(marked); !made) return again(made.error());
      if (const int code = watch_.until_ready({dig_text(set.set, "metadata.name")}); code != exit_code::good) return code;
    }
    return exit_code::good;
  }

  int take_rest() {
    for (const auto& name : sets_)
      if (const auto widened = widen(name); !widened) return again(widened.error());
    // The quorum rule doesn't wait for the workers.
    if (!member_set_.empty()) {
      if (const int code = watch_.until_ready({member_set_}); code != exit_code::good) return code;
      if (const auto named = patch_json(s_.client, resource_of<api::Cluster>, s_.name_space, args_.cluster, naming_members(member_set_));
          !named)
        return again(named.error());
    }
    if (const int code = watch_.until_ready(sets_); code != exit_code::good) return code;
    for (const auto& name : sets_)
      if (const auto ended = patch_json(s_.client, resource_of<api::MachineSet>, s_.name_space, name, annotating(unfinished_adoption, {}));
          !ended)
        return again(ended.error());
    return exit_code::good;
  }

  const Session& s_;
  AdoptionInput in_;
  AdoptArgs& args_;
  const reconcile::Credentials &meta_, &theirs_;
  Client there_;
  const GroundWatch watch_;
  AdoptedSets plan_;
  std::string uid_;
  bool is_meta_ = false;
  std::vector<Json> chosen_;       // the Nodes to inspect
  std::vector<std::string> sets_;  // of these, and of those that an earlier run has begun with
  std::string member_set_;
  std::vector<std::string> refusals_;
};

}  // namespace

int run_adopt(const Session& s, const AdoptArgs& args, const reconcile::Credentials& meta) {
  const auto theirs = user_credentials({.kubeconfig = args.from_kubeconfig, .context = args.from_context},
                                       [](const char* name) { return std::getenv(name); });
  if (!theirs) return s.fail("--from-kubeconfig: " + theirs.error().message, exit_code::usage);
  return Adopter(s, args, meta, *theirs).run();
}

}  // namespace endstate::kubectl
