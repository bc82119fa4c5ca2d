#include "controllers/cluster/addons/pruner.hpp"

#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::addons {
namespace {

class AddonPruner {
 public:
  AddonPruner(AddonPass& pass, api::AddonStatus& status, PruneUntil until) : pass_(pass), status_(status), until_(until) {}

  // Returns whether an object can leave the status: it was deleted, or it must stay, or it has another owner now. Otherwise it is deleted.
  bool is_gone(const api::AddonObject& o) {
    using namespace std::chrono_literals;
    if (stays(o)) {
      pass_.plan.events.push_back({.warning = false,
                                   .reason = api::reason::applying_addons,
                                   .action = "Prune",
                                   .note = text_of(o) + " is no part of add-on " + status_.name.str() +
                                           " any more, but stays, because it may contain other data. Delete it yourself if it isn't needed",
                                   .regarding = {}});
      return true;
    }
    const auto* kind = pass_.kind_of(o);
    if (kind == nullptr || (++checks_ > max_prunes / 8 && pass_.prune_checks >= max_prunes)) {
      pass_.look_in(1s);
      return false;
    }
    ++pass_.prune_checks;
    const auto mark = pass_.mark_of(kind->resource->group, o.kind.view(), o.name_space.view(), o.name.view()) + "gone";
    const auto* fact = pass_.ask({.id = "is there: " + mark + (pass_.done(mark) ? " since" : ""),
                                  .resource = kind->resource,
                                  .name_space = o.name_space.str(),
                                  .name = o.name.str(),
                                  .max_age = 3s});
    pass_.look_in(4s);
    if (fact == nullptr) return false;
    if (!fact->body) return fact->body.error().code == reconcile::Code::not_found;
    const auto object = nlohmann::json::parse(*fact->body, nullptr, false);
    const auto& meta = reconcile::value_at(object, "/metadata");
    if (!is_ours(meta) || reconcile::text_at(reconcile::value_at(meta, "/annotations"), keep_annotation) == "keep") return true;
    if (meta.contains("deletionTimestamp")) {
      if (until_ == PruneUntil::gone && !status_.rollout)
        note_wait(status_, "for " + text_of(o) + ", which has the finalizers " + reconcile::list_at(meta, "/finalizers").dump());
      return until_ == PruneUntil::requested;
    }
    if (const auto why = pass_.failure_of(kind->resource, {o.name_space, o.name});
        !why.empty() && status_.state == api::AddonState::pending)
      note_failure(status_, text_of(o) + " can't be deleted: " + why);
    if (pass_.plan.actions.size() >= max_actions) return false;
    pass_.plan.actions.push_back({.operation = reconcile::write::Delete{},
                                  .kind = kind,
                                  .cluster = pass_.connection,
                                  .name_space = o.name_space,
                                  .name = o.name,
                                  .uid = reconcile::text_at(meta, "uid"),
                                  .why = "its package doesn't have it any more",
                                  .mark = mark});
    if (!pass_.done(mark)) pass_.look_in(next_step);
    return false;
  }

 private:
  bool is_ours(const nlohmann::json& meta) const {
    const auto name = status_.name.view();
    const auto label = reconcile::text_at(reconcile::value_at(meta, "/labels"), api::label::addon);
    const auto& annotations = reconcile::value_at(meta, "/annotations");
    return label == name || label == own_label_of(name) ||
           (status_.release && reconcile::text_at(annotations, release_annotation) == name &&
            status_.release->name_space == reconcile::text_at(annotations, release_namespace_annotation));
  }

  AddonPass& pass_;
  api::AddonStatus& status_;
  const PruneUntil until_;
  std::size_t checks_ = 0;
};

}  // namespace

bool prune(AddonPass& pass, api::AddonStatus& status, const ObjectFilter& is_lost, PruneUntil until) {
  AddonPruner pruner(pass, status, until);
  for (const bool of_crds : {true, false}) {
    bool all = true;
    std::erase_if(status.objects, [&](const api::AddonObject& o) {
      if (is_custom(group_of(o), o.kind.view()) != of_crds || !is_lost(o)) return false;
      const bool is_gone = pruner.is_gone(o);
      all = all && is_gone;
      return is_gone;
    });
    if (!all) return false;
  }
  return true;
}

bool prune_webhooks(AddonPass& pass, api::AddonStatus& status, WantedObjects wanted) {
  const auto is_lost = [&](const api::AddonObject& o) { return phase_of(o.kind.view()) == AddonPhase::admission && !is_among(o, wanted); };
  return prune(pass, status, is_lost, PruneUntil::requested);
}

}  // namespace endstate::addons
