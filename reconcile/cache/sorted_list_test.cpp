#include "reconcile/cache/sorted_list.hpp"

#include <catch2/catch.hpp>
#include <random>
#include <set>

namespace {

template <class List>
auto place_in(const List& list, int value) {
  return list.first_not([value](int item) { return item < value; });
}

// Counts how often it is moved.
struct Counted {
  Counted(int number, std::size_t* counter) : value(number), moves(counter) {}
  Counted(const Counted&) = default;
  Counted(Counted&& o) noexcept : value(o.value), moves(o.moves) { ++*moves; }
  Counted& operator=(const Counted&) = default;
  Counted& operator=(Counted&& o) noexcept {
    value = o.value;
    ++*moves;
    return *this;
  }
  ~Counted() = default;
  int value;
  std::size_t* moves;
};

}  // namespace

TEST_CASE("sorted list: it equals a set while it grows over many blocks, and shrinks to nothing", "[cache]") {
  using List = reconcile::SortedList<int, 4>;
  std::mt19937 random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp): a test must replay
  std::set<int> expected{3, 10, 11, 50, 51, 52, 90, 91, 99};
  List list(std::vector<int>(expected.begin(), expected.end()));
  for (int step = 0; step < 4'000; ++step) {
    const int value = static_cast<int>(random() % 100);
    if (const bool grows = step / 1'000 % 2 == 0; grows && expected.insert(value).second)
      list.insert(place_in(list, value), value);
    else if (!grows && expected.erase(value) > 0)
      list.erase(place_in(list, value));
    std::vector<int> items;
    for (const int item : list) items.push_back(item);
    REQUIRE(items == std::vector<int>(expected.begin(), expected.end()));
    REQUIRE(list.size() == expected.size());
    const auto between = std::distance(expected.lower_bound(value / 2), expected.lower_bound(value));
    REQUIRE(List::distance(place_in(list, value / 2), place_in(list, value)) == static_cast<std::size_t>(between));
  }
  CHECK(list.begin() == list.end());
}

TEST_CASE("sorted list: an insertion at the front of a long list moves few items", "[cache]") {
  std::size_t moves = 0;
  reconcile::SortedList<Counted, 8> list;
  constexpr int count = 5'000;
  for (int i = count; i > 0; --i) list.insert(list.begin(), {i, &moves});
  CHECK(list.begin()->value == 1);
  CHECK(moves / count < 40);  // a vector moves 2,500
}
