#include "controllers/cluster/addons/release.hpp"

#include <algorithm>

#include "controllers/cluster/addons/gate.hpp"
#include "controllers/cluster/addons/release_steps.hpp"
#include "controllers/model/addons.hpp"

namespace endstate::addons {
namespace {

// Helm couldn't create those that aren't there yet if their kinds are new, and mustn't be able to delete those that hold data.
std::vector<std::string> listed_documents(const ParsedAddon& addon, const api::AddonStatus& status) {
  std::vector<std::string> out;
  for (const auto& o : addon.objects)
    if (!holds_data(o.kind) && is_listed(o, status)) out.push_back(o.body);
  return out;
}

// A failed version may have added a version to a CRD, which the last good one can't take away.
bool is_only_about_stored_versions(std::string_view error) {
  return !error.empty() &&
         std::ranges::all_of(helm_errors_in(error), [](auto one) { return one.find("status.storedVersions") != std::string_view::npos; });
}

class ChartInstaller {
 public:
  ChartInstaller(AddonPass& pass, const ParsedAddon& addon, api::AddonStatus& status)
      : pass_(pass), addon_(addon), status_(status), steps_(pass, status, addon.home, &addon) {}

  void run() {
    if (!steps_.begin()) return;
    const auto* last = steps_.records().last();
    if (last == nullptr) return install();
    if (!status_.release && last->label.empty() && addon_.spares_others)
      return note_failure(status_, "the Helm release " + addon_.name + " exists: give the add-on `takeOwnership: true` to take it over");
    if (is_installed(*last)) return finish(*last);
    const auto* target = steps_.records().newest([&](const auto& r) { return r.label == addon_.hash && r.has_worked(); });
    if (target != nullptr && pass_.is_rollback(status_)) return roll_back(*last, *target);
    // After a failed installation, Helm would run the hooks of an upgrade.
    const bool begins_again = last->label == addon_.hash && steps_.records().all.size() == 1 && !last->has_worked();
    if (!last->is_unfinished() && !begins_again) return upgrade();
    if (const auto* content = listed(); content != nullptr && steps_.delete_brief_hooks(*content)) steps_.discard_last();
  }

 private:
  bool is_installed(const HelmRecord& last) const {
    if (last.label != addon_.hash || !status_.release || last.number < status_.release->interrupted) return false;
    return last.is_deployed() || (pass_.is_rollback(status_) && is_only_about_stored_versions(steps_.last_error()));
  }
  const HelmContent* listed(const std::optional<ChartWithValues>& chart = {}, const HelmRecord* target = nullptr) {
    const auto* content = steps_.inspect(chart, target);
    return content != nullptr && steps_.list(*content) ? content : nullptr;
  }
  // From the admission on, the objects are Helm's, and no longer those of the former version.
  bool may_change(const HelmContent& content) {
    const auto* last = steps_.records().last();  // a person may have made it, whatever its label says
    const bool takes_over = !status_.release || (!is_admitted(status_) && last != nullptr && last->label.empty());
    if (takes_over && !may_drop_values(pass_, status_, content.dropped_values)) return false;
    if (const auto why = is_admitted(status_) || pass_.is_rollback(status_) ? "" : pass_.lack_of_room(content.wanted, status_);
        !why.empty()) {
      note_failure(status_, why);
      return false;
    }
    const bool may = admit(pass_, addon_, status_, content.wanted, WantedObjects(content.last));
    if (!is_admitted(status_)) return false;
    status_.hash = {};
    if (!status_.release) status_.release = {addon_.home, last != nullptr ? std::optional(last->number + 1) : std::nullopt};
    status_.release->skip_hooks = addon_.chart->version->spec.chart->skip_hooks;
    return may;
  }
  bool keeps_what_stays(const HelmContent& content) {
    return steps_.keep([&](const api::AddonObject& o) { return !is_among(o, content.wanted); });
  }
  HelmTask upgrade_to(const ParsedAddon& version) const {
    return {.verb = HelmVerb::upgrade, .chart = version.chart, .label = version.hash, .takes_ownership = !version.spares_others};
  }

  void install() {
    if (!status_.release && !status_.objects.empty()) {
      if (!steps_.adopt()) return;
      status_.release = {addon_.home};
    }
    if (status_.release) status_.release->interrupted.reset();
    if (has_former_objects()) return restore_former();
    const bool has_nothing_to_check = is_admitted(status_) || (status_.objects.empty() && addon_.spares_others);
    const bool lacks_kind = steps_.last_error().find(helm_lacks_kind) != std::string::npos;
    const HelmContent nothing;
    const auto* content = has_nothing_to_check && !lacks_kind ? &nothing : steps_.inspect(addon_.chart);
    if (content != nullptr && may_change(*content) && steps_.create_early_crds(*content)) steps_.change(upgrade_to(addon_));
  }
  bool has_former_objects() const {
    return !is_admitted(status_) && !status_.objects.empty() && addon_.former && !pass_.is_rollback(status_) && steps_.last_error().empty();
  }
  void restore_former() {
    const auto& former = *addon_.former;
    auto task = former.chart ? upgrade_to(former)
                             : HelmTask{.verb = HelmVerb::stand_in, .documents = listed_documents(former, status_), .label = interim_label};
    task.skips_hooks = true;
    steps_.change(std::move(task));
  }

  void upgrade() {
    const auto* content = listed(addon_.chart);
    if (content != nullptr && may_change(*content) && keeps_what_stays(*content) && steps_.delete_brief_hooks(*content) &&
        steps_.create_early_crds(*content))
      steps_.change(upgrade_to(addon_));
  }

  void roll_back(const HelmRecord& last, const HelmRecord& target) {
    const auto* content = listed({}, &target);
    if (content == nullptr || !may_change(*content) || !keeps_what_stays(*content)) return;
    if (!prune_webhooks(pass_, status_, content->wanted)) return;
    // `helm rollback` fails at an object that still exists although the last revision lacks it. An upgrade takes such an object back.
    if (std::ranges::all_of(content->wanted, [&](const WantedObject& o) { return counterpart(o, content->last) != nullptr; }))
      steps_.change({.verb = HelmVerb::roll_back, .target = target.number});
    else if (last.is_unfinished())
      steps_.discard_last();
    else if (steps_.compare_with_last())
      steps_.change({.verb = HelmVerb::stand_in, .target = target.number, .label = interim_label});
  }

  // Failed revisions may have left objects that Helm doesn't know.
  void finish(const HelmRecord& last) {
    const auto* content = steps_.inspect({}, &last);
    if (content == nullptr || !steps_.list({.last = content->wanted}) || !may_change(*content)) return;
    if (!prune(
            pass_, status_, [&](const api::AddonObject& o) { return !is_among(o, content->wanted); }, PruneUntil::requested))
      return;
    status_.release->interrupted.reset();
    status_.hash = addon_.hash;
    status_.state = api::AddonState::applied;
    status_.message = {};
    status_.rollout->progress_time = {};  // the deadline is for the pods, and hooks may have used it up
  }

  AddonPass& pass_;
  const ParsedAddon& addon_;
  api::AddonStatus& status_;
  ReleaseSteps steps_;
};

}  // namespace

void install_chart(AddonPass& pass, const ParsedAddon& addon, api::AddonStatus& status) {
  if (status.release && status.release->name_space != addon.home)
    return note_failure(status, "Helm can't move it from the namespace " + status.release->name_space.str() + " to " + addon.home);
  if (!status.release || status.hash != addon.hash) return ChartInstaller(pass, addon, status).run();
  status.rollout->admitted = true;
  if (const auto runs = pass.s.helm.find(addon.name); runs != pass.s.helm.end())
    pass.workloads_changed = std::max(pass.workloads_changed, runs->second.writing.ended);
}

void leave_release(AddonPass& pass, const ParsedAddon& addon, api::AddonStatus& status) {
  ReleaseSteps steps(pass, status, status.release->name_space.str(), &addon);
  if (!steps.begin()) return;
  const auto* last = steps.records().last();
  const HelmContent nothing;
  const auto* content = last != nullptr ? steps.inspect() : &nothing;
  if (content == nullptr || !steps.list(*content) || !admit(pass, addon, status, addon.objects, WantedObjects(content->last))) return;
  status.hash = {};
  const auto is_lost = [&](const api::AddonObject& o) { return !is_among(o, addon.objects); };
  const auto label = status.rollout->revision.str();
  if (last == nullptr) {
    if (prune(pass, status, is_lost, PruneUntil::requested)) status.release.reset(), pass.look_in(next_step);
  } else if (last->is_unfinished()) {
    steps.discard_last();
  } else if (last->label == label || !steps.last_error().empty()) {  // what Helm couldn't do, the manifests' own apply reports
    steps.discard_all();
  } else if (steps.keep([&](const api::AddonObject& o) { return holds_data(o.kind.view()) || is_lost(o); }) &&
             prune_webhooks(pass, status, addon.objects) && steps.compare_with_last()) {
    steps.change({.verb = HelmVerb::stand_in, .documents = listed_documents(addon, status), .label = label});
  }
}

bool uninstall_release(AddonPass& pass, api::AddonStatus& status) {
  ReleaseSteps steps(pass, status, status.release->name_space.str());
  if (!steps.begin()) return false;
  const auto* last = steps.records().last();
  if (last == nullptr) return admit_removal(pass, status);
  const auto* content = steps.inspect();
  const bool is_prepared = last->label == removal_label;
  if (content == nullptr || (!is_prepared && !steps.list(*content)) || !admit_removal(pass, status)) return false;
  const auto* good = steps.records().newest(&HelmRecord::has_worked);
  const auto is_of_crd = [](const api::AddonObject& o) { return is_custom(group_of(o), o.kind.view()); };
  if (is_prepared) {
    // A chart with a hook knows best in which order its objects go. Helm itself would delete the operator first.
    if (content->has_delete_hook && !status.release->skip_hooks.value_or(false) ? steps.delete_brief_hooks(*content)
                                                                                : prune(pass, status, is_of_crd))
      steps.change({.verb = HelmVerb::uninstall});
  } else if (last->is_unfinished()) {
    steps.discard_last();
  } else if (good == nullptr) {
    steps.discard_all();
  } else if (steps.keep([](const api::AddonObject& o) { return holds_data(o.kind.view()); })) {
    steps.change({.verb = HelmVerb::stand_in, .target = good->number, .label = removal_label, .leaves_out_data = true});
  }
  return false;
}

}  // namespace endstate::addons
