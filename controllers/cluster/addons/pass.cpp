#include "controllers/cluster/addons/pass.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "controllers/common/cut.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/marks.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::addons {
namespace {

const std::string& namespace_if_any(const WantedObject& o) { return o.name_space.empty() ? o.home : o.name_space; }

}  // namespace

std::string group_of(const api::AddonObject& o) {
  const auto version = o.api_version.view();
  const auto slash = version.find('/');
  return slash == std::string_view::npos ? std::string() : std::string(version.substr(0, slash));
}

bool is_same(const api::AddonObject& listed, const WantedObject& o) {
  return listed.name == o.name && listed.kind == o.kind && (listed.name_space.empty() || listed.name_space == namespace_if_any(o)) &&
         group_of(listed) == o.group;
}

bool is_among(const api::AddonObject& listed, WantedObjects wanted) {
  return std::ranges::any_of(wanted, [&](const WantedObject& o) { return is_same(listed, o); });
}

bool is_listed(const WantedObject& wanted, const api::AddonStatus& status) {
  return std::ranges::any_of(status.objects, [&](const api::AddonObject& o) { return is_same(o, wanted); });
}

const WantedObject* counterpart(const WantedObject& o, WantedObjects others) {
  const auto found = std::ranges::find_if(others, [&](const WantedObject& x) {
    return x.name == o.name && x.kind == o.kind && x.group == o.group && namespace_if_any(x) == namespace_if_any(o);
  });
  return found == others.end() ? nullptr : &*found;
}

bool is_custom(std::string_view group, std::string_view kind) {
  return group.find('.') != std::string_view::npos && !builtin_place(group, kind);
}

std::string occasion_of(const api::AddonStatus& status) {
  return status.rollout ? status.rollout->revision.str() + " " + reconcile::format_rfc3339(status.rollout->start_time) : "no rollout";
}

void note_failure(api::AddonStatus& status, const std::string& why) {
  if (status.state == api::AddonState::failed) return;
  status.state = api::AddonState::failed;
  status.message = cut(why, 1024);
}

void note_wait(api::AddonStatus& status, const std::string& what) {
  if (status.state == api::AddonState::failed) return;
  status.state = api::AddonState::pending;
  if (!what.empty()) status.message = cut("waits " + what, 1024);
}

AddonPass::AddonPass(const AddonsSnapshot& snapshot)
    : s(snapshot), memory(*s.memory), now(s.now.mono), connection(connection_of(*s.cluster)) {}

void AddonPass::look_in(std::chrono::nanoseconds time) {
  reconcile::look_again(plan.again, std::max(std::chrono::ceil<std::chrono::milliseconds>(time), next_step));
}

const reconcile::Fact* AddonPass::ask(reconcile::Query query) {
  const auto fact = memory.facts.find(query.id);
  query.cluster = connection;
  if (const auto asked = std::ranges::find(plan.queries, query.id, &reconcile::Query::id); asked != plan.queries.end())
    asked->max_age = std::min(asked->max_age, query.max_age);  // one answer serves all who ask, so it is as young as any of them needs
  else
    plan.queries.push_back(std::move(query));
  if (fact != memory.facts.end()) return &fact->second;
  look_in(next_step);
  return nullptr;
}

bool AddonPass::is_rollback(const api::AddonStatus& status) const {
  const auto* past = entry_named(s.cluster->status.control_plane.addon_rollouts, status.name);
  return status.rollout && past != nullptr && past->last_good && revision_of(*past->last_good) == status.rollout->revision;
}

std::string AddonPass::explained(const std::string& refusal) const {
  const bool may_lack_rights = !s.version && refusal.find("forbidden") != std::string::npos;
  return (may_lack_rights ? "if endstate lacks rights, apply the output of `kubectl endstate addon rights` to that cluster: " : "") +
         refusal;
}

std::string AddonPass::failure_of(const reconcile::Resource* resource, const reconcile::Key& key) const {
  const auto found = std::ranges::find_if(memory.failures, [&](const auto& f) { return f.resource == resource && f.key == key; });
  return found == memory.failures.end() ? "" : explained(found->error.message);
}

const reconcile::Kind* AddonPass::kind_of(const api::AddonObject& o) const {
  const auto group = group_of(o);
  const auto version = o.api_version.view().substr(group.empty() ? 0 : group.size() + 1);
  return s.kinds->get(group, version, o.kind.view(), {o.resource.str(), !o.name_space.empty()});
}

AddonPass::Place AddonPass::place_of(const WantedObject& o) {
  using namespace std::chrono_literals;
  if (o.place != nullptr) return {o.place};
  if (const auto known = builtin_place(o.group, o.kind)) return {s.kinds->get(o.group, o.version, o.kind, *known)};
  const auto id = "kinds of " + o.api_version;
  const auto fact = memory.facts.find(id);
  Place out{.is_answered = fact != memory.facts.end()};
  const auto served = nlohmann::json::parse(out.is_answered ? fact->second.body.value_or("") : "", nullptr, false);
  for (const auto& r : reconcile::list_at(served, "/resources")) {
    const auto name = reconcile::text_at(r, "name");
    if (reconcile::text_at(r, "kind") != o.kind || name.empty() || name.find('/') != std::string::npos) continue;
    out.kind = s.kinds->get(o.group, o.version, o.kind, {name, reconcile::value_at(r, "/namespaced") != false});
  }
  // If the kind is unknown, it is queried again soon, because someone else may create its CRD.
  ask({.id = id, .path = (o.group.empty() ? "/api/" : "/apis/") + o.api_version, .max_age = out.kind != nullptr ? period : 5s});
  return out;
}

bool AddonPass::has_room(const api::AddonStatus& status) const {
  std::size_t total = 0;
  for (const auto& addon : addons) total += addon.objects.size();
  return status.objects.size() < api::max_addon_objects && total < api::max_objects_of_addons;
}

std::string AddonPass::lack_of_room(WantedObjects more, const api::AddonStatus& status) const {
  const auto added = static_cast<std::size_t>(std::ranges::count_if(more, [&](const auto& o) { return !is_listed(o, status); }));
  auto total = added;
  for (const auto& addon : addons) total += addon.objects.size();
  const auto own = status.objects.size() + added;
  if (added == 0 || (own <= api::max_addon_objects && total <= api::max_objects_of_addons)) return {};
  return "it would have " + std::to_string(own) + " objects with those of its former version, and all add-ons " + std::to_string(total) +
         "; the limits are " + std::to_string(api::max_addon_objects) + " and " + std::to_string(api::max_objects_of_addons);
}

void AddonPass::list(const WantedObject& o, const reconcile::Kind& place, api::AddonStatus& status) {
  status.objects.push_back({o.api_version, o.kind, place.resource->plural, place.resource->namespaced ? namespace_if_any(o) : "", o.name,
                            o.is_kept ? std::optional(true) : std::nullopt});
  is_lock = true;
}

std::string AddonPass::conflict_in(WantedObjects objects, const api::AddonStatus& status) const {
  for (const auto& o : objects) {
    if (o.kind == "Namespace" || is_listed(o, status)) continue;
    for (const auto& other : addons) {
      if (!is_listed(o, other)) continue;
      const auto parsed = std::ranges::find(*s.addons, other.name.view(), &ParsedAddon::name);
      const bool has_given_it_up = parsed == s.addons->end() || (parsed->is_read() && counterpart(o, parsed->objects) == nullptr);
      if (other.release || !has_given_it_up) return o.text() + " belongs to the add-on " + other.name.str() + ": leave it out of one";
    }
  }
  return {};
}

// An object without a namespace has `default` here, because the manifest and the status may differ in that.
std::string AddonPass::mark_of(std::string_view group, std::string_view kind, std::string_view space, std::string_view name) const {
  std::string out = std::string(connection.empty() ? meta_addon_mark : addon_mark) + s.cluster->metadata.uid.str() + "/";
  for (const auto part : {group, kind, space.empty() ? std::string_view("default") : space, name}) out.append(part).append("/");
  return out;
}

std::optional<reconcile::MonoTime> AddonPass::done(const std::string& mark) const {
  const auto found = memory.done.find(mark);
  return found == memory.done.end() ? std::nullopt : std::optional(found->second);
}

bool AddonPass::write(reconcile::Action action) {
  look_in(next_step);
  if (plan.actions.size() >= max_actions) return false;
  action.cluster = connection;
  plan.actions.push_back(std::move(action));
  return true;
}

std::optional<reconcile::MonoTime> AddonPass::once(api::AddonStatus& status, const api::AddonObject& o,
                                                   reconcile::write::Operation operation, const std::string& occasion, const char* why) {
  const auto mark = mark_of("once " + group_of(o), o.kind.view(), o.name_space.view(), o.name.view()) + why + occasion;
  const auto* kind = kind_of(o);
  if (const auto time = done(mark); time || kind == nullptr) return time.value_or(reconcile::MonoTime());
  const auto* there = ask({.id = "exists: " + mark, .resource = kind->resource, .name_space = o.name_space.str(), .name = o.name.str()});
  if (there == nullptr) return std::nullopt;
  if (!there->body && there->body.error().code == reconcile::Code::not_found) return reconcile::MonoTime();
  if (const auto error = failure_of(kind->resource, {o.name_space, o.name}); !error.empty())
    note_failure(status, text_of(o) + ": " + error);
  write({.operation = std::move(operation), .kind = kind, .name_space = o.name_space, .name = o.name, .why = why, .mark = mark});
  return std::nullopt;
}

}  // namespace endstate::addons
