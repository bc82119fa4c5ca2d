#include "src/kubectl/ssh/bundle.hpp"

#include <filesystem>

#include "src/common/architecture.hpp"
#include "src/common/programs.hpp"
#include "src/common/version.hpp"
#include "src/kubectl/input/files.hpp"

namespace endstate::kubectl {
namespace {

// Beside the program, as the build and a release name it, or where the plugin's Debian package has it.
reconcile::Result<std::string> installed_bundle(std::string_view arch) {
  std::error_code ignored;
  const auto folder = own_folder();
  const auto ending = std::string(arch) + ".tar.gz";
  const auto name = "endstate-agent-linux-" + ending, released = "endstate-agent-" + std::string(version) + "-" + ending;
  for (const auto& path : {folder / name, folder / released, folder.parent_path() / "share/endstate" / name})
    if (std::filesystem::exists(path, ignored)) return path.string();
  return reconcile::fail(reconcile::Code::not_found, "the agent's bundle " + name + " isn't in " + folder.string() +
                                                         ": copy it there from build/bin, or give --agent " + released +
                                                         " of a release, or --agent-url with --agent-sha256");
}

}  // namespace

std::string_view own_architecture() {
#ifdef __aarch64__
  return "arm64";
#else
  return "amd64";
#endif
}

reconcile::Result<std::string> find_image_archive(const std::string& given, std::string_view arch) {
  if (!given.empty()) return given;
  const auto folder = own_folder(), shared = folder.parent_path() / "share/endstate";
  const auto released = "endstate-operator-" + std::string(version) + "-" + std::string(arch) + ".oci.tar";
  std::vector paths{shared / ("endstate-operator-" + std::string(arch) + ".tar"), folder / released};
  if (arch == own_architecture())
    for (const auto& place : {folder, folder.parent_path(), shared}) paths.push_back(place / "endstate-operator.tar");
  for (const auto& path : paths)
    if (std::error_code ignored; std::filesystem::exists(path, ignored)) return path.string();
  return reconcile::fail(reconcile::Code::not_found, "endstate's image for " + std::string(arch) + " isn't in " + folder.string() +
                                                         ": run `make image`, or give --image " + released + " of a release");
}

reconcile::Result<AgentBundle> load_agent_bundle(const SetupArgs& args) {
  using reconcile::Code, reconcile::fail;
  if (!args.agent_sha256.empty()) return AgentBundle{.sha256 = args.agent_sha256};
  const auto path = args.agent.empty() ? installed_bundle(args.arch.empty() ? own_architecture() : args.arch)
                                       : reconcile::Result<std::string>(args.agent);
  if (!path) return fail(path.error());
  const auto bytes = read_whole_file(*path);
  if (!bytes) return fail(Code::invalid, *path + ": " + bytes.error().message);
  if (!bytes->starts_with("\x1F\x8B"))
    return fail(Code::invalid, *path + " isn't the agent's bundle: give --agent endstate-agent-*.tar.gz");
  return embedded_bundle(*bytes);
}

}  // namespace endstate::kubectl
