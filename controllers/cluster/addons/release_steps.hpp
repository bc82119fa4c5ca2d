// The single steps of a Helm release, which release.hpp puts in order. Each returns whether it is done, or adds what it needs. Pure.
#pragma once
#include "controllers/cluster/addons/pruner.hpp"
#include "controllers/cluster/addons/release_records.hpp"

namespace endstate::addons {

inline constexpr const char *interim_label = "interim", *removal_label = "removal";  // of revisions that stand in for others

class ReleaseSteps {
 public:
  ReleaseSteps(AddonPass& pass, api::AddonStatus& status, std::string name_space, const ParsedAddon* addon = nullptr);

  // Reads the records, unless Helm is changing them. The other steps need that.
  bool begin();
  const HelmRecords& records() const { return records_; }
  const std::string& last_error() const { return error_; }  // of a change for the present rollout

  // Returns null until it is known.
  const HelmContent* inspect(const std::optional<ChartWithValues>& chart = {}, const HelmRecord* target = nullptr);
  bool list(const HelmContent& content);       // adds the objects that the release may have to the status
  bool keep(const ObjectFilter& is_left_out);  // of these objects, Helm leaves those that stay
  bool adopt();                                // marks the listed objects as the release's
  bool delete_brief_hooks(const HelmContent& content);
  bool create_early_crds(const HelmContent& content);  // Helm then takes them as its own
  // Helm refuses to go on after a revision that is pending, and has no command that ends one.
  void discard_last();
  void discard_all();
  // After a failed revision, Helm compares the next one with that only if no earlier one counts as deployed.
  bool compare_with_last();
  void change(HelmTask task);  // after a failure, a while later

 private:
  bool is_due(const HelmRun& run, const std::string& id);
  void start(HelmTask task);

  AddonPass& pass_;
  api::AddonStatus& status_;
  const std::string name_space_, occasion_;
  HelmRuns runs_;
  HelmRecords records_;
  std::string error_;
  std::vector<std::string> secret_values_;
};

}  // namespace endstate::addons
