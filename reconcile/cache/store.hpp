// Store holds the records of one kind in one cluster. A record is the decoded object itself, immutable and shared. The store needs 32 bytes
// more per record, and 24 for each index that has been used. To be used on the Env's thread only.
//
// Handlers are called in this order (as in tools/cache of client-go, but the whole new state is in place before the first call):
//   - after replace(): first adds and updates by key, then the deletes of all objects that are not in the new state
//   - if an object has another uid than the one it replaces: a delete, then an add
//   - if an update changes only resourceVersion, it is stored but no handler is called
#pragma once
#include <cstdint>
#include <functional>
#include <limits>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reconcile/cache/sorted_list.hpp"
#include "reconcile/cache/view.hpp"

namespace reconcile {

// Resource versions are compared as numbers (KEP-5504 guarantees that they are numbers). Returns 0, "not known", for anything else.
std::uint64_t version_number(std::string_view resource_version);

// An object that exists but can't be decoded: it was written by a later version of its type, or is malformed. The store keeps the last
// version that could be decoded, if there was one. That is then older than `version`, which is not an error.
struct Unreadable {
  Key key;  // empty: not even the name could be decoded
  Text uid;
  std::uint64_t version = 0;
  std::string text;  // the original JSON, from which a reader may decode a part; empty if the limit was reached (max_unreadable_text)
};
inline constexpr std::size_t max_unreadable_text = 1u << 20;  // of all texts of a store together

class Store {
 public:
  // `before` is null if the object was added, `after` is null if it was deleted. Handlers may read the store, but must not change it.
  using Handler = std::function<void(const Ref<void>& before, const Ref<void>& after)>;
  // The values of indexes are interned in `pool`, because they are usually the objects' own strings.
  Store(const Kind& kind, Pool& pool, Handler handler) : kind_(kind), pool_(pool), handler_(std::move(handler)) {}
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;

  const Kind& kind() const { return kind_; }
  std::size_t size() const { return records_.size(); }  // does not count objects of which no version could ever be decoded

  Ref<void> get(std::string_view name_space, std::string_view name) const;
  std::vector<Ref<void>> list(std::string_view name_space) const;  // "": all namespaces; sorted by key
  // The first `limit` objects that the index lists under that value, sorted by key. The index is built on first use and then kept up to
  // date. Its name must be unique within the kind.
  std::vector<Ref<void>> by_index(const Index& index, std::string_view value,
                                  std::size_t limit = std::numeric_limits<std::size_t>::max()) const;
  std::size_t count(const Index& index, std::string_view value) const;
  MonoTime seen(std::string_view name_space, std::string_view name) const;  // min() if there is no such object

  using Broken = std::map<Key, Unreadable>;
  const Broken& unreadable() const { return unreadable_; }
  bool is_unreadable(std::string_view name_space, std::string_view name) const;
  // Returns the highest version of any object (or deletion) that the store has seen, not that of a bookmark. The cache of another process
  // reaches this version by the same event. 0: no object was seen.
  std::uint64_t newest() const { return newest_; }
  std::size_t bytes() const { return bytes_; }  // of all records, without their texts in the pool

  void put(Ref<void> object, MonoTime now);                                                    // adds or replaces
  void remove(std::string_view name_space, std::string_view name, std::uint64_t version = 0);  // version: that of the deletion
  // Records that the object exists but can't be decoded. A record with another uid is removed: its object is gone.
  void put_unreadable(Unreadable object);

  // A complete new state that is collected while the old one is still served. If the store already has a record with the same uid and
  // resourceVersion, that record is shared, so relisting an unchanged cluster needs no additional memory.
  class Batch {
   public:
    // share: must be false if the server's history may have changed, because the same version may then denote other contents.
    explicit Batch(const Store& store, bool share = true) : store_(&store), share_(share) {}
    void add(Ref<void> object, MonoTime now);
    void keep(Unreadable object);  // keeps the store's current record, if there is one
    void erase(std::string_view name_space, std::string_view name);
    std::size_t size() const { return records_.size() + unreadable_.size(); }
    std::size_t bytes() const { return bytes_; }  // only of records that are not shared with the store

   private:
    friend class Store;
    struct Item {
      Ref<void> object;
      MonoTime seen;
      std::uint32_t bytes;
    };
    const Store* store_;
    std::vector<Item> records_;
    Broken unreadable_;
    std::size_t unreadable_text_ = 0, bytes_ = 0;
    bool share_;
    bool sorted_ = true;
    void sort();
    void forget(const Key& key);
  };
  // another_history: versions that were seen before are no longer comparable, so newest() starts again.
  void replace(Batch batch, bool another_history = false);

 private:
  using Record = Batch::Item;
  struct Entry {
    Text value;
    Ref<void> object;
  };
  using Records = SortedList<Record>;
  using Entries = SortedList<Entry>;
  struct Lookup {  // one index
    Index index;
    Entries entries;  // sorted by (value, key)
  };
  const ObjectMeta& meta(const Ref<void>& object) const { return kind_.meta(object.get()); }
  Records::Iterator find(std::string_view name_space, std::string_view name) const;
  std::vector<Text> values(const Lookup& lookup, const Ref<void>& object) const;  // sorted and unique
  Entries::Iterator entry(const Lookup& lookup, const Text& value, const Ref<void>& object) const;
  std::pair<Entries::Iterator, Entries::Iterator> listed(const Index& index, std::string_view value) const;
  void index_all(Lookup& lookup) const;
  void reindex(const Ref<void>& before, const Ref<void>& after);
  bool differs(const Ref<void>& before, const Ref<void>& after) const;
  void notify(const Ref<void>& before, const Ref<void>& after) const {
    if (handler_) handler_(before, after);
  }

  const Kind& kind_;
  Pool& pool_;
  Handler handler_;
  void forget_unreadable(const Key& key);
  static void limit_text(Unreadable& object, std::size_t& total);
  std::uint32_t size_of(const Ref<void>& object) const;

  Records records_;                    // sorted by (namespace, name)
  mutable std::list<Lookup> indexes_;  // few; mutable: built on first use
  Broken unreadable_;
  std::size_t unreadable_text_ = 0, bytes_ = 0;
  std::uint64_t newest_ = 0;
};

}  // namespace reconcile
