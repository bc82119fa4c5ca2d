#include "src/kubectl/inventory/input.hpp"

#include "src/kubectl/input/files.hpp"

namespace endstate::kubectl {

reconcile::Result<std::vector<InventoryHost>> hosts_in_file(const std::string& path, const std::vector<std::string>& groups) {
  const auto bytes = read_whole_file(path);
  auto file = bytes ? read_inventory(*bytes, groups) : InventoryFile{.problems = {bytes.error().message}};
  std::string lines;
  for (const auto& problem : file.problems) lines.append(lines.empty() ? "" : "\n").append(path).append(": ").append(problem);
  if (!lines.empty()) return reconcile::fail(reconcile::Code::invalid, lines);
  return std::move(file.hosts);
}

}  // namespace endstate::kubectl
