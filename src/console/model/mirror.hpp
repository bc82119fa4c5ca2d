// Mirror watches the meta cluster on a thread of its own, once for all viewers, and publishes pictures of it.
#pragma once
#include <condition_variable>
#include <thread>

#include "reconcile/cache/caches.hpp"
#include "reconcile/transport/curl_env.hpp"
#include "src/console/model/picture.hpp"
#include "src/kubectl/client/leader_watch.hpp"

namespace endstate::console {

inline constexpr std::chrono::milliseconds picture_period{500};

class Mirror {
 public:
  Mirror(const reconcile::Credentials& credentials, std::vector<reconcile::Watched> watched);
  ~Mirror();
  Mirror(const Mirror&) = delete;
  Mirror& operator=(const Mirror&) = delete;

  // Both may be called from any thread, and return null until every kind was listed once.
  Ref<FleetPicture> picture() const;
  // Waits for another picture than `known`, at most for that time.
  Ref<FleetPicture> next(const Ref<FleetPicture>& known, std::chrono::milliseconds time) const;

 private:
  void tick();
  void probe();
  void read_lease();
  void remember_answers(const api::MachineSet* before, const api::MachineSet* after);
  Staleness staleness() const;
  void publish(Staleness stale);

  reconcile::CurlEnv env_;
  reconcile::Caches caches_;
  bool changed_ = true;
  bool are_problems_older_ = false;  // than the last picture
  reconcile::MonoTime problems_end_{};
  WallTime answered_{};     // when the API server last answered a probe
  std::string unanswered_;  // why it doesn't now
  std::map<reconcile::Key, Ref<std::vector<CheckSample>>> samples_;
  kubectl::LeaderWatch leader_;
  bool is_lease_hidden_ = false;
  reconcile::Handle ticker_, prober_, probe_timer_, lease_reader_, lease_timer_;

  mutable std::mutex mutex_;
  mutable std::condition_variable published_;
  Ref<FleetPicture> picture_;
  std::thread thread_;
};

}  // namespace endstate::console
