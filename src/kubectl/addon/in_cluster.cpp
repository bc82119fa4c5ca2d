#include "src/kubectl/addon/in_cluster.hpp"

#include <unistd.h>

#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/kubeadm/watch.hpp"
#include "src/kubectl/objects/addon_names.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/clusters.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

Json::iterator entry_in(Json& list, const std::string& name) {
  return std::find_if(list.begin(), list.end(), [&](const Json& entry) { return dig_text(entry, "name") == name; });
}

// The list is written as a whole, and the operator writes the same object's status.
Result<Json> edit_addons(const Session& s, const std::string& name, const std::function<Result<void>(const Json&, Json&)>& edit) {
  for (int tries_left = 8;; --tries_left) {
    auto cluster = existing_cluster(s, name);
    if (!cluster) return cluster;
    Json patch{{"metadata", {{"resourceVersion", dig(*cluster, "metadata.resourceVersion")}}}};
    auto& list = patch["spec"]["addons"] = dig_items(*cluster, "spec.addons");
    if (const auto edited = edit(*cluster, list); !edited) return fail(edited.error());
    if (list.empty()) list = nullptr;
    auto written = patch_json(s.client, resource_of<api::Cluster>, s.name_space, name, patch);
    if (written || written.error().code != Code::conflict || tries_left == 0) return written;
  }
}

// Returns an entry with what the Cluster's class adds to it, or null if neither has one.
Json effective_entry(Json cluster, const Json& list, const std::string& name) {
  cluster["spec"]["addons"] = list;
  const auto effective = with_effective_spec(std::move(cluster));
  const auto* entry = element_named(dig_items(effective, "spec.addons"), name);
  return entry != nullptr ? *entry : Json();
}

Result<void> merge_entry(const Json& cluster, const Json& entry, bool takes_ownership, Json& list) {
  const auto name = dig_text(entry, "name");
  const auto before = effective_entry(cluster, list, name);
  auto own = entry_in(list, name);
  if (own == list.end()) own = list.insert(list.end(), Json::object());
  if (dig(before, "fromChannel") == true && dig(before, "enabled") != false)
    return fail(
        reconcile::Error{Code::conflict, "the add-on " + name + " follows the Cluster's ReleaseChannel: put the version into its release"});
  if (!own->contains("versionRef")) own->erase("values");                                // they were those of the package's add-on
  if (dig(*own, "versionRef") != dig(entry, "versionRef")) own->erase("takeOwnership");  // it was asked for with other objects
  own->erase("enabled");
  own->erase("fromChannel");
  own->merge_patch(entry);
  if (takes_ownership) (*own)["takeOwnership"] = true;
  if (dig(effective_entry(cluster, list, name), "enabled") == false) (*own)["enabled"] = true;
  const auto after = effective_entry(cluster, list, name);
  auto rollouts = dig_items(cluster, "status.controlPlane.addonRollouts");
  const auto revision = [](Json one) {
    if (one.is_object()) one.erase("progressDeadlineSeconds");
    return one;
  };
  if (const auto rollout = entry_in(rollouts, name); rollout != rollouts.end() && revision(dig(*rollout, "rejected")) == revision(after))
    (*own)["attempt"] = after.value("attempt", 1) + 1;
  return {};
}

// Returns why the status of the add-ons may be old, or "".
std::string why_addons_unseen(const api::Cluster& cluster) {
  if (is_paused(cluster)) return "the Cluster is paused";
  if (cluster.status.observed_generation < cluster.metadata.generation) return "the operator hasn't seen the last edit yet";
  return reconcile::is_true(cluster.status.conditions, api::condition::connected) ? "" : "the cluster can't be reached";
}

std::string why_addon_waits(const api::Cluster& cluster, const api::AddonStatus* status) {
  if (status == nullptr) return cluster.status.blocked_by ? cluster.status.blocked_by->message.str() : "the operator hasn't begun";
  return status->health.problem.empty() ? "it must stay healthy for a while" : status->health.problem.str();
}

// A failure ends the wait when the rollback has ended, too.
void look_at_addon(const api::Cluster& cluster, const api::ClusterAddon& wanted, Awaited& out, std::string& failure) {
  const auto name = wanted.name.str(), revision = addons::revision_of(wanted);
  const auto* status = addons::entry_named(cluster.status.addons, name);
  const auto* rollout = addons::entry_named(cluster.status.control_plane.addon_rollouts, name);
  const auto result = addons::result_of(cluster, wanted);
  if (const auto unseen = why_addons_unseen(cluster); !unseen.empty()) {
    out.lines.emplace_back(name, "waits: " + unseen);
    out.is_done = false;
  } else if (result == api::AddonResult::complete) {
    out.lines.emplace_back(name, "has " + version_of(wanted).str());
    if (!status->health.problem.empty()) failure = "add-on " + name + " is unhealthy: " + status->health.problem.str();
  } else if (rollout != nullptr && rollout->rejected && addons::revision_of(*rollout->rejected) == revision) {
    failure = addons::rejection_text(*rollout);
    const auto back = rollout->last_good ? addons::result_of(cluster, *rollout->last_good) : api::AddonResult::complete;
    if (back == api::AddonResult::failed) failure += ". The rollback has failed, too: " + status->health.problem.str();
    out.lines.emplace_back(name, back == api::AddonResult::none ? "has failed, and is being rolled back" : "has failed");
    out.is_done = out.is_done && back != api::AddonResult::none;
  } else if (result == api::AddonResult::failed && rollout != nullptr && rollout->last_good &&
             addons::revision_of(*rollout->last_good) == revision) {
    failure = "add-on " + name + " doesn't work with its last good version: " + status->health.problem.str();
  } else {
    const bool has_begun = status != nullptr && status->rollout && status->rollout->revision == revision;
    out.lines.emplace_back(name, "waits: " + why_addon_waits(cluster, has_begun ? status : nullptr));
    out.is_done = false;
  }
}

bool confirms_removal(const Session& s, const std::string& name, std::istream& answers) {
  if (::isatty(STDIN_FILENO) != 1) return false;
  s.err << "This can't be undone. Type the add-on's name to go on: " << std::flush;
  std::string answer;
  return std::getline(answers, answer) && answer == name;
}

Result<Awaited> look_at_removal(const Session& s, const AddonArgs& args) {
  const auto cluster = s.client.get<api::Cluster>(s.name_space, args.cluster);
  if (!cluster) return fail(cluster.error());
  const auto& name = args.source.name;
  const auto* settings = addons::in_force(**cluster, name);
  const auto* status = addons::entry_named((*cluster)->status.addons, name);
  if (const auto unseen = why_addons_unseen(**cluster); !unseen.empty()) return Awaited{{{name, "waits: " + unseen}}};
  if (settings == nullptr || enabled(*settings)) return Awaited{{{name, "waits: " + why_addon_waits(**cluster, nullptr)}}};
  if (status == nullptr) return Awaited{{{name, "is removed"}}, true};
  const auto* ready = reconcile::find_condition((*cluster)->status.conditions, api::condition::addons_ready);
  return Awaited{{{name, "is being removed" + (ready != nullptr ? ": " + ready->message.str() : "")}}};
}

}  // namespace

Result<Json> existing_cluster(const Session& s, const std::string& name) {
  auto found = get_json(s.client, resource_of<api::Cluster>, s.name_space, name);
  if (found && found->is_null())
    return fail(reconcile::Error{Code::conflict, "there is no Cluster " + name + " in the namespace " + s.name_space});
  return found;
}

int report_addon_error(const Session& s, const reconcile::Error& error) {
  const bool is_own = error.code == Code::conflict && error.reason.empty();
  return is_own ? s.fail(plain(error.message), exit_code::no) : s.fail(error);
}

int set_addons(const Session& s, const AddonArgs& args, const std::vector<Json>& entries) {
  const auto written = edit_addons(s, args.cluster, [&](const Json& cluster, Json& list) -> Result<void> {
    for (const auto& entry : entries)
      if (auto merged = merge_entry(cluster, entry, args.take_ownership, list); !merged) return merged;
    return {};
  });
  const auto asked = written ? s.client.read<api::Cluster>(written->dump()) : fail(written.error());
  if (!asked) return report_addon_error(s, asked.error());
  s.out << kubectl_name(*written) << " configured" << (s.client.is_dry_run() ? " (dry run)" : "") << std::endl;
  if (!args.wait || s.client.is_dry_run()) return exit_code::good;
  std::string failure;
  const int code = GroundWatch(s, args.timeout).until_reported([&]() -> Result<Awaited> {
    const auto cluster = s.client.get<api::Cluster>(s.name_space, args.cluster);
    if (!cluster) return fail(cluster.error());
    Awaited out{.lines = {}, .is_done = true};
    failure.clear();
    for (const auto& entry : entries) {
      const auto name = dig_text(entry, "name");
      const auto *wanted = addons::entry_named((*asked)->spec.addons, name), *now = addons::entry_named((*cluster)->spec.addons, name);
      if (wanted == nullptr || now == nullptr || *now != *wanted)
        failure = "somebody else has changed the add-on " + name + " meanwhile";
      else
        look_at_addon(**cluster, *wanted, out, failure);
    }
    return out;
  });
  return code == exit_code::good && !failure.empty() ? s.fail(plain(failure), exit_code::no) : code;
}

int remove_addon(const Session& s, const AddonArgs& args, std::istream& answers) {
  const auto& name = args.source.name;
  const auto cluster = s.client.get<api::Cluster>(s.name_space, args.cluster);
  if (!cluster) return s.fail(cluster.error());
  const auto* status = addons::entry_named((*cluster)->status.addons, name);
  if (status == nullptr && addons::entry_named((*cluster)->spec.addons, name) == nullptr)
    return s.fail("Cluster " + args.cluster + " has no add-on " + name, exit_code::no);
  if (const auto* pool = addons::entry_named((*cluster)->spec.addons, addresses_addon_name);
      name == balancer_addon && pool && enabled(*pool))
    return s.fail("the add-on " + pool->name.str() + " needs it: remove that first", exit_code::no);
  if (status != nullptr)
    for (const auto& object : status->objects)
      s.out << plain(addons::text_of(object)) << (addons::holds_data(object.kind.view()) ? " stays" : " is deleted") << "\n";
  if (status != nullptr && !args.confirmed && !s.client.is_dry_run() && !confirms_removal(s, name, answers))
    return s.fail("nothing was changed: confirm it, or add --yes", exit_code::no);
  const auto written = edit_addons(s, args.cluster, [&](const Json& stored, Json& list) -> Result<void> {
    const auto before = effective_entry(stored, list, name);
    auto own = entry_in(list, name);
    if (own == list.end()) own = list.insert(list.end(), Json{{"name", name}});
    for (const char* version : {"versionRef", "fromChannel"})  // only a Hosted cluster may list an add-on without one
      if (before.contains(version)) (*own)[version] = before[version];
    (*own)["enabled"] = false;
    return {};
  });
  if (!written) return report_addon_error(s, written.error());
  if (!args.wait || s.client.is_dry_run()) return exit_code::good;
  return GroundWatch(s, args.timeout).until_reported([&] { return look_at_removal(s, args); });
}

}  // namespace endstate::kubectl
