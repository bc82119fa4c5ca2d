// Hooks, probes and services may print the Secrets of the host's packages, which no pattern tells from other words.
#pragma once
#include "src/agent/state/seen.hpp"

namespace endstate::agent {

// Returns `text` with "***" for all that it has of `secret`: its lines, its words of four characters or more, and any eight characters of a
// longer word, since the text may have been cut or wrapped. Paths of the system stay.
std::string without_parts_of(std::string text, std::string_view secret);

// The same for the message of `error`, and each file with a Secret's content in any staged version. They are read from the disk, because
// an order that removes a package doesn't name its Secrets any more.
Error without_secret_files(HostSystem& host, const Seen& seen, Error error);

}  // namespace endstate::agent
