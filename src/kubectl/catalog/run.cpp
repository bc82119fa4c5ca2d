#include "src/kubectl/catalog/run.hpp"

#include <filesystem>

#include "src/catalog/kubeadm_packages.hpp"
#include "src/catalog/lock.hpp"
#include "src/catalog/publishers.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/client/session.hpp"
#include "src/kubectl/input/files.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/text/text.hpp"
#include "src/kubectl/versions/lock.hpp"
#include "src/kubectl/versions/source.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

// A lock has no secret, but write_private() replaces a file in one step.
Result<void> write_lock_file(const CatalogRelease& lock, const std::string& file) {
  namespace fs = std::filesystem;
  if (const auto before = read_whole_file(file); before && !before->empty() && before->find("CatalogLock") == std::string::npos)
    return reconcile::fail(Code::invalid, file + " exists, and is no lock: name another file");
  auto written = write_private(file, lock_text(lock));
  std::error_code ignored;
  if (written) fs::permissions(file, fs::perms::group_read | fs::perms::others_read, fs::perm_options::add, ignored);
  return written;
}

std::string catalog_shell_word(const std::string& text) {
  constexpr std::string_view harmless = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._/:@-";
  if (text.find_first_not_of(harmless) == std::string::npos) return text;
  return "'" + join_with(split_at(text, '\''), "'\\''") + "'";
}

int print_catalog_sources(const CatalogOptions& options, std::ostream& out) {
  const auto release = catalog_sources(options.version, options.archs, options.uses, options.layout);
  for (const auto& f : release.files)
    out << "file " << f.key << " " << f.arch << " " << mirrored(f.url, options.mirror) << " " << mirrored(f.checksum_url, options.mirror)
        << "\n";
  for (const auto& image : release.images) {
    const auto name = image_name(image.reference, options.registry);
    out << "image " << image.key << " " << name.repository() << ":" << name.tag << "\n";
  }
  return exit_code::good;
}

int lock_catalog(const CatalogOptions& options, std::ostream& out, std::ostream& err) {
  const auto lock = make_lock(options, err);
  if (!lock) return report_catalog_error(lock.error(), err);
  if (options.lock.empty())
    out << lock_text(*lock);
  else if (const auto written = write_lock_file(*lock, options.lock); !written)
    return report_catalog_error(written.error(), err);
  return exit_code::good;
}

int export_catalog(const CatalogArgs& args, const CatalogOptions& options, std::ostream& out, std::ostream& err) {
  const auto lock = obtain_lock(options, err);
  if (!lock) return report_catalog_error(lock.error(), err);
  const std::filesystem::path folder(args.folder);
  const bool is_kubeadm = options.layout == Layout::kubeadm;
  const auto lock_file = (folder / (lock->kubernetes + (is_kubeadm ? ".kubeadm" : "") + ".lock.yaml")).string();
  if (args.delivery == Delivery::create) {
    auto saved = save_files(*lock, options, folder, err);
    if (saved) saved = write_lock_file(*lock, lock_file);
    if (!saved) return report_catalog_error(saved.error(), err);
    err << "Serve " << args.folder
        << " as the mirror, copy the images with the commands below, and then run:\n  kubectl endstate catalog add --lock "
        << catalog_shell_word(lock_file) << (is_kubeadm ? " --layout kubeadm --mirror URL\n" : " --mirror URL --registry HOST\n");
  } else {
    for (const auto& file : lock->files) err << "Would save " << (folder / mirror_path(file.url)).string() << "\n";
  }
  if (is_kubeadm) {
    err << "note: `kubeadm config images list` names the images\n";
    return exit_code::good;
  }
  err << "note: drills and restores of etcd need etcdutl, which Kubernetes' image lacks: also copy gcr.io/etcd-development/etcd, in etcd's "
         "version (docs/backups.md)\n";
  out << skopeo_commands(*lock, options.registry, args.folder);
  return exit_code::good;
}

std::string catalog_usage_text(const std::string& number) {
  return "\nFor a new or a running cluster, write this into the Cluster's spec:\n  kubernetesVersion: " + number + "\n";
}

int report_api_error(const reconcile::Error& error, std::ostream& err) {
  err << "kubectl-endstate: " << explain_error(error) << "\n";
  return error.code == Code::conflict ? exit_code::no : exit_code::server;
}

int add_catalog(Client* client, const CatalogArgs& args, const CatalogOptions& given, std::ostream& out, std::ostream& err) {
  // A cluster that can't take the objects is found before the downloads.
  if (client != nullptr)
    if (const auto stored = stored_releases(*client); !stored) return report_api_error(stored.error(), err);
  const auto options = client != nullptr ? with_stored_source(*client, given) : given;
  const auto lock = options ? checked_lock(*options, err) : fail(options.error());
  if (!lock) return report_catalog_error(lock.error(), err);
  const auto objects = catalog_objects(*lock, *options);
  if (args.delivery == Delivery::yaml) {
    out << yaml_stream(options->layout == Layout::kubeadm ? objects : std::vector<Json>(1, catalog_packages(*lock, *options).bundle()));
    return exit_code::good;
  }
  for (const auto& object : objects) {
    if (client == nullptr)
      out << kubectl_name(object) << " created (dry run)\n";
    else if (const auto made = create_missing(*client, object, args.delivery, out); !made)
      return report_api_error(made.error(), err);
  }
  if (client == nullptr || args.delivery != Delivery::create) return exit_code::good;
  store_source(*client, given, err);
  out << catalog_usage_text(lock->kubernetes);
  return exit_code::good;
}

int list_catalog(Client& client, const CatalogArgs& args, std::ostream& out, std::ostream& err) {
  const auto stored = stored_releases(client, args.selector);
  if (!stored) return report_api_error(stored.error(), err);
  std::vector<std::vector<std::string>> rows{{"KUBERNETES", "CONTROL PLANE", "CLUSTERS", "COMPLETE", "MACHINE PACKAGES"}};
  auto items = Json::array();
  for (const auto& release : *stored) {
    std::vector<std::string> names;
    names.reserve(release.packages.machine.size());
    for (const auto& package : release.packages.machine) names.push_back(dig_text(package, "metadata.name"));
    const auto plane = dig_text(release.packages.cluster, "metadata.name");
    rows.push_back({release.version, plane, std::to_string(release.clusters), release.complete ? "yes" : "no", join_with(names, ",")});
    items.push_back({{"kubernetes", release.version},
                     {"clusterPackageVersion", plane},
                     {"packages", release.packages.slots()},
                     {"source", release.source},
                     {"clusters", release.clusters},
                     {"complete", release.complete}});
  }
  if (args.output == "json")
    out << Json{{"items", items}}.dump(2) << "\n";
  else if (stored->empty())
    err << (args.selector.empty() ? "No release was added yet: kubectl endstate catalog add VERSION\n" : "No release has these labels.\n");
  else
    out << table(rows);
  return exit_code::good;
}

}  // namespace

std::string skopeo_commands(const CatalogRelease& lock, const std::string& registry, const std::string& folder) {
  const auto images = std::filesystem::path(folder) / "images";
  const std::string copy = "skopeo copy --all --preserve-digests ";
  std::string save = "# Where the images can be read:\nmkdir -p -- " + catalog_shell_word(images.string()) + "\n";
  std::string load = "# Where your registry can be reached, with REGISTRY=HOST[:PORT][/PREFIX]:\n";
  for (const auto& image : lock.images) {
    const auto name = image_name(image.reference);
    const auto place = catalog_shell_word("dir:" + (images / (image.key + "-" + name.tag)).string());
    save.append(copy).append(registry.starts_with("http://") ? "--src-tls-verify=false " : "");
    save.append("docker://" + image_name(image.reference, registry).repository() + "@" + image.digest).append(" " + place + "\n");
    load.append(copy).append(place).append(" \"docker://${REGISTRY:?}/" + name.path + ":" + name.tag + "\"\n");
  }
  return save + load;
}

bool needs_cluster(const CatalogArgs& args) {
  return args.verb == CatalogVerb::list ||
         (args.verb == CatalogVerb::add && (args.delivery == Delivery::create || args.delivery == Delivery::dry_run_server));
}

int run_catalog(Client* client, const CatalogArgs& args, std::ostream& out, std::ostream& err) {
  const auto options = checked_options(args.source);
  if (!options) return report_catalog_error(options.error(), err);
  switch (args.verb) {
    case CatalogVerb::sources:
      if (const auto warning = catalog_warning(options->version); !warning.empty()) err << warning;
      return print_catalog_sources(*options, out);
    case CatalogVerb::lock: return lock_catalog(*options, out, err);
    case CatalogVerb::add: return add_catalog(client, args, *options, out, err);
    case CatalogVerb::export_: return export_catalog(args, *options, out, err);
    case CatalogVerb::list: break;
  }
  return list_catalog(*client, args, out, err);
}

}  // namespace endstate::kubectl
