#include "controllers/common/cluster_sight.hpp"

#include <catch2/catch.hpp>

namespace {

using namespace std::chrono_literals;

class MetaView final : public reconcile::View {
 public:
  reconcile::Sight meta;
  reconcile::Sight sight(std::string_view) const override { return meta; }

 protected:
  using Any = reconcile::Ref<void>;
  using Name = std::string_view;
  Any get_any(Name, const reconcile::Kind&, Name, Name) const override { return {}; }
  std::vector<Any> list_any(Name, const reconcile::Kind&, Name) const override { return {}; }
  std::vector<Any> index_any(Name, const reconcile::Index&, Name) const override { return {}; }
  bool synced_any(Name, const reconcile::Kind&) const override { return true; }
  reconcile::MonoTime seen_any(Name, const reconcile::Kind&, Name, Name) const override { return {}; }
  std::chrono::nanoseconds lag_any(Name, const reconcile::Kind&) const override { return {}; }
};

}  // namespace

TEST_CASE("a cluster is in sight only while the meta cluster is, too", "[sight]") {
  using reconcile::Sight, reconcile::WallTime;
  const WallTime early{100s}, late{200s};
  MetaView view;
  view.meta = {.seen = false, .since = late, .why = "nodes are being read", .cause = Sight::Cause::too_many_objects};
  const auto blind = endstate::with_meta(view, {.seen = true, .since = early});
  CHECK_FALSE(blind.seen);
  CHECK(blind.since == late);
  CHECK(blind.why == "the meta cluster: nodes are being read");
  CHECK(blind.cause == Sight::Cause::other);  // this cluster hasn't too many objects
  CHECK(endstate::with_meta(view, {.seen = false, .since = early, .why = "refused"}).why == "refused");
  view.meta = {.seen = true, .since = late};
  const auto back = endstate::with_meta(view, {.seen = true, .since = early});
  CHECK(back.seen);
  CHECK(back.since == late);
}
