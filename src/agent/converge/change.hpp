// The phase Change of an attempt: replaces the files, links and kernel parameters of a slot by those of another generation, or removes
// them.
//
// The new version takes effect by one atomic rename of current/SLOT. If the agent dies before it, the old version is complete; after it,
// the new version is. Links that only the new version has are created before the rename, and lead nowhere until then. Links that only the
// old version has are removed after it.
#pragma once
#include <functional>

#include "src/agent/state/seen.hpp"

namespace endstate::agent {

// `save` stores `record`. It is called before each change that can only be undone with the record. `seen` must be up to date.
Result<void> change_over(HostSystem& host, SlotRecord& record, const Seen& seen, const std::function<Result<void>()>& save);

}  // namespace endstate::agent
