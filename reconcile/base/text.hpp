// Text is an immutable, reference-counted string; a Text object itself is 8 bytes. Decoders intern strings in a Pool, so that 100,000
// machines that all contain "kubelet-1.34.4" share one copy. There are no globals, and a Text may outlive its Pool. Copies of a Text may be
// passed to other threads, and a Pool may be used by several threads at once.
#pragma once
#include <atomic>
#include <compare>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace reconcile {

// Returns the memory that an allocation of this size takes with glibc.
constexpr std::size_t heap_block(std::size_t size) { return size == 0 ? 0 : size <= 24 ? 32 : (size + 8 + 15) / 16 * 16; }

class Text {
 public:
  Text() = default;
  Text(std::string_view s);  // NOLINT(google-explicit-constructor): a Text is a string; this one is not pooled
  Text(const std::string& s) : Text(std::string_view(s)) {}  // NOLINT(google-explicit-constructor)
  Text(const char* s) : Text(std::string_view(s)) {}         // NOLINT(google-explicit-constructor)
  Text(const Text& o) noexcept : rep_(o.rep_) {
    if (rep_) rep_->refs.fetch_add(1, std::memory_order_relaxed);
  }
  Text(Text&& o) noexcept : rep_(std::exchange(o.rep_, nullptr)) {}
  Text& operator=(Text o) noexcept {
    std::swap(rep_, o.rep_);
    return *this;
  }
  ~Text() { drop(rep_); }

  std::string_view view() const { return rep_ ? std::string_view(rep_->data(), rep_->size) : std::string_view(); }
  operator std::string_view() const { return view(); }  // NOLINT(google-explicit-constructor)
  std::string str() const { return std::string(view()); }
  bool empty() const { return rep_ == nullptr; }
  bool is_pooled() const { return rep_ != nullptr && rep_->hash != 0; }

  friend bool operator==(const Text& a, const Text& b) { return a.rep_ == b.rep_ || a.view() == b.view(); }
  friend bool operator==(const Text& a, std::string_view b) { return a.view() == b; }
  friend bool operator==(const Text& a, const char* b) { return a.view() == b; }
  friend bool operator==(const Text& a, const std::string& b) { return a.view() == b; }
  friend std::strong_ordering operator<=>(const Text& a, const Text& b) { return a.view() <=> b.view(); }
  friend std::strong_ordering operator<=>(const Text& a, std::string_view b) { return a.view() <=> b; }
  friend std::string operator+(std::string a, const Text& b) { return a.append(b.view()); }

 private:
  friend class Pool;
  struct Rep {
    std::atomic<std::uint32_t> refs;
    std::uint32_t hash, size;
    char* data() { return reinterpret_cast<char*>(this + 1); }
  };
  explicit Text(Rep* r) : rep_(r) {}
  static Rep* make(std::string_view s, std::uint32_t hash, std::uint32_t refs);
  static void drop(Rep* r);
  Rep* rep_ = nullptr;
};

class Pool {
 public:
  Pool() = default;
  // A text that `lender` has is taken from there, and isn't counted here: the objects of a machine's cluster repeat its names and uids.
  explicit Pool(std::shared_ptr<const Pool> lender) : lender_(std::move(lender)) {}
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;
  ~Pool();
  Text intern(std::string_view s);

  // Another value than a text that records can share: the items of a SharedList.
  struct Shared {
    virtual ~Shared() = default;
    virtual bool equals(const Shared& other) const = 0;
    virtual std::size_t bytes() const = 0;
    Shared* held() {
      refs.fetch_add(1, std::memory_order_relaxed);
      return this;
    }
    static void drop(Shared* value);
    std::atomic<std::uint32_t> refs{1};
    bool pooled = false;
  };
  // Takes the only reference to `value`, and returns one to the pool's equal value, which must not be changed any more.
  Shared* intern(Shared* value, std::size_t hash);

  std::size_t size() const;  // interned strings, including those that only the pool still references
  // The memory of all interned values, and of the tables. sweep() frees those that only the pool references; that also happens by itself.
  std::size_t bytes() const;
  void sweep();

 private:
  void rehash();  // drops strings that only the pool still references, then grows if that was not enough
  void sweep_shared();
  std::size_t slot_of(std::string_view s, std::uint32_t hash) const;  // where it is, or would be put
  Text lend(std::string_view s, std::uint32_t hash) const;            // empty if it isn't here

  const std::shared_ptr<const Pool> lender_;
  mutable std::mutex mutex_;
  std::vector<Text::Rep*> slots_;
  std::size_t count_ = 0, bytes_ = 0;
  std::unordered_multimap<std::size_t, Shared*> shared_;   // by hash
  std::size_t shared_bytes_ = 0, swept_shared_bytes_ = 0;  // now, and after the last sweep
};

}  // namespace reconcile

template <>
struct std::hash<reconcile::Text> {
  std::size_t operator()(const reconcile::Text& t) const noexcept { return std::hash<std::string_view>{}(t.view()); }
};
