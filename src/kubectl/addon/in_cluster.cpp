#include "src/kubectl/addon/in_cluster.hpp"

#include "apis/v1alpha1/addon_version.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/kube/workloads.hpp"
#include "src/kubectl/client/confirm.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/objects/addon_names.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/clusters.hpp"
#include "src/kubectl/previews/addon_changes.hpp"
#include "src/kubectl/wait/addon_progress.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

Json::iterator entry_in(Json& list, const std::string& name) {
  return std::find_if(list.begin(), list.end(), [&](const Json& entry) { return dig_text(entry, "name") == name; });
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
  for (const char* key : {"enabled", "fromChannel", "orphan"}) own->erase(key);
  const auto unchanged = *own;
  own->merge_patch(entry);
  if (*own != unchanged) own->erase("confirmDeletion");  // it was given for another change
  if (takes_ownership) (*own)["takeOwnership"] = true;
  if (dig(effective_entry(cluster, list, name), "enabled") == false) (*own)["enabled"] = true;
  const auto after = effective_entry(cluster, list, name);
  auto rollouts = dig_items(cluster, "status.controlPlane.addonRollouts");
  const auto revision = [](Json one) {
    if (one.is_object()) one.erase("progressDeadlineSeconds"), one.erase("confirmDeletion");
    return one;
  };
  if (const auto rollout = entry_in(rollouts, name); rollout != rollouts.end() && revision(dig(*rollout, "rejected")) == revision(after))
    (*own)["attempt"] = after.value("attempt", 1) + 1;
  return {};
}

// Only the operator sees what owns claims in the cluster. Returns a refusal, or "" if the change goes on.
Result<std::string> answer_operator(const Session& s, const AddonArgs& args, const api::Cluster& cluster, const std::string& name,
                                    std::istream& answers) {
  const auto* status = addons::entry_named(cluster.status.addons, name);
  const auto* wanted = addons::entry_named(cluster.spec.addons, name);
  if (status == nullptr || wanted == nullptr || !why_addons_unseen(cluster).empty()) return std::string();
  const bool is_about_it = enabled(*wanted) ? has_begun(status, *wanted) : !status->rollout;
  auto objects = status->unconfirmed;
  std::erase_if(objects, [&](const auto& one) { return std::ranges::count(wanted->confirm_deletion, one) > 0; });
  if (!is_about_it || objects.empty()) return std::string();
  s.err << "add-on " << name << " " << plain(status->message.str()) << "\n";
  if (!args.confirms_deletion && !confirms_by_name(s, "add-on", name, answers))
    return std::string("nothing was changed in the cluster: repeat the command with --confirm-deletion, or take the change back");
  const auto written = edit_addons(s, args.cluster, [&](const Json&, Json& list) -> Result<void> {
    auto own = entry_in(list, name);
    if (own == list.end()) own = list.insert(list.end(), Json{{"name", name}});
    for (const auto& one : objects) (*own)["confirmDeletion"].push_back(one.str());
    return {};
  });
  if (!written) return fail(written.error());
  return std::string();
}

bool is_same_request(api::ClusterAddon a, const api::ClusterAddon& b) {
  a.confirm_deletion = b.confirm_deletion;
  return a == b;
}

// A Cluster reads Secrets only in its own namespace. So one who may read a version's Secret passes it on by this command.
Result<void> pass_on_secret(const Session& s, const Json& entry) {
  const auto version = get_json(s.client, resource_of<api::AddonVersion>, "", dig_text(entry, "versionRef.name"));
  if (!version && version.error().code != Code::forbidden) return fail(version.error());
  const auto name = version ? dig_text(*version, "spec.secretRef.name") : "";
  if (name.empty() || s.name_space == api::system_namespace || s.client.is_dry_run()) return {};
  auto secret = get_json(s.client, resource_of<reconcile::Secret>, std::string(api::system_namespace), name);
  if (!secret && secret.error().code != Code::forbidden) return fail(secret.error());
  if (!secret || secret->is_null()) return {};  // the Cluster says so if it lacks its own
  (*secret)["metadata"] = {{"name", name}, {"namespace", s.name_space}};
  return create_missing(s.client, *secret, Delivery::create, s.out);
}

// Says what the entries would delete, before they are stored.
Result<void> show_deletions(const Session& s, const Json& cluster, const Json& list, const std::vector<Json>& entries) {
  auto edited = cluster;
  edited["spec"]["addons"] = list;
  const auto next = s.client.read<api::Cluster>(edited.dump());
  if (!next) return fail(next.error());
  for (const auto& entry : entries) {
    const auto* wanted = addons::entry_named((*next)->spec.addons, dig_text(entry, "name"));
    std::vector<std::string> notes;
    for (const auto& object : wanted != nullptr ? deleted_objects(s.client, **next, *wanted, notes) : std::vector<std::string>())
      s.err << "add-on " << wanted->name.str() << " loses " << plain(object) << "\n";
    for (const auto& note : notes) s.err << "note: " << plain(note) << "\n";
  }
  return {};
}

Result<Awaited> look_at_removal(const Session& s, const AddonArgs& args, std::istream& answers, std::string& refusal) {
  const auto cluster = s.client.get<api::Cluster>(s.name_space, args.cluster);
  if (!cluster) return fail(cluster.error());
  const auto& name = args.source.name;
  const auto answer = answer_operator(s, args, **cluster, name, answers);
  if (!answer) return fail(answer.error());
  if (refusal = *answer; !refusal.empty()) return Awaited{{}, true};
  const auto* settings = addons::in_force(**cluster, name);
  const auto* status = addons::entry_named((*cluster)->status.addons, name);
  if (const auto unseen = why_addons_unseen(**cluster); !unseen.empty()) return Awaited{{{name, "waits: " + unseen}}};
  if (settings == nullptr || enabled(*settings)) return Awaited{{{name, "waits: " + why_addon_waits(**cluster, nullptr)}}};
  if (status == nullptr) return Awaited{{{name, "is removed"}}, true};
  return Awaited{{{name, "is being removed" + (status->message.empty() ? "" : ": " + status->message.str())}}};
}

}  // namespace

int report_addon_error(const Session& s, const reconcile::Error& error) {
  const bool is_own = error.code == Code::conflict && error.reason.empty();
  return is_own ? s.fail(plain(error.message), exit_code::no) : s.fail(error);
}

int set_addons(const Session& s, const AddonArgs& args, const std::vector<Json>& entries, std::istream& answers) {
  for (const auto& entry : entries)
    if (const auto passed = pass_on_secret(s, entry); !passed) return report_addon_error(s, passed.error());
  bool is_shown = false;
  const auto written = edit_addons(s, args.cluster, [&](const Json& cluster, Json& list) -> Result<void> {
    for (const auto& entry : entries)
      if (auto merged = merge_entry(cluster, entry, args.take_ownership, list); !merged) return merged;
    return std::exchange(is_shown, true) ? Result<void>() : show_deletions(s, cluster, list, entries);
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
      const bool is_changed = wanted == nullptr || now == nullptr || !is_same_request(*now, *wanted);
      const auto refusal = is_changed ? Result<std::string>("somebody else has changed the add-on " + name + " meanwhile")
                                      : answer_operator(s, args, **cluster, name, answers);
      if (!refusal) return fail(refusal.error());
      if (!refusal->empty())
        failure = *refusal;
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
      name == balancer_addon && !args.orphans && pool && enabled(*pool))
    return s.fail("the add-on " + pool->name.str() + " needs it: remove that first", exit_code::no);
  if (status != nullptr)
    for (const auto& object : status->objects)
      s.out << plain(addons::text_of(object)) << (addons::stays(object) || args.orphans ? " stays" : " is deleted") << "\n";
  if (status != nullptr && !args.confirmed && !args.orphans && !s.client.is_dry_run() && !confirms_by_name(s, "add-on", name, answers))
    return s.fail("nothing was changed: confirm it, or add --yes", exit_code::no);
  const auto written = edit_addons(s, args.cluster, [&](const Json& stored, Json& list) -> Result<void> {
    const auto before = effective_entry(stored, list, name);
    auto own = entry_in(list, name);
    if (own == list.end()) own = list.insert(list.end(), Json{{"name", name}});
    for (const char* version : {"versionRef", "fromChannel"})  // only a Hosted cluster may list an add-on without one
      if (before.contains(version)) (*own)[version] = before[version];
    if (dig(*own, "enabled") != false) own->erase("confirmDeletion");
    (*own)["enabled"] = false;
    own->merge_patch({{"orphan", args.orphans ? Json(true) : Json()}});
    return {};
  });
  if (!written) return report_addon_error(s, written.error());
  if (!args.wait || s.client.is_dry_run()) return exit_code::good;
  std::string refusal;
  const int code = GroundWatch(s, args.timeout).until_reported([&] { return look_at_removal(s, args, answers, refusal); });
  return code == exit_code::good && !refusal.empty() ? s.fail(refusal, exit_code::no) : code;
}

}  // namespace endstate::kubectl
