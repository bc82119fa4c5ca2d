#include "src/kubectl/bootstrap/image.hpp"

#include <charconv>
#include <fstream>
#include <set>

#include "src/kubectl/archive/state.hpp"
#include "src/kubectl/ssh/bundle.hpp"

namespace endstate::kubectl {

reconcile::Result<std::string> usable_image(const std::string& given, const std::string& arch) {
  using reconcile::Code, reconcile::fail;
  auto path = find_image_archive(given, arch);
  if (!path) return fail(Code::invalid, path.error().message);
  // The places in a header of tar. An image's configuration is one of the small files.
  constexpr std::streamsize block = 512, size_at = 124, size_digits = 12, magic_at = 257, largest_config = 65'536;
  std::ifstream file(*path, std::ios::binary);
  std::set<std::string> found;
  bool is_tar = false;
  for (std::string header(block, ' '); file.read(header.data(), block) && header.compare(magic_at, 5, "ustar") == 0; is_tar = true) {
    std::streamsize size = 0;
    std::from_chars(header.data() + size_at, header.data() + size_at + size_digits, size, 8);
    if (size < 0) break;
    std::string content(size <= largest_config ? static_cast<std::size_t>(size) : 0, ' ');
    file.read(content.data(), std::ssize(content)).seekg((size + block - 1) / block * block - std::ssize(content), std::ios::cur);
    if (auto own = dig_text(parse_object(content), "architecture"); !own.empty()) found.insert(std::move(own));
  }
  if (!is_tar) return fail(Code::invalid, *path + ": it can't be read as the tar archive of an image");
  if (!found.empty() && !found.contains(arch))
    return fail(Code::invalid, *path + ": the image is for " + *found.begin() + ", and the meta cluster's hosts are " + arch);
  return path;
}

}  // namespace endstate::kubectl
