#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <tuple>

#include "apis/v1alpha1/change_budget.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/patch.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/client/recorded.hpp"
#include "src/kubectl/client/world.hpp"
#include "src/kubectl/commands/pool_changes.hpp"
#include "src/kubectl/commands/run.hpp"
#include "src/kubectl/input/kinds.hpp"
#include "src/kubectl/input/manifests.hpp"
#include "src/kubectl/input/selector.hpp"
#include "src/kubectl/previews/addon_changes.hpp"
#include "src/kubectl/previews/release.hpp"
#include "src/kubectl/previews/what_if.hpp"
#include "src/kubectl/text/changes.hpp"
#include "src/kubectl/text/preview_text.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::Error, reconcile::Kind, reconcile::Result;
using std::chrono::seconds;

// An object that the user would apply: its current state, and the state that would be stored.
struct ObjectToApply {
  const Kind* kind = nullptr;
  std::string name_space, name, before, after;  // JSON; `before` is empty if the object would be created
  std::vector<Change> changes;
  bool is_change() const { return before.empty() || !changes.empty(); }
  std::string title() const {
    std::string out(kind->resource->kind);
    return out + " " + (name_space.empty() ? "" : name_space + "/") + name;
  }
};

// What `-o json` prints.
struct ObjectReport {
  reconcile::Text kind, name_space, name;
  bool created = false;
  std::vector<Change> changes;
};
consteval auto describe(const ObjectReport*) {
  using S = ObjectReport;
  return reconcile::object("An object that would be written.", reconcile::field<&S::kind>("kind", "Its kind."),
                           reconcile::field<&S::name_space>("namespace", "Its namespace.", {.required = true}),
                           reconcile::field<&S::name>("name", "Its name.", {.required = true}),
                           reconcile::field<&S::created>("created", "It doesn't exist yet."),
                           reconcile::field<&S::changes>("changes", "What would change.", {.required = true}));
}
struct RepairReport {
  reconcile::Text name_space, machine, policy, rule, step, reason, message, skipped;
  bool begins = false, needs_person = false;
};
consteval auto describe(const RepairReport*) {
  using S = RepairReport;
  return reconcile::object("What would be done with a Machine that the RepairPolicies in the files change something for.",
                           reconcile::field<&S::name_space>("namespace", "Its namespace."),
                           reconcile::field<&S::machine>("machine", "The Machine."),
                           reconcile::field<&S::policy>("policy", "The namespace and name of the policy that has the rule; absent: none."),
                           reconcile::field<&S::rule>("rule", "The rule that would be applied; absent: none."),
                           reconcile::field<&S::step>("step", "The repair step that begins, or comes next."),
                           reconcile::field<&S::begins>("begins", "The step would be ordered now."),
                           reconcile::field<&S::needs_person>("needsPerson", "A person would be called."),
                           reconcile::field<&S::reason>("reason", "Why it waits; absent: it doesn't."),
                           reconcile::field<&S::message>("message", "The same for people."),
                           reconcile::field<&S::skipped>("skipped", "The steps before, which nobody can carry out, and why."));
}
RepairReport report_of(const std::string& name_space, const WhatIf& what) {
  const auto step = what.step ? what.step : what.next;
  return {.name_space = name_space,
          .machine = what.machine,
          .policy = what.policy.empty() ? std::string() : name_space + "/" + what.policy,
          .rule = what.rule,
          .step = step ? reconcile::name_of(*step) : std::string_view(),
          .reason = what.held_by ? what.held_by->reason : reconcile::Text(),
          .message = what.held_by ? what.held_by->message : reconcile::Text(),
          .skipped = what.skipped,
          .begins = what.step && !what.held_by,
          .needs_person = what.needs_person};
}
struct DiffReport {
  std::vector<ObjectReport> objects;
  std::vector<machine_set::Preview> previews;
  std::vector<RepairReport> repairs;
  std::vector<std::string> notes;
  std::vector<channel::ChannelPreview> releases{};
  std::vector<AddonChange> addons{};
};
consteval auto describe(const DiffReport*) {
  using S = DiffReport;
  return reconcile::object("What an apply would do.", reconcile::field<&S::objects>("objects", "The objects.", {.required = true}),
                           reconcile::field<&S::previews>("previews", "The rollouts.", {.required = true}),
                           reconcile::field<&S::repairs>("repairs", "What the RepairPolicies change now.", {.required = true}),
                           reconcile::field<&S::releases>("releases", "The releases of the ReleaseChannels; absent: none."),
                           reconcile::field<&S::addons>("addons", "The add-ons that get another version; absent: none."),
                           reconcile::field<&S::notes>("notes", "What was not checked, and why.", {.required = true}));
}

// Why the command ends early, and its exit code.
struct Stop {
  std::string why;
  int code;
  bool is_invalid = false;  // the API server finds fault with the object
};

// Sorts the sets so that a set comes after the one that it waits for (rollout.after). Cycles keep their order: their previews report that
// they wait forever.
std::vector<Ref<api::MachineSet>> in_order(std::vector<Ref<api::MachineSet>> sets) {
  std::vector<Ref<api::MachineSet>> out;
  while (!sets.empty()) {
    const auto ready = std::find_if(sets.begin(), sets.end(), [&](const auto& s) {
      const auto& after = s->spec.rollout.after;
      return !after || std::none_of(sets.begin(), sets.end(), [&](const auto& o) {
        return o->metadata.key() == reconcile::Key{s->metadata.name_space, after->name} && o != s;
      });
    });
    const auto next = ready == sets.end() ? sets.begin() : ready;
    out.push_back(*next);
    sets.erase(next);
  }
  return out;
}

// If the files contain only budgets, returns the sets of the namespace with a running rollout, to preview the budgets' effect on them.
std::vector<Ref<api::MachineSet>> sets_under_way(const Session& s, std::vector<std::string>& notes) {
  auto all = s.client.list<api::MachineSet>(s.name_space);
  if (!all) {
    notes.push_back("machinesets can't be listed (" + all.error().message +
                    "): what the budget does to rollouts that are under way is not shown");
    return {};
  }
  std::erase_if(*all, [](const Ref<api::MachineSet>& set) {
    const auto& rollout = set->status.rollout;
    return !rollout || rollout->phase == api::RolloutPhase::complete || rollout->phase == api::RolloutPhase::rolled_back;
  });
  return std::move(*all);
}

// Completes an edited Cluster by what the operator would make of it. Returns the sets and packages that the operator would write.
std::vector<ObjectToApply> objects_caused_by(ObjectToApply& w, Client& client, const Overrides& files, std::vector<std::string>& notes) {
  if (w.kind != &reconcile::kind_of<api::Cluster> || !w.is_change()) return {};
  auto effects = effects_of_cluster(client, w.before, w.after, files);
  if (!effects) {
    notes.push_back("what " + w.title() + " does to its version and its pools isn't shown: " + effects.error().message);
    return {};
  }
  w.after = std::move(effects->cluster);
  for (auto& change : effects->effective)
    if (std::ranges::count(w.changes, change.path, &Change::path) == 0)
      w.changes.push_back({"effective " + change.path, std::move(change.before), std::move(change.after)});
  for (const auto& note : effects->notes) notes.push_back(w.title() + ": " + note);
  std::vector<ObjectToApply> out;
  for (auto& o : effects->objects)
    out.push_back({.kind = o.kind, .name_space = o.name_space, .name = o.name, .before = std::move(o.before), .after = std::move(o.after)});
  return out;
}

// The operator gives a set the packages of its Cluster's number after the files were applied.
void take_moved_packages(const ObjectToApply& caused, ObjectToApply& of_files) {
  if (caused.kind != &reconcile::kind_of<api::MachineSet> || caused.before.empty()) return;
  const nlohmann::json::json_pointer packages("/spec/template/spec/packages");
  const auto moved = nlohmann::json::parse(caused.after).value(packages, nlohmann::json());
  if (moved == nlohmann::json::parse(caused.before).value(packages, nlohmann::json())) return;
  auto after = nlohmann::json::parse(of_files.after);
  after[packages] = moved;
  of_files.after = after.dump();
  of_files.changes = changes_between(of_files.before, of_files.after);
}

class Differ {
 public:
  Differ(const Session& s, const DiffArgs& args) : s_(s), args_(args) {}

  int run(std::istream& standard_input) {
    auto stop = args_.target ? take_revision() : take_files(standard_input);
    if (stop) return s_.fail(plain(stop->why), stop->code);
    if (auto error = decode_all()) return s_.fail(*error);
    for (std::size_t i = 0, given = wanted_.size(); i < given; ++i)
      for (auto& caused : objects_caused_by(wanted_[i], s_.client, files_, notes_)) add_caused(std::move(caused));
    if (auto error = decode_all()) return s_.fail(*error);
    if (auto error = preview_sets()) return s_.fail(*error);
    if (auto error = preview_channels()) return s_.fail(*error);
    preview_policies();
    addons_ = addon_changes(s_.client, files_, notes_);
    print();
    return std::any_of(wanted_.begin(), wanted_.end(), [](const ObjectToApply& w) { return w.is_change(); }) ? exit_code::no
                                                                                                             : exit_code::good;
  }

 private:
  // ---- what would be stored ----

  std::optional<Stop> take_files(std::istream& standard_input) {
    const auto selector = parse_selector(args_.selector);
    if (!selector) return Stop{"-l: " + selector.error().message, exit_code::usage};
    const auto manifests = read_manifests(args_.files, standard_input, args_.recursive);
    if (!manifests) return Stop{manifests.error().message, exit_code::usage};
    for (const auto& m : *manifests) {
      if (!api::matches(*selector, m.labels)) continue;
      const auto* kind = kind_named(m.api_version, m.kind);
      if (kind == nullptr) {
        notes_.push_back(m.where + ": " + m.kind + " " + m.name + " (" + m.api_version +
                         ") isn't one of endstate's kinds for users and is left out: kubectl diff shows it");
        continue;
      }
      if (const auto field = unknown_field(m.json, *kind->type); !field.empty())
        return Stop{m.where + ": " + m.kind + " " + m.name + ": there is no field " + field + "; kubectl explain " +
                        std::string(kind->resource->plural) + " lists them",
                    exit_code::usage};
      if (!m.name_space.empty() && !kind->resource->namespaced)
        return Stop{m.where + ": a " + m.kind + " has no namespace", exit_code::usage};
      auto stop = take(m, *kind);
      if (stop && stop->is_invalid && !m.oddity.empty()) return Stop{m.where + ": " + m.oddity + " (" + stop->why + ")", exit_code::usage};
      if (stop) return stop;
      if (!m.oddity.empty()) notes_.push_back(m.where + ": " + m.oddity);
    }
    if (wanted_.empty() && notes_.empty()) return Stop{"no object in the files has the labels " + args_.selector, exit_code::usage};
    return std::nullopt;
  }

  std::optional<Stop> take(const ManifestDocument& m, const Kind& kind) {
    ObjectToApply w{.kind = &kind,
                    .name_space = kind.resource->namespaced ? (m.name_space.empty() ? s_.name_space : m.name_space) : "",
                    .name = m.name};
    auto live = get(w);
    if (!live && live.error().code != Code::not_found) return Stop{m.where + ": " + live.error().message, exit_code::server};
    const std::string manifest = kind.resource->namespaced ? with_namespace(m.json, w.name_space) : m.json;
    if (live) w.before = std::move(*live);
    const auto patch = w.before.empty() ? std::string() : apply_patch(annotation_of(w.before, last_applied), manifest, w.before);
    w.after = w.before.empty() ? manifest : merged(w.before, patch);
    if (w.before.empty() || patch != "{}" || args_.server_side) {
      reconcile::Call call{.verb = args_.server_side  ? reconcile::Verb::apply
                                   : w.before.empty() ? reconcile::Verb::create
                                                      : reconcile::Verb::merge_patch,
                           .body = args_.server_side || w.before.empty() ? manifest : patch};
      if (auto stop = dry_run(w, std::move(call), m.where)) return stop;
    }
    if (&kind == &reconcile::kind_of<api::MachineSet> && !w.before.empty()) w.after = with_replicas_kept(w.after, w.before);
    return add(std::move(w));
  }

  // Replaces the set's template by that of a revision.
  std::optional<Stop> take_revision() {
    ObjectToApply w{.kind = &reconcile::kind_of<api::MachineSet>, .name_space = s_.name_space, .name = args_.target->name};
    auto live = get(w);
    if (!live) return Stop{live.error().message, exit_code::server};
    w.before = std::move(*live);
    const auto set = s_.client.read<api::MachineSet>(w.before);
    if (!set) return Stop{set.error().message, exit_code::server};
    auto objects = World(s_.client, {}).revisions(**set);
    if (!objects) return Stop{objects.error().message, exit_code::server};
    const auto revisions = recorded(**set, *objects);
    const auto to = undo_target(**set, revisions, args_.to_revision);
    if (!to) return Stop{to.error().message, exit_code::usage};
    const auto restored = template_to_restore(**set, **to);
    if (!restored) return Stop{restored.error().message, exit_code::usage};
    w.after = with_template(w.before, *restored);
    const auto patch = reconcile::JsonPatch().replace("/spec/template", reconcile::Value::raw(*restored));
    if (auto stop = dry_run(w, {.verb = reconcile::Verb::json_patch, .body = patch.json()}, "machineset/" + w.name)) return stop;
    return add(std::move(w));
  }

  Result<std::string> get(const ObjectToApply& w) {
    return s_.client.send({.verb = reconcile::Verb::get, .resource = w.kind->resource, .name_space = w.name_space, .name = w.name});
  }

  // Sends the write as a server-side dry run, which stores nothing. If the user has no right to write the object, the locally merged result
  // is used.
  std::optional<Stop> dry_run(ObjectToApply& w, reconcile::Call call, const std::string& where) {
    call.resource = w.kind->resource;
    call.name_space = w.name_space;
    if (call.verb != reconcile::Verb::create) call.name = w.name;
    call.query = reconcile::encode_query({{"dryRun", "All"},
                                          {"fieldManager", field_manager},
                                          {"fieldValidation", "Strict"},
                                          {"force", call.verb == reconcile::Verb::apply ? "true" : ""}});
    auto reply = s_.client.send(std::move(call));
    if (reply) {
      w.after = std::move(*reply);
      return std::nullopt;
    }
    if (reply.error().code != Code::forbidden)
      return Stop{where + ": the API server would refuse it: " + explain_error(reply.error()), exit_code::server,
                  reply.error().code == Code::invalid};
    const bool by_policy = reply.error().message.find("ValidatingAdmissionPolicy") != std::string::npos;
    notes_.push_back(by_policy ? "the API server would refuse " + w.title() + " from you: " + reply.error().message
                               : "you have no right to write " + w.title() + ": whether the API server would take it was not checked");
    return std::nullopt;
  }

  std::optional<Stop> add(ObjectToApply w) {
    const auto twice = std::find_if(wanted_.begin(), wanted_.end(), [&](const ObjectToApply& o) {
      return o.kind == w.kind && o.name == w.name && o.name_space == w.name_space;
    });
    if (twice != wanted_.end()) return Stop{w.title() + " is in the files twice", exit_code::usage};
    if (!w.before.empty()) w.changes = changes_between(w.before, w.after);
    wanted_.push_back(std::move(w));
    return std::nullopt;
  }

  void add_caused(ObjectToApply caused) {
    const auto of_files = std::ranges::find(wanted_, caused.title(), &ObjectToApply::title);
    if (of_files == wanted_.end()) return (void)add(std::move(caused));
    take_moved_packages(caused, *of_files);
  }

  // Returns null if the set isn't in the files.
  const ObjectToApply* find_set(const reconcile::Key& key) const {
    for (const auto& w : wanted_)
      if (w.kind == &reconcile::kind_of<api::MachineSet> && key.name == w.name && key.name_space == w.name_space) return &w;
    return nullptr;
  }

  // ---- what would happen ----

  // Fills files_ with all that would be stored.
  std::optional<Error> decode_all() {
    std::optional<Error> first;
    std::apply([&](auto&... all) { (decode_kind(all, first), ...); }, files_.lists);
    return first;
  }
  template <class T>
  void decode_kind(std::vector<Ref<T>>& out, std::optional<Error>& first) {
    out.clear();
    for (const auto& w : wanted_) {
      if (w.kind != &reconcile::kind_of<T>) continue;
      auto object = s_.client.read<T>(w.after);
      if (object)
        out.push_back(std::move(*object));
      else if (!first)
        first = Error{Code::invalid, w.title() + ": " + object.error().message};
    }
  }

  std::optional<Error> preview_sets() {
    auto sets = files_.of<api::MachineSet>();
    if (sets.empty() && !files_.of<api::ChangeBudget>().empty()) sets = sets_under_way(s_, notes_);
    World world(s_.client, files_);
    for (const auto& set : in_order(std::move(sets)))
      if (auto error = preview_set(world, set)) return error;
    notes_.insert(notes_.end(), world.notes().begin(), world.notes().end());
    const auto at_once =
        std::count_if(previews_.begin(), previews_.end(), [](const auto& p) { return p.offset == seconds(0) && p.result.touched > 0; });
    if (at_once > 1) notes_.emplace_back("each set is previewed by itself: those that share a budget or free hosts take longer together");
    return std::nullopt;
  }

  std::optional<Error> preview_set(World& world, const Ref<api::MachineSet>& set) {
    const auto* w = find_set(set->metadata.key());
    auto in = world.input(set, w == nullptr || !w->before.empty());
    if (!in) return in.error();
    in->machine_time = args_.machine_time;
    seconds offset{0};
    if (const auto& after = set->spec.rollout.after)
      if (const auto it = done_.find({set->metadata.name_space, after->name}); it != done_.end()) {
        in->after = it->second.set;
        offset = it->second.at;
        in->now += offset;
      }
    auto result = machine_set::preview(*in);
    // The set's state after the rollout, for sets that wait for it.
    auto finished = std::make_shared<api::MachineSet>(*set);
    finished->status.rollout = api::RolloutStatus{};
    finished->status.rollout->phase = api::RolloutPhase::complete;
    finished->status.current_revision = finished->status.update_revision = result.to;
    finished->status.observed_generation = finished->metadata.generation;
    if (result.end == machine_set::PreviewEnd::complete || result.end == machine_set::PreviewEnd::nothing)
      done_[set->metadata.key()] = {finished, offset + result.duration};
    previews_.push_back({offset, std::move(result)});
    return std::nullopt;
  }

  std::optional<Error> preview_channels() {
    for (const auto& one : files_.of<api::ReleaseChannel>()) {
      auto preview = preview_release(s_.client, one, files_, args_.machine_time, notes_);
      if (!preview) return preview.error();
      releases_.push_back(std::move(*preview));
    }
    return std::nullopt;
  }

  // Finds out what the new and edited RepairPolicies would change now. Those of a namespace may select the same Machines, and then only one
  // of them decides. So they are previewed together.
  void preview_policies() {
    std::map<std::string, std::vector<std::string>> names;  // by namespace
    for (const auto& w : wanted_)
      if (w.kind == &reconcile::kind_of<api::RepairPolicy> && w.is_change()) names[w.name_space].push_back(w.name);
    for (auto& [name_space, edited] : names) {
      auto changes = what_if_policies(s_.client, name_space, files_, notes_);
      if (changes)
        policies_.push_back({name_space, std::move(edited), std::move(*changes)});
      else
        notes_.push_back("what the RepairPolicies in namespace " + name_space +
                         " would change now is not shown: " + changes.error().message);
    }
  }

  // ---- output ----

  void print() const {
    if (args_.output == "json") return print_json();
    for (const auto& w : wanted_) {
      if (!w.is_change()) continue;
      s_.out << w.title() << (w.before.empty() ? " would be created" : " would change") << "\n";
      for (const auto& c : w.changes) {
        s_.out << (c.before.empty() ? "  + " : c.after.empty() ? "  - " : "  ~ ") << c.path << ": ";
        if (!c.before.empty() && !c.after.empty())
          s_.out << plain(c.before) << " -> " << plain(c.after) << "\n";
        else
          s_.out << plain(c.before + c.after) << "\n";
      }
    }
    for (const auto& p : previews_) {
      const auto* w = find_set({p.result.name_space, p.result.set});
      const bool unchanged = (w == nullptr || !w->is_change()) && p.result.end == machine_set::PreviewEnd::nothing;
      if (!unchanged) s_.out << "\n" << preview_text(p.result, args_.all, p.offset);
    }
    for (const auto& a : addons_) s_.out << "\n" << addon_change_text(a, args_.all);
    for (const auto& r : releases_) s_.out << "\n" << release_preview_text(r, args_.all);
    for (const auto& p : policies_) s_.out << "\n" << policy_preview_text(p.names, p.changes, args_.all);
    for (const auto& n : notes_) s_.err << "note: " << plain(n) << "\n";
  }

  void print_json() const {
    DiffReport out{.notes = notes_, .releases = releases_, .addons = addons_};
    for (const auto& w : wanted_) out.objects.push_back({w.kind->resource->kind, w.name_space, w.name, w.before.empty(), w.changes});
    for (const auto& p : previews_) {
      auto& preview = out.previews.emplace_back(p.result);
      for (auto& step : preview.steps) {
        step.begin += p.offset;
        step.machines_done += p.offset;
        step.end += p.offset;
        for (auto& l : step.limits) l.first += p.offset;
      }
    }
    for (const auto& p : policies_)
      for (const auto& c : p.changes) out.repairs.push_back(report_of(p.name_space, c));
    s_.out << reconcile::encode(out) << "\n";
  }

  struct PolicyPreview {  // of a namespace
    std::string name_space;
    std::vector<std::string> names;
    std::vector<WhatIf> changes;
  };
  struct OffsetPreview {
    seconds offset;
    machine_set::Preview result;
  };
  struct Done {
    Ref<api::MachineSet> set;
    seconds at;
  };
  const Session& s_;
  const DiffArgs& args_;
  std::vector<ObjectToApply> wanted_;
  Overrides files_;
  std::vector<OffsetPreview> previews_;
  std::vector<PolicyPreview> policies_;
  std::vector<channel::ChannelPreview> releases_;
  std::vector<AddonChange> addons_;
  std::map<reconcile::Key, Done> done_;
  std::vector<std::string> notes_;
};

}  // namespace

int run_diff(const Session& session, const DiffArgs& args, std::istream& standard_input) {
  return Differ(session, args).run(standard_input);
}

}  // namespace endstate::kubectl
