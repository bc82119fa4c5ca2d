#include "controllers/observe/loop/change_log.hpp"

#include <utility>

#include "controllers/observe/changes.hpp"

namespace endstate::observe {
namespace {

constexpr std::chrono::hours written_again{24};

template <class Visit>
void each_logged_kind(const Visit& visit) {
  visit.template operator()<v1alpha1::ReleaseChannel>();
  visit.template operator()<v1alpha1::Cluster>();
  visit.template operator()<v1alpha1::MachineSet>();
}

}  // namespace

ChangeLog::ChangeLog(reconcile::Env& env, reconcile::Caches& caches, WriteLine write, reconcile::Log log)
    : env_(env), caches_(caches), write_(std::move(write)), log_(std::move(log)) {
  caches.on_change([this](std::string_view cluster, const reconcile::Kind& kind, const auto& before, const auto& after) {
    if (!leading_ || !cluster.empty() || !after) return;
    each_logged_kind([&]<class T>() {
      if (&kind == &reconcile::kind_of<T>) write_news(static_cast<const T*>(before.get()), *static_cast<const T*>(after.get()));
    });
  });
}

void ChangeLog::lead(bool leading) {
  if (std::exchange(leading_, leading) || !leading) return;
  each_logged_kind([&]<class T>() {
    for (const auto& object : caches_.list<T>("")) write_news<T>(nullptr, *object);
  });
}

template <class T>
void ChangeLog::write_news(const T* before, const T& after) {
  for (auto& line : change_lines(before, after, env_.now().wall - written_again)) {
    if (write_ && write_(line)) continue;
    log_(write_ ? reconcile::Level::warning : reconcile::Level::info, write_ ? "a change can't be written to --change-log" : "change",
         {{"change", std::move(line)}});
  }
}

}  // namespace endstate::observe
