#include "reconcile/base/text.hpp"

#include <algorithm>
#include <cstring>
#include <limits>
#include <new>
#include <stdexcept>

namespace reconcile {

namespace {

// A long string counts as several, so that the pool is cleaned up before unused ones fill the memory: a few thousand versions of an
// annotation of 256 KiB would do that.
std::size_t weight_of(std::size_t length) { return 1 + length / 256; }

std::size_t bytes_with_entry(const Pool::Shared& value) { return value.bytes() + heap_block(3 * sizeof(void*)) + sizeof(void*); }
constexpr std::size_t longest_lent = 64;
constexpr std::size_t unswept_shared_bytes = 64 << 10;

}  // namespace

Text::Rep* Text::make(std::string_view s, std::uint32_t hash, std::uint32_t refs) {
  if (s.size() > std::numeric_limits<std::uint32_t>::max()) throw std::length_error("a Text holds at most 4 GiB");
  auto* rep = new (::operator new(sizeof(Rep) + s.size())) Rep{{refs}, hash, static_cast<std::uint32_t>(s.size())};
  std::memcpy(rep->data(), s.data(), s.size());
  return rep;
}

void Text::drop(Rep* r) {
  if (r && r->refs.fetch_sub(1, std::memory_order_acq_rel) == 1) {
    r->~Rep();
    ::operator delete(r);
  }
}

Text::Text(std::string_view s) : rep_(s.empty() ? nullptr : make(s, 0, 1)) {}

void Pool::Shared::drop(Shared* value) {
  if (value != nullptr && (!value->pooled || value->refs.fetch_sub(1, std::memory_order_acq_rel) == 1)) delete value;
}

Pool::~Pool() {
  for (const auto& [hash, value] : shared_) Shared::drop(value);
  for (auto* rep : slots_) Text::drop(rep);
}

std::size_t Pool::size() const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::size_t>(std::count_if(slots_.begin(), slots_.end(), [](const auto* rep) { return rep != nullptr; }));
}

std::size_t Pool::bytes() const {
  const std::lock_guard lock(mutex_);
  return bytes_ + shared_bytes_ + slots_.size() * sizeof(void*);
}

void Pool::sweep() {
  const std::lock_guard lock(mutex_);
  rehash();
}

std::size_t Pool::slot_of(std::string_view s, std::uint32_t hash) const {
  const std::size_t mask = slots_.size() - 1;
  std::size_t i = hash & mask;
  while (slots_[i] && !(slots_[i]->hash == hash && std::string_view(slots_[i]->data(), slots_[i]->size) == s)) i = (i + 1) & mask;
  return i;
}

Text Pool::lend(std::string_view s, std::uint32_t hash) const {
  const std::lock_guard lock(mutex_);
  auto* rep = slots_.empty() ? nullptr : slots_[slot_of(s, hash)];
  if (rep != nullptr) rep->refs.fetch_add(1, std::memory_order_relaxed);
  return Text(rep);
}

Text Pool::intern(std::string_view s) {
  if (s.empty()) return {};
  const std::lock_guard lock(mutex_);
  if ((count_ + 1) * 4 > slots_.size() * 3) rehash();
  const auto hash = std::max(1U, static_cast<std::uint32_t>(std::hash<std::string_view>{}(s)));  // 0 marks a text without a pool
  const std::size_t i = slot_of(s, hash);
  if (auto* rep = slots_[i]) {
    rep->refs.fetch_add(1, std::memory_order_relaxed);
    return Text(rep);
  }
  // Only short ones, so that a borrower can keep little alive that it doesn't count.
  if (Text lent = lender_ && s.size() <= longest_lent ? lender_->lend(s, hash) : Text(); !lent.empty()) return lent;
  slots_[i] = Text::make(s, hash, 2);  // the pool's reference and the caller's
  count_ += weight_of(s.size());
  bytes_ += heap_block(sizeof(Text::Rep) + s.size());
  return Text(slots_[i]);
}

Pool::Shared* Pool::intern(Shared* value, std::size_t hash) {
  const std::lock_guard lock(mutex_);
  for (auto [it, last] = shared_.equal_range(hash); it != last; ++it) {
    if (!it->second->equals(*value)) continue;
    Shared::drop(value);
    return it->second->held();
  }
  if (shared_bytes_ > 2 * swept_shared_bytes_ + unswept_shared_bytes) sweep_shared();
  value->pooled = true;
  shared_.emplace(hash, value);
  shared_bytes_ += bytes_with_entry(*value);
  return value->held();
}

void Pool::sweep_shared() {
  std::erase_if(shared_, [this](const auto& entry) {
    if (entry.second->refs.load(std::memory_order_acquire) > 1) return false;
    shared_bytes_ -= bytes_with_entry(*entry.second);
    Shared::drop(entry.second);
    return true;
  });
  swept_shared_bytes_ = shared_bytes_;
}

// If only the pool references a string (one reference), no other thread can add a reference meanwhile: only intern() and lend() could, and
// they need the lock.
void Pool::rehash() {
  sweep_shared();  // first, because they hold texts
  std::vector<Text::Rep*> live;
  for (auto* rep : slots_) {
    if (!rep) continue;
    if (rep->refs.load(std::memory_order_acquire) == 1)
      Text::drop(rep);
    else
      live.push_back(rep);
  }
  count_ = bytes_ = 0;
  for (const auto* rep : live) {
    count_ += weight_of(rep->size);
    bytes_ += heap_block(sizeof(Text::Rep) + rep->size);
  }
  std::size_t size = 64;
  while (size < (count_ + 1) * 2) size *= 2;
  slots_.assign(size, nullptr);
  for (auto* rep : live) {
    std::size_t i = rep->hash & (size - 1);
    while (slots_[i]) i = (i + 1) & (size - 1);
    slots_[i] = rep;
  }
}

}  // namespace reconcile
