#include "src/kubectl/objects/member_keys.hpp"

#include "controllers/pki/encryption.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/common/encryption_config.hpp"
#include "src/common/shared_files.hpp"

namespace endstate::kubectl {

MemberKeys::MemberKeys(std::string_view lines) : lines_(lines) {
  for (auto& file : shared_files_in(lines)) files_[file.path] = std::move(file.content);
}

MemberKeys MemberKeys::of_secret(const Json& secret) {
  return MemberKeys(reconcile::from_base64(dig_text(secret, "data.keys")).value_or(""));
}

MemberKeys MemberKeys::among(const std::vector<Json>& objects) {
  for (const auto& object : objects)
    if (dig_text(object, "kind") == "Secret" && dig(object, "data").contains("keys")) return of_secret(object);
  return MemberKeys("");
}

std::string MemberKeys::pki(std::string_view name) const {
  const auto found = files_.find(std::string("/etc/kubernetes/pki/").append(name));
  return found == files_.end() ? "" : found->second;
}

std::string MemberKeys::encryption() const {
  for (const auto& [path, text] : files_)
    if (text.contains(encryption_config_kind)) return text;
  return {};
}

// Members have never had two that can't be merged.
std::string encryption_config_among(const std::vector<Json>& objects) {
  auto of_kubeadm = MemberKeys::among(objects).encryption();
  for (const auto& object : objects) {
    reconcile::Pool pool;
    const auto note = reconcile::text_at(dig(object, "metadata.annotations"), cluster::encryption_note);
    const auto state = reconcile::decode<cluster::EncryptionState>(note, pool);
    if (!state || dig_text(object, "kind") != "Secret") continue;
    const auto own = reconcile::from_base64_lines(reconcile::text_at(dig(object, "data"), config_file(*state)));
    return merged_encryption_config(own.value_or(""), of_kubeadm).value_or(of_kubeadm);
  }
  return of_kubeadm;
}

}  // namespace endstate::kubectl
