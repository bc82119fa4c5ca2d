#include "reconcile/sim/sim_writer.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "reconcile/kube/kind.hpp"
#include "reconcile/kube/selector.hpp"

namespace reconcile {
namespace {

using nlohmann::json;
using namespace std::chrono_literals;

// The only list that is a map here (x-kubernetes-list-type: map, by type): several managers write conditions of one object.
bool is_conditions(const std::string& key, const json& value) {
  return key == "conditions" && value.is_array() &&
         std::all_of(value.begin(), value.end(), [](const json& c) { return c.is_object() && c.contains("type"); });
}
bool has_condition(const json& conditions, const json& like) {
  return std::any_of(conditions.begin(), conditions.end(), [&](const json& c) { return c["type"] == like["type"]; });
}
// Removes the conditions in `drop` that are not in `keep`, and adds those in `add`, which replace conditions of the same type.
void merge_conditions(json& conditions, const json& drop, const json& keep, const json& add) {
  json out = json::array();
  for (auto& c : conditions)
    if (!has_condition(add, c) && (!has_condition(drop, c) || has_condition(keep, c))) out.push_back(std::move(c));
  for (const auto& c : add) out.push_back(c);
  std::sort(out.begin(), out.end(), [](const json& a, const json& b) { return a["type"] < b["type"]; });
  conditions = std::move(out);
}

// Removes all fields that a field manager no longer applies, and objects that are empty after that.
void remove_dropped(json& object, const json& before, const json& now) {
  if (!object.is_object() || !before.is_object()) return;
  for (const auto& [key, old] : before.get_ref<const json::object_t&>()) {
    const auto it = object.find(key);
    if (it == object.end()) continue;
    if (is_conditions(key, old) && is_conditions(key, *it)) {
      static const json none = json::array();
      merge_conditions(*it, old, now.is_object() && now.contains(key) && is_conditions(key, now.at(key)) ? now.at(key) : none, none);
      continue;
    }
    if (!now.is_object() || !now.contains(key)) {
      if (old.is_object() && it->is_object()) {
        remove_dropped(*it, old, json::object());
        if (it->empty()) object.erase(key);
      } else {
        object.erase(key);
      }
    } else {
      remove_dropped(*it, old, now.at(key));
    }
  }
}

void merge_applied(json& object, const json& applied) {
  for (const auto& [key, value] : applied.items()) {
    if (value.is_object() && object.contains(key) && object.at(key).is_object())
      merge_applied(object[key], value);
    else if (object.contains(key) && is_conditions(key, value) && is_conditions(key, object.at(key)))
      merge_conditions(object[key], json::array(), json::array(), value);
    else if (auto& field = object[key]; field != value)
      field = value;
  }
}

const json& metadata_of(const json& object) {
  static const json none = json::object();
  const auto metadata = object.find("metadata");
  return metadata == object.end() ? none : *metadata;
}

Error conflict(std::string message) { return {Code::conflict, std::move(message), 0ms, "Conflict"}; }

Result<json> parse_body(const std::string& body) {
  auto parsed = json::parse(body, nullptr, false);
  if (parsed.is_discarded()) return fail(Code::invalid, "the body is not JSON");
  return parsed;
}
std::optional<Error> check_preconditions(const json& wanted, const json& object, const Call& c) {
  const auto& metadata = object.at("metadata");
  for (const char* field : {"uid", "resourceVersion"}) {
    const auto it = wanted.find(field);
    if (it == wanted.end() || !it->is_string() || it->get<std::string>().empty()) continue;
    if (*it != metadata.at(field))
      return conflict("Operation cannot be fulfilled on " + std::string(c.resource->plural) + " \"" + c.name + "\": " + field + " is " +
                      metadata.at(field).get<std::string>() + ", not " + it->get<std::string>());
  }
  return std::nullopt;
}

// A request for a certificate is approved through a subresource of its own, which is its status too.
bool is_status(const Call& c) {
  return c.subresource == "status" || (c.subresource == "approval" && c.resource->plural == "certificatesigningrequests");
}

// Nodes and Pods keep a status that comes with their creation (kubelets register so).
bool shelf_takes_status_apart(const Resource& r) { return r.plural != "nodes" && r.plural != "pods"; }

// Returns whether `other` has all fields of the object, apart from its metadata.
bool is_content_in(const json& object, const json& other) {
  for (auto field = object.begin(); field != object.end(); ++field) {
    const auto same = other.find(field.key());
    if (field.key() != "metadata" && (same == other.end() || *same != *field)) return false;
  }
  return true;
}

// Undoes a change of the field. Mostly there is none, and a comparison costs less than a copy.
void keep_field(const json& before, json& after, std::string_view field) {
  const auto old = before.find(field);
  if (old == before.end())
    after.erase(field);
  else if (auto& now = after[field]; now != *old)
    now = *old;
}

std::string applied_name(const SimStorage::ObjectKey& key, const std::string& manager, const Call& c) {
  return key.first + "/" + key.second + "|" + manager + "|" + c.subresource;
}

}  // namespace

// Limits what a write to an existing object may change: not its identity, and the status only through its subresource, which changes
// nothing else.
std::optional<Error> SimWriter::settle(const Call& c, const json& before, json& after) const {
  auto& metadata = after["metadata"];
  for (const char* field : {"uid", "creationTimestamp", "name", "namespace", "deletionTimestamp", "generation", "resourceVersion"})
    keep_field(before["metadata"], metadata, field);
  metadata.erase("managedFields");
  keep_field(before, after, "apiVersion");
  keep_field(before, after, "kind");
  if (is_status(c)) {
    std::erase_if(after.get_ref<json::object_t&>(), [&](const auto& f) { return f.first != "status" && !before.contains(f.first); });
    for (auto field = before.begin(); field != before.end(); ++field)
      if (field.key() != "status") keep_field(before, after, field.key());
    return std::nullopt;
  }
  if (has_status(*c.resource)) keep_field(before, after, "status");
  if (!is_content_in(before, after) || !is_content_in(after, before)) metadata["generation"] = metadata.value("generation", 1) + 1;
  if (metadata.contains("deletionTimestamp"))
    for (const auto& f : metadata.value("finalizers", json::array()))
      if (const auto old = before["metadata"].value("finalizers", json::array()); std::find(old.begin(), old.end(), f) == old.end())
        return unprocessable("metadata.finalizers: Forbidden: no new finalizers can be added if the object is being deleted");
  return std::nullopt;
}

Result<std::string> SimWriter::create(const Call& c) {
  auto parsed = parse_body(c.body);
  if (!parsed) return fail(parsed.error());
  if (c.subresource == "eviction") return evict(c);
  if (!c.subresource.empty()) return fail(not_found(c));
  json object = std::move(*parsed);
  auto& metadata = object["metadata"];
  std::string name = metadata.value("name", c.name);
  if (name.empty() && metadata.contains("generateName")) {
    name = metadata["generateName"].get<std::string>() + std::to_string(10'000 + world_.random() % 90'000);
    metadata.erase("generateName");
  }
  if (name.empty()) return fail(unprocessable("metadata.name: Required value"));
  auto& s = storage_.shelf(*c.resource);
  const ObjectKey key{c.resource->namespaced ? c.name_space : "", name};
  if (s.objects.contains(key))
    return fail(Error{Code::exists, std::string(c.resource->plural) + " \"" + name + "\" already exists", 0ms, "AlreadyExists"});
  if (!metadata.value("resourceVersion", "").empty())
    return fail(Code::invalid, "resourceVersion should not be set on objects to be created");
  metadata["name"] = name;
  if (!key.first.empty()) metadata["namespace"] = key.first;
  for (const char* field : {"deletionTimestamp", "managedFields"}) metadata.erase(field);
  char uid[37];
  std::snprintf(uid, sizeof uid, "%08llx-0000-4000-8000-%012llx", static_cast<unsigned long long>(world_.random() & 0xffffffff),
                static_cast<unsigned long long>(++uids_));
  metadata["uid"] = uid;
  metadata["creationTimestamp"] = format_rfc3339(world_.wall());
  metadata["generation"] = 1;
  if (has_status(*c.resource) && shelf_takes_status_apart(*c.resource)) object.erase("status");
  object["apiVersion"] = api_version(*c.resource);
  object["kind"] = c.resource->kind;
  if (auto refused = admitted(c, object)) return fail(std::move(*refused));
  if (is_dry_run(c)) return object.dump();
  return *storage_.commit(s, key, std::move(object))->text;
}

std::optional<Error> SimWriter::admitted(const Call& c, const json& object) const {
  return admit_ ? admit_(c, object.dump()) : std::nullopt;
}

Result<std::string> SimWriter::evict(const Call& c) {
  auto& s = storage_.shelf(*c.resource);
  const ObjectKey key{c.name_space, c.name};
  const auto it = s.objects.find(key);
  if (it == s.objects.end()) return fail(not_found(c));
  auto body = parse_body(c.body);
  if (!body) return fail(body.error());
  const auto preconditions = body->value("/deleteOptions/preconditions"_json_pointer, json::object());
  if (auto refused = check_preconditions(preconditions, it->second->value, c)) return fail(std::move(*refused));
  if (evict_)
    if (auto refused = evict_(*it->second->text)) {
      if (refused->code == Code::throttled) refused->cause = Cause::disruption_budget;
      return fail(std::move(*refused));
    }
  if (auto refused = admitted(c, it->second->value)) return fail(std::move(*refused));
  storage_.remove(s, key);
  return json{{"kind", "Status"}, {"apiVersion", "v1"}, {"status", "Success"}, {"code", 201}}.dump();
}

Result<std::string> SimWriter::change(const Call& c) {
  auto& s = storage_.shelf(*c.resource);
  const ObjectKey key{c.resource->namespaced ? c.name_space : "", c.name};
  if (!c.subresource.empty() && !(is_status(c) && has_status(*c.resource))) return fail(not_found(c));
  auto body = parse_body(c.body);
  if (!body) return fail(body.error());
  const auto it = s.objects.find(key);
  if (c.verb == Verb::apply) return apply(c, s, key, std::move(*body));
  if (it == s.objects.end()) return fail(not_found(c));
  const json& stored = it->second->value;
  json after;
  if (c.verb == Verb::json_patch) {
    try {
      after = stored.patch(*body);
    } catch (const json::exception&) {
      auto error = unprocessable("the server rejected our request due to an error in our request");
      error.cause = Cause::failed_test;
      return fail(std::move(error));
    }
  } else {
    if (auto stale = check_preconditions(metadata_of(*body), stored, c)) return fail(std::move(*stale));
    if (c.verb == Verb::update) {
      after = std::move(*body);
    } else {
      after = stored;
      after.merge_patch(*body);
    }
  }
  // A JSON patch may also contain its preconditions as values.
  if (auto stale = check_preconditions(metadata_of(after), stored, c)) return fail(std::move(*stale));
  return store_change(c, s, key, std::move(after));
}

Result<std::string> SimWriter::store_change(const Call& c, Shelf& s, const ObjectKey& key, json after) {
  if (auto wrong = settle(c, s.objects.at(key)->value, after)) return fail(std::move(*wrong));
  if (auto refused = admitted(c, after)) return fail(std::move(*refused));
  return *storage_.commit(s, key, std::move(after))->text;
}

Result<std::string> SimWriter::apply(const Call& c, Shelf& s, const ObjectKey& key, json wanted) {
  const auto query = parse_query(c.query);
  const auto manager = query.find("fieldManager");
  if (manager == query.end() || manager->second.empty())
    return fail(Code::invalid, "PatchOptions.meta.k8s.io \"\" is invalid: fieldManager: Required value: is required for apply patch");
  const json& metadata = metadata_of(wanted);
  auto it = s.objects.find(key);
  if (it == s.objects.end()) {
    if (!c.subresource.empty()) return fail(not_found(c));
    // A forced apply creates a missing object, unless it contains a uid.
    if (!metadata.value("uid", "").empty())
      return fail(
          conflict("uid mismatch: the provided object specified uid " + metadata.value("uid", "") + ", and no existing object was found"));
    Call make = c;
    make.verb = Verb::create;
    wanted["metadata"]["name"] = c.name;
    wanted["metadata"].erase("resourceVersion");
    make.body = wanted.dump();
    auto made = create(make);
    if (made) s.applied[applied_name(key, manager->second, c)] = intent(c, wanted);
    return made;
  }
  if (auto stale = check_preconditions(metadata, it->second->value, c)) return fail(std::move(*stale));
  json now = intent(c, std::move(wanted));
  const auto name = applied_name(key, manager->second, c);
  json after = it->second->value;
  if (const auto last = s.applied.find(name); last != s.applied.end()) remove_dropped(after, last->second, now);
  merge_applied(after, now);
  auto stored = store_change(c, s, key, std::move(after));
  if (stored) s.applied[name] = std::move(now);
  return stored;
}

// Returns the fields that an apply claims: all of its content except the identity of the object.
json SimWriter::intent(const Call& c, json wanted) const {
  wanted.erase("apiVersion");
  wanted.erase("kind");
  if (c.subresource == "status") return wanted.contains("status") ? json{{"status", std::move(wanted["status"])}} : json::object();
  if (has_status(*c.resource)) wanted.erase("status");
  if (wanted.contains("metadata"))
    for (const char* field : {"name", "namespace", "uid", "resourceVersion", "generation", "creationTimestamp", "managedFields"})
      wanted["metadata"].erase(field);
  return wanted;
}

Result<std::string> SimWriter::destroy(const Call& c) {
  auto& s = storage_.shelf(*c.resource);
  const ObjectKey key{c.resource->namespaced ? c.name_space : "", c.name};
  const auto it = s.objects.find(key);
  if (it == s.objects.end()) return fail(not_found(c));
  if (!c.body.empty()) {
    auto body = parse_body(c.body);
    if (!body) return fail(body.error());
    if (auto stale = check_preconditions(body->value("preconditions", json::object()), it->second->value, c))
      return fail(std::move(*stale));
  }
  if (auto refused = admitted(c, it->second->value)) return fail(std::move(*refused));
  const auto last = storage_.remove(s, key);
  if (s.objects.contains(key)) return *last->text;  // it still has finalizers
  return json{{"kind", "Status"},
              {"apiVersion", "v1"},
              {"metadata", json::object()},
              {"status", "Success"},
              {"details", {{"name", c.name}, {"kind", c.resource->plural}, {"uid", last->value["metadata"]["uid"]}}}}
      .dump();
}

Result<std::string> SimWriter::write(const Call& c) {
  if (is_dry_run(c) && c.verb != Verb::create) return fail(Code::invalid, "only a create can be a dry run here");
  switch (c.verb) {
    case Verb::create: return create(c);
    case Verb::remove: return destroy(c);
    default: return change(c);
  }
}

}  // namespace reconcile
