// The check of a BMC: it is read once when its settings have changed, so that a wrong address, password or serial number shows before the
// first outage. The result is stored with a digest of the settings, so a restart repeats nothing. Pure.
#pragma once
#include <array>
#include <chrono>
#include <map>
#include <string>

#include "controllers/bmc/reading.hpp"

namespace endstate::bmc {

inline constexpr std::string_view check_passed = "Ready";  // BmcCheck::reason
inline constexpr std::chrono::milliseconds between_checks{200}, between_repeats{1'000};
// Secrets aren't watched, so a check that has failed is repeated: after a quarter of the time for which it has failed, within these limits.
inline constexpr std::chrono::seconds first_repeat{30}, last_repeat{3'600};
inline constexpr std::chrono::hours health_repeat{12};  // of a check that has passed, for the BMC's summary of the server's health

// Returns the reader for a check that is due. It asks for everything once.
BmcReader reader_for_check(const BmcSnapshot& s);
// Returns the check for what the reader has found. If the result is the stored one, so are its time and message.
api::BmcCheck check_of(const BmcSnapshot& s, const reconcile::Result<System>& system);

// CheckQueue gives each check its turn. New BMCs, changed settings and repeats wait in three lines, so that an edit doesn't wait for the
// import of 10,000 Hosts.
class CheckQueue {
 public:
  // Sets is_check_due and is_check_repeated. Returns when it must be called again for this Host, unless an answer or a change comes first.
  std::optional<reconcile::MonoTime> take_turn(const reconcile::Key& key, BmcSnapshot& s);
  void forget(const reconcile::Key& key) { waiting_.erase(key); }

 private:
  struct Turn {
    std::string digest;
    reconcile::MonoTime at{};
    bool is_given = false;  // false: `at` is when it joins its line
    bool has_passed = false;
  };
  std::map<reconcile::Key, Turn> waiting_;
  std::array<reconcile::MonoTime, 3> last_{};  // the last turn of each line
};

}  // namespace endstate::bmc
