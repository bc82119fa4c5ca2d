// An API server's refusal of a Secret may quote its values, and errors end up in logs, events and statuses. Pure.
#pragma once
#include <string>
#include <string_view>

#include "reconcile/base/result.hpp"

namespace reconcile {

// Returns why no API server takes this Secret, by the name of a key and without its value. "": its values have the right form.
std::string secret_fault(std::string_view secret_json);

// Returns the error of a write of this Secret, or of a merge patch for one, with a message that has none of its values.
Error without_secret_values(Error error, std::string_view secret_json);

}  // namespace reconcile
