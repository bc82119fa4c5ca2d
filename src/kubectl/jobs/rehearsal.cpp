// The last step of a rehearsal (controllers/rehearsal/job.hpp): reads all that the copy has, gives it the next add-ons, and asks the live
// cluster what is still called.
#include <set>

#include "controllers/cluster/addons/reader/manifest.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/common/minor.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/jobs/copy_steps.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/resources.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr int metrics_reads = 8;  // each may reach another replica, and each replica counts only its own calls
constexpr std::chrono::seconds new_kind_patience{20};

std::string label_in(std::string_view sample, const std::string& name) {
  auto at = sample.find("{" + name + "=\"");
  if (at == std::string_view::npos) at = sample.find("," + name + "=\"");
  if (at == std::string_view::npos) return {};
  sample.remove_prefix(at + name.size() + 3);
  return std::string(sample.substr(0, sample.find('"')));
}

class CopyExamination {
 public:
  CopyExamination(Client& meta, const reconcile::Credentials& credentials, Client& copy, const v1alpha1::Cluster& cluster,
                  const BackupStepArgs& args)
      : meta_(meta), credentials_(credentials), copy_(copy), cluster_(cluster), args_(args) {}

  Result<backup::StepReport> run() {
    if (args_.backup.empty())
      unchecked_.emplace_back("the cluster's objects, since it has no backup, or its backups fail");
    else
      read_everything();
    if (!args_.package.empty()) try_addons();
    ask_live_cluster();
    if (!findings_.empty()) return fail(Code::invalid, plain(join_with(findings_, "; ")));
    if (!unreadable_.empty()) unchecked_.push_back("what needs a pod of the cluster: " + join_with(unreadable_, ", "));
    return backup::StepReport{.note = plain("checked: " + join_with(checked_, ", ") +
                                            (unchecked_.empty() ? "" : ". Not checked: " + join_with(unchecked_, "; ")))};
  }

 private:
  Result<Json> get_path(const std::string& path, const std::string& query = {}) {
    const auto body = copy_.send({.query = query, .path = path});
    if (!body) return fail(body.error());
    return Result<Json>(std::in_place, parse_object(*body));
  }

  void read_everything() {
    const auto groups = get_path("/apis");
    if (!groups) return findings_.push_back("its APIs can't be listed: " + groups.error().message);
    read_group("/api/v1");
    for (const auto& group : dig_items(*groups, "groups")) {
      const auto name = dig_text(group, "name"), version = dig_text(group, "preferredVersion.version");
      const auto served = get_path(std::string("/apis/apiregistration.k8s.io/v1/apiservices/").append(version).append(".").append(name));
      if (served && dig(*served, "spec.service").is_object())
        unreadable_.push_back(name);  // an aggregated API
      else
        read_group("/apis/" + dig_text(group, "preferredVersion.groupVersion"));
    }
    checked_.push_back(counted(objects_, "object"));
  }
  void read_group(const std::string& path) {
    auto all = get_path(path);
    for (const auto end = copy_.mono() + new_kind_patience; !all && copy_.mono() < end; all = get_path(path))
      copy_.sleep(std::chrono::seconds(1));
    if (!all && all.error().code == Code::not_found) return unchecked_.push_back(path + ", which isn't served");
    if (!all) return findings_.push_back(path + " can't be read: " + all.error().message);
    for (const auto& resource : dig_items(*all, "resources")) {
      const auto name = dig_text(resource, "name");
      const auto& verbs = dig_items(resource, "verbs");
      if (name.find('/') != std::string::npos || std::count(verbs.begin(), verbs.end(), "watch") == 0) continue;  // nothing is stored
      const auto read = read_all(std::string(path).append("/").append(name));
      if (!read && read.error().message.find("conversion webhook") != std::string::npos)
        unreadable_.push_back(name);
      else if (!read)
        findings_.push_back(name + " can't be read: " + read.error().message);
    }
  }
  // In pages, since neither side should hold all of them. An answer may have 16 MiB.
  Result<void> read_all(const std::string& path) {
    std::string next;
    for (int limit = 250;;) {
      const auto page = get_path(path, reconcile::encode_query({{"limit", std::to_string(limit)}, {"continue", next}}));
      if (!page && page.error().code == Code::invalid && page.error().http_status < 400 && limit > 10) {
        limit /= 5;
        continue;
      }
      if (!page) return fail(page.error());
      objects_ += std::ssize(dig_items(*page, "items"));
      next = dig_text(*page, "metadata.continue");
      if (next.empty()) return {};
    }
  }

  // The copy is thrown away, so they are really applied. A dry run would fail for all that needs an earlier object.
  void try_addons() {
    const auto package = meta_.get<v1alpha1::ClusterPackageVersion>("", args_.package);
    if (!package) return findings_.push_back(package.error().message);
    std::vector<addons::AddonManifest> manifests;
    for (const auto& addon : (*package)->spec.addons) {
      const auto& all = cluster_.spec.addons;
      const auto own = std::ranges::find(all, addon.name, &v1alpha1::ClusterAddon::name);
      if (own != all.end() && (!v1alpha1::enabled(*own) || has_own_versions(*own))) continue;
      manifests.push_back({.name = addon.name.str(),
                           .yaml = addon.manifest.str(),
                           .templated = addon.templated.value_or(false),
                           .declared = addon.values,
                           .values = own == all.end() ? reconcile::Labels() : own->values});
    }
    addons::Kinds kinds;
    auto parsed = addons::read_manifests(manifests, kinds, addons::variables_of(cluster_, "of a rehearsal"));
    std::vector<std::pair<const addons::WantedObject*, std::string>> objects;
    for (const auto& addon : parsed) {
      if (!addon.error.empty()) findings_.push_back("add-on " + addon.name + ": " + addon.error);
      if (!addon.waits.empty()) unchecked_.push_back("the add-on " + addon.name + ", which waits " + addon.waits);
      for (const auto& object : addon.objects) objects.emplace_back(&object, addon.name);
    }
    std::ranges::stable_sort(objects, {}, [](const auto& one) { return one.first->phase; });
    for (const auto& [object, addon] : objects)
      if (const auto applied = apply(*object); !applied)
        findings_.push_back("add-on " + addon + ": " + object->text() + " of " + object->api_version + ": " + applied.error().message);
    checked_.push_back(counted(std::ssize(parsed), "add-on"));
  }
  Result<void> apply(const addons::WantedObject& object) {
    if (!object.place) return unchecked_.push_back(object.text()), Result<void>();
    if (!object.name_space.empty())
      std::ignore = create_json(copy_, core_resource::name_space, {{"metadata", {{"name", object.name_space}}}});
    const bool may_come = !addons::builtin_place(object.group, object.kind);
    for (const auto end = copy_.mono() + new_kind_patience;; copy_.sleep(std::chrono::seconds(1))) {
      const auto done = copy_.send({.verb = reconcile::Verb::apply,
                                    .resource = object.place->resource,
                                    .name_space = object.name_space,
                                    .name = object.name,
                                    .query = reconcile::apply_query("endstate-addons"),
                                    .body = object.body});
      if (done) return {};
      if (done.error().message.find("conversion webhook") != std::string::npos) return unreadable_.push_back(object.text()), Result<void>();
      const bool is_starting = done.error().http_status >= 500 || (may_come && done.error().code == Code::not_found);
      if (!is_starting || copy_.mono() >= end) return fail(done.error());
    }
  }

  Result<reconcile::Credentials> live_credentials() {
    const auto& plane = cluster_.spec.control_plane;
    const auto name_space = cluster_.metadata.name_space.str(), own = cluster_.metadata.name.str() + "-";
    if (plane.type != v1alpha1::ControlPlaneType::hosted && !plane.kubeconfig_secret) return credentials_;
    auto text = read_secret_key(
        meta_, name_space, plane.kubeconfig_secret ? plane.kubeconfig_secret->name.str() : own + std::string(cluster::inner_kubeconfig),
        "value");
    if (!text && !plane.kubeconfig_secret) text = read_secret_key(meta_, name_space, own + "kubeconfig", "value");
    if (!text) return fail(text.error());
    return reconcile::parse_kubeconfig(*text, "", "", "the cluster's kubeconfig");
  }
  void ask_live_cluster() {
    const auto live = live_credentials();
    std::set<std::string> called;
    for (int i = 0; i < metrics_reads; ++i) {
      const auto metrics = live ? Client(*live, {}).send({.path = "/metrics"}) : fail(live.error());
      if (!metrics && i == 0) return unchecked_.push_back("calls of removed APIs: " + metrics.error().message);
      for (auto& api : removed_apis_in(metrics.value_or(""), args_.kubernetes)) called.insert(std::move(api));
    }
    checked_.emplace_back("calls of removed APIs");
    if (!called.empty())
      findings_.push_back("since the API server's start, clients have called what " + args_.kubernetes +
                          " doesn't serve: " + join_with({called.begin(), called.end()}, ", "));
  }

  Client& meta_;
  const reconcile::Credentials& credentials_;
  Client& copy_;
  const v1alpha1::Cluster& cluster_;
  const BackupStepArgs& args_;
  std::int64_t objects_ = 0;
  std::vector<std::string> findings_, checked_{"the flags"}, unchecked_, unreadable_;
};

}  // namespace

std::vector<std::string> removed_apis_in(std::string_view metrics, std::string_view kubernetes) {
  std::vector<std::string> out;
  for (const auto& line : split_at(metrics, '\n')) {
    if (!line.starts_with("apiserver_requested_deprecated_apis{")) continue;
    const auto removed = cluster::minor_of(label_in(line, "removed_release"));
    const auto group = label_in(line, "group");
    if (removed && removed <= cluster::minor_of(kubernetes))
      out.push_back(label_in(line, "resource") + " of " + group + (group.empty() ? "" : "/") + label_in(line, "version"));
  }
  return out;
}

Result<backup::StepReport> examine_copy(Client& meta, const reconcile::Credentials& credentials, const BackupStepArgs& args) {
  const auto slash = args.subject.find('/');
  const auto cluster = meta.get<v1alpha1::Cluster>(args.subject.substr(0, slash), args.subject.substr(slash + 1));
  const auto admin = cluster ? await_copy() : fail(cluster.error());
  if (!admin) return fail(admin.error());
  Client copy(*admin, {.timeout = std::chrono::minutes(2)});
  return CopyExamination(meta, credentials, copy, **cluster, args).run();
}

}  // namespace endstate::kubectl
