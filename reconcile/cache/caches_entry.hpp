// The state that Caches keep for each watch. Private to caches_*.cpp.
#pragma once
#include "reconcile/cache/caches.hpp"

namespace reconcile {

struct Caches::Entry {
  std::string cluster;
  Watched what;
  std::shared_ptr<Pool> pool;  // of its connection, so that a limit counts a shared text once
  Store store;
  Reflector reflector;
  std::uint64_t relists = 0, undecodable = 0;
  std::size_t frames = 0, frame_bytes = 0;  // since the last check_limits()
  // The version that this watch must reach before its cluster counts as in sight again: one that the collection had after contact came
  // back. 0: not known yet.
  std::uint64_t mark = 0;
  MonoTime marked{}, retry{};
  bool reread = false;
  // Rereads in this outage. Only the first one is started at once: a read that takes longer than `contact` would otherwise repeat forever.
  int rereads = 0;
  Handle asking;

  Entry(Caches& all, const std::string& to, const Watched& w, std::shared_ptr<Pool> texts)
      : cluster(to),
        what(w),
        pool(std::move(texts)),
        store(*w.kind, *pool,
              [this, &all](const Ref<void>& before, const Ref<void>& after) {
                for (const auto& change : all.changes_) change(cluster, store.kind(), before, after);
              }),
        reflector(all.env_, store, *pool,
                  {.cluster = to,
                   .name_space = w.name_space,
                   .selector = w.selector,
                   .streaming = all.options_.streaming,
                   .quiet = all.options_.quiet,
                   .contact = all.options_.contact},
                  {.progressed = [this, &all] { progress(all, false); },
                   .relisted =
                       [this, &all] {
                         ++relists;
                         all.look_soon();
                       },
                   .undecodable = [this] { ++undecodable; },
                   .history_broke =
                       [this, &all] {
                         progress(all, true);
                         all.invalidate(cluster);
                       },
                   .took =
                       [this, &all](std::size_t bytes) {
                         frames += 1;
                         frame_bytes += bytes;
                         if (frames >= 256 || frame_bytes >= (1u << 20)) all.check_limits(cluster);
                       }},
                  all.log_) {}
  void progress(const Caches& all, bool broke) const {
    for (const auto& progressed : all.progresses_) progressed(cluster, store.kind(), broke);
  }
  void forget_mark() {
    mark = 0;
    reread = false;
    retry = {};
    asking.reset();
  }
};

// A copy of the pointers, because what is done with them may add and drop watches.
inline std::vector<std::shared_ptr<Caches::Entry>> entries_of(const Caches::Entries& all, std::string_view cluster) {
  std::vector<std::shared_ptr<Caches::Entry>> out;
  for (auto it = all.lower_bound(Caches::Slot{cluster, {}, {}, {}}); it != all.end() && std::get<0>(it->first) == cluster; ++it)
    out.push_back(it->second);
  return out;
}

}  // namespace reconcile
