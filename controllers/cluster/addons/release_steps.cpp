#include "controllers/cluster/addons/release_steps.hpp"

#include <algorithm>

#include "controllers/model/addons.hpp"

namespace endstate::addons {
namespace {

constexpr std::chrono::seconds first_helm_retry{5};
constexpr std::chrono::minutes helm_of_others_lasts{15};  // after which their pending revision counts as interrupted
constexpr int most_helm_doublings = 6;

reconcile::write::Patch setting(const char* map, std::string_view key, std::string_view value) {
  reconcile::write::Patch out;
  out.changes.set({"metadata", map, std::string(key)}, reconcile::Text(value));
  return out;
}

}  // namespace

ReleaseSteps::ReleaseSteps(AddonPass& pass, api::AddonStatus& status, std::string name_space, const ParsedAddon* addon)
    : pass_(pass), status_(status), name_space_(std::move(name_space)), occasion_(occasion_of(status)) {
  if (const auto found = pass.s.helm.find(status.name.view()); found != pass.s.helm.end()) runs_ = found->second;
  if (runs_.writing.id == occasion_) error_ = runs_.writing.error;
  for (const auto* version = addon; version != nullptr; version = version->former.get())
    for (const auto& values : version->chart ? version->chart->values : std::vector<ValuesFile>())
      if (values.is_secret) secret_values_.push_back(values.yaml);
}

bool ReleaseSteps::begin() {
  note_wait(status_, "for Helm");
  if (!error_.empty()) {
    const bool is_of_others = error_.find("cannot be imported into the current release") != std::string::npos;
    note_failure(status_, (is_of_others ? "remove the object, or give the add-on `takeOwnership: true`: " : "") + pass_.explained(error_));
  }
  if (const auto why = pass_.failure_of(&reconcile::resource_of<api::AddonVersion>, {{}, status_.name}); !why.empty())
    note_failure(status_, why);
  if (runs_.writing.is_running) {
    pass_.look_in(next_step);
    return false;
  }
  auto records = read_release_records(pass_, status_, name_space_, runs_.writing);
  if (records) records_ = std::move(*records);
  return records.has_value();
}

bool ReleaseSteps::is_due(const HelmRun& run, const std::string& id) {
  if (run.id != id || run.error.empty()) return true;
  const auto due = run.ended + first_helm_retry * (1 << std::min(run.failures - 1, most_helm_doublings));
  if (pass_.now < due) pass_.look_in(due - pass_.now);
  return pass_.now >= due;
}

void ReleaseSteps::start(HelmTask task) {
  const auto* deployed = records_.newest(&HelmRecord::is_deployed);
  task.cluster_uid = pass_.s.cluster->metadata.uid.str();
  task.connection = pass_.connection;
  task.release = status_.name.str();
  task.name_space = name_space_;
  task.last = records_.last() != nullptr ? records_.last()->number : 0;
  task.deployed = deployed != nullptr ? deployed->number : 0;
  task.secret_values = secret_values_;
  task.kubernetes = pass_.s.connection.version;
  task.timeout = progress_deadline(*in_force(*pass_.s.cluster, status_.name));
  const auto mark = pass_.mark_of_helm(status_.name) + (task.verb == HelmVerb::inspect ? "inspect" : "");
  pass_.look_in(next_step);
  // It is first, so that the limit on a pass's actions never holds it.
  pass_.plan.actions.insert(pass_.plan.actions.begin(), {.operation = reconcile::write::Start{std::move(task)},
                                                         .kind = &reconcile::kind_of<api::AddonVersion>,
                                                         .cluster = pass_.connection,
                                                         .name = status_.name,
                                                         .why = "Helm runs for an add-on",
                                                         .mark = mark});
}

const HelmContent* ReleaseSteps::inspect(const std::optional<ChartWithValues>& chart, const HelmRecord* target) {
  auto id = occasion_ + (chart ? " chart " : " ") + (target != nullptr ? target->uid : "");
  for (const auto& record : records_.all) id += " " + record.uid;
  const auto& run = runs_.reading;
  if (run.id == id && run.content) return run.content.get();
  if (run.id == id && !run.error.empty()) note_failure(status_, pass_.explained(run.error));
  if (run.is_running)
    pass_.look_in(next_step);
  else if (is_due(run, id))
    start({.verb = HelmVerb::inspect,
           .id = id,
           .target = target != nullptr ? target->number : 0,
           .chart = chart,
           .takes_ownership = in_force(*pass_.s.cluster, status_.name)->take_ownership.value_or(false)});
  return nullptr;
}

bool ReleaseSteps::list(const HelmContent& content) {
  bool all = true;
  for (const auto* objects : {&content.last, &content.deployed})
    for (const auto& o : *objects) {
      if (is_listed(o, status_)) continue;
      const auto place = pass_.place_of(o);
      all = all && place.is_answered;
      if (place.kind == nullptr) continue;
      if (pass_.has_room(status_)) {
        pass_.list(o, *place.kind, status_);
      } else if (!pass_.is_rollback(status_) || holds_data(o.kind)) {  // nothing would keep Helm from deleting it
        note_failure(status_, pass_.lack_of_room(*objects, status_));
        return false;
      }
    }
  return all;
}

bool ReleaseSteps::keep(const ObjectFilter& is_left_out) {
  bool all = true;
  for (const auto& o : status_.objects)
    if (stays(o) && is_left_out(o))
      all = pass_.once(status_, o, setting("annotations", keep_annotation, "keep"), records_.last()->uid, "Helm would delete it") && all;
  return all;
}

bool ReleaseSteps::adopt() {
  bool all = true;
  for (const auto& o : status_.objects) {
    if (o.kind == "Namespace" && o.name == name_space_) continue;  // other add-ons may share it
    auto patch = setting("labels", "app.kubernetes.io/managed-by", "Helm");
    patch.changes.set({"metadata", "annotations", std::string(release_annotation)}, status_.name)
        .set({"metadata", "annotations", std::string(release_namespace_annotation)}, reconcile::Text(name_space_));
    all = pass_.once(status_, o, std::move(patch), occasion_, "Helm takes it over") && all;
  }
  return all;
}

bool ReleaseSteps::delete_brief_hooks(const HelmContent& content) {
  const auto* failed = records_.newest([](const HelmRecord& r) { return !r.has_worked(); });
  if (failed == nullptr && error_.empty()) return true;
  const auto occasion = occasion_ + records_.last()->uid + std::to_string(runs_.writing.failures);
  bool all = true;
  for (const auto& hook : content.brief_hooks) {
    const auto place = builtin_place(hook.group, hook.kind);
    if (!place || holds_data(hook.kind)) continue;
    const auto& space = hook.name_space.empty() ? hook.home : hook.name_space;
    const api::AddonObject o{hook.api_version, hook.kind, place->plural, place->namespaced ? space : "", hook.name};
    all = pass_.once(status_, o, reconcile::write::Delete{}, occasion, "a failed hook has left it") && all;
  }
  return all;
}

bool ReleaseSteps::create_early_crds(const HelmContent& content) {
  bool all = true;
  for (const auto& crd : content.early_crds) {
    const auto mark = pass_.mark_of("early", crd.kind, "", crd.name) + occasion_;
    const auto done = pass_.done(mark);
    if (done && pass_.now >= *done + settles) continue;
    all = false;
    pass_.look_in(next_step);
    const auto* kind = pass_.place_of(crd).kind;
    if (done || kind == nullptr) continue;
    if (const auto why = pass_.failure_of(kind->resource, {{}, crd.name}); !why.empty()) note_failure(status_, crd.text() + ": " + why);
    reconcile::write::Operation operation = reconcile::write::Create{reconcile::Value::raw(crd.body), true};
    if (is_listed(crd, status_)) operation = reconcile::write::Apply{reconcile::Value::raw(crd.body)};
    pass_.write(
        {.operation = std::move(operation), .kind = kind, .name = crd.name, .why = "its chart has objects of its kind", .mark = mark});
  }
  return all;
}

void ReleaseSteps::discard_last() {
  const auto& last = *records_.last();
  if (!is_due(runs_.writing, occasion_)) return;
  // A person's upgrade inherits the label, but endstate runs Helm only between the admission and the end of a rollout.
  const bool is_of_others = last.label.empty() || !status_.release || (!status_.hash.empty() && last.label != interim_label);
  if (is_of_others && pass_.s.now.wall < last.time + helm_of_others_lasts)
    return note_wait(status_, "for somebody else's run of Helm: its release is " + last.status);
  if (!status_.release) status_.release = {name_space_};
  status_.release->interrupted = last.number;
  pass_.is_lock = true;
  pass_.once(status_, last.secret, reconcile::write::Delete{}, last.uid, "Helm didn't end it");
}

void ReleaseSteps::discard_all() {
  for (const auto& record : records_.all) pass_.once(status_, record.secret, reconcile::write::Delete{}, record.uid, "the release ends");
}

bool ReleaseSteps::compare_with_last() {
  const auto* deployed = records_.newest(&HelmRecord::is_deployed);
  if (deployed == nullptr || deployed == records_.last()) return true;
  pass_.once(status_, deployed->secret, setting("labels", "status", "superseded"), deployed->uid, "a later revision has changed it");
  return false;
}

void ReleaseSteps::change(HelmTask task) {
  task.id = occasion_;
  task.skips_hooks = task.skips_hooks || status_.release->skip_hooks.value_or(false);
  pass_.is_lock = true;
  if (is_due(runs_.writing, occasion_)) start(std::move(task));
}

}  // namespace endstate::addons
