#include "src/kubectl/restore/target.hpp"

#include "apis/v1alpha1/reasons/backup.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/archive/access.hpp"
#include "src/kubectl/objects/calls.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

Json saved_in_system(const SavedState& state, const char* kind, const reconcile::Text& name) {
  for (auto& object : state.all(kind))
    if (reference_to(object) == StateReference{kind, std::string(v1alpha1::system_namespace), name.str()}) return std::move(object);
  return {};
}

bool is_same_folder(const v1alpha1::S3Bucket& a, const v1alpha1::S3Bucket& b) { return a.bucket == b.bucket && a.prefix == b.prefix; }

}  // namespace

// An index of format 4 doesn't name its target, but only that one's key opens the archive.
Result<SourceTarget> source_target(const SavedState& state, const BackupBucket& bucket, const BackupIndex& index) {
  const auto& all = state.entries("BackupTarget");
  for (const auto& entry : all) {
    reconcile::Pool pool;
    auto target = reconcile::decode<v1alpha1::BackupTarget>(entry.text, pool);
    if (!target) return fail(target.error());
    auto key = secret_value(saved_in_system(state, "Secret", target->spec.drill_key_ref.name), "key");
    if (!index.target.empty() ? target->metadata.name == index.target
                              : all.size() == 1 || open_archive(bucket, index, OpenFile::in_memory(key).path()).has_value())
      return SourceTarget{std::move(*target), std::move(key)};
  }
  return fail(Code::invalid, "the state " + index.name + " lacks the BackupTarget that has written it");
}

BucketAccess access_for_jobs(const SavedState& state, const SourceTarget& source, BucketAccess given) {
  const auto& was = source.saved.spec.s3;
  auto& place = given.place;
  if (!(place.endpoint == was.endpoint)) return given;
  if (place.region.empty() && place.bucket == was.bucket) place.region = was.region;
  if (place.options.empty() && place.bucket == was.bucket) place.options = was.options;
  if (place.proxy.empty()) place.proxy = was.proxy;
  if (given.ca.empty() && was.ca_ref)
    given.ca = reconcile::text_at(dig(saved_in_system(state, "ConfigMap", was.ca_ref->name), "data"), "ca.crt");
  if (given.session_token.empty()) return given;
  const auto secret = saved_in_system(state, "Secret", was.secret_ref.value_or(v1alpha1::NameRef{}).name);
  given.access_key = secret_value(secret, access_key_name);
  given.secret_key = secret_value(secret, secret_key_name);
  return given;
}

Result<void> check_lasting(const SourceTarget& source, const BucketAccess& given) {
  const auto& was = source.saved.spec.s3;
  if (given.session_token.empty() || (given.place.endpoint == was.endpoint && is_same_folder(given.place, was))) return {};
  return fail(Code::invalid, "credentials with AWS_SESSION_TOKEN expire, and the state has none for this bucket: give lasting ones");
}

Result<void> point_target(const Session& s, const SavedState& state, const SourceTarget& source, const BucketAccess& given,
                          const std::string& server) {
  const auto name = source.saved.metadata.name.str();
  const auto access = access_for_jobs(state, source, given);
  auto place = access.place;
  auto objects = access_objects_of(name, access, place);
  // A Secret of the user's own stays in use if it has these credentials.
  const auto& was = source.saved.spec.s3;
  if (dig(saved_in_system(state, "Secret", was.secret_ref.value_or(v1alpha1::NameRef{}).name), "data") == objects.front()["data"]) {
    place.secret_ref = was.secret_ref;
    objects.front()["metadata"]["name"] = was.secret_ref->name.str();
  }
  objects.push_back(drill_key_secret(source.saved.spec.drill_key_ref.name.str(), source.drill_key));
  for (const auto& object : objects)
    if (auto applied = apply_json(s.client, object); !applied) return applied;
  auto change = annotating(v1alpha1::annotation::meta_server, server);
  for (const char* field : {"endpoint", "prefix", "region", "caRef", "options", "proxy"}) change["spec"]["s3"][field] = nullptr;
  change["spec"]["s3"].update(Json::parse(reconcile::encode(place)));
  if (const auto patched = patch_json(s.client, reconcile::resource_of<v1alpha1::BackupTarget>, "", name, change); !patched)
    return fail(patched.error());
  if (!is_same_folder(place, was) || !(place.endpoint == was.endpoint))
    s.out << "BackupTarget " << name << " now has " << BackupBucket({.place = place}).url() << ", and leaves "
          << BackupBucket({.place = was}).url() << " alone" << std::endl;
  return {};
}

Result<void> pause_other_targets(Client& client, const SavedState& state, const SourceTarget& source, const std::string& server) {
  for (const auto& target : state.all("BackupTarget")) {
    const auto name = dig_text(target, "metadata.name");
    if (source.saved.metadata.name == name) continue;
    auto change = annotating(v1alpha1::annotation::meta_server, server);
    if (!dig(target, "metadata.annotations").contains(v1alpha1::annotation::paused))
      change.merge_patch(annotating(v1alpha1::annotation::paused, paused_for_bucket));
    if (const auto patched = patch_json(client, reconcile::resource_of<v1alpha1::BackupTarget>, "", name, change); !patched)
      return fail(patched.error());
  }
  return {};
}

}  // namespace endstate::kubectl
