#include "src/kubectl/archive/saved_state.hpp"

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/installation.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/decode.hpp"
#include "src/kubectl/objects/installation.hpp"

namespace endstate::kubectl {
namespace {

void put_annotation(Json& object, std::string_view key, std::string_view value) {
  object["metadata"]["annotations"][std::string(key)] = value;
}
void hold(Json& object, std::string_view until) {
  if (!dig(object, "metadata.annotations").contains(v1alpha1::annotation::paused))
    put_annotation(object, v1alpha1::annotation::paused, until);
}

std::string cluster_of_object(const Json& object) {
  const auto kind = dig_text(object, "kind");
  auto name = kind == "Cluster" ? dig_text(object, "metadata.name") : dig_text(object, "spec.clusterName");
  if (kind == "Host" && !dig(object, "spec.consumerRef").is_null())
    name = reconcile::text_at(dig(object, "metadata.labels"), v1alpha1::label::cluster_name);
  return dig_text(object, "metadata.namespace") + "/" + name;
}
// The operator makes these again for the members of a new meta cluster.
std::string cluster_of_written_secret(const Json& secret) {
  const auto& labels = dig(secret, "metadata.labels");
  const auto component = reconcile::text_at(labels, v1alpha1::label::component);
  if (component != "settings" && !dig_text(secret, "metadata.name").ends_with("-encryption")) return {};
  return dig_text(secret, "metadata.namespace") + "/" + reconcile::text_at(labels, v1alpha1::label::cluster_name);
}
// The ids of its orders follow from its uid, so they would be carried out again.
bool is_open_repair(const std::string& text) {
  reconcile::Pool pool;
  const auto repair = reconcile::decode<v1alpha1::Repair>(text, pool);
  return !repair || !is_final(repair->status.phase);
}

// An owner that isn't restored would have the garbage collector delete the object.
void rewrite_owners(Json& meta, const NewUids& uids) {
  auto owners = Json::array();
  for (auto owner : dig_items(meta, "ownerReferences"))
    if (const auto found = uids.find(dig_text(owner, "uid")); found != uids.end()) {
      owner["uid"] = found->second;
      owners.push_back(std::move(owner));
    }
  meta.erase("ownerReferences");
  if (!owners.empty()) meta["ownerReferences"] = std::move(owners);
  if (const auto set = uids.find(reconcile::text_at(dig(meta, "labels"), v1alpha1::label::set_uid)); set != uids.end())
    meta["labels"][std::string(v1alpha1::label::set_uid)] = set->second;
}

// The new object has the generation 1. What was observed at the last one stays current.
void rewrite_generations(Json& value, const Json& last) {
  if (!value.is_structured()) return;
  if (value.contains("observedGeneration")) value["observedGeneration"] = value["observedGeneration"] == last ? 1 : 0;
  for (auto& part : value) rewrite_generations(part, last);
}

// Its certificate is of the old meta cluster, and nothing can bring it another. A Machine must not claim it.
void unenrol_free_host(Json& host) {
  if (!dig(host, "spec.consumerRef").is_null() || dig_condition(host, v1alpha1::condition::enrolled).is_null()) return;
  if (dig_text(host, "status.phase") == "Ready") host["status"]["phase"] = "Registered";
  for (auto& c : host["status"]["conditions"])
    if (dig_text(c, "type") == v1alpha1::condition::enrolled)
      c.update({{"status", "False"},
                {"reason", v1alpha1::reason::enrolment_expired},
                {"message", "it enrolled in the meta cluster before this one: kubectl endstate enrol --all --ssh"}});
}

// The server may have been installed since, and may serve: it must not be wiped again.
void cancel_installation(Json& host) {
  if (dig_condition(host, v1alpha1::condition::installing).is_null()) return;
  std::erase_if(host["status"]["conditions"].get_ref<Json::array_t&>(),
                [](const Json& c) { return dig_text(c, "type") == v1alpha1::condition::installing; });
}

void adapt_to_new_meta(Json& object, const std::string& old_meta) {
  const auto kind = dig_text(object, "kind");
  if (kind == "Host") unenrol_free_host(object);
  if (kind == "Host") cancel_installation(object);
  if (kind == "Machine" && !dig(object, "status.operation").is_null()) hold(object, paused_for_person);
  if (kind == "MachineSet" || (kind == "Machine" && dig_items(object, "metadata.ownerReferences").empty())) hold(object, paused_for_hosts);
  if (kind == "ReleaseChannel" && dig_text(dig_condition(object, v1alpha1::condition::reconciling), "status") == "True")
    hold(object, paused_for_person);
  if (kind == "BackupTarget") put_annotation(object, v1alpha1::annotation::restored_from, old_meta);
  if (kind != "Cluster" || !dig(object, "status.controlPlane").is_object()) return;
  auto& plane = object["status"]["controlPlane"];
  const auto members = dig(plane, "etcd.replicas");
  plane.erase("etcd");  // its snapshots were on the old volumes
  if (!members.is_null()) plane["etcd"]["replicas"] = members;
  object["status"].erase("operations");
}

}  // namespace

bool is_of_bootstrap(const Json& object) {
  const auto own = reference_to(object);
  if (own.kind == "MachinePackageVersion" || own.kind == "AddonVersion") return own.name.starts_with(meta_package_prefix);
  if (own.name_space != v1alpha1::system_namespace) return false;
  if (own.kind == "Host") return dig(object, "metadata.labels").contains(v1alpha1::kubeadm::reserved);
  return (own.kind == "Cluster" ? own.name : dig_text(object, "spec.clusterName")) == meta_cluster_name;
}

SavedState::SavedState(OpenedArchive archive) : manifest_(std::move(archive.manifest)) {
  const bool is_of_state = manifest_.contains("meta");  // the backup of one cluster is for the same meta cluster
  std::set<std::string> own_clusters, gone;             // `gone`: uids
  std::map<std::string, std::string> clusters;          // of Machines, by their identities
  for (auto& text : archive.objects) {                  // Clusters come before what belongs to them
    const auto object = parse_head(text);
    const auto kind = dig_text(object, "kind");
    if (kind == "Cluster" && is_of_state && is_the_meta_cluster(object)) own_clusters.insert(cluster_of_object(object));
    if (kind == "Cluster" && is_of_bootstrap(object))
      for (const char* field : {"components", "authentication", "audit", "encryption"})
        if (const auto& value = dig(dig(object, "spec.controlPlane"), field); !value.is_null()) own_settings_[field] = value;
    if (kind == "Secret" && own_clusters.contains(cluster_of_written_secret(object))) continue;
    const bool is_spare = kind == "Host" && is_of_bootstrap(object) && dig(object, "spec.consumerRef").is_null();
    const bool is_own = is_spare || own_clusters.contains(cluster_of_object(object)) ||
                        gone.contains(dig_text(object, "spec.consumerRef.uid")) ||
                        gone.contains(reconcile::text_at(dig(object, "metadata.labels"), v1alpha1::label::set_uid));
    if (!is_own && !(kind == "Repair" && is_open_repair(text))) {
      if (kind == "Machine") clusters[*machines_.insert(identity_in(object)).first] = cluster_of_object(object);
      by_kind_[kind].push_back(
          {std::move(text), clusters[kind == "Machine" ? identity_in(object) : dig_text(object, "spec.consumerRef.uid")]});
      if (dig_text(object, "apiVersion").starts_with(v1alpha1::group) && !dig(object, "metadata.deletionTimestamp").is_null())
        deleted_.push_back(reference_to(object));
      continue;
    }
    gone.insert({dig_text(object, "metadata.uid"), identity_in(object)});
    if (kind == "Cluster" || !is_own) left_out_.push_back(reference_to(object).str());
  }
}

const std::vector<SavedState::Entry>& SavedState::entries(std::string_view kind) const {
  static const std::vector<Entry> none;
  const auto found = by_kind_.find(kind);
  return found == by_kind_.end() ? none : found->second;
}

std::vector<Json> SavedState::all(std::string_view kind) const {
  std::vector<Json> out;
  for (const auto& entry : entries(kind)) out.push_back(parse_object(entry.text));
  return out;
}

Json SavedState::restored(Json object, const NewUids& uids) const {
  const auto identity = identity_in(object);
  const Json generation = dig(object, "metadata.generation");
  auto& meta = object["metadata"];
  if (reference_to(object) == StateReference{"Secret", std::string(v1alpha1::system_namespace), values_secret})
    meta = {{"name", restored_values_secret}, {"namespace", v1alpha1::system_namespace}};
  for (const char* field : {"uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds"})
    meta.erase(field);
  rewrite_owners(meta, uids);
  if (!dig_text(object, "apiVersion").starts_with(v1alpha1::group)) {
    object.erase("status");
    return object;
  }
  put_annotation(object, v1alpha1::annotation::identity_uid, identity);
  put_annotation(object, restoring_note, "true");
  // They name who asked, and when.
  for (const auto key : {v1alpha1::annotation::break_glass, v1alpha1::enrolment::wanted}) meta["annotations"].erase(std::string(key));
  if (object.contains("status")) rewrite_generations(object["status"], generation);
  adapt_to_new_meta(object, dig_text(manifest_, "meta.uid"));
  return object;
}

std::string as_go_writes(const Json& object) {
  auto text = object.dump();
  constexpr std::array<std::pair<std::string_view, std::string_view>, 5> spellings{
      {{"<", "\\u003c"}, {">", "\\u003e"}, {"&", "\\u0026"}, {"\xE2\x80\xA8", "\\u2028"}, {"\xE2\x80\xA9", "\\u2029"}}};
  for (const auto& [ours, theirs] : spellings)
    for (auto at = text.find(ours); at != std::string::npos; at = text.find(ours, at)) text.replace(at, ours.size(), theirs);
  return text;
}

}  // namespace endstate::kubectl
