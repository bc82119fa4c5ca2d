// The randomness of a story.
#pragma once
#include <chrono>
#include <cstdint>
#include <initializer_list>

#include "src/fleet/host/random.hpp"

namespace endstate::sim {

class Dice {
 public:
  explicit Dice(std::uint64_t seed) : random_(seed * 7'919 + 17) {}
  std::uint32_t below(std::uint64_t limit) { return static_cast<std::uint32_t>(random_.next() % limit); }
  std::uint32_t from(std::uint32_t low, std::uint32_t high) { return low + below(high - low + 1); }
  std::chrono::seconds between(std::chrono::seconds low, std::chrono::seconds high) {
    return low + std::chrono::seconds(below(static_cast<std::uint64_t>((high - low).count()) + 1));
  }
  template <class T>
  T one_of(std::initializer_list<T> all) {
    return std::data(all)[below(all.size())];
  }

 private:
  fleet::Random random_;
};

}  // namespace endstate::sim
