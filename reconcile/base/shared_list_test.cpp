#include "reconcile/base/shared_list.hpp"

#include <catch2/catch.hpp>

#include "reconcile/base/boxed.hpp"

using reconcile::SharedList;

namespace {

SharedList<int> pooled_in(reconcile::Pool& pool, SharedList<int> list, std::size_t hash = 1) {
  list.share(pool, hash);
  return list;
}

}  // namespace

TEST_CASE("shared list: equal lists of a pool have the same items, and others with their hash don't", "[text]") {
  reconcile::Pool pool;
  const auto a = pooled_in(pool, {1, 2}), b = pooled_in(pool, {1, 2}), other = pooled_in(pool, {1, 3});
  CHECK(a.data() == b.data());
  CHECK(other.items() == std::vector{1, 3});
  SharedList<unsigned> of_another_type{1, 2};
  of_another_type.share(pool, 1);
  CHECK(static_cast<const void*>(of_another_type.data()) != a.data());
}

TEST_CASE("shared list: a change shows in no other list", "[text]") {
  reconcile::Pool pool;
  const auto stored = pooled_in(pool, {1, 2});
  auto copy = stored;
  CHECK(copy.data() == stored.data());
  int& first = copy[0];
  const auto second_copy = copy;
  first = 7;
  CHECK(copy.items() == std::vector{7, 2});
  CHECK(second_copy.items() == std::vector{1, 2});
  CHECK(stored.items() == std::vector{1, 2});
  CHECK(pooled_in(pool, {1, 2}).data() == stored.data());
}

TEST_CASE("shared list: it outlives its pool, which counts its lists and drops those that nobody has", "[text]") {
  SharedList<int> kept;
  {
    reconcile::Pool pool;
    kept = pooled_in(pool, std::vector<int>(1'000, 5));
    CHECK(pool.bytes() >= 4'000);
    for (int i = 0; i < 10'000; ++i) pooled_in(pool, std::vector<int>(100, i), static_cast<std::size_t>(i));
    CHECK(pool.bytes() < 100'000);
    pool.sweep();
    CHECK(pool.bytes() < 5'000);
  }
  CHECK(kept.items() == std::vector<int>(1'000, 5));
}

TEST_CASE("boxed: it is copied and compared as an optional is", "[text]") {
  reconcile::Boxed<std::string> a = std::string("one"), b = a;
  const std::string& value = *b;
  CHECK((a == b));
  b = std::string("two");
  CHECK(value == "two");
  CHECK(*a == "one");
  CHECK_FALSE((a == b));
  b = std::nullopt;
  CHECK_FALSE((a == b));
  CHECK_FALSE(b.has_value());
  CHECK(std::optional<std::string>(a) == "one");
}
