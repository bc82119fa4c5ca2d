#include "src/kubectl/commands/addon_changes.hpp"

#include <map>
#include <nlohmann/json.hpp>

#include "controllers/cluster/addons/reader/documents.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/text/changes.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Text;

// By "Kind namespace/name". Each is wrapped as the spec of an object, because that is what changes_between() compares.
std::map<std::string, std::string> objects_of_addon(const api::AddonVersion* version) {
  std::map<std::string, std::string> out;
  const auto manifest = version != nullptr ? addons::manifest_of(version->spec).value_or("") : "";
  for (const auto& text : reconcile::yaml_documents_to_json(manifest).value_or(std::vector<std::string>())) {
    const auto object = nlohmann::json::parse(text, nullptr, false);
    const auto meta = object.is_object() ? object.value("metadata", nlohmann::json()) : nlohmann::json();
    const auto name_space = reconcile::text_at(meta, "namespace");
    out[reconcile::text_at(object, "kind") + " " + (name_space.empty() ? "" : name_space + "/") + reconcile::text_at(meta, "name")] =
        R"({"spec":)" + text + "}";
  }
  return out;
}

class AddonComparer {
 public:
  AddonComparer(Client& client, const Overrides& files, std::vector<std::string>& notes) : client_(client), files_(files), notes_(notes) {}

  std::vector<AddonChange> run() {
    for (const auto& cluster : files_.of<api::Cluster>())
      for (const auto& addon : cluster->spec.addons) {
        const auto present = addons::version_in_force(*cluster, addon.name);
        if (!enabled(addon) || addon.version_ref)
          compare("Cluster " + cluster->metadata.key().str(), addon.name, present, version_of(addon));
      }
    for (const auto& channel : files_.of<api::ReleaseChannel>()) {
      const auto stored =
          channel->spec.release.addons.empty() ? nullptr : client_.get<api::ReleaseChannel>("", channel->metadata.name).value_or(nullptr);
      for (const auto& slot : channel->spec.release.addons)
        compare("ReleaseChannel " + channel->metadata.name.str(), slot.name,
                stored ? api::version_in(stored->spec.release.addons, slot.name) : Text(), slot.version_ref.name);
    }
    return out_;
  }

 private:
  void compare(const std::string& subject, const Text& addon, const Text& from, const Text& to) {
    if (from == to) return;
    const auto before = version_named(from), after = version_named(to);
    auto& change = out_.emplace_back(AddonChange{subject, addon, from, to});
    if ((before || from.empty()) && (after || to.empty())) change.objects = changed_objects(before.get(), after.get());
  }
  Ref<api::AddonVersion> version_named(const Text& name) {
    if (name.empty()) return nullptr;
    for (const auto& version : files_.of<api::AddonVersion>())
      if (version->metadata.name == name) return version;
    const auto stored = client_.get<api::AddonVersion>("", name);
    if (!stored) notes_.push_back("the objects of AddonVersion " + name.str() + " aren't shown: " + stored.error().message);
    return stored.value_or(nullptr);
  }

  Client& client_;
  const Overrides& files_;
  std::vector<std::string>& notes_;
  std::vector<AddonChange> out_;
};

}  // namespace

std::vector<Text> changed_objects(const api::AddonVersion* from, const api::AddonVersion* to) {
  constexpr std::size_t longest_value = 100;
  const auto shown = [](const std::string& value) { return value.empty() ? "none" : std::string(reconcile::cut(value, longest_value)); };
  const auto before = objects_of_addon(from), after = objects_of_addon(to);
  std::vector<Text> out, labels;
  for (const auto& [name, object] : before)
    if (!after.contains(name)) out.emplace_back("- " + name + (addons::holds_data(name.substr(0, name.find(' '))) ? " (it stays)" : ""));
  for (const auto& [name, object] : after) {
    const auto old = before.find(name);
    if (old == before.end()) out.emplace_back("+ " + name);
    for (const auto& change : old == before.end() ? std::vector<Change>() : changes_between(old->second, object)) {
      const auto path = change.path.substr(std::string_view("spec.").size());
      (path.starts_with("metadata.labels") ? labels : out)
          .emplace_back(std::string("~ ").append(name).append(" ").append(path) + ": " + shown(change.before) + " -> " +
                        shown(change.after));
    }
  }
  if ((from != nullptr && from->spec.secret_ref) || (to != nullptr && to->spec.secret_ref))
    out.emplace_back("~ its Secrets, which aren't compared");
  out.insert(out.end(), labels.begin(), labels.end());  // a chart's version is in a label of each object
  return out;
}

std::vector<AddonChange> addon_changes(Client& client, const Overrides& files, std::vector<std::string>& notes) {
  return AddonComparer(client, files, notes).run();
}

std::string addon_change_text(const AddonChange& change, bool all) {
  constexpr std::size_t most_lines = 40;
  auto out = change.subject.str() + ": add-on " + change.addon.str() +
             (change.to.empty() ? " would be removed" : " would get " + change.to.str()) + "\n";
  const auto lines = all ? change.objects.size() : std::min(change.objects.size(), most_lines);
  for (std::size_t i = 0; i < lines; ++i) out += "  " + plain(change.objects[i].str()) + "\n";
  if (lines < change.objects.size()) out += "  and " + std::to_string(change.objects.size() - lines) + " more, which --all shows\n";
  return out;
}

}  // namespace endstate::kubectl
