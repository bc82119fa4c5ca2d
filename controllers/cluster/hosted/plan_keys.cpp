#include "controllers/cluster/hosted/plan_keys.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/addons.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/addons/plan.hpp"
#include "controllers/cluster/hosted/children/secret_requests.hpp"
#include "controllers/cluster/hosted/former.hpp"
#include "controllers/cluster/hosted/former_endpoint.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;
namespace reason = api::reason;
using namespace std::chrono_literals;

class KeysPlanner {
 public:
  KeysPlanner(const HostedInput& in, const Site& site, bool settled) : in_(in), site_(site) {
    rotation_.cas = in.facts.cas;
    rotation_.signing_keys = in.facts.signing_keys;
    rotation_.leaves = in.facts.leaves;
    rotation_.recorded = recorded_keys(in.cluster.status.control_plane);
    rotation_.rotations = in.cluster.status.control_plane.rotations;
    rotation_.asked = in.cluster.metadata.annotations.get(api::annotation::rotate_ca);
    rotation_.confirmed = in.cluster.metadata.annotations.get(api::annotation::confirm_ca);
    rotation_.settled = settled;
    rotation_.now = in.now;
    if (site.has_addresses()) rotation_.wanted = wanted_leaves(site, reconcile::hash_of(bundle_fingerprints(cluster_ca())));
    keep_names(rotation_.wanted, rotation_.leaves, in.now);
    keep_masters(rotation_.wanted, rotation_.leaves);
    auto& audience = rotation_.audience;
    audience.seen = in.facts.users.has_value();
    if (in.facts.users) audience.hosts = progress_of(*in.facts.users, cluster_ca(), in.cluster, in.connection, in.now);
    audience.tokens = in.facts.tokens;
    audience.trust = api::trust(in.cluster.spec.control_plane);
    const auto version = in.facts.packages.find(addons::package_of(in.cluster).view());
    audience.restarts_addons = version != in.facts.packages.end() && addons::has_templates(*version->second);
    if (const auto* c = reconcile::find_condition(in.cluster.status.conditions, api::condition::addons_restarted)) audience.addons = *c;
  }

  KeysPlan run() {
    plan_ = plan_rotation(rotation_);
    for (const auto& step : plan_.steps) make(step);
    remove_annotations();
    describe();
    if (plan_.ask_tokens) out_.queries.push_back(ask_for_tokens(in_.cluster));
    // No watch event reports that a renewal is due.
    if (plan_.next)
      out_.again = std::clamp<std::chrono::milliseconds>(std::chrono::ceil<std::chrono::milliseconds>(*plan_.next - in_.now), 1s, 1h);
    out_.done = site_.has_addresses() && !plan_.problem && plan_.steps.empty() && is_recorded();
    out_.problem = std::move(plan_.problem);
    out_.rotations = std::move(plan_.rotations);
    return std::move(out_);
  }

 private:
  const CaState& cluster_ca() const { return in_.facts.cas[static_cast<std::size_t>(CaName::cluster)]; }
  bool is_recorded() const {
    const auto& all = rotation_.recorded;
    return !all.signing_keys.empty() && std::none_of(all.cas.begin(), all.cas.end(), [](const auto& one) { return one.empty(); });
  }
  void event(bool warning, const std::string& note) {
    out_.events.push_back({.warning = warning, .reason = reason::certificates_rotating, .action = "Rotate", .note = note, .regarding = {}});
  }

  void make(const RotationStep& step) {
    const auto rsa = in_.cluster.spec.control_plane.key_algorithm == api::KeyAlgorithm::rsa;
    const auto name = secret_of(step);
    const auto secret = in_.facts.secrets.find(name);
    const bool exists = step.exists && secret != in_.facts.secrets.end();
    out_.actions.push_back(
        key_action(site_, step, rotation_.wanted, rsa ? KeyType::rsa : KeyType::ecdsa, exists ? secret->second.get() : nullptr));
    if (step.step != KeyStep::trust && step.step != KeyStep::switch_ && step.step != KeyStep::retire) return;
    event(false, site_.child(name) + ": " + step.why);
    if (step.step == KeyStep::switch_) report_ignored_hosts(name);
  }
  // Hosts that are silent or out of service for a day are ignored.
  void report_ignored_hosts(std::string_view name) {
    for (const auto& r : plan_.rotations) {
      if (r.name != name || r.silent_hosts.empty()) continue;
      std::string who;
      for (const auto& host : r.silent_hosts) who += (who.empty() ? "" : ", ") + host;
      event(true, site_.child(name) +
                      " doesn't sign any more. For a day these hosts were silent, out of service, or didn't report that they have the next "
                      "CA. Those that can't reach the cluster now must enrol again: " +
                      who);
    }
  }

  // Removes a user's request or confirmation once it was accepted or refused: it is valid only once.
  void remove_annotations() {
    reconcile::MergePatch changes;
    const auto take_off = [&](std::string_view annotation) { changes.remove({"metadata", "annotations", std::string(annotation)}); };
    const bool begun = std::any_of(plan_.steps.begin(), plan_.steps.end(),
                                   [&](const auto& s) { return s.step == KeyStep::trust && secret_of(s) == rotation_.asked; });
    // If that write is lost, the request must not start a second rotation after this one.
    const bool has_new_key = std::any_of(plan_.rotations.begin(), plan_.rotations.end(), [&](const api::KeyRotation& r) {
      return r.name == rotation_.asked && r.stage == api::RotationStage::trust;
    });
    if (begun || has_new_key) take_off(api::annotation::rotate_ca);
    if (has_new_key && !begun) out_.events.push_back(repeated_request(rotation_.asked));
    if (plan_.confirmation != Confirmation::none && plan_.confirmation != Confirmation::pending) take_off(api::annotation::confirm_ca);
    if (plan_.confirmation == Confirmation::early)
      event(true, std::string(api::annotation::confirm_ca) + "=" + rotation_.confirmed +
                      " is removed, because it came too early: programs that were started until now may have only the old keys. Restart "
                      "them when CertificatesReady has the reason WaitingForClients, then set the annotation again");
    if (plan_.confirmation == Confirmation::useless)
      event(true, std::string(api::annotation::confirm_ca) + "=" + rotation_.confirmed + " is removed, because nothing waits for it");
    if (changes.empty()) return;
    out_.actions.push_back(reconcile::write::patch(reconcile::kind_of<api::Cluster>, in_.cluster.metadata, std::move(changes),
                                                   "its annotation was handled and is valid only once"));
    out_.actions.back().stage = 1;
  }

  // Sets the condition CertificatesReady.
  void describe() {
    if (plan_.problem) {
      out_.line = {api::ConditionStatus::false_, plan_.problem->reason, plan_.problem->message};
      return;
    }
    if (!site_.has_addresses() || rotation_.leaves.size() < rotation_.wanted.size() || !is_recorded()) return;
    std::string text;
    const auto add = [&](const std::string& one) { text += (text.empty() ? "" : "; ") + one; };
    const auto& lacking = in_.facts.backups.lacking;
    const auto awaited = lacking.empty() ? "the control plane is being updated" : "it waits for a backup to BackupTarget " + lacking;
    for (const auto& hold : plan_.holds) add(hold.message);
    if (text.empty())
      for (const auto& r : plan_.rotations)
        add(r.name.str() + " is being replaced (" + std::string(reconcile::name_of(r.stage)) + "): " + awaited);
    if (text.empty() && plan_.next) text = "the next renewal is due " + reconcile::format_rfc3339(*plan_.next);
    const bool quiet = plan_.holds.empty() && plan_.rotations.empty();
    const auto why = !plan_.holds.empty() ? plan_.holds.front().reason : quiet ? reason::ready : reason::certificates_rotating;
    out_.line = {api::ConditionStatus::true_, why, std::move(text)};
  }

  const HostedInput& in_;
  const Site& site_;
  RotationInput rotation_;
  RotationPlan plan_;
  KeysPlan out_;
};

}  // namespace

reconcile::EventNote repeated_request(std::string_view key) {
  return {.warning = false,
          .reason = reason::certificates_rotating,
          .action = "RemoveRequest",
          .note = std::string(api::annotation::rotate_ca) + "=" + std::string(key) +
                  " is removed, because a new key is being introduced already. For another rotation, set it after the stage Trust",
          .regarding = {}};
}

KeysPlan plan_keys(const HostedInput& input, const Site& site, bool settled) { return KeysPlanner(input, site, settled).run(); }

}  // namespace endstate::cluster
