#include "src/kubectl/previews/addon_changes.hpp"

#include <map>

#include "controllers/cluster/addons/reader/documents.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/helm/command.hpp"
#include "src/helm/objects.hpp"
#include "src/helm/values.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/text/changes.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Text;

using AddonObjects = std::map<std::string, Json>;  // by "Kind namespace/name"

struct AddonInCluster {
  api::ClusterAddon settings{};
  std::string name_space{}, kubernetes{};  // of the Cluster
};

bool would_stay(const Json& object) {
  return addons::holds_data(dig_text(object, "kind")) || annotation_in(object, addons::keep_annotation) == "keep";
}

std::vector<Text> changed_objects(const AddonObjects& before, const AddonObjects& after, const std::vector<std::string>& secrets) {
  constexpr std::size_t longest_value = 100;
  const auto shown = [&](const std::string& value) {
    const auto is_in_it = [&](const std::string& secret) {
      constexpr std::size_t shortest_part = 4;
      const auto line = secret.substr(0, secret.find_first_of("\n\"\\"));
      return secret == value || (line.size() >= shortest_part && value.find(line) != std::string::npos);
    };
    return value.empty() ? "none" : std::ranges::any_of(secrets, is_in_it) ? "(secret)" : std::string(reconcile::cut(value, longest_value));
  };
  const auto as_spec = [](const Json& object) { return R"({"spec":)" + object.dump() + "}"; };  // which changes_between() compares
  std::vector<Text> out, labels;
  for (const auto& [name, object] : before)
    if (!after.contains(name)) out.emplace_back("- " + name + (would_stay(object) ? " (it stays)" : ""));
  for (const auto& [name, object] : after) {
    const auto old = before.find(name);
    if (old == before.end()) out.emplace_back("+ " + name);
    if (old == before.end() || has_secret_data(object) || has_secret_data(old->second)) continue;
    for (const auto& change : changes_between(as_spec(old->second), as_spec(object))) {
      const auto path = change.path.substr(std::string_view("spec.").size());
      (path.starts_with("metadata.labels") ? labels : out)
          .emplace_back(std::string("~ ").append(name).append(" ").append(path) + ": " + shown(change.before) + " -> " +
                        shown(change.after));
    }
  }
  out.insert(out.end(), labels.begin(), labels.end());  // a chart's version is in a label of each object
  return out;
}

class AddonComparer {
 public:
  AddonComparer(Client& client, const Overrides& files, std::vector<std::string>& notes) : client_(client), files_(files), notes_(notes) {}

  std::vector<AddonChange> run() {
    for (const auto& cluster : files_.of<api::Cluster>())
      for (const auto& addon : cluster->spec.addons)
        if (!enabled(addon) || addon.version_ref)
          compare("Cluster " + cluster->metadata.key().str(), present_in(*cluster, addon.name), in(*cluster, addon));
    for (const auto& channel : files_.of<api::ReleaseChannel>()) {
      const auto stored =
          channel->spec.release.addons.empty() ? nullptr : client_.get<api::ReleaseChannel>("", channel->metadata.name).value_or(nullptr);
      for (const auto& slot : channel->spec.release.addons) {
        const api::NameRef present{stored ? api::version_in(stored->spec.release.addons, slot.name) : Text()};
        compare("ReleaseChannel " + channel->metadata.name.str(), {{.version_ref = present}},
                {{.name = slot.name, .version_ref = slot.version_ref}});
      }
    }
    return out_;
  }

  static AddonInCluster in(const api::Cluster& cluster, const api::ClusterAddon& settings) {
    return {settings, cluster.metadata.name_space.str(), cluster.status.control_plane.version.str()};
  }
  static AddonInCluster present_in(const api::Cluster& cluster, const Text& addon) {
    const auto* settings = addons::in_force(cluster, addon);
    return in(cluster, settings != nullptr ? *settings : api::ClusterAddon());
  }
  static bool is_same(const api::ClusterAddon& a, const api::ClusterAddon& b) {
    return version_of(a) == version_of(b) && (version_of(a).empty() || (a.chart_values == b.chart_values && a.secret_ref == b.secret_ref));
  }
  // Adds a note if they are unknown.
  std::optional<AddonObjects> objects_of(const AddonInCluster& addon) {
    AddonObjects out;
    const auto name = version_of(addon.settings);
    if (name.empty()) return out;
    const auto version = version_named(name);
    const auto yaml = !version                 ? reconcile::fail(version.error())
                      : (*version)->spec.chart ? rendered(*version, addon)
                                               : addons::manifest_of((*version)->spec);
    const auto read = !yaml ? reconcile::fail(yaml.error()) : for_each_object(*yaml, [&](Json object) {
      const auto title = title_in(object, (*version)->spec.name_space.str());
      if (!is_hook(object)) out[title] = std::move(object);
      return Result<void>();
    });
    if (!read) notes_.push_back("the objects of AddonVersion " + name.str() + " aren't shown: " + read.error().message);
    has_secrets_ = has_secrets_ || (version && (*version)->spec.secret_ref) ||
                   std::ranges::any_of(out, [](const auto& one) { return has_secret_data(one.second); });
    return read ? std::optional(std::move(out)) : std::nullopt;
  }

 private:
  void compare(const std::string& subject, const AddonInCluster& from, const AddonInCluster& to) {
    if (is_same(from.settings, to.settings) || (!enabled(to.settings) && to.settings.orphan.value_or(false))) return;
    has_secrets_ = false;
    const auto before = objects_of(from), after = objects_of(to);
    auto& change = out_.emplace_back(AddonChange{subject, to.settings.name, version_of(from.settings), version_of(to.settings)});
    if (before && after) change.objects = changed_objects(*before, *after, secrets_);
    if (has_secrets_) change.objects.emplace_back("~ its Secrets, which aren't compared");
  }
  Result<Ref<api::AddonVersion>> version_named(const Text& name) {
    for (const auto& version : files_.of<api::AddonVersion>())
      if (version->metadata.name == name) return version;
    return client_.get<api::AddonVersion>("", name);
  }
  static std::string title_in(const Json& object, const std::string& home) {
    const auto kind = dig_text(object, "kind");
    const auto group = split_at(dig_text(object, "apiVersion"), '/');
    const auto place = addons::builtin_place(group.size() > 1 ? group.front() : "", kind);
    auto space = dig_text(object, "metadata.namespace");
    if (place) space = !place->namespaced ? "" : !space.empty() ? space : home.empty() ? "default" : home;
    if (!place && space == home) space.clear();  // its kind may have none
    return kind + " " + (space.empty() ? "" : space + "/") + dig_text(object, "metadata.name");
  }
  // Without a Secret that this user can't read, the chart may still show what it makes.
  std::string values_in(const std::string& name_space, const std::optional<api::NameRef>& secret) {
    if (!secret) return {};
    const auto yaml =
        chart_values_in_secret(client_, name_space.empty() ? std::string(api::system_namespace) : name_space, secret->name.str());
    if (!yaml) notes_.push_back("the values in the Secret " + secret->name.str() + " are left out: " + yaml.error().message);
    collect_texts(parse_chart_values(yaml.value_or("")).value_or(Json()), secrets_);
    return yaml.value_or("");
  }
  Result<std::string> rendered(const Ref<api::AddonVersion>& version, const AddonInCluster& addon) {
    return preview_chart({version,
                          {{version->spec.chart->values.str()},
                           {values_in(addon.name_space, version->spec.secret_ref), true},
                           {addon.settings.chart_values.str()},
                           {values_in(addon.name_space, addon.settings.secret_ref), true}}},
                         addon.kubernetes);
  }

  Client& client_;
  const Overrides& files_;
  std::vector<std::string>& notes_;
  std::vector<AddonChange> out_;
  bool has_secrets_ = false;
  std::vector<std::string> secrets_;
};

}  // namespace

Result<std::string> chart_values_in_secret(Client& client, const std::string& name_space, const std::string& name) {
  const auto secret = client.send({.resource = &reconcile::resource_of<reconcile::Secret>, .name_space = name_space, .name = name});
  if (!secret) return reconcile::fail(secret.error());
  return reconcile::from_base64(reconcile::text_at(dig(Json::parse(*secret, nullptr, false), "data"), api::chart_values_key)).value_or("");
}

std::vector<std::string> deleted_objects(Client& client, const api::Cluster& cluster, const api::ClusterAddon& next,
                                         std::vector<std::string>& notes) {
  const auto present = AddonComparer::present_in(cluster, next.name);
  if (version_of(present.settings).empty() || AddonComparer::is_same(present.settings, next)) return {};
  const Overrides no_files;
  std::vector<std::string> out;
  AddonComparer comparer(client, no_files, notes);
  const auto before = comparer.objects_of(present), after = comparer.objects_of(AddonComparer::in(cluster, next));
  if (before && after)
    for (const auto& [name, object] : *before)
      if (!after->contains(name) && !would_stay(object)) out.push_back(name);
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
