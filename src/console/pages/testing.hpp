// The runbook, for tests (CMakeLists.txt embeds it).
#pragma once
#include <map>
#include <string_view>

namespace endstate::console {

std::map<std::string_view, std::string_view> runbook_files();  // by their paths in docs/runbook

}  // namespace endstate::console
