// Boots a new kernel once, with GRUB as Debian and Ubuntu set it up. The former kernel stays the default until the new one has passed its
// probes, so after a panic or a reset the host returns by itself. Blocking; each call may be repeated.
//
// The only state is the file that names the default, /etc/default/grub.d/zz-endstate.cfg. It also adds panic=, without which a kernel waits
// for ever. It exists only while GRUB by itself might choose another kernel than the good one.
#pragma once
#include <string>

#include "src/agent/host/host.hpp"

namespace endstate::agent {

// Returns why a kernel can't be booted once here, or "". The other functions do nothing then.
std::string why_no_boot_once(HostSystem& host);

bool keeps_former_kernel(HostSystem& host);
Result<void> keep_running_kernel(HostSystem& host);  // before another is installed, which would become the default
Result<void> boot_once(HostSystem& host, const std::string& release);
// `has_passed`: the running kernel becomes the default. Otherwise the former one stays that.
Result<void> end_boot_trial(HostSystem& host, bool has_passed);

}  // namespace endstate::agent
