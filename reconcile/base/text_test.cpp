#include "reconcile/base/text.hpp"

#include <catch2/catch.hpp>
#include <thread>

#include "reconcile/base/compact.hpp"

using namespace reconcile;

TEST_CASE("a pool gives one string for one spelling", "[text]") {
  Pool pool;
  const Text a = pool.intern("kubelet-1.34.4"), b = pool.intern("kubelet-1.34.4");
  CHECK(a == b);
  CHECK(a.view().data() == b.view().data());
  CHECK(a == Text("kubelet-1.34.4"));  // a text that was never interned
  CHECK(pool.intern("").empty());
  CHECK(Text("a") < Text("b"));
}

TEST_CASE("a pool borrows short texts, and counts only its own", "[text]") {
  const auto lender = std::make_shared<Pool>();
  const std::string long_text(1'000, 'x');
  Pool pool(lender);
  const Text own = pool.intern("own"), name = lender->intern("host-1"), file = lender->intern(long_text);
  CHECK(pool.intern("host-1").view().data() == name.view().data());
  CHECK(pool.size() == 1);
  CHECK(pool.intern(long_text).view().data() != file.view().data());
  CHECK(lender->size() == 2);
}

TEST_CASE("a text outlives its pool, and a pool drops texts that are not used any more", "[text]") {
  Text kept;
  {
    Pool pool;
    kept = pool.intern("kept");
    for (int i = 0; i < 10'000; ++i) pool.intern("gone-" + std::to_string(i));
    CHECK(pool.size() < 200);
    CHECK(pool.intern("kept").view().data() == kept.view().data());
  }
  CHECK(kept == "kept");
}

TEST_CASE("a pool that holds many texts soon drops long ones that are not used any more", "[text]") {
  Pool pool;
  std::vector<Text> held;
  for (int i = 0; i < 10'000; ++i) held.push_back(pool.intern(std::to_string(i)));
  const std::string annotation(std::size_t{256} << 10, 'x');
  for (int i = 0; i < 400; ++i) {
    pool.intern(annotation + std::to_string(i));
    REQUIRE(pool.size() < held.size() + 50);
  }
  CHECK(pool.intern("7").view().data() == held[7].view().data());
}

TEST_CASE("texts are shared across threads", "[text]") {
  Pool pool;
  std::vector<Text> held;
  for (int i = 0; i < 97; ++i) held.push_back(pool.intern(std::to_string(i)));
  const auto work = [&pool] {
    for (int i = 0; i < 20'000; ++i) {
      const Text t = pool.intern(std::to_string(i % 97));
      const Text copy = t;
      if (!(copy == std::to_string(i % 97))) throw std::logic_error("torn");
    }
  };
  std::thread other(work);
  work();
  other.join();
  CHECK(pool.size() == 97);
}

namespace {

SharedList<int> pooled_in(Pool& pool, SharedList<int> list, std::size_t hash = 1) {
  list.share(pool, hash);
  return list;
}

}  // namespace

TEST_CASE("shared list: equal lists of a pool have the same items, and others with their hash don't", "[text]") {
  Pool pool;
  const auto a = pooled_in(pool, {1, 2}), b = pooled_in(pool, {1, 2}), other = pooled_in(pool, {1, 3});
  CHECK(a.data() == b.data());
  CHECK(other.items() == std::vector{1, 3});
  SharedList<unsigned> of_another_type{1, 2};
  of_another_type.share(pool, 1);
  CHECK(static_cast<const void*>(of_another_type.data()) != a.data());
}

TEST_CASE("shared list: a change shows in no other list", "[text]") {
  Pool pool;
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
    Pool pool;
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
  Boxed<std::string> a = std::string("one"), b = a;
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
