#include "controllers/pki/encryption.hpp"

#include <algorithm>

#include "reconcile/json/encode.hpp"

namespace endstate::cluster {
namespace {

using v1alpha1::EncryptionStage;

bool names_resource(const std::vector<reconcile::Text>& list, std::string_view resource) {
  return std::ranges::any_of(list, [&](const reconcile::Text& one) { return one.view() == resource; });
}

EncryptionStep entering(const EncryptionInput& in, EncryptionStage stage, std::string why) {
  EncryptionStep step{.next = in.state.value_or(EncryptionState{}), .why = std::move(why)};
  step.next.stage = stage;
  step.next.since = in.now;
  return step;
}

EncryptionStep trusting_new_key(const EncryptionInput& in, std::string why) {
  auto step = entering(in, EncryptionStage::trust, std::move(why));
  auto& keys = step.next.keys;
  const auto second = std::chrono::floor<std::chrono::seconds>(in.now).time_since_epoch().count();
  const auto name = "key-" + reconcile::hash_of(std::to_string(second) + (keys.empty() ? "" : keys.front().name.str()));
  keys.insert(keys.begin(), EncryptionKey{.name = reconcile::Text(name), .made = in.now});
  step.new_key = true;
  return step;
}

EncryptionStep encrypting_from_the_start(const EncryptionInput& in) {
  auto step = trusting_new_key(in, "the cluster has no key");
  step.next.stage = EncryptionStage::none;
  step.next.writer = step.next.keys.front().name;
  step.next.resources = in.wanted;
  return step;
}

EncryptionStep switching(const EncryptionInput& in, const EncryptionState& before) {
  auto step = entering(in, EncryptionStage::switch_, in.wanted.empty() ? "nothing is encrypted any more" : "the newest key encrypts");
  auto& next = step.next;
  next.stale.clear();
  for (const auto resource : v1alpha1::encryptable_resources) {
    const bool was = names_resource(before.resources, resource), is = names_resource(in.wanted, resource);
    if (was || is || names_resource(before.stale, resource)) next.stale.emplace_back(resource);
    next.had_plain_text = next.had_plain_text || (is && !was);
  }
  next.had_plain_text = next.had_plain_text && !in.wanted.empty();
  next.writer = in.wanted.empty() ? reconcile::Text() : next.keys.front().name;
  next.resources = in.wanted;
  return step;
}

EncryptionStep retiring(const EncryptionInput& in) {
  auto step = entering(in, EncryptionStage::retire, "no object has an older key");
  auto& keys = step.next.keys;
  for (auto key = keys.begin() + 1; key != keys.end(); ++key)
    if (key->replaced == reconcile::WallTime{}) key->replaced = in.now;
  const auto is_unused = [&](const EncryptionKey& key) {
    if (in.oldest_backup && *in.oldest_backup <= key.replaced) return false;
    return std::ranges::none_of(in.snapshots, [&](reconcile::WallTime taken) { return taken >= key.made && taken <= key.replaced; });
  };
  if (keys.size() > 2) keys.erase(std::remove_if(keys.begin() + 2, keys.end(), is_unused), keys.end());
  step.next.stale.clear();
  step.next.had_plain_text = false;
  return step;
}

}  // namespace

std::string config_file(const EncryptionState& state) {
  std::string text = state.writer.str();
  for (const auto& key : state.keys) text.append(" ").append(key.name.view());
  for (const auto& resource : state.resources) text.append(" ").append(resource.view());
  return "encryption-" + reconcile::hash_of(text) + ".json";
}

std::optional<EncryptionStep> next_encryption(const EncryptionInput& in) {
  if (!in.state && in.wanted.empty()) return std::nullopt;
  if (!in.state) return in.has_data ? trusting_new_key(in, "the cluster has no key") : encrypting_from_the_start(in);
  if (!in.settled) return std::nullopt;
  const auto& state = *in.state;
  if (state.stage == EncryptionStage::trust || state.resources != in.wanted) return switching(in, state);
  switch (state.stage) {
    case EncryptionStage::none:
      if (in.asked && !in.wanted.empty()) return trusting_new_key(in, "a user requested a new key");
      break;
    case EncryptionStage::trust: break;
    case EncryptionStage::switch_: return entering(in, EncryptionStage::rewrite, "all objects are written again");
    case EncryptionStage::rewrite:
      if (!in.rewritten) break;
      return state.had_plain_text ? entering(in, EncryptionStage::compact, "etcd drops the plain text") : retiring(in);
    case EncryptionStage::compact:
      if (in.compacted) return retiring(in);
      break;
    case EncryptionStage::retire: return entering(in, EncryptionStage::none, "the change is complete");
  }
  return std::nullopt;
}

}  // namespace endstate::cluster
