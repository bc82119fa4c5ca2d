// Output that couldn't be written is an error: whoever reads a file that was cut takes what it lacks for deleted.
#pragma once
#include <string_view>

namespace endstate {

// Returns the exit code for main(): `code` if all of the standard output was written. Otherwise it says so, and returns 2 or more, because
// 1 can be an answer, as for `diff`.
int with_output_checked(std::string_view program, int code);

}  // namespace endstate
