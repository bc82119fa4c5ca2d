#include "src/kubectl/versions/lock.hpp"

#include "src/catalog/lock.hpp"
#include "src/catalog/publishers.hpp"
#include "src/kubectl/args/args.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/input/csv.hpp"
#include "src/kubectl/input/files.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

Result<CatalogRelease> read_lock_file(const CatalogOptions& options) {
  const auto bytes = read_whole_file(options.lock);
  // PowerShell redirects the output of `catalog lock` as UTF-16.
  if (!options.uses.empty()) return fail(Code::invalid, "--use: a lock has its versions already; give the flag to `catalog lock`");
  Result<CatalogRelease> lock = bytes ? read_lock(table_text(*bytes).value_or("")) : fail(bytes.error());
  if (lock) lock = narrowed(std::move(*lock), options.archs);
  if (lock && !options.version.empty() && lock->kubernetes != options.version)
    lock = fail(Code::invalid, "it is for " + lock->kubernetes + ", not for " + options.version);
  if (lock && layout_of(*lock) != options.layout)
    lock = fail(Code::invalid, options.layout == Layout::kubeadm ? "it wasn't made with --layout kubeadm" : "it is for --layout kubeadm");
  if (!lock)
    lock.error().message = "the lock " + options.lock + ": " + lock.error().message + "; `kubectl endstate catalog lock` makes a new one";
  return lock;
}

}  // namespace

int report_catalog_error(const reconcile::Error& error, std::ostream& err) {
  err << "kubectl-endstate: ";
  for (const auto& line : split_at(error.message, '\n')) err << plain(line) << "\n";
  return error.code == Code::invalid ? exit_code::usage : exit_code::no;
}

Result<CatalogRelease> obtain_lock(const CatalogOptions& options, std::ostream& log) {
  return options.lock.empty() ? make_lock(options, log) : read_lock_file(options);
}

Result<CatalogRelease> checked_lock(const CatalogOptions& options, std::ostream& log) {
  auto lock = obtain_lock(options, log);
  if (const auto good = lock && options.check ? check_copies(*lock, options, log) : Result<void>(); !good) return fail(good.error());
  return lock;
}

Result<CatalogPackages> packages_for(const CatalogOptions& options, std::vector<StoredRelease> stored, const std::string& preferred,
                                     std::ostream& log) {
  const auto name_in = [](const CatalogPackages& packages) { return dig_text(packages.cluster, "metadata.name"); };
  std::erase_if(stored, [&](const StoredRelease& r) { return !r.complete || !has_catalog_name(name_in(r.packages), r.version); });
  std::stable_partition(stored.begin(), stored.end(), [&](const StoredRelease& r) { return name_in(r.packages) == preferred; });
  for (const auto& release : stored) {
    const auto archs = source_in_flags(release.source).architectures;
    if (options.lock.empty() && release.version == options.version && release.source == source_of(options, archs) &&
        std::ranges::includes(archs, options.archs))
      return release.packages;
  }
  const auto lock = obtain_lock(options, log);
  if (!lock) return fail(lock.error());
  auto packages = catalog_packages(*lock, options);
  const bool is_new = std::ranges::none_of(stored, [&](const StoredRelease& r) { return name_in(r.packages) == name_in(packages); });
  if (const auto good = is_new && options.check ? check_copies(*lock, options, log) : Result<void>(); !good) return fail(good.error());
  return packages;
}

}  // namespace endstate::kubectl
