#include "controllers/cluster/hosted/server/encryption_steps.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/api_server.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/secret_files.hpp"
#include "controllers/cluster/hosted/children/secret_requests.hpp"
#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/cluster/hosted/plan_keys.hpp"
#include "controllers/cluster/hosted/server/rewrite.hpp"
#include "controllers/pki/file_requests.hpp"

namespace endstate::cluster {
namespace {

bool is_of_hosted(const HostedInput& in) { return in.cluster.spec.control_plane.type == v1alpha1::ControlPlaneType::hosted; }
bool has_no_data(const HostedInput& in) { return is_of_hosted(in) && is_new(in); }

class EncryptionPlanner {
 public:
  EncryptionPlanner(const HostedInput& in, const EncryptingServers& servers, EncryptionPlan& out)
      : in_(in), servers_(servers), out_(out), state_(in.facts.encryption), stored_(in.cluster.status.control_plane.encryption) {
    if (const auto found = in_.facts.secrets.find(encryption_suffix); found != in_.facts.secrets.end()) secret_ = found->second.get();
  }

  bool run() {
    if (!is_usable()) return false;
    const auto& notes = in_.cluster.metadata.annotations;
    const bool is_recorded = state_ && stored_ && stored_->key == state_->keys.front().name;
    EncryptionInput input{.state = state_,
                          .wanted = resources_to_encrypt(in_),
                          .asked = notes.get(v1alpha1::annotation::rotate_ca) == encryption_suffix,
                          .has_data = !has_no_data(in_),
                          .settled = servers_.settled && is_recorded,
                          .snapshots = servers_.snapshots,
                          .now = in_.now,
                          .oldest_backup = in_.facts.backups.oldest};
    if (state_) follow(*state_, input);
    const auto step = next_encryption(input);
    if (step) take(*step);
    if (input.asked && input.wanted.empty()) event(true, "there is no key to replace: controlPlane.encryption doesn't encrypt anything");
    // Also in the passes after the step, because a request whose removal was lost would replace the key twice.
    const bool begins = step && step->new_key, has_new_key = state_ && state_->stage == v1alpha1::EncryptionStage::trust;
    if (input.asked && (input.wanted.empty() || begins || has_new_key)) remove_request();
    if (input.asked && has_new_key && !begins && !input.wanted.empty()) out_.plan.events.push_back(repeated_request(encryption_suffix));
    return !step && (!state_ || is_recorded);
  }

 private:
  void event(bool warning, const std::string& note) {
    out_.plan.events.push_back({.warning = warning, .reason = v1alpha1::reason::certificates_rotating, .action = "Rotate", .note = note});
  }
  bool refuse(std::string_view why, const std::string& message) {
    const auto name = site_.child(encryption_suffix);
    out_.problem = HostedProblem{why, "Secret", site_.name_space + "/" + name, "the Secret " + name + " " + message};
    return false;
  }
  bool is_usable() {
    namespace why = v1alpha1::reason;
    if (!secret_ && (stored_ || servers_.have_file))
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
    input.compacted = state.stage == EncryptionStage::compact && servers_.is_wiped;
    out_.status = std::move(status);
    out_.differs = state.stage != EncryptionStage::none || state.resources != input.wanted;
  }
  std::string rewrite(const EncryptionState& state, std::string_view progress) {
    auto plan = plan_rewrite(in_, state, progress);
    for (auto& query : plan.queries) out_.plan.queries.push_back(std::move(query));
    for (auto& action : plan.actions) {
      action.stage = last_stage;
      out_.plan.actions.push_back(std::move(action));
    }
    if (!plan.failure.empty())
      out_.problem = HostedProblem{v1alpha1::reason::rewrite_failed, "Cluster", site_.name,
                                   "an object can't be stored with the present key, so the older ones stay: " + plan.failure, false};
    reconcile::look_again(out_.plan.again, std::chrono::seconds(1));
    return std::move(plan.progress);
  }

  // The Secret has no owner, like those of the CAs.
  void take(const EncryptionStep& step) {
    EncryptionRequest request{.state = step.next, .new_key = step.new_key};
    std::vector<reconcile::Key> secrets;
    if (state_) {
      request.former_file = config_file(*state_);
      secrets.push_back({site_.name_space, site_.child(encryption_suffix)});
      event(false, site_.child(encryption_suffix) + ": " + step.why);
    } else {
      request.metadata = secret_metadata(site_, encryption_suffix, false);
      if (!is_of_hosted(in_)) request.metadata.labels.set(v1alpha1::secret_files::label, "true");
    }
    out_.plan.actions.push_back(
        secret_action(site_, encryption_suffix, secret_, {.what = std::move(request), .secrets = std::move(secrets)}, step.why));
    out_.plan.actions.back().mark = encryption_suffix;
  }
  void remove_request() {
    out_.plan.actions.push_back(reconcile::write::annotate(reconcile::kind_of<v1alpha1::Cluster>, in_.cluster.metadata,
                                                           v1alpha1::annotation::rotate_ca, {}, "it is valid only once"));
    out_.plan.actions.back().stage = 1;
  }

  const HostedInput& in_;
  const Site site_ = site_of(in_.cluster);
  const EncryptingServers& servers_;
  EncryptionPlan& out_;
  const std::optional<EncryptionState>& state_;
  const std::optional<v1alpha1::EncryptionStatus>& stored_;
  const reconcile::Secret* secret_ = nullptr;
};

}  // namespace

EncryptionPlan plan_encryption_steps(const HostedInput& input, const EncryptingServers& servers) {
  EncryptionPlan out;
  out.is_current = EncryptionPlanner(input, servers, out).run();
  return out;
}

// A field that is left out, as by a tool that applies an older file, changes nothing in a cluster that has data.
std::vector<reconcile::Text> resources_to_encrypt(const HostedInput& in) {
  if (const auto& spec = in.cluster.spec.control_plane.encryption) return v1alpha1::encrypted_resources(*spec);
  if (in.facts.encryption) return in.facts.encryption->resources;
  return has_no_data(in) ? v1alpha1::encrypted_resources({}) : std::vector<reconcile::Text>();
}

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

WallTime compacts_since(const std::optional<EncryptionState>& state) {
  return state && state->stage == v1alpha1::EncryptionStage::compact ? state->since : WallTime{};
}

}  // namespace endstate::cluster
