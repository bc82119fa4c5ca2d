#include "reconcile/plan/writes.hpp"

#include <algorithm>
#include <stdexcept>

#include "reconcile/json/bounds.hpp"

namespace reconcile {
namespace {

template <class... F>
struct Each : F... {
  using F::operator()...;
};
template <class... F>
Each(F...) -> Each<F...>;  // clang before version 17 needs this

std::string encode_eviction(const Key& pod, std::string_view uid) {
  const auto out = R"({"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":)" + quote(pod.name) + R"(,"namespace":)" +
                   quote(pod.name_space) + "}";
  return out + (uid.empty() ? "}" : R"(,"deleteOptions":{"preconditions":{"uid":)" + quote(uid) + "}}}");
}

// A loop that owns only a part of a status describes that part by a type of its own. The bounds are those of the whole status.
std::string encode_within_kind(const Kind& kind, const Value& status) {
  const auto* whole = find_field(*kind.type, "status");
  if (!whole || !status.type() || whole->type == status.type()) return status.bounded_json();
  auto part = *status.type();
  std::vector<Field> fields(part.fields.begin(), part.fields.end());
  for (auto& field : fields) {
    const auto* bounded = find_field(*whole->type, field.name);
    if (!bounded) continue;
    const bool required = field.rules.required;
    field.rules = bounded->rules;
    field.rules.required = required;
  }
  part.fields = fields;
  std::string out;
  encode_bounded_to(out, part, status.data());
  return out;
}

MergePatch with_preconditions(MergePatch patch, std::string_view uid, std::string_view version) {
  if (!uid.empty()) patch.set({"metadata", "uid"}, uid);
  if (!version.empty()) patch.set({"metadata", "resourceVersion"}, version);
  return patch;
}

std::string with_tests(const JsonPatch& patch, std::string_view uid, std::string_view version) {
  JsonPatch tests;
  if (!uid.empty()) tests.test("/metadata/uid", uid);
  if (!version.empty()) tests.test("/metadata/resourceVersion", version);
  if (tests.empty()) return patch.json();
  if (patch.empty()) return tests.json();
  auto out = tests.json();
  out.back() = ',';
  return out.append(patch.json(), 1);
}

}  // namespace

Verb Action::verb() const {
  return std::visit(Each{[](const write::Create&) { return Verb::create; }, [](const write::Update&) { return Verb::update; },
                         [](const write::Apply&) { return Verb::apply; }, [](const write::ApplyStatus&) { return Verb::apply; },
                         [](const write::Patch&) { return Verb::merge_patch; }, [](const write::PatchSteps&) { return Verb::json_patch; },
                         [](const write::Evict&) { return Verb::create; }, [](const write::Delete&) { return Verb::remove; },
                         [](const write::HttpRequest&) { return Verb::create; }, [](const write::Start&) { return Verb::create; }},
                    operation);
}

std::string_view Action::subresource() const {
  if (get<write::ApplyStatus>()) return "status";
  if (get<write::Evict>()) return "eviction";
  const auto* patch = get<write::Patch>();
  return patch ? patch->subresource : std::string_view();
}

std::string encode_status(const Kind& kind, const Key& key, std::string_view uid, std::string_view resource_version, const Value& status) {
  std::string out = "{\"apiVersion\":" + quote(api_version(*kind.resource)) + ",\"kind\":" + quote(kind.resource->kind) +
                    ",\"metadata\":{\"name\":" + quote(key.name);
  if (!key.name_space.empty()) out += ",\"namespace\":" + quote(key.name_space);
  return out + ",\"uid\":" + quote(uid) + ",\"resourceVersion\":" + quote(resource_version) +
         "},\"status\":" + encode_within_kind(kind, status) + "}";
}

std::string encode_body(const Action& a, std::string_view uid, std::string_view version) {
  const auto object = [&](const Value& value) { return value.object(api_version(*a.kind->resource), a.kind->resource->kind); };
  return std::visit(
      Each{[&](const write::Create& o) { return object(o.object); }, [&](const write::Update& o) { return object(o.object); },
           [&](const write::Apply& o) { return object(o.object); },
           [&](const write::ApplyStatus& o) { return encode_status(*a.kind, a.key(), a.uid, a.resource_version, o.status); },
           [&](const write::Patch& o) { return with_preconditions(o.changes, uid, version).json(a.kind->type); },
           [&](const write::PatchSteps& o) { return with_tests(o.steps, uid, version); },
           [&](const write::Evict& o) { return encode_eviction(a.key(), o.pod_uid); }, [&](const write::Delete&) { return std::string(); },
           [&](const write::HttpRequest& o) { return o.body; }, [&](const write::Start&) { return std::string(); }},
      a.operation);
}
std::string encode_body(const Action& a) { return encode_body(a, {}, {}); }

namespace write {

Action on(const Kind& kind, const ObjectMeta& meta, Operation operation, std::string why, bool at_version) {
  return {.operation = std::move(operation),
          .kind = &kind,
          .name_space = meta.name_space,
          .name = meta.name,
          .uid = meta.uid,
          .resource_version = at_version ? meta.resource_version : Text(),
          .why = std::move(why)};
}

Action annotate(const Kind& kind, const ObjectMeta& meta, std::string_view key, Value value, std::string why) {
  return patch(kind, meta, MergePatch().set({"metadata", "annotations", std::string(key)}, std::move(value)), std::move(why));
}

// The list is replaced as a whole, so the object must not have changed since it was read.
Action add_finalizer(const Kind& kind, const ObjectMeta& meta, std::string_view finalizer, std::string why) {
  auto all = meta.finalizers;
  all.emplace_back(finalizer);
  return patch(kind, meta, MergePatch().set({"metadata", "finalizers"}, all), std::move(why));
}

// Only this entry of the list must still be the same: others may write the object meanwhile.
Action remove_finalizer(const Kind& kind, const ObjectMeta& meta, std::string_view finalizer, std::string why) {
  const auto at = std::find(meta.finalizers.begin(), meta.finalizers.end(), Text(finalizer));
  if (at == meta.finalizers.end()) throw std::logic_error("no finalizer " + std::string(finalizer) + " at " + meta.key().str());
  const auto place = "/metadata/finalizers/" + std::to_string(at - meta.finalizers.begin());
  return on(kind, meta, PatchSteps{JsonPatch().test(place, finalizer).remove(place)}, std::move(why), false);
}

Action remove(const Kind& kind, const ObjectMeta& meta, std::string why) { return on(kind, meta, Delete{}, std::move(why), false); }

Action request(const Kind& kind, const Key& about, HttpRequest what, std::string why) {
  auto line = "http " + std::string(authority_of(what.to.url));
  return {.operation = std::move(what),
          .kind = &kind,
          .cluster = std::move(line),
          .name_space = about.name_space,
          .name = about.name,
          .why = std::move(why)};
}

}  // namespace write
}  // namespace reconcile
