#include "reconcile/cache/intake.hpp"

#include <malloc.h>

#include <utility>

#include "reconcile/parse/decode.hpp"

namespace reconcile {
namespace {

enum class WatchEventType : std::uint8_t { added, modified, deleted, bookmark, error };
consteval auto describe(const WatchEventType*) {
  return names("What happened (metav1.WatchEvent).", "ADDED", "MODIFIED", "DELETED", "BOOKMARK", "ERROR");
}
// {"type": ..., "object": {...}}; the object is decoded into `*object`.
struct WatchEvent {
  WatchEventType type{};
  void* object = nullptr;
};

// The fields that are decoded from an object that its own type can't decode.
struct NameOnly {
  Text name, name_space, uid, resource_version;
};
consteval auto describe(const NameOnly*) {
  return object("What identifies an object.", field<&NameOnly::name>("name", "Its name."),
                field<&NameOnly::name_space>("namespace", "Its namespace."), field<&NameOnly::uid>("uid", "Its uid."),
                field<&NameOnly::resource_version>("resourceVersion", "Its version."));
}
struct BarelyNamed {
  NameOnly metadata;
};
consteval auto describe(const BarelyNamed*) {
  return object("An object of which only the identity is read.", field<&BarelyNamed::metadata>("metadata", "Its metadata."));
}
struct RawEvent {
  Text type;
  Json object;
};
consteval auto describe(const RawEvent*) {
  return reconcile::object("A watch event, its object unread.", field<&RawEvent::type>("type", "What happened."),
                           field<&RawEvent::object>("object", "The object."));
}

Unreadable name_unreadable(std::string_view text, Pool& pool) {
  Unreadable out;
  if (auto read = decode<BarelyNamed>(text, pool)) {
    out.key = {read->metadata.name_space, read->metadata.name};
    out.uid = read->metadata.uid;
    out.version = version_number(read->metadata.resource_version.view());
  }
  out.text = text;
  return out;
}

constexpr std::string_view initial_events_end = "k8s.io/initial-events-end";
constexpr std::size_t big_list = 1'000;

}  // namespace

Intake::Intake(Store& store, Pool& pool, Undecodable undecodable)
    : store_(store),
      pool_(pool),
      undecodable_(std::move(undecodable)),
      event_fields_{Field{"type", "", &type_of<WatchEventType>, [](void* e) -> void* { return &static_cast<WatchEvent*>(e)->type; }},
                    Field{"object", "", store.kind().type, [](void* e) -> void* { return static_cast<WatchEvent*>(e)->object; }}},
      event_type_{.kind = Type::Kind::object, .fields = event_fields_} {}

void Intake::collect(bool another_history) {
  batch_.emplace(store_, !another_history);
  offered_.clear();
}

void Intake::reach(std::string_view version) {
  if (version.empty() || version == version_) return;
  version_ = version;
  number_ = version_number(version);
}

// The list's own metadata is the last frame. It is recognized by its missing name, which every object has.
void Intake::take_item(std::string_view frame, MonoTime now) {
  auto object = store_.kind().make();
  if (auto read = decode(frame, *store_.kind().type, object.get(), pool_, UnknownWords::kept); !read) {
    take_undecodable(frame, {}, read.error());
    return;
  }
  store_.kind().complete(object.get());
  const ObjectMeta& meta = store_.kind().meta(object.get());
  if (meta.name.empty())
    offered_ = meta.resource_version.str();
  else
    batch_->add(std::move(object), now);
}

Intake::Outcome Intake::take_event(std::string_view frame, MonoTime now) {
  auto object = store_.kind().make();
  WatchEvent event{.object = object.get()};
  if (auto read = decode(frame, event_type_, &event, pool_, UnknownWords::kept); !read) {
    Pool pool;  // a pool of its own, because this text is never shared
    RawEvent raw;
    if (auto unread = decode<RawEvent>(frame, pool)) raw = std::move(*unread);
    return take_undecodable(raw.object.raw.view(), raw.type.view(), read.error());
  }
  store_.kind().complete(object.get());
  const ObjectMeta& meta = store_.kind().meta(object.get());
  std::string version = meta.resource_version.str();
  const bool deleted = event.type == WatchEventType::deleted, bookmark = event.type == WatchEventType::bookmark;
  if (batch_) {  // the initial events are sorted by key, not by version
    if (bookmark && meta.annotations.get(initial_events_end) == "true") {
      offered_ = std::move(version);
      return Outcome::complete;
    }
    if (deleted)
      batch_->erase(meta.name_space.view(), meta.name.view());
    else if (!bookmark)
      batch_->add(std::move(object), now);
    return Outcome::collected;
  }
  if (const auto number = version_number(version); number != 0 && number < number_) {
    offered_ = std::move(version);
    return Outcome::backwards;
  }
  reach(version);
  if (deleted)
    store_.remove(meta.name_space.view(), meta.name.view(), number_);
  else if (!bookmark)
    store_.put(std::move(object), now);
  return Outcome::followed;
}

Intake::Outcome Intake::take_undecodable(std::string_view text, std::string_view event_type, const Error& error) {
  auto object = name_unreadable(text, pool_);
  undecodable_(object, error);
  const Key key = object.key;
  const auto version = object.version;
  const bool deleted = event_type == "DELETED", bookmark = event_type == "BOOKMARK";
  if (batch_) {
    if (deleted)
      batch_->erase(key.name_space.view(), key.name.view());
    else if (!bookmark)
      batch_->keep(std::move(object));
    return Outcome::collected;
  }
  if (version != 0) reach(std::to_string(version));
  if (deleted)
    store_.remove(key.name_space.view(), key.name.view(), version);
  else if (!bookmark)
    store_.put_unreadable(std::move(object));
  return Outcome::followed;
}

bool Intake::replace(bool another_history) {
  const auto number = version_number(offered_);
  const bool backwards = number != 0 && number < number_;
  const bool big = batch_->size() >= big_list;
  store_.replace(std::move(*batch_), backwards || another_history);
  batch_.reset();
  reach(offered_);
  if (big) malloc_trim(0);  // otherwise glibc keeps the memory that the list needed temporarily
  return backwards;
}

}  // namespace reconcile
