// The tag in the reference of an image. Pure.
#pragma once
#include <string_view>

namespace endstate::cluster {

// Returns "" if it has none.
inline std::string_view tag_of_image(std::string_view image) {
  image = image.substr(0, image.find('@'));
  const auto colon = image.rfind(':');
  return colon == std::string_view::npos || image.find('/', colon) != std::string_view::npos ? std::string_view() : image.substr(colon + 1);
}

}  // namespace endstate::cluster
