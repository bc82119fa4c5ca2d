// What a host says of its hardware and its kernel (Agent of the report). It doesn't change while the host runs.
#pragma once
#include <string>

#include "src/agent/host/host.hpp"

namespace endstate::agent {

struct SystemInfo {
  std::string uuid;    // of the hardware, as its firmware gives it, in lower case; empty: it gives none
  std::string kernel;  // the release: "6.1.0-37-amd64"
};

SystemInfo system_info(HostSystem& host);

}  // namespace endstate::agent
