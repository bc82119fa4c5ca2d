#include "controllers/cluster/addons/loop/resolver.hpp"

#include <atomic>
#include <catch2/catch.hpp>
#include <future>
#include <thread>

using namespace endstate::addons;
using namespace std::chrono_literals;
using Addresses = std::vector<std::string>;

namespace {

NameAnswer answered(const NameResolver& resolve, const std::string& name, reconcile::MonoTime now) {
  for (int i = 0; i < 30'000 && resolve(name, now).asking; ++i) std::this_thread::sleep_for(1ms);
  return resolve(name, now);
}

}  // namespace

TEST_CASE("a name is looked up once in a period, and a failure keeps its last addresses", "[addons]") {
  const auto calls = std::make_shared<std::atomic<int>>(0);
  const NameResolver resolve([calls](const std::string&) -> reconcile::Result<Addresses> {
    if (++*calls == 2) return reconcile::fail(reconcile::Code::unavailable, "no such name");
    return Addresses{"10.0.0." + std::to_string(*calls)};
  });
  const reconcile::MonoTime start{};
  CHECK(answered(resolve, "api", start).addresses == Addresses{"10.0.0.1"});
  CHECK(answered(resolve, "api", start + resolve_period - 1s).error.empty());
  const auto failed = answered(resolve, "api", start + resolve_period);
  CHECK(failed.error == "no such name");
  CHECK(failed.addresses == Addresses{"10.0.0.1"});
  const auto again = answered(resolve, "api", start + 2 * resolve_period);
  CHECK(again.error.empty());
  CHECK(again.addresses == Addresses{"10.0.0.3"});
}

TEST_CASE("look-ups that hang block nobody, are reported, and have a limited number of threads", "[addons]") {
  std::promise<void> release;
  const auto running = std::make_shared<std::atomic<std::size_t>>(0);
  const NameResolver resolve([running, released = release.get_future().share()](const std::string&) -> reconcile::Result<Addresses> {
    ++*running;
    released.wait();
    return Addresses{"10.0.0.1"};
  });
  const reconcile::MonoTime start{};
  for (std::size_t i = 0; i < 2 * max_look_ups; ++i) CHECK(resolve(std::to_string(i), start).asking);
  CHECK(resolve("0", start + 2 * resolve_period).error == "no answer within 15 s");
  for (int i = 0; i < 30'000 && *running < max_look_ups; ++i) std::this_thread::sleep_for(1ms);
  CHECK(*running == max_look_ups);
  release.set_value();
  CHECK(answered(resolve, std::to_string(2 * max_look_ups - 1), start).addresses == Addresses{"10.0.0.1"});
}

TEST_CASE("the system's resolver returns addresses as text", "[addons]") { CHECK(system_addresses("192.0.2.7") == Addresses{"192.0.2.7"}); }
