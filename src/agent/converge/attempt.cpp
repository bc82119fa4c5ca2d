#include "src/agent/converge/attempt.hpp"

#include <algorithm>

#include "reconcile/base/strings.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

Ending finish(SlotRecord& record) {
  const Attempt done = *record.attempt;
  record.attempt.reset();
  if (done.work == Work::remove) return Ending::removed;
  if (done.to.empty()) {  // an install was reverted: only its failure is kept
    record.good = {};
    record.previous = {};
    record.repairs.clear();
    return record.failure || !record.unfinished.empty() ? Ending::done : Ending::removed;
  }
  if (done.work == Work::install || done.work == Work::update) {
    record.previous = record.good;
    record.good = done.to;
    record.unfinished = {};
    record.was_started = false;
    record.failure.reset();
    record.repairs.clear();
  }
  if (done.work == Work::repair || done.work == Work::revert) record.good = done.to;  // the same version, possibly staged again
  return Ending::done;
}

void fail_attempt(SlotRecord& record, const reconcile::Error& error, const PackageIdentity& version) {
  const auto before = record.failure && record.failure->version == version ? record.failure->attempts : 0;
  record.failure = PackageFailure{.order = record.attempt->order,
                                  .version = version,
                                  .reason = error.reason.empty() ? Text(reason::install_failed) : Text(error.reason),
                                  .message = reconcile::cut(error.message, 900),
                                  .attempts = before + 1};
}

}  // namespace

bool is_stuck(const Attempt& a) { return a.tries >= stuck_after || a.starts > max_starts; }

Ending advance(SlotRecord& record) {
  auto& a = *record.attempt;
  const bool last = a.phase == InstallPhase::probe || (a.to.empty() && a.phase == InstallPhase::finish);
  if (last) return finish(record);
  a.phase = static_cast<InstallPhase>(static_cast<std::uint8_t>(a.phase) + 1);
  a.tries = 0;
  if (a.work == Work::install && a.phase == InstallPhase::start && !record.unfinished.empty()) record.was_started = true;
  return Ending::goes_on;
}

bool give_up(SlotRecord& record, const reconcile::Error& error, int tries, const PackageIdentity& version) {
  auto& a = *record.attempt;
  switch (a.work) {
    case Work::install:
    case Work::update:
      fail_attempt(record, error, version);
      if (a.phase == InstallPhase::prepare)
        record.attempt.reset();
      else
        record.attempt = Attempt{.work = Work::revert, .phase = InstallPhase::change, .to = record.good, .order = a.order, .restart = true};
      return true;
    case Work::repair: record.attempt.reset(); return true;
    case Work::revert: {
      const bool files =
          a.phase == InstallPhase::change;  // the files must be restored, but the old version's service may have been broken before
      if (files || tries < max_revert_tries) return false;
      if (record.failure)
        record.failure->message =
            record.failure->message.str() + "; the version before it is back, but: " + std::string(reconcile::cut(error.message, 100));
      (void)finish(record);
      return true;
    }
    case Work::remove:
      if (a.phase == InstallPhase::change || a.phase == InstallPhase::start || tries < max_revert_tries) return false;
      if (error.code == reconcile::Code::conflict) return false;  // member_data.hpp
      (void)advance(record);                                      // a hook that always fails must not keep the other packages on the host
      return true;
  }
  return false;
}

}  // namespace endstate::agent
