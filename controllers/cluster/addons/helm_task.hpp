// What a plan asks of Helm, and what comes of it. The actor starts a task, and src/helm runs it. Pure data.
#pragma once
#include <chrono>
#include <functional>
#include <map>

#include "controllers/cluster/addons/addon.hpp"
#include "reconcile/base/time.hpp"

namespace endstate::addons {

inline constexpr std::string_view helm_revision_label = "endstate.dev/revision";  // of Helm's records: what they were made for

inline constexpr std::string_view helm_lacks_kind = "no matches for kind";

// Helm joins several errors. All but the first part begin with its separator.
inline std::vector<std::string_view> helm_errors_in(std::string_view text) {
  std::vector<std::string_view> out;
  for (; !text.empty(); text.remove_prefix(out.back().size())) out.push_back(text.substr(0, text.find(" && ", 1)));
  return out;
}

enum class HelmVerb : std::uint8_t {
  inspect,    // reads revisions and renders the chart; it changes nothing
  upgrade,    // or installs
  stand_in,   // gives the release other objects, without a chart of theirs and without hooks: `documents`, or those of revision `target`
  roll_back,  // to `target`
  uninstall,
};

struct HelmTask {
  HelmVerb verb{};
  std::string cluster_uid{}, connection{}, release{}, name_space{};
  std::string id{};                                 // a run with the same id has the same input
  std::int64_t last = 0, deployed = 0, target = 0;  // numbers of the release's revisions; 0: none
  std::optional<ChartWithValues> chart{};
  std::vector<std::string> documents{};
  std::vector<std::string> secret_values{};  // as YAML: Helm may quote them from any revision
  std::string label{};                       // the value of helm_revision_label
  std::string kubernetes{};                  // the cluster's version
  bool skips_hooks = false, takes_ownership = false;
  bool leaves_out_data = false;     // stand_in: without the kinds of holds_data()
  std::chrono::seconds timeout{0};  // of each hook
};

// The objects have neither a place nor a body.
struct HelmContent {
  std::vector<WantedObject> last{}, deployed{};
  std::vector<WantedObject> wanted{};         // of the chart or of `target`
  std::vector<WantedObject> brief_hooks{};    // Helm deletes them after a success only, and can't create them while they exist
  std::vector<std::string> dropped_values{};  // the keys that the last revision was given, and the chart isn't
  std::vector<WantedObject> early_crds{};  // with bodies: the chart's templates also have objects of their kinds, which Helm doesn't find
  bool has_delete_hook = false;
};

struct HelmRun {
  std::string id{};
  bool is_running = false;  // or waits for memory
  std::string error{};      // of the last run with this id. It has no secret value
  int failures = 0;         // in a row
  reconcile::MonoTime ended{};
  std::shared_ptr<const HelmContent> content{};  // after inspect
};
struct HelmRuns {
  HelmRun reading{}, writing{};
  std::size_t memory = 0;  // in bytes: what a run of this release gets
};
using HelmRunsOfCluster = std::map<std::string, HelmRuns, std::less<>>;  // by release
using AskHelm = std::function<HelmRunsOfCluster(const std::string& cluster_uid)>;

}  // namespace endstate::addons
