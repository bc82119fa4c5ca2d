// The journal on the disk: /var/lib/endstate/journal.json. Blocking.
#pragma once
#include "src/agent/host/host.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {

Result<Journal> parse_journal(std::string_view text);  // pure
Result<Journal> read_journal(HostSystem& host);        // if there is no file, the journal is empty
// If the disk is full, this deletes the reserve and tries again.
Result<void> write_journal(HostSystem& host, const Journal& journal);
// To be called before a new version of the agent starts on trial. That one may write a journal that this version can't read, and then be
// reverted; read_journal() returns the copy in that case.
Result<void> copy_journal(HostSystem& host);

}  // namespace endstate::agent
