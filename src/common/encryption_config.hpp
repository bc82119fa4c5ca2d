// A member's API server gets one EncryptionConfiguration, made of endstate's and of the one that kubeadm's configuration names. Pure.
#pragma once
#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string>

#include "reconcile/base/result.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"

namespace endstate {

inline constexpr std::string_view encryption_config_kind = "EncryptionConfiguration";

inline nlohmann::json parse_encryption_config(std::string_view text) {
  constexpr int deepest_config = 16;
  return reconcile::parse_untrusted(reconcile::yaml_config_to_json(text).value_or("null"), deepest_config);
}

struct ProviderKey {
  std::string name, secret;
  friend auto operator<=>(const ProviderKey&, const ProviderKey&) = default;
};
// With `only_writing`, it returns the first key of each rule's first provider.
inline std::set<ProviderKey> keys_of_config(std::string_view text, bool only_writing = false) {
  std::set<ProviderKey> out;
  const auto config = parse_encryption_config(text);
  for (const auto& rule : reconcile::list_at(config, "/resources"))
    for (bool writes = true; const auto& entry : reconcile::list_at(rule, "/providers")) {
      for (const auto& provider : entry)
        for (const auto& key : reconcile::list_at(provider, "/keys"))
          if (std::exchange(writes, false) || !only_writing)
            out.emplace(reconcile::text_at(key, "name"), reconcile::text_at(key, "secret"));
      writes = false;
    }
  return out;
}

// The providers of a resource are those of all rules that name it, or else those of a wildcard (k8s.io/apiserver
// pkg/server/options/encryptionconfig).
inline nlohmann::json providers_for(const nlohmann::json& config, const std::string& resource) {
  auto out = nlohmann::json::array();
  for (const auto& pattern : {resource, std::string("*."), std::string("*.*")}) {
    for (const auto& rule : reconcile::list_at(config, "/resources"))
      for (const auto& named : reconcile::list_at(rule, "/resources"))
        if (named == pattern || named == pattern + ".")
          for (const auto& provider : reconcile::list_at(rule, "/providers")) out.push_back(provider);
    if (!out.empty()) break;
  }
  return out;
}

// The keys of both can be read. What endstate doesn't encrypt is written as kubeadm's says, so no protection is lost at any stage.
// Each rule of `own` names one resource. Either text may be empty.
inline reconcile::Result<std::string> merged_encryption_config(const std::string& own, const std::string& of_kubeadm) {
  using nlohmann::json, reconcile::Code, reconcile::fail;
  if (own.empty() || of_kubeadm.empty()) return own + of_kubeadm;
  auto out = parse_encryption_config(own);
  const auto former = parse_encryption_config(of_kubeadm);
  if (reconcile::list_at(out, "/resources").empty() || reconcile::list_at(former, "/resources").empty())
    return fail(Code::invalid, "the file of --encryption-provider-config can't be read");
  std::set<json> taken;
  for (auto& rule : out["resources"]) {
    const auto resource = rule["resources"][0].get<std::string>();
    const auto inherited = providers_for(former, resource);
    if (std::ranges::any_of(inherited, [](const json& provider) { return provider.contains("kms"); }))
      return fail(Code::invalid, "a KMS encrypts this cluster's " + resource + ": leave controlPlane.encryption out");
    auto& providers = rule["providers"];
    providers.insert(providers[0].contains("identity") ? providers.begin() : providers.end(), inherited.begin(), inherited.end());
    taken.insert({json(resource), json(resource + ".")});
  }
  for (auto rule : reconcile::list_at(former, "/resources")) {
    if (!reconcile::value_at(rule, "/resources").is_array()) continue;
    std::erase_if(rule["resources"].get_ref<json::array_t&>(), [&](const json& named) { return taken.contains(named); });
    if (!rule["resources"].empty()) out["resources"].push_back(std::move(rule));
  }
  return out.dump();
}

}  // namespace endstate
