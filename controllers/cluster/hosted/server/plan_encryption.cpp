#include "controllers/cluster/hosted/server/plan_encryption.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/api_server.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/etcd/space.hpp"
#include "controllers/cluster/hosted/children/secret_requests.hpp"
#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/cluster/hosted/plan_keys.hpp"
#include "controllers/cluster/hosted/server/rewrite.hpp"
#include "controllers/pki/file_requests.hpp"

namespace endstate::cluster {
namespace {

// A field that is left out, as by a tool that applies an older file, changes nothing in a cluster that has data.
std::vector<reconcile::Text> resources_to_encrypt(const HostedInput& in) {
  if (const auto& spec = in.cluster.spec.control_plane.encryption) return v1alpha1::encrypted_resources(*spec);
  if (in.facts.encryption) return in.facts.encryption->resources;
  return is_new(in) ? v1alpha1::encrypted_resources({}) : std::vector<reconcile::Text>();
}

// A Deployment doesn't count a pod that is shutting down, but that still reads and writes with its own keys. One on a lost node stays
// for ever, so it counts only until a minute after its kubelet had to kill it.
bool has_leaving_server(const HostedInput& in) {
  return std::ranges::any_of(in.facts.pods, [&](const auto& pod) {
    const auto& end = pod->metadata.deletion_timestamp;
    return pod->metadata.labels.get(v1alpha1::label::component) == suffix(ControlPlanePart::api_server) && end &&
           in.now < *end + std::chrono::minutes(1);
  });
}

class EncryptionPlanner {
 public:
  explicit EncryptionPlanner(HostedPass& pass)
      : pass_(pass), in_(pass.in), state_(pass.in.facts.encryption), stored_(pass.in.cluster.status.control_plane.encryption) {
    if (const auto found = in_.facts.secrets.find(encryption_suffix); found != in_.facts.secrets.end()) secret_ = found->second.get();
  }

  bool run(bool settled) {
    if (!is_usable()) return false;
    const auto& notes = in_.cluster.metadata.annotations;
    const bool is_recorded = state_ && stored_ && stored_->key == state_->keys.front().name;
    EncryptionInput input{.state = state_,
                          .wanted = resources_to_encrypt(in_),
                          .asked = notes.get(v1alpha1::annotation::rotate_ca) == encryption_suffix,
                          .has_data = !is_new(in_),
                          .settled = settled && is_recorded && !has_leaving_server(in_),
                          .now = in_.now,
                          .oldest_backup = in_.facts.backups.oldest};
    if (state_) follow(*state_, input);
    const auto step = next_encryption(input);
    if (step) take(*step);
    if (input.asked && input.wanted.empty())
      pass_.event(true, v1alpha1::reason::certificates_rotating, "Rotate", "there is no key to replace: nothing is encrypted");
    // Also in the passes after the step, because a request whose removal was lost would replace the key twice.
    const bool begins = step && step->new_key, has_new_key = state_ && state_->stage == v1alpha1::EncryptionStage::trust;
    if (input.asked && (input.wanted.empty() || begins || has_new_key)) remove_request();
    if (input.asked && has_new_key && !begins && !input.wanted.empty()) pass_.out.events.push_back(repeated_request(encryption_suffix));
    return !step && (!state_ || is_recorded);
  }

 private:
  bool refuse(std::string_view why, const std::string& message) {
    const auto name = pass_.site.child(encryption_suffix);
    pass_.problem(why, "Secret", pass_.site.name_space + "/" + name, "the Secret " + name + " " + message);
    return false;
  }
  bool is_usable() {
    namespace why = v1alpha1::reason;
    if (!secret_ && (stored_ || !pass_.site.encryption_file.empty()))
      return refuse(why::key_lost, "is gone. No new key is made: it couldn't decrypt the cluster's objects. Put it back from a backup");
    if (secret_ && !state_)
      return refuse(why::key_not_usable, "has no readable annotation " + std::string(encryption_note) + ": put it back from a backup");
    if (state_ && stored_ && std::ranges::none_of(state_->keys, [&](const EncryptionKey& key) { return key.name == stored_->key; }))
      return refuse(why::key_replaced, "lacks the key " + stored_->key.str() + ", which objects may have: put a newer one back");
    return true;
  }

  // Does the work of the stage, and finds out whether it is done.
  void follow(const EncryptionState& state, EncryptionInput& input) {
    using v1alpha1::EncryptionStage;
    v1alpha1::EncryptionStatus status{
        .key = state.keys.front().name, .resources = state.resources, .stage = state.stage, .start_time = state.since};
    if (stored_ && stored_->stage == state.stage && stored_->start_time == state.since) status.rewritten = stored_->rewritten;
    input.rewritten = status.rewritten == all_rewritten;
    if (state.stage == EncryptionStage::rewrite && !input.rewritten && in_.connection.reachable == reconcile::ConditionStatus::true_)
      status.rewritten = rewrite(state, status.rewritten.view());
    input.compacted = state.stage == EncryptionStage::compact && is_wiped(pass_.site, in_.facts, state.since);
    if (const auto& etcd = pass_.out.status.etcd)
      for (const auto& snapshot : etcd->snapshots) input.snapshots.push_back(snapshot.time);
    pass_.out.status.encryption = std::move(status);
    if (state.stage == EncryptionStage::none && state.resources == input.wanted) return;
    pass_.out.differs = true;
    pass_.look_again_after(std::chrono::ceil<std::chrono::seconds>(hosted_poll));
  }
  std::string rewrite(const EncryptionState& state, std::string_view progress) {
    auto plan = plan_rewrite(in_, state, progress);
    for (auto& query : plan.queries) pass_.out.queries.push_back(std::move(query));
    for (auto& action : plan.actions) {
      action.stage = last_stage;
      pass_.out.actions.push_back(std::move(action));
    }
    if (!plan.failure.empty())
      pass_.problem(v1alpha1::reason::rewrite_failed, "Cluster", pass_.site.name,
                    "an object can't be stored with the present key, so the older ones stay: " + plan.failure, false);
    pass_.look_again_after(std::chrono::seconds(1));
    return std::move(plan.progress);
  }

  // The Secret has no owner, like those of the CAs.
  void take(const EncryptionStep& step) {
    const auto& site = pass_.site;
    EncryptionRequest request{.state = step.next, .new_key = step.new_key};
    std::vector<reconcile::Key> secrets;
    if (state_) {
      request.former_file = config_file(*state_);
      secrets.push_back({site.name_space, site.child(encryption_suffix)});
      pass_.event(false, v1alpha1::reason::certificates_rotating, "Rotate", site.child(encryption_suffix) + ": " + step.why);
    } else {
      request.metadata = secret_metadata(site, encryption_suffix, false);
    }
    pass_.out.actions.push_back(
        secret_action(site, encryption_suffix, secret_, {.what = std::move(request), .secrets = std::move(secrets)}, step.why));
  }
  void remove_request() {
    pass_.out.actions.push_back(reconcile::write::annotate(reconcile::kind_of<v1alpha1::Cluster>, in_.cluster.metadata,
                                                           v1alpha1::annotation::rotate_ca, {}, "it is valid only once"));
    pass_.out.actions.back().stage = 1;
  }

  HostedPass& pass_;
  const HostedInput& in_;
  const std::optional<EncryptionState>& state_;
  const std::optional<v1alpha1::EncryptionStatus>& stored_;
  const reconcile::Secret* secret_ = nullptr;
};

}  // namespace

bool plan_encryption(HostedPass& pass, bool settled) { return EncryptionPlanner(pass).run(settled); }

std::optional<HostedLine> encryption_line(const HostedInput& in) {
  const auto wanted = resources_to_encrypt(in);
  const auto state = in.facts.encryption.value_or(EncryptionState{});
  const bool rests = state.stage == v1alpha1::EncryptionStage::none;
  if (wanted.empty() && state.resources.empty() && rests) return std::nullopt;
  auto doing = rests ? std::string("a change waits") : "stage " + std::string(reconcile::name_of(state.stage));
  if (!in.facts.backups.lacking.empty()) doing += "; the next stage needs a backup to BackupTarget " + in.facts.backups.lacking;
  if (wanted.empty() || wanted != state.resources || state.had_plain_text) return is_false(v1alpha1::reason::progressing, doing);
  return rests ? is_true(v1alpha1::reason::ready) : is_true(v1alpha1::reason::progressing, doing);
}

bool is_only_new_key(const std::optional<EncryptionState>& state) {
  if (!state || state->resources.empty() || state->had_plain_text) return false;
  return state->stale.empty() || state->stale == state->resources;
}

WallTime compacts_since(const std::optional<EncryptionState>& state) {
  return state && state->stage == v1alpha1::EncryptionStage::compact ? state->since : WallTime{};
}

}  // namespace endstate::cluster
