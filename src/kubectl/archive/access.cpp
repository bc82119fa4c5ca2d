#include "src/kubectl/archive/access.hpp"

#include "apis/v1alpha1/names.hpp"
#include "reconcile/tls/base64.hpp"

namespace endstate::kubectl {
namespace {

Json in_system(const char* kind, const std::string& name, const Json& data) {
  return {{"apiVersion", "v1"}, {"kind", kind}, {"metadata", {{"name", name}, {"namespace", v1alpha1::system_namespace}}}, {"data", data}};
}

}  // namespace

std::vector<Json> access_objects_of(const std::string& target, const BucketAccess& access, v1alpha1::S3Bucket& place) {
  const auto name = "endstate-backup-" + target;
  std::vector<Json> out;
  out.push_back(
      in_system("Secret", name,
                {{access_key_name, reconcile::to_base64(access.access_key)}, {secret_key_name, reconcile::to_base64(access.secret_key)}}));
  place.secret_ref = {name};
  if (access.ca.empty() || access.place.ca_ref) return out;
  out.push_back(in_system("ConfigMap", name, {{"ca.crt", access.ca}}));
  place.ca_ref = {name};
  return out;
}

Json drill_key_secret(const std::string& name, const std::string& key) {
  return in_system("Secret", name, {{"key", reconcile::to_base64(key)}});
}

}  // namespace endstate::kubectl
