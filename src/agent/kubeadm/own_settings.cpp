#include "src/agent/kubeadm/own_settings.hpp"

#include <algorithm>
#include <format>
#include <ranges>

#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/agent/kubeadm/membership.hpp"
#include "src/agent/kubeadm/versions.hpp"
#include "src/common/encryption_config.hpp"

namespace endstate::agent::kubeadm {
namespace {

using nlohmann::json;

// Static pods also run without the kubelet's kubeconfig.
bool runs_control_plane(const NodeFacts& facts) { return facts.is_member() && !facts.journal.is_joining; }

std::string text_in(const Files& files, const std::string& name) { return files.contains(name) ? files.at(name) : ""; }
std::string noted_args(const json& pod) {
  return reconcile::text_at(reconcile::value_at(pod, "/metadata/annotations"), given::own_args_note);
}

// Args that differ from their annotation are somebody else's, and stay.
json without_own_settings(const std::string& manifest) {
  auto pod = parse_pod(manifest);
  const auto args = reconcile::list_at(pod, "/spec/containers/0/args");
  if (args.empty() || noted_args(pod) != args.dump()) return pod;
  const auto drop = [](json& object, const char* key, const auto& is_own) {
    auto& items = object[key];
    for (auto item = items.begin(); item != items.end();) item = is_own(item) ? items.erase(item) : std::next(item);
    if (items.empty()) object.erase(key);
  };
  const auto is_own_volume = [](const json::iterator& item) { return reconcile::text_at(*item, "name") == given::server_files_volume; };
  auto& container = pod["spec"]["containers"][0];
  container.erase("args");
  drop(container, "volumeMounts", is_own_volume);
  drop(pod["spec"], "volumes", is_own_volume);
  drop(pod["metadata"], "annotations", [](const json::iterator& item) { return item.key() == given::own_args_note; });
  return pod;
}

// The manifest that counts. A server that a restore has revived has none in its journal.
std::string accepted(const NodeFacts& facts, const std::string& file) {
  return text_in(facts.journal.manifests.contains(file) ? facts.journal.manifests : facts.manifests, file);
}
bool needs_rendering(const NodeFacts& facts, const std::string& file) {
  return noted_args(parse_pod(accepted(facts, file))) != noted_args(parse_pod(text_in(facts.own_patches, file)));
}
// Returns whether an earlier run has replaced the manifest, and hasn't ended.
bool is_on_trial(const NodeFacts& facts, const std::string& file) {
  const auto now = text_in(facts.manifests, file), before = accepted(facts, file);
  return noted_args(parse_pod(now)) != noted_args(parse_pod(before)) &&
         without_own_settings(now)["spec"] == without_own_settings(before)["spec"];
}

// A flag that is given twice keeps its last value, but a list gets both. That is what these are meant for. The file of the last
// one has kubeadm's keys, too.
Result<void> check_flags(const json& plain, const StaticPod& patch, const std::string& file) {
  constexpr std::string_view adding[] = {"--feature-gates", "--enable-admission-plugins", "--disable-admission-plugins", "--runtime-config",
                                         "--encryption-provider-config"};
  const auto refuse = [&](std::string_view what) {
    return fail(Code::invalid, std::format("{} has {} from the ConfigMap kubeadm-config, a patch or kubeadm itself", file, what));
  };
  const auto name_of = [](std::string_view flag) { return flag.substr(0, flag.find('=')); };
  if (!reconcile::list_at(plain, "/spec/containers/0/args").empty()) return refuse("args");
  const StaticPod pod(plain.dump());
  for (const auto name : patch.words() | std::views::transform(name_of)) {
    const auto rival = name == "--authentication-config" && !pod.flag("oidc-issuer-url").empty() ? "--oidc-issuer-url" : name;
    if (!std::ranges::contains(adding, name) && std::ranges::contains(pod.words(), rival, name_of)) return refuse(rival);
  }
  return {};
}

bool is_encryption_file(std::string_view name) { return name.starts_with("encryption-"); }

Changes replace_pod(const std::string& file, const std::string& manifest) {
  return {WriteFile{in(at::manifests, file), manifest}, AwaitPod{component_of(file), manifest}};
}

}  // namespace

Result<void> check_keys(const NodeFacts& facts) {
  const auto config_of = [](const std::string& manifest, const Files& files) {
    const auto path = StaticPod(manifest).flag("encryption-provider-config");
    return path.starts_with(in(given::server_files, "")) ? text_in(files, path.substr(path.rfind('/') + 1)) : "";
  };
  auto readable = keys_of_config(config_of(text_in(facts.own_patches, api_server_file), facts.given_server_files));
  readable.merge(keys_of_config(facts.kubeadm_encryption.value_or("")));
  for (const auto& key : keys_of_config(config_of(accepted(facts, api_server_file), facts.server_files), true))
    if (!readable.contains(key))
      return fail(Code::invalid,
                  std::format("the package {} lacks the key {}, with which objects are stored", given::own_settings_slot, key.name));
  return {};
}

Result<Changes> plan_server_files(const NodeFacts& facts) {
  Changes out;
  for (const auto& [name, given_text] : facts.given_server_files) {
    if (is_encryption_file(name) && !facts.kubeadm_encryption)
      return fail(Code::not_found, "the file that kubeadm-config names in --encryption-provider-config is missing");
    const auto text = is_encryption_file(name) ? merged_encryption_config(given_text, *facts.kubeadm_encryption) : given_text;
    if (!text) return fail(text.error());
    if (text_in(facts.server_files, name) != *text) out.emplace_back(WriteFile{in(given::server_files, name), *text});
  }
  return out;
}

Result<Changes> plan_rendering(const NodeFacts& facts) {
  Changes out{Remove{{at::work}}};
  if (!runs_control_plane(facts)) return out;
  if (auto has_keys = check_keys(facts); !has_keys) return fail(has_keys.error());
  const auto patches = in(at::work, "patches"), config = in(at::work, "config.yaml");
  std::set<Words> phases;
  for (const std::string file : component_files) {
    if (!needs_rendering(facts, file)) continue;
    if (auto ended = check_no_restore(facts); !ended) return fail(ended.error());
    if (facts.manifest(file) != accepted(facts, file) && facts.journal.manifests.contains(file) && !is_on_trial(facts, file))
      return fail(edited_by_hand(facts, file));
    auto plain = without_own_settings(accepted(facts, file));
    if (!plain.is_object()) return fail(Code::invalid, in(at::manifests, file).append(" can't be read"));
    const auto patch = text_in(facts.own_patches, file);
    if (auto fits = patch.empty() ? Result<void>() : check_flags(plain, StaticPod(patch), file); !fits) return fail(fits.error());
    const json replacing{json{{"op", "replace"}, {"path", "/metadata"}, {"value", plain["metadata"]}},
                         json{{"op", "replace"}, {"path", "/spec"}, {"value", plain["spec"]}}};
    out.emplace_back(WriteFile{in(patches, component_of(file).append("0+json.json")), replacing.dump()});
    if (!patch.empty()) out.emplace_back(WriteFile{in(patches, component_of(file).append("1+strategic.json")), patch});
    phases.insert(file == etcd_file ? Words{"etcd", "local"} : Words{"control-plane", "all"});
  }
  if (phases.empty()) return out;
  for (const auto& [file, manifest] : facts.manifests)
    if (!facts.journal.manifests.contains(file)) out.emplace_back(WriteFile{in(in(at::journal, entry::manifests), file), manifest});
  const json cluster{{"apiVersion", "kubeadm.k8s.io/v1beta4"},
                     {"kind", "ClusterConfiguration"},
                     {"kubernetesVersion", version_of(facts.pod(api_server_file))}};
  out.append_range(Changes{
      MakeFolder{at::dry_run},
      WriteFile{config, std::format("{}---\n{}\n", registration_of(facts.settings, "InitConfiguration", patches), cluster.dump())}});
  for (const auto& phase : phases) out.emplace_back(RunKubeadm{{"init", "phase", phase[0], phase[1], "--dry-run", "--config", config}});
  return out;
}

Result<Changes> plan_new_manifests(const NodeFacts& facts) {
  Changes out, acceptance;
  if (!runs_control_plane(facts) || !facts.stopped.empty()) return out;
  for (const std::string file : component_files) {
    if (!needs_rendering(facts, file)) {
      if (is_on_trial(facts, file)) out.append_range(replace_pod(file, accepted(facts, file)));
      continue;
    }
    const auto manifest = text_in(facts.rendered, file);
    auto words = StaticPod(without_own_settings(accepted(facts, file)).dump()).words();
    words.append_range(StaticPod(text_in(facts.own_patches, file)).words());
    if (StaticPod(manifest).words() != words || StaticPod(manifest).image() != facts.pod(file).image())
      return fail(Code::invalid, std::format("kubeadm hasn't applied the patch to {} (its output: {})", file, at::log));
    out.append_range(replace_pod(file, manifest));
    acceptance.emplace_back(WriteFile{in(in(at::journal, entry::manifests), file), manifest});
  }
  out.append_range(acceptance);
  return out;
}

// All are put back before any is awaited, because one that doesn't start may need another.
Changes plan_former_manifests(const NodeFacts& facts) {
  Changes out, waits;
  for (const std::string file : component_files) {
    if (!is_on_trial(facts, file)) continue;
    out.emplace_back(WriteFile{in(at::manifests, file), accepted(facts, file)});
    waits.emplace_back(AwaitPod{component_of(file), accepted(facts, file)});
  }
  out.append_range(waits);
  return out;
}

Changes plan_end_of_settings(const NodeFacts& facts) {
  Remove unused{{at::work}};
  const auto in_use = facts.manifest(api_server_file).value_or("") + accepted(facts, api_server_file);
  for (const auto& name : std::views::keys(facts.server_files))
    if (runs_control_plane(facts) ? !in_use.contains(name) : !facts.given_server_files.contains(name))
      unused.paths.push_back(in(given::server_files, name));
  return {unused};
}

}  // namespace endstate::agent::kubeadm
