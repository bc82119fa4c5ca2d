#include "controllers/cluster/hosted/hosted_facts.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/hosted/children/covers.hpp"
#include "controllers/cluster/hosted/children/server_files.hpp"
#include "controllers/common/network.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::cluster {

namespace api = v1alpha1;
using nlohmann::json;

const ChildObject* find_child(const HostedFacts& facts, const reconcile::Kind& kind, std::string_view name) {
  for (const auto& c : facts.children)
    if (c.kind == &kind && c.metadata.name == name) return &c;
  return nullptr;
}

std::string service_address(const HostedFacts& facts, std::string_view service) {
  const auto* found = find_child(facts, reconcile::kind_of<reconcile::Service>, service);
  const auto spec = found ? json::parse(found->spec.raw.view(), nullptr, false) : json();
  if (!spec.is_object() || !spec.contains("clusterIP") || !spec["clusterIP"].is_string()) return {};
  return canonical_address(spec["clusterIP"].get<std::string>()).value_or("");
}

void fill_from(const HostedFacts& facts, Site& site) {
  site.several_signing_keys = !facts.signing_keys.trusted.empty();
  const auto made_with = [&](ControlPlanePart part, std::string_view flag) {  // true also if the workload doesn't exist yet
    const auto there = facts.workloads.find(site.child(suffix(part)));
    return there == facts.workloads.end() || flag_of(there->second, flag);
  };
  site.verify_kubelets = made_with(ControlPlanePart::api_server, "--kubelet-certificate-authority");
  if (site.signing_duration == usual_signing_duration() && !made_with(ControlPlanePart::controller_manager, "--cluster-signing-duration"))
    site.signing_duration.clear();
  const auto* servers = find_workload(facts, site, ControlPlanePart::api_server);
  auto mounted = servers ? mounted_files(site, servers->spec) : MountedFiles{};
  site.settings = std::move(mounted.settings);
  site.encryption_file = facts.encryption ? config_file(*facts.encryption) : std::move(mounted.encryption_file);
  site.service_address = service_address(facts, site.child("apiserver"));
  site.member_addresses.clear();
  for (std::int64_t i = 0; i < site.named_members(); ++i) site.member_addresses.push_back(service_address(facts, site.member(i)));
}

bool is_as_wanted(const reconcile::ObjectMeta& metadata, const reconcile::Json& spec, const ChildObject& wanted) {
  const auto& ours = wanted.metadata;
  if (!metadata.labels.contains(ours.labels) || !metadata.annotations.contains(ours.annotations)) return false;
  const auto *owner = metadata.controller(), *wanted_owner = ours.controller();
  if (wanted_owner && (!owner || owner->uid != wanted_owner->uid)) return false;
  return covers(spec.raw, wanted.spec.raw);
}

ChildObject to_write(ChildObject wanted, const reconcile::ObjectMeta* there) {
  auto& meta = wanted.metadata;
  if (wanted.kind == &reconcile::kind_of<reconcile::Deployment> || wanted.kind == &reconcile::kind_of<reconcile::StatefulSet>)
    meta.annotations.set(spec_hash, reconcile::hash_of(wanted.spec.raw));
  if (there) meta.uid = there->uid, meta.resource_version = there->resource_version;
  return wanted;
}

bool has_drifted(const reconcile::Workload& w, const ChildObject& wanted) {
  const auto asked = w.metadata.annotations.get(spec_hash);
  return asked.empty() || asked == reconcile::hash_of(wanted.spec.raw);  // empty: created by an earlier version of endstate
}

bool is_rolled_out(const reconcile::Workload& w, std::int64_t replicas, Readiness readiness) {
  const auto& s = w.status;
  if (!w.metadata.generation || s.observed_generation.value_or(-1) < *w.metadata.generation) return false;
  if (s.replicas != replicas || s.updated_replicas != replicas) return false;  // also if there are more: old pods still run
  return (readiness == Readiness::ready ? s.ready_replicas : s.available_replicas) >= replicas;
}

std::string failure_of(const reconcile::Workload& w) {
  if (!w.metadata.generation || w.status.observed_generation.value_or(-1) < *w.metadata.generation) return {};
  const auto* c = reconcile::find_condition(w.status.conditions, "Progressing");
  if (!c || c->status != reconcile::ConditionStatus::false_) return {};
  return c->message.empty() ? c->reason.str() : c->message.str();
}

std::optional<std::string> flag_of(const reconcile::Workload& w, std::string_view flag) {
  const auto spec = json::parse(w.spec.raw.view(), nullptr, false);
  const json::json_pointer at("/template/spec/containers/0/args");
  if (!spec.is_object() || !spec.contains(at) || !spec[at].is_array()) return std::nullopt;
  const auto begin = std::string(flag) + "=";
  for (const auto& a : spec[at])
    if (a.is_string() && a.get_ref<const std::string&>().starts_with(begin)) return a.get<std::string>().substr(begin.size());
  return std::nullopt;
}

std::string requested_storage(const reconcile::Json& claim_spec) {
  const auto spec = json::parse(claim_spec.raw.view(), nullptr, false);
  const json::json_pointer at("/resources/requests/storage");
  return spec.is_object() && spec.contains(at) && spec[at].is_string() ? spec[at].get<std::string>() : std::string();
}

bool keeps_volumes(const reconcile::Workload& w) {
  const auto spec = json::parse(w.spec.raw.view(), nullptr, false);
  const json::json_pointer at("/persistentVolumeClaimRetentionPolicy/whenDeleted");
  return !spec.is_object() || !spec.contains(at) || spec[at] != "Delete";
}

std::string pod_annotation(const reconcile::Json& workload_spec, std::string_view key) {
  const auto spec = json::parse(workload_spec.raw.view(), nullptr, false);
  const auto at = json::json_pointer("/template/metadata/annotations/" + reconcile::pointer(key));
  return spec.is_object() && spec.contains(at) && spec[at].is_string() ? spec[at].get<std::string>() : std::string();
}

std::string trust_of(const reconcile::Workload& w) { return pod_annotation(w.spec, api::annotation::trust); }

const reconcile::Workload* find_workload(const HostedFacts& facts, const Site& site, ControlPlanePart part) {
  const auto it = facts.workloads.find(site.child(suffix(part)));
  return it == facts.workloads.end() ? nullptr : &it->second;
}

std::string bundle_fingerprints(const CaState& ca) {
  std::string out;
  for (const auto& c : ca.trusted) out += c.fingerprint + " ";
  return out;
}

std::string wanted_trust(const HostedFacts& facts, ControlPlanePart part) {
  std::string text;
  for (const auto ca : all_cas) {
    if (part == ControlPlanePart::etcd && ca != CaName::etcd) continue;
    if ((part == ControlPlanePart::controller_manager || part == ControlPlanePart::scheduler) && ca != CaName::cluster) continue;
    const auto& state = facts.cas[static_cast<std::size_t>(ca)];
    text += std::string(secret_suffix(ca)) + ": " + bundle_fingerprints(state) + "signs " +
            (state.issuing ? state.issuing->fingerprint : "") + "\n";
  }
  // Only if the keys were replaced before, so that other clusters' pods aren't restarted.
  if (const auto& keys = facts.signing_keys;
      !keys.trusted.empty() && (part == ControlPlanePart::api_server || part == ControlPlanePart::controller_manager)) {
    text += "signing keys:";
    for (const auto& one : keys.trusted) text += " " + one;
    text += " signs " + keys.fingerprint + "\n";
  }
  if (facts.encryption && part == ControlPlanePart::api_server) text += config_file(*facts.encryption);
  return reconcile::hash_of(text);
}

RecordedKeys recorded_keys(const api::ControlPlaneStatus& status) {
  RecordedKeys out;
  const auto texts = [](const api::CertificateStatus& c) {
    std::vector<std::string> all;
    all.reserve(c.fingerprints.size());
    for (const auto& f : c.fingerprints) all.push_back(f.str());
    return all;
  };
  for (const auto& c : status.certificates) {
    if (c.name == service_account_suffix) out.signing_keys = texts(c);
    for (const auto ca : all_cas)
      if (c.name == secret_suffix(ca)) out.cas[static_cast<std::size_t>(ca)] = texts(c);
  }
  return out;
}

namespace {

bool is_listed(const std::vector<std::string>& list, const std::string& text) {
  return std::find(list.begin(), list.end(), text) != list.end();
}

class Recorder {
 public:
  explicit Recorder(const api::ControlPlaneStatus& before) : before_(before), recorded_(recorded_keys(before)) {}

  void ca(CaName name, const CaState& s) {
    const auto& known = recorded_.cas[static_cast<std::size_t>(name)];
    if (!s.issuing || (!known.empty() && !is_listed(known, s.issuing->fingerprint))) return keep(secret_suffix(name));
    api::CertificateStatus c{.name = secret_suffix(name), .not_after = s.issuing->not_after, .fingerprints = {s.issuing->fingerprint}};
    if (s.next) c.fingerprints.emplace_back(s.next->fingerprint);
    out_.push_back(std::move(c));
  }
  void signing_keys(const SigningKeysState& s) {
    const auto& known = recorded_.signing_keys;
    if (!s.exists || s.fingerprint.empty() || (!known.empty() && !is_listed(known, s.fingerprint))) return keep(service_account_suffix);
    api::CertificateStatus c{.name = service_account_suffix, .not_after = {}, .fingerprints = {s.fingerprint}};
    if (!s.next.empty()) c.fingerprints.emplace_back(s.next);
    out_.push_back(std::move(c));
  }
  void leaf(const std::string& name, const LeafState& s) {
    if (s.certificate) out_.push_back({.name = name, .not_after = s.certificate->not_after, .fingerprints = {}});
  }
  std::vector<api::CertificateStatus> done() {
    std::sort(out_.begin(), out_.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
    return std::move(out_);
  }

 private:
  void keep(std::string_view name) {
    for (const auto& c : before_.certificates)
      if (c.name == name) out_.push_back(c);
  }
  const api::ControlPlaneStatus& before_;
  RecordedKeys recorded_;
  std::vector<api::CertificateStatus> out_;
};

}  // namespace

std::vector<api::CertificateStatus> certificate_status(const Site& site, const HostedFacts& facts, const api::ControlPlaneStatus& before) {
  Recorder recorder(before);
  for (const auto ca : all_cas) recorder.ca(ca, facts.cas[static_cast<std::size_t>(ca)]);
  recorder.signing_keys(facts.signing_keys);
  for (const auto& wanted : wanted_leaves(site, {}))
    if (const auto leaf = facts.leaves.find(wanted.spec.name); leaf != facts.leaves.end()) recorder.leaf(leaf->first, leaf->second);
  return recorder.done();
}

}  // namespace endstate::cluster
