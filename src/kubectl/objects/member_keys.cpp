#include "src/kubectl/objects/member_keys.hpp"

#include "reconcile/tls/base64.hpp"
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
    if (text.find("EncryptionConfiguration") != std::string::npos) return text;
  return {};
}

}  // namespace endstate::kubectl
