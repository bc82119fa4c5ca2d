// Reads from a Cluster and its sets how its turn is going, while it hasn't reached the release. Pure.
#pragma once
#include <string>

#include "controllers/channel/subscribers.hpp"

namespace endstate::channel {

// Returns why the control plane or a set has given up the versions of the turn. Empty: none has.
std::string failure_in(const Subscriber& c);

struct TurnProgress {
  WallTime last{};       // the last progress
  bool excused = false;  // it waits for something that people have planned, such as a freeze, or that has a deadline of its own
  Text reason{}, message{};
};
TurnProgress progress_in(const Subscriber& c);

}  // namespace endstate::channel
