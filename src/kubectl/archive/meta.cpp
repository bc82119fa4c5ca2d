#include "src/kubectl/archive/meta.hpp"

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/secret_files.hpp"
#include "controllers/common/network.hpp"
#include "controllers/model/catalog.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/objects/member_keys.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr reconcile::Resource endpoint_slice_resource{"discovery.k8s.io", "v1", "endpointslices", "EndpointSlice"};

// Lists come first, and then what their objects refer to. So a Secret is never older than the status that records its keys.
class StateExport {
 public:
  StateExport(Client& client, const std::vector<std::string>& pull_secrets, std::ostream& out)
      : client_(client), pull_secrets_(pull_secrets), out_(out) {}

  Result<Json> run() {
    for (const auto* resource : state_resources()) {
      const bool is_revision = resource->kind == "ControllerRevision";
      if (resource->group != v1alpha1::group && !is_revision) continue;
      const auto listed = client_.each(
          {.verb = reconcile::Verb::list, .resource = resource, .query = is_revision ? "labelSelector=endstate.dev%2Fset-uid" : ""},
          [&](std::string_view item) -> Result<void> {
            take(*resource, parse_object(item));
            return {};
          });
      if (!listed) return fail(listed.error());
    }
    for (const auto& reference : with_package_secrets())
      if (const auto done = follow(reference); !done) return fail(done.error());
    auto values = get_json(client_, core_resource::secret, std::string(v1alpha1::system_namespace), values_secret);
    if (!values) return values;
    if (!values->is_null()) take(core_resource::secret, std::move(*values));
    const StateReference source{"ConfigMap", std::string(v1alpha1::system_namespace), std::string(catalog_config_map)};
    auto stored = get_json(client_, core_resource::config_map, source.name_space, source.name);
    if (!stored) return stored;
    if (!stored->is_null() && !named_.contains(source)) take(core_resource::config_map, std::move(*stored));
    auto meta = describe_meta();
    if (!meta) return meta;
    return Json{{"objects", count_}, {"missing", missing_}, {"meta", std::move(*meta)}};
  }

 private:
  // The items of Kubernetes' own lists have no kind.
  void take(const reconcile::Resource& resource, Json object) {
    object["apiVersion"] = reconcile::api_version(resource);
    object["kind"] = resource.kind;
    named_.merge(references_of(object));
    if (resource.kind == "Cluster") cluster_namespaces_.insert(dig_text(object, "metadata.namespace"));
    if (resource.kind == "AddonVersion") addon_secrets_.insert(dig_text(object, "spec.secretRef.name"));
    if (const auto server = annotation_in(object, v1alpha1::annotation::meta_server); resource.kind == "BackupTarget" && !server.empty())
      servers_.insert(server);
    out_ << object.dump() << "\n";
    ++count_;
  }
  std::set<StateReference> with_package_secrets() const {
    std::set<StateReference> out;
    for (const auto& name_space : cluster_namespaces_)
      for (const auto& name : name_space == v1alpha1::system_namespace ? std::vector<std::string>() : pull_secrets_)
        out.insert({"Secret", name_space, name});
    for (const auto& one : named_) {
      if (one.kind != "Secret" || !one.name_space.empty())
        out.insert(one);
      else
        for (const auto& name_space : cluster_namespaces_) out.insert({one.kind, name_space, one.name});
      if (one.kind == "Secret" && addon_secrets_.contains(one.name))
        out.insert({one.kind, std::string(v1alpha1::system_namespace), one.name});
    }
    return out;
  }
  Result<void> follow(const StateReference& reference) {
    const auto& resource = *state_resource(reference.kind);
    auto object = get_json(client_, resource, reference.name_space, reference.name);
    if (!object) return fail(object.error());
    const bool is_named = named_.contains(reference);
    if (object->is_null() && is_named) missing_.push_back(reference.str());
    if (!object->is_null() &&
        (is_named || addon_secrets_.contains(reference.name) || std::ranges::count(pull_secrets_, reference.name) > 0 ||
         dig(*object, "metadata.labels").contains(v1alpha1::secret_files::label)))
      take(resource, std::move(*object));
    return {};
  }
  // So that a restore can find out whether this cluster still answers.
  Result<Json> describe_meta() {
    const auto uid = meta_uid(client_);
    if (!uid) return fail(uid.error());
    const auto ca = get_json(client_, core_resource::config_map, std::string(v1alpha1::system_namespace), "kube-root-ca.crt");
    const auto slice = get_json(client_, endpoint_slice_resource, "default", "kubernetes");
    if (!ca || !slice) return fail((ca ? slice : ca).error());
    for (const auto& port : dig_items(*slice, "ports"))
      for (const auto& endpoint : dig_items(*slice, "endpoints"))
        for (const auto& address : dig_items(endpoint, "addresses"))
          servers_.insert(https_url(address.get<std::string>(), port.value("port", 443)));
    return Json{{"uid", *uid}, {"ca", reconcile::text_at(dig(*ca, "data"), "ca.crt")}, {"servers", servers_}};
  }

  Client& client_;
  const std::vector<std::string>& pull_secrets_;  // the Jobs of a restore look for them beside each Cluster
  std::ostream& out_;
  std::set<StateReference> named_;
  std::set<std::string> addon_secrets_, cluster_namespaces_, servers_;
  std::vector<std::string> missing_;
  std::int64_t count_ = 0;
};

}  // namespace

Result<Json> existing_object(Client& client, const StateReference& which) {
  auto object = get_json(client, *state_resource(which.kind), which.name_space, which.name);
  if (object && object->is_null()) return fail(Code::invalid, "there is no " + which.str());
  return object;
}

Result<Json> member_keys_secret(Client& client, const Json& cluster) {
  const auto name_space = dig_text(cluster, "metadata.namespace"), name = dig_text(cluster, "spec.controlPlane.machineSetRef.name");
  auto set = existing_object(client, {"MachineSet", name_space, name});
  if (!set) return set;
  for (const auto& slot : dig_items(*set, "spec.template.spec.packages")) {
    if (dig_text(slot, "name") != std::string(v1alpha1::kubeadm::package) + "-settings") continue;
    auto package = existing_object(client, {"MachinePackageVersion", "", dig_text(slot, "versionRef.name")});
    if (!package) return package;
    for (const auto& file : dig_items(*package, "spec.files"))
      if (dig_text(file, "secretRef.key") == "keys")
        return existing_object(client, {"Secret", name_space, dig_text(file, "secretRef.name")});
  }
  return fail(Code::invalid, "MachineSet " + name + " has no package kubeadm-settings with the control plane's keys");
}

Result<std::string> meta_uid(Client& client) {
  const auto system = existing_object(client, {"Namespace", "", "kube-system"});
  if (!system) return fail(system.error());
  return dig_text(*system, "metadata.uid");
}

Result<Ref<v1alpha1::BackupTarget>> named_target(Client& client, const std::string& name) {
  if (!name.empty()) return client.get<v1alpha1::BackupTarget>("", name);
  const auto all = client.list<v1alpha1::BackupTarget>("");
  if (!all) return fail(all.error());
  if (all->size() == 1) return all->front();
  return fail(Code::invalid, all->empty() ? "there is no BackupTarget: `kubectl endstate backup setup` makes one"
                                          : "there are several BackupTargets: name one with --target");
}

Result<std::string> read_secret_key(Client& client, const std::string& name_space, const std::string& name, const std::string& key) {
  const StateReference which{"Secret", name_space, name};
  const auto secret = existing_object(client, which);
  if (!secret) return fail(secret.error());
  auto value = secret_value(*secret, key);
  if (value.empty()) return fail(Code::invalid, "the " + which.str() + " has no key `" + key + "`");
  return value;
}

Result<BucketAccess> access_of(Client& client, const v1alpha1::BackupTarget& target) {
  const std::string system(v1alpha1::system_namespace);
  BucketAccess out{.place = target.spec.s3};
  for (auto [key, value] : {std::pair(access_key_name, &out.access_key), {secret_key_name, &out.secret_key}}) {
    const auto read = read_secret_key(client, system, out.place.secret_ref.value_or(v1alpha1::NameRef{}).name.str(), key);
    if (!read) return fail(read.error());
    *value = read->substr(0, read->find_last_not_of(" \r\n") + 1);
  }
  if (!out.place.ca_ref) return out;
  const StateReference which{"ConfigMap", system, out.place.ca_ref->name.str()};
  const auto cas = existing_object(client, which);
  if (!cas) return fail(cas.error());
  out.ca = reconcile::text_at(dig(*cas, "data"), "ca.crt");
  if (out.ca.empty()) return fail(Code::invalid, "the " + which.str() + " has no key `ca.crt`");
  return out;
}

Result<void> check_folder_is_free(Client& client, const v1alpha1::BackupTarget& target) {
  const auto all = client.list<v1alpha1::BackupTarget>("");
  if (!all) return fail(all.error());
  const auto rank = [](const v1alpha1::BackupTarget& t) {
    return std::pair(t.metadata.creation_timestamp.value_or(reconcile::WallTime::max()), t.metadata.name);
  };
  const auto folder = [](const v1alpha1::S3Bucket& s3) { return std::tie(s3.endpoint, s3.bucket, s3.prefix); };
  for (const auto& other : *all)
    if (other->metadata.name != target.metadata.name && folder(other->spec.s3) == folder(target.spec.s3) && rank(*other) < rank(target))
      return fail(Code::conflict, "BackupTarget " + other->metadata.name.str() + " writes to the same folder: choose another prefix");
  return {};
}

Result<OpenedTarget> open_target(Client& client, const std::string& name) {
  auto target = named_target(client, name);
  auto access = target ? access_of(client, **target) : fail(target.error());
  const auto key = access
                       ? read_secret_key(client, std::string(v1alpha1::system_namespace), (*target)->spec.drill_key_ref.name.str(), "key")
                       : fail(access.error());
  if (!key) return fail(key.error());
  return OpenedTarget{std::move(*target), BackupBucket(std::move(*access)), OpenFile::in_memory(*key)};
}

Result<Json> export_state(Client& client, const std::vector<std::string>& pull_secrets, std::ostream& out) {
  return StateExport(client, pull_secrets, out).run();
}

Result<Json> export_keys(Client& client, const Json& cluster, std::ostream& out) {
  out << cluster.dump() << "\n";
  const auto keys = key_secrets(cluster);
  for (const auto& key : keys) {
    auto secret = existing_object(client, key);
    if (!secret) return secret;
    out << secret->dump() << "\n";
  }
  if (!is_on_machines(cluster)) return Json{{"objects", keys.size() + 1}};
  auto secret = member_keys_secret(client, cluster);
  if (!secret) return secret;
  out << secret->dump() << "\n";
  return Json{{"objects", keys.size() + 2}};
}

}  // namespace endstate::kubectl
