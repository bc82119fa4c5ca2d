// Helm keeps each revision of a release in a Secret. Their labels say how far a release has come, whichever process has run Helm. Pure.
#pragma once
#include "controllers/cluster/addons/pass.hpp"

namespace endstate::addons {

struct HelmRecord {
  api::AddonObject secret;
  std::int64_t number = 0;
  std::string uid, status, label;  // label: helm_revision_label; "": somebody else has run Helm
  reconcile::WallTime time{};

  bool is_deployed() const { return status == "deployed"; }
  bool has_worked() const { return is_deployed() || status == "superseded"; }
  bool is_unfinished() const { return status.starts_with("pending") || status == "uninstalling"; }
};

struct HelmRecords {
  std::vector<HelmRecord> all;  // the newest is first

  const HelmRecord* last() const { return all.empty() ? nullptr : &all.front(); }
  const HelmRecord* newest(const std::function<bool(const HelmRecord&)>& fits) const;
};

// Returns nothing until they were read after the last change that this pass knows of.
std::optional<HelmRecords> read_release_records(AddonPass& pass, api::AddonStatus& status, const std::string& name_space,
                                                const HelmRun& writing);

}  // namespace endstate::addons
