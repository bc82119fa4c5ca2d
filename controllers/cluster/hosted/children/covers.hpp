// covers: does a stored object have everything that is desired? What the API server adds (defaults, its own fields) is ignored, so a write
// is made only when it would change something, and drift caused by other writers is noticed. Pure.
#pragma once
#include <string_view>

namespace endstate::cluster {

// Both are JSON. An object is covered if every member of `wanted` is there and covered, a list if it has the same length and each item is
// covered in its place. Quantities ("1", "1000m") are compared by value where Kubernetes has quantities (requests, limits, storage), since
// it stores them in a normalized form; of storage more is enough, since volumes never shrink. An empty value in `wanted` ("", {}, [], null
// or 0) is covered by an absent one. Text that isn't JSON covers nothing.
bool covers(std::string_view found, std::string_view wanted);

}  // namespace endstate::cluster
