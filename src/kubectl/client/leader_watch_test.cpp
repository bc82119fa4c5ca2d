#include "src/kubectl/client/leader_watch.hpp"

#include <catch2/catch.hpp>

using namespace std::chrono_literals;

TEST_CASE("a leader is missed when it stops renewing, whatever the reader's clock says", "[client]") {
  const auto clock_ahead = GENERATE(0s, 3600s, -3600s);
  const auto renews_for = GENERATE(-600s, 20s);
  endstate::kubectl::LeaderWatch watch;
  reconcile::Lease lease;
  lease.spec.holder_identity = "operator";
  const reconcile::WallTime start(24h);
  std::optional<std::chrono::seconds> missed;
  for (auto time = 0s; time < 60s && !missed; time += 1s) {
    lease.spec.renew_time = {start + std::min(time / 2 * 2, renews_for)};
    watch.saw(lease, {.mono = reconcile::MonoTime(time), .wall = start + time + clock_ahead});
    if (watch.absent_since()) missed = time;
  }
  CHECK(missed == (renews_for > 0s ? 35s : 4s));
  CHECK(watch.absent_since() == start + renews_for);
}
