// The channel loop: one key for each ReleaseChannel, and for each name in a channelRef that no channel has. It observes what plan.hpp
// needs.
#pragma once
#include "controllers/package/adding.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::channel {

class ChannelLoop final : public reconcile::Loop {
 public:
  explicit ChannelLoop(package::Catalog catalog = {}) : catalog_(std::move(catalog)) {}
  std::string_view name() const override { return "channel"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& given, const reconcile::Key& key) const override;

 private:
  package::Catalog catalog_;
};

}  // namespace endstate::channel
