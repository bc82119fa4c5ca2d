#include "reconcile/cache/store.hpp"

#include <algorithm>
#include <charconv>
#include <tuple>

#include "reconcile/cache/equal.hpp"
#include "reconcile/cache/record_size.hpp"

namespace reconcile {
namespace {

int compare(const ObjectMeta& meta, std::string_view name_space, std::string_view name) {
  if (const int c = meta.name_space.view().compare(name_space)) return c;
  return meta.name.view().compare(name);
}
bool before(const ObjectMeta& a, const ObjectMeta& b) { return compare(a, b.name_space.view(), b.name.view()) < 0; }

}  // namespace

std::uint64_t version_number(std::string_view resource_version) {
  std::uint64_t number = 0;
  const char* end = resource_version.data() + resource_version.size();
  const auto [stop, failed] = std::from_chars(resource_version.data(), end, number);
  return failed == std::errc() && stop == end ? number : 0;
}

Store::Records::Iterator Store::find(std::string_view name_space, std::string_view name) const {
  return records_.first_not([&](const Record& r) { return compare(meta(r.object), name_space, name) < 0; });
}

Ref<void> Store::get(std::string_view name_space, std::string_view name) const {
  const auto it = find(name_space, name);
  return it != records_.end() && compare(meta(it->object), name_space, name) == 0 ? it->object : nullptr;
}

MonoTime Store::seen(std::string_view name_space, std::string_view name) const {
  const auto it = find(name_space, name);
  return it != records_.end() && compare(meta(it->object), name_space, name) == 0 ? it->seen : MonoTime::min();
}

std::vector<Ref<void>> Store::list(std::string_view name_space) const {
  std::vector<Ref<void>> out;
  auto it = name_space.empty() ? records_.begin() : find(name_space, {});
  if (name_space.empty()) out.reserve(records_.size());
  for (; it != records_.end() && (name_space.empty() || meta(it->object).name_space == name_space); ++it) out.push_back(it->object);
  return out;
}

// Returns the entries of that value, sorted by key. They are valid until the store changes.
std::pair<Store::Entries::Iterator, Store::Entries::Iterator> Store::listed(const Index& index, std::string_view value) const {
  auto lookup = std::find_if(indexes_.begin(), indexes_.end(), [&](const Lookup& l) { return l.index.name == index.name; });
  if (lookup == indexes_.end()) {
    lookup = indexes_.insert(indexes_.end(), {index, {}});
    index_all(*lookup);
  }
  const auto& entries = lookup->entries;
  return {entries.first_not([&](const Entry& e) { return e.value.view() < value; }),
          entries.first_not([&](const Entry& e) { return e.value.view() <= value; })};
}

std::size_t Store::count(const Index& index, std::string_view value) const {
  const auto [first, last] = listed(index, value);
  return Entries::distance(first, last);
}

std::vector<Ref<void>> Store::by_index(const Index& index, std::string_view value, std::size_t limit) const {
  const auto [first, last] = listed(index, value);
  std::vector<Ref<void>> out;
  out.reserve(std::min(limit, Entries::distance(first, last)));
  for (auto it = first; it != last && out.size() < limit; ++it) out.push_back(it->object);
  return out;
}

std::vector<Text> Store::values(const Lookup& lookup, const Ref<void>& object) const {
  std::vector<Text> out;
  if (object) lookup.index.values(object.get(), [&](std::string_view value) { out.push_back(pool_.intern(value)); });
  if (out.size() > 1) {
    std::sort(out.begin(), out.end());
    out.erase(std::unique(out.begin(), out.end()), out.end());
  }
  return out;
}

// Returns the position of the object with that key under that value, or the position at which it would be inserted.
Store::Entries::Iterator Store::entry(const Lookup& lookup, const Text& value, const Ref<void>& object) const {
  return lookup.entries.first_not([&](const Entry& e) {
    if (const auto order = e.value <=> value; order != 0) return order < 0;
    return before(meta(e.object), meta(object));
  });
}

void Store::index_all(Lookup& lookup) const {
  std::vector<Entry> entries;
  for (const auto& record : records_)
    for (auto& value : values(lookup, record.object)) entries.push_back({std::move(value), record.object});
  // Records are sorted by key, so after a stable sort by value the entries of each value are still sorted by key.
  std::stable_sort(entries.begin(), entries.end(), [](const Entry& a, const Entry& b) { return a.value < b.value; });
  lookup.entries = Entries(std::move(entries));
}

// Most updates change no indexed value. The entry is then overwritten in place.
void Store::reindex(const Ref<void>& was, const Ref<void>& is) {
  for (auto& lookup : indexes_) {
    const auto old_values = values(lookup, was), new_values = values(lookup, is);
    const bool in_place = old_values == new_values;
    for (const auto& value : old_values) {
      const auto it = entry(lookup, value, was);
      if (in_place)
        lookup.entries.edit(it).object = is;
      else
        lookup.entries.erase(it);
    }
    if (in_place) continue;
    for (const auto& value : new_values) lookup.entries.insert(entry(lookup, value, is), {value, is});
  }
}

bool Store::differs(const Ref<void>& was, const Ref<void>& is) const {
  return !equal(*kind_.type, was.get(), is.get(), &meta(was).resource_version);
}

std::uint32_t Store::size_of(const Ref<void>& object) const {
  constexpr std::size_t around = 32 + sizeof(Record) + sizeof(Entry);  // its count of owners, its place here, and that in one index
  return static_cast<std::uint32_t>(around + record_size(*kind_.type, object.get()));  // a frame has at most 16 MiB
}

void Store::put(Ref<void> object, MonoTime now) {
  const ObjectMeta& m = meta(object);
  newest_ = std::max(newest_, version_number(m.resource_version.view()));
  if (!unreadable_.empty()) forget_unreadable(m.key());
  const auto at = find(m.name_space.view(), m.name.view());
  if (at == records_.end() || compare(meta(at->object), m.name_space.view(), m.name.view()) != 0) {
    const auto bytes = size_of(object);
    bytes_ += bytes;
    records_.insert(at, {object, now, bytes});
    reindex(nullptr, object);
    return notify(nullptr, object);
  }
  const Ref<void> was = at->object;
  if (meta(was).uid == m.uid && meta(was).resource_version == m.resource_version) return;  // known: a resumed watch repeats it
  bytes_ -= at->bytes;
  if (meta(was).uid == m.uid) {
    const auto bytes = size_of(object);
    bytes_ += bytes;
    records_.edit(at) = {object, now, bytes};
    reindex(was, object);
    if (differs(was, object)) notify(was, object);
    return;
  }
  records_.erase(at);
  reindex(was, nullptr);
  notify(was, nullptr);
  put(std::move(object), now);
}

void Store::remove(std::string_view name_space, std::string_view name, std::uint64_t version) {
  newest_ = std::max(newest_, version);
  if (!unreadable_.empty()) forget_unreadable({name_space, name});
  const auto it = find(name_space, name);
  if (it == records_.end() || compare(meta(it->object), name_space, name) != 0) return;
  const Ref<void> was = it->object;
  bytes_ -= it->bytes;
  records_.erase(it);
  reindex(was, nullptr);
  notify(was, nullptr);
}

bool Store::is_unreadable(std::string_view name_space, std::string_view name) const {
  return !unreadable_.empty() && unreadable_.contains(Key{name_space, name});
}

void Store::forget_unreadable(const Key& key) {
  const auto it = unreadable_.find(key);
  if (it == unreadable_.end()) return;
  unreadable_text_ -= it->second.text.size();
  unreadable_.erase(it);
}

void Store::limit_text(Unreadable& object, std::size_t& total) {
  if (object.text.size() > max_unreadable_text - total) object.text = {};
  object.text.shrink_to_fit();
  total += object.text.size();
}

void Store::put_unreadable(Unreadable object) {
  newest_ = std::max(newest_, object.version);
  forget_unreadable(object.key);
  const Key key = object.key;
  const auto old = get(key.name_space.view(), key.name.view());
  const bool another = old && !object.uid.empty() && meta(old).uid != object.uid;
  if (another) remove(key.name_space.view(), key.name.view());
  limit_text(object, unreadable_text_);
  unreadable_[key] = std::move(object);
}

void Store::Batch::add(Ref<void> object, MonoTime now) {
  const ObjectMeta& m = store_->meta(object);
  const auto it = store_->find(m.name_space.view(), m.name.view());
  if (share_ && it != store_->records_.end()) {
    const ObjectMeta& old = store_->meta(it->object);
    if (old.uid == m.uid && old.resource_version == m.resource_version && compare(old, m.name_space.view(), m.name.view()) == 0) {
      object = it->object;
      now = it->seen;
    }
  }
  const bool shared = it != store_->records_.end() && object == it->object;
  const auto bytes = shared ? it->bytes : store_->size_of(object);
  if (!shared) bytes_ += bytes;
  if (!unreadable_.empty()) forget(m.key());
  const ObjectMeta& kept = store_->meta(object);
  sorted_ = sorted_ && (records_.empty() || before(store_->meta(records_.back().object), kept));
  records_.push_back({std::move(object), now, bytes});
}

void Store::Batch::forget(const Key& key) {
  const auto it = unreadable_.find(key);
  if (it == unreadable_.end()) return;
  unreadable_text_ -= it->second.text.size();
  unreadable_.erase(it);
}

void Store::Batch::keep(Unreadable object) {
  const Key key = object.key;
  forget(key);
  const auto old = store_->get(key.name_space.view(), key.name.view());
  if (old && (object.uid.empty() || store_->meta(old).uid == object.uid)) add(old, store_->seen(key.name_space.view(), key.name.view()));
  limit_text(object, unreadable_text_);
  unreadable_[key] = std::move(object);
}

void Store::Batch::erase(std::string_view name_space, std::string_view name) {
  if (!unreadable_.empty()) forget({name_space, name});
  std::erase_if(records_, [&](const Item& r) { return compare(store_->meta(r.object), name_space, name) == 0; });
}

// If a key occurs twice, the later record is kept, because it is newer (an update that followed the initial event).
void Store::Batch::sort() {
  if (sorted_) return;
  std::stable_sort(records_.begin(), records_.end(),
                   [this](const Item& a, const Item& b) { return before(store_->meta(a.object), store_->meta(b.object)); });
  std::size_t kept = 0;
  for (std::size_t i = 0; i < records_.size(); ++i) {
    if (i + 1 < records_.size() && !before(store_->meta(records_[i].object), store_->meta(records_[i + 1].object))) continue;
    if (kept != i) records_[kept] = std::move(records_[i]);
    ++kept;
  }
  records_.erase(records_.begin() + static_cast<std::ptrdiff_t>(kept), records_.end());
  sorted_ = true;
}

void Store::replace(Batch batch, bool another_history) {
  batch.sort();
  if (another_history) newest_ = 0;
  bytes_ = 0;
  for (const auto& record : batch.records_) {
    newest_ = std::max(newest_, version_number(meta(record.object).resource_version.view()));
    bytes_ += record.bytes;
  }
  for (const auto& [key, object] : batch.unreadable_) newest_ = std::max(newest_, object.version);
  unreadable_ = std::move(batch.unreadable_);
  unreadable_text_ = batch.unreadable_text_;
  const Records was = std::exchange(records_, Records(std::move(batch.records_)));
  for (auto& lookup : indexes_) index_all(lookup);
  // Both lists are sorted, so one pass over them finds all changes. Deletes are reported last.
  std::vector<Ref<void>> gone;
  auto old = was.begin();
  for (const auto& record : records_) {
    for (; old != was.end() && before(meta(old->object), meta(record.object)); ++old) gone.push_back(old->object);
    if (old == was.end() || before(meta(record.object), meta(old->object))) {
      notify(nullptr, record.object);
      continue;
    }
    if (meta(old->object).uid != meta(record.object).uid) {
      notify(old->object, nullptr);
      notify(nullptr, record.object);
    } else if (old->object != record.object && differs(old->object, record.object)) {
      notify(old->object, record.object);
    }
    ++old;
  }
  for (; old != was.end(); ++old) gone.push_back(old->object);
  for (const auto& object : gone) notify(object, nullptr);
}

}  // namespace reconcile
