// PackageChange installs and removes packages of the distribution while a slot is changed (change.hpp). This is not atomic, but dpkg and
// rpm complete what was interrupted.
#pragma once
#include <functional>

#include "src/agent/converge/phases.hpp"

namespace endstate::agent {

class PackageChange {
 public:
  // `seen` must be up to date. `save` stores `record`.
  PackageChange(HostSystem& host, SlotRecord& record, const Seen& seen, const std::function<Result<void>()>& save)
      : host_(host), record_(record), seen_(seen), save_(save), context_(context_of(record, seen)) {}

  // Installs the package of the new version, if it has one. To be called before the links are created: if the package installs a file at
  // the path of a link, it is treated like any other file of the host.
  Result<void> bring_in();
  // Removes the packages of other versions. To be called last: the host files that links had replaced are restored by then, and those that
  // belong to a package are removed with it. Returns whether a package was removed.
  Result<bool> take_away();

 private:
  Result<void> remember(const SystemPackage& package, const std::optional<InstalledPackage>& there);
  const PackageBefore* before(const SystemPackage& package) const;
  bool is_ours(const SystemPackage& package, std::string_view version) const;

  HostSystem& host_;
  SlotRecord& record_;
  const Seen& seen_;
  const std::function<Result<void>()>& save_;
  PhaseContext context_;
};

}  // namespace endstate::agent
