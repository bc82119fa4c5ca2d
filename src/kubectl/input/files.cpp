#include "src/kubectl/input/files.hpp"

#include <cerrno>
#include <fstream>
#include <system_error>

namespace endstate::kubectl {

reconcile::Result<std::string> read_whole_input(std::istream& in) {
  constexpr std::size_t most = std::size_t{64} << 20U;
  std::string all, piece(std::size_t{1} << 16U, '\0');
  while (in && all.size() <= most) {
    in.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    all.append(piece, 0, static_cast<std::size_t>(in.gcount()));
  }
  if (all.size() > most) return reconcile::fail(reconcile::Code::invalid, "it has more than 64 MiB");
  if (!in.eof()) return reconcile::fail(reconcile::Code::invalid, "it can't be read: " + std::generic_category().message(errno));
  return all;
}

reconcile::Result<std::string> read_whole_file(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  return read_whole_input(file);
}

}  // namespace endstate::kubectl
