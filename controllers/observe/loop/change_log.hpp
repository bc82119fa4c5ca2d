// ChangeLog writes the lines of changes.hpp while this process leads. The leader before may have died between a write and its line, so a
// new leader writes those of the last day again: each line is written at least once, and its id tells repetitions.
//
// To be used on the Env's thread only.
#pragma once
#include <functional>
#include <string>

#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "reconcile/cache/caches.hpp"

namespace endstate::observe {

using WriteLine = std::function<bool(const std::string& line)>;  // returns whether it is written

class ChangeLog {
 public:
  // A line goes to `log` if `write` is null or fails.
  ChangeLog(reconcile::Env& env, reconcile::Caches& caches, WriteLine write, reconcile::Log log);
  ChangeLog(const ChangeLog&) = delete;
  ChangeLog& operator=(const ChangeLog&) = delete;

  void lead(bool leading);

 private:
  template <class T>
  void write_news(const T* before, const T& after);

  reconcile::Env& env_;
  reconcile::Caches& caches_;
  WriteLine write_;
  reconcile::Log log_;
  bool leading_ = false;
};

}  // namespace endstate::observe
