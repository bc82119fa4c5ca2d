// Checks the archive of endstate's image before it is copied to servers.
#pragma once
#include <string>

#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

// Returns the path of `given`, or of the installed one. Fails if it is no tar archive, or has only images for other architectures.
reconcile::Result<std::string> usable_image(const std::string& given, const std::string& arch);

}  // namespace endstate::kubectl
