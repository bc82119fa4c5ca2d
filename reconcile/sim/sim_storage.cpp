#include "reconcile/sim/sim_storage.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include "reconcile/kube/kind.hpp"
#include "reconcile/kube/selector.hpp"

namespace reconcile {
namespace {

using nlohmann::json;
using namespace std::chrono_literals;

// The objects that a list or watch selects.
struct Filter {
  std::string name_space;
  std::vector<std::string> labels, fields;

  bool matches(const json& object) const {
    const auto& metadata = object.at("metadata");
    if (!name_space.empty() && metadata.value("namespace", "") != name_space) return false;
    std::string kept;
    const auto label = [&](const std::string& key) -> const std::string* {
      const auto all = metadata.find("labels");
      if (all == metadata.end() || !all->contains(key)) return nullptr;
      kept = all->at(key).get<std::string>();
      return &kept;
    };
    const auto field = [&](const std::string& path) -> const std::string* {  // an absent field selects as ""
      const json* at = &object;
      std::string_view rest = path;
      while (at && !rest.empty()) {
        const auto dot = std::min(rest.find('.'), rest.size());
        const std::string part(rest.substr(0, dot));
        at = at->is_object() && at->contains(part) ? &at->at(part) : nullptr;
        rest.remove_prefix(std::min(dot + 1, rest.size()));
      }
      kept = at && at->is_string() ? at->get<std::string>() : "";
      return &kept;
    };
    return std::all_of(labels.begin(), labels.end(), [&](const auto& r) { return satisfied(r, label); }) &&
           std::all_of(fields.begin(), fields.end(), [&](const auto& r) { return satisfied(r, field); });
  }
};

std::string shelf_name(const Resource& r) { return std::string(r.plural) + "." + std::string(r.group); }

const json& owners_of(const json& object) {
  static const json none = json::array();
  const auto& metadata = object.at("metadata");
  const auto owners = metadata.find("ownerReferences");
  return owners == metadata.end() ? none : *owners;
}

std::string event_text(std::string_view type, const std::string& object) {
  std::string text;
  text.reserve(object.size() + 32);
  text.append(R"({"type":")").append(type).append(R"(","object":)").append(object).append("}");
  return text;
}
Filter filter_of(const Call& c, const std::map<std::string, std::string>& query) {
  Filter f{c.name_space, {}, {}};
  if (const auto l = query.find("labelSelector"); l != query.end()) f.labels = requirements(l->second);
  if (const auto l = query.find("fieldSelector"); l != query.end()) f.fields = requirements(l->second);
  return f;
}
std::uint64_t wanted_version(const std::map<std::string, std::string>& query) {
  const auto it = query.find("resourceVersion");
  return it == query.end() || it->second.empty() ? 0 : std::stoull(it->second);
}

}  // namespace

struct SimStorage::Watcher {
  const Shelf* shelf;
  const Resource* resource;
  Filter filter;
  bool bookmarks;
  SimServer::Push push;
  SimServer::End end;
};

void SimStorage::later(std::chrono::nanoseconds delay, std::function<void()> task) {
  world_.post(world_.now() + delay, [weak = std::weak_ptr(life_), task = std::move(task)] {
    if (weak.lock()) task();
  });
}

SimStorage::Shelf& SimStorage::shelf(const Resource& r) {
  auto& s = shelves_[shelf_name(r)];
  s.resource = &r;
  return s;
}

// Returns the event for a watcher, if its filter matches. For the watcher, an object that no longer matches was deleted, and one that
// begins to match was added.
std::optional<std::string> SimStorage::event_for(const Watcher& w, const Happened& h) {
  const bool was = h.before && w.filter.matches(h.before->value), is = !h.gone && w.filter.matches(h.after->value);
  if (!was && !is) return std::nullopt;
  if (is || h.gone) return event_text(!was ? "ADDED" : is ? "MODIFIED" : "DELETED", *h.after->text);
  json object = h.before->value;  // it doesn't match any more: send the last matching state with the new version
  object["metadata"]["resourceVersion"] = h.after->value["metadata"]["resourceVersion"];
  return event_text("DELETED", object.dump());
}

SimStorage::Happened SimStorage::Remembered::parsed() const {
  const auto object = [](const SharedText& text) { return text ? std::make_shared<const Version>(json::parse(*text)) : nullptr; };
  return {version, shelf, object(before), object(after), gone};
}

void SimStorage::publish(const Happened& h) {
  std::vector<std::weak_ptr<Watcher>> concerned;  // a push may open or end a watch
  for (const auto& weak : watchers_)
    if (const auto w = weak.lock(); w && w->shelf == h.shelf) concerned.push_back(weak);
  for (const auto& weak : concerned)
    if (const auto w = weak.lock())
      if (auto e = event_for(*w, h)) w->push(std::move(*e));
  history_.push_back({h.version, h.shelf, h.before ? h.before->text : nullptr, h.after->text, h.gone});
  while (history_.size() > options_.history) {
    forgotten_ = history_.front().version;
    history_.pop_front();
  }
}

SimStorage::Object SimStorage::commit(Shelf& s, const ObjectKey& key, json object) {
  const auto it = s.objects.find(key);
  Object before = it == s.objects.end() ? nullptr : it->second;
  auto& metadata = object["metadata"];
  if (before) {
    metadata["resourceVersion"] = before->value["metadata"]["resourceVersion"];
    if (object == before->value) return before;  // a no-op
  }
  metadata["resourceVersion"] = std::to_string(++version_);
  if (metadata.contains("deletionTimestamp") && (!metadata.contains("finalizers") || metadata["finalizers"].empty()))
    return erase(s, key, std::move(object));
  const bool has_owners = metadata.contains("ownerReferences");
  if (!before) uids_.insert(metadata.value("uid", ""));
  auto after = s.objects[key] = std::make_shared<const Version>(std::move(object));
  publish({version_, &s, std::move(before), after});
  if (has_owners) later(world_.between(100ms, 1s), [this, &s, key] { collect(s, key); });
  return after;
}

SimStorage::Object SimStorage::erase(Shelf& s, const ObjectKey& key, json last) {
  const Object before = s.objects.at(key);
  const std::string uid = before->value["metadata"]["uid"];
  s.objects.erase(key);
  uids_.erase(uid);
  std::erase_if(s.applied, [prefix = key.first + "/" + key.second + "|"](const auto& a) { return a.first.starts_with(prefix); });
  last["metadata"]["resourceVersion"] = std::to_string(version_);
  auto after = std::make_shared<const Version>(std::move(last));
  publish({version_, &s, before, after, true});
  for (auto& [name, other] : shelves_)
    for (auto& [k, o] : other.objects)
      for (const auto& owner : owners_of(o->value))
        if (owner.value("uid", "") == uid) later(world_.between(100ms, 1s), [this, &of = other, k = k] { collect(of, k); });
  return after;
}

// The garbage collector (pkg/controller/garbagecollector): deletes an object if it has owners and none of them exists any more.
void SimStorage::collect(Shelf& s, const ObjectKey& key) {
  const auto it = s.objects.find(key);
  if (it == s.objects.end() || it->second->value["metadata"].contains("deletionTimestamp")) return;
  const auto& owners = owners_of(it->second->value);
  if (owners.empty()) return;
  for (const auto& owner : owners)
    if (uids_.contains(owner.value("uid", ""))) return;
  remove(s, key);
}

SimStorage::Object SimStorage::remove(Shelf& s, const ObjectKey& key) {
  json object = s.objects.at(key)->value;
  auto& metadata = object["metadata"];
  if (metadata.contains("finalizers") && !metadata["finalizers"].empty()) {
    if (metadata.contains("deletionTimestamp")) return s.objects.at(key);
    metadata["deletionTimestamp"] = format_rfc3339(world_.wall());
    metadata["generation"] = metadata.value("generation", 1) + 1;
    return commit(s, key, std::move(object));
  }
  ++version_;
  return erase(s, key, std::move(object));
}

std::optional<Error> SimStorage::too_large(std::uint64_t wanted) const {
  if (wanted <= version_) return std::nullopt;
  return Error{Code::unavailable, "Too large resource version: " + std::to_string(wanted) + ", current: " + std::to_string(version_), 1s,
               "ResourceVersionTooLarge"};
}

// `limit` is ignored if resourceVersion is "0" (k8s.io/apiserver storage/cacher, GetList). `continue` is the key at which the last page
// ended. Simplified: a later page shows the current objects, not those at the first page's version.
SimServer::Reply SimStorage::list(const Call& c) {
  const auto query = parse_query(c.query);
  if (auto error = too_large(wanted_version(query))) return {fail(std::move(*error)), {}};
  const auto value = [&](const char* name) {
    const auto it = query.find(name);
    return it == query.end() ? std::string() : it->second;
  };
  const auto limit = value("resourceVersion") == "0" || value("limit").empty() ? std::size_t{0} : std::stoull(value("limit"));
  const std::string from = value("continue");
  if (!from.empty() && options_.continue_expires)
    return {fail(Error{Code::gone, "the provided continue parameter is too old", 0ms, "Expired"}), {}};
  const auto filter = filter_of(c, query);
  SimServer::Reply reply;
  std::string more, last;
  for (const auto& [key, object] : shelf(*c.resource).objects) {
    if (!filter.matches(object->value) || (!from.empty() && key.first + "/" + key.second <= from)) continue;
    if (limit != 0 && reply.frames.size() == limit) {
      more = last;
      break;
    }
    json item = object->value;
    item.erase("apiVersion");
    item.erase("kind");
    reply.frames.push_back(item.dump());
    last = key.first + "/" + key.second;
  }
  json metadata{{"resourceVersion", std::to_string(version_)}};
  if (!more.empty()) metadata["continue"] = more;
  reply.frames.push_back(json{{"metadata", metadata}}.dump());
  return reply;
}

std::string SimStorage::bookmark(const Resource& r, bool initial_end) const {
  json object{{"kind", r.kind}, {"apiVersion", api_version(r)}, {"metadata", {{"resourceVersion", std::to_string(version_)}}}};
  if (initial_end) object["metadata"]["annotations"] = {{"k8s.io/initial-events-end", "true"}};
  return event_text("BOOKMARK", object.dump());
}

void SimStorage::bookmark_later(const std::weak_ptr<Watcher>& weak) {
  later(options_.bookmark_period, [this, weak] {
    const auto w = weak.lock();
    if (!w) return;
    w->push(bookmark(*w->resource, false));
    bookmark_later(weak);
  });
}

Result<Handle> SimStorage::watch(const Call& c, SimServer::Push push, SimServer::End end) {
  const auto query = parse_query(c.query);
  const auto is = [&](const char* name, const char* value) {
    const auto it = query.find(name);
    return it != query.end() && it->second == value;
  };
  const bool initial = is("sendInitialEvents", "true");
  if (initial && !options_.streaming)
    return fail(
        unprocessable("ListOptions.meta.k8s.io \"\" is invalid: sendInitialEvents: Forbidden: sendInitialEvents is forbidden for "
                      "watch unless the WatchList feature gate is enabled"));
  if (initial && !is("resourceVersionMatch", "NotOlderThan"))
    return fail(unprocessable("resourceVersionMatch: Forbidden: sendInitialEvents requires setting resourceVersionMatch to NotOlderThan"));
  const auto from = wanted_version(query);
  if (auto error = too_large(from)) return fail(std::move(*error));
  if (!initial && from != 0 && from < forgotten_)
    return fail(Error{Code::gone, "too old resource version: " + std::to_string(from), 0ms, "Expired"});
  auto w = std::make_shared<Watcher>(
      Watcher{&shelf(*c.resource), c.resource, filter_of(c, query), is("allowWatchBookmarks", "true"), std::move(push), std::move(end)});
  if (initial || from == 0) {
    for (const auto& [key, object] : shelf(*c.resource).objects)
      if (w->filter.matches(object->value)) w->push(event_text("ADDED", *object->text));
    if (initial && w->bookmarks) w->push(bookmark(*c.resource, true));
  } else {
    for (const auto& h : history_)
      if (h.version > from && h.shelf == w->shelf)
        if (auto e = event_for(*w, h.parsed())) w->push(std::move(*e));
  }
  std::erase_if(watchers_, [](const auto& weak) { return weak.expired(); });
  watchers_.push_back(w);
  if (w->bookmarks) bookmark_later(w);
  if (const auto it = query.find("timeoutSeconds"); it != query.end())
    later(std::chrono::seconds(std::stoll(it->second)), [weak = std::weak_ptr(w)] {
      if (const auto held = weak.lock()) held->end({});
    });
  return Handle(w);
}

void SimStorage::cut_watches() {
  for (const auto& weak : std::exchange(watchers_, {}))
    if (const auto w = weak.lock()) w->end(fail(Code::unavailable, "the connection broke"));
}

void SimStorage::forget_history() {
  history_.clear();
  forgotten_ = version_ + 1;
  ++version_;
}

// The shelves themselves are not replaced, because watches and timers of the garbage collector refer to them.
void SimStorage::restore(const Saved& saved) {
  for (auto& [name, s] : shelves_) s.objects.clear();
  uids_.clear();
  for (const auto& [name, s] : saved.shelves) {
    shelves_[name] = s;
    for (const auto& [key, object] : s.objects) uids_.insert(object->value["metadata"].value("uid", ""));
  }
  version_ = saved.version;
  history_.clear();
  forgotten_ = saved.version;
  cut_watches();
}

}  // namespace reconcile
