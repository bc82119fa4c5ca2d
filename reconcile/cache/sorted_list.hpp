// SortedList is a sorted sequence that is kept in blocks. An insertion or removal moves the items of one block, so its cost doesn't grow
// with the list, and an item needs hardly more memory than in a vector. The caller keeps the order. Any change invalidates all iterators.
#pragma once
#include <algorithm>
#include <cstddef>
#include <iterator>
#include <utility>
#include <vector>

namespace reconcile {

template <class T, std::size_t block_size = 256>
class SortedList {
  using Block = std::vector<T>;  // never empty

 public:
  class Iterator {
   public:
    const T& operator*() const { return (*block_)[at_]; }
    const T* operator->() const { return &**this; }
    Iterator& operator++() {
      if (++at_ == block_->size()) *this = {block_ + 1, 0};
      return *this;
    }
    friend bool operator==(const Iterator&, const Iterator&) = default;

   private:
    friend class SortedList;
    Iterator(const Block* block, std::size_t at) : block_(block), at_(at) {}
    const Block* block_;
    std::size_t at_;
  };

  SortedList() = default;
  explicit SortedList(std::vector<T> sorted) : size_(sorted.size()) {
    for (std::size_t first = 0; first < size_; first += block_size)
      blocks_.push_back(moved(sorted, first, std::min(first + block_size, size_)));
  }

  std::size_t size() const { return size_; }
  Iterator begin() const { return {blocks_.data(), 0}; }
  Iterator end() const { return {blocks_.data() + blocks_.size(), 0}; }
  static std::size_t distance(Iterator first, Iterator last) {
    std::size_t count = last.at_;
    for (const Block* block = first.block_; block != last.block_; ++block) count += block->size();
    return count - first.at_;
  }

  // Returns the first item for which `is_before` is false, as std::partition_point does.
  template <class F>
  Iterator first_not(F is_before) const {
    const auto block = std::partition_point(blocks_.begin(), blocks_.end(), [&](const Block& b) { return is_before(b.back()); });
    if (block == blocks_.end()) return end();
    return {&*block, static_cast<std::size_t>(std::partition_point(block->begin(), block->end() - 1, is_before) - block->begin())};
  }

  T& edit(Iterator it) { return blocks_[number_of(it)][it.at_]; }

  void insert(Iterator before, T item) {
    if (blocks_.empty()) return void(*this = SortedList(std::vector<T>{std::move(item)}));
    const bool is_last = before == end();
    const std::size_t number = number_of(before) - (is_last ? 1 : 0);
    Block& block = blocks_[number];
    if (block.size() == block.capacity()) block.reserve(block.size() + block.size() / 8 + 1);
    block.insert(is_last ? block.end() : nth(block, before.at_), std::move(item));
    ++size_;
    if (block.size() < 2 * block_size) return;
    Block second = moved(block, block_size, block.size());
    block = moved(block, 0, block_size);
    blocks_.insert(nth(blocks_, number + 1), std::move(second));
  }

  void erase(Iterator it) {
    Block& block = blocks_[number_of(it)];
    block.erase(nth(block, it.at_));
    --size_;
    if (block.empty())
      blocks_.erase(nth(blocks_, number_of(it)));
    else if (block.size() < block.capacity() / 2)
      block.shrink_to_fit();
  }

 private:
  template <class Vector>
  static auto nth(Vector& vector, std::size_t n) {
    return vector.begin() + static_cast<std::ptrdiff_t>(n);
  }
  static Block moved(Block& from, std::size_t first, std::size_t last) {
    return Block(std::make_move_iterator(nth(from, first)), std::make_move_iterator(nth(from, last)));
  }
  std::size_t number_of(Iterator it) const { return static_cast<std::size_t>(it.block_ - blocks_.data()); }

  std::vector<Block> blocks_;
  std::size_t size_ = 0;
};

}  // namespace reconcile
