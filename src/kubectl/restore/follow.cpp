#include "src/kubectl/restore/follow.hpp"

#include "reconcile/json/encode.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/text/progress_lines.hpp"

namespace endstate::kubectl {

Result<std::string> create_restore(Client& client, const std::string& name_space, const v1alpha1::ClusterRestoreSpec& spec, Json metadata) {
  metadata.update({{"generateName", spec.cluster_name.str() + "-"}, {"namespace", name_space}});
  const auto made = create_json(client, reconcile::resource_of<v1alpha1::ClusterRestore>,
                                {{"apiVersion", "endstate.dev/v1alpha1"},
                                 {"kind", "ClusterRestore"},
                                 {"metadata", metadata},
                                 {"spec", Json::parse(reconcile::encode(spec))}});
  if (!made) return reconcile::fail(made.error());
  return dig_text(*made, "metadata.name");
}

// It outlasts an API server that is away for a while.
std::map<reconcile::Key, int> follow_restores(const Session& s, const std::vector<reconcile::Key>& restores, reconcile::MonoTime end) {
  std::map<reconcile::Key, int> out;
  std::map<std::string, std::string> states;
  ProgressLines shown(s.out, terminal_of(s.out), s.client.mono());
  for (const auto& key : restores) out[key] = exit_code::pending;
  for (;; s.client.sleep(std::chrono::seconds(1))) {
    for (auto& [key, code] : out) {
      if (code != exit_code::pending) continue;
      const auto found = s.client.get<v1alpha1::ClusterRestore>(key.name_space.view(), key.name.view());
      if (found && (*found)->status.conditions.empty()) continue;
      auto line = found ? std::string(reconcile::name_of((*found)->status.phase)) : found.error().message;
      if (found && !(*found)->status.message.empty()) line += ": " + (*found)->status.message.str();
      if (found ? is_over(**found) : found.error().code == reconcile::Code::not_found)
        code = found && (*found)->status.phase == v1alpha1::RestorePhase::succeeded ? exit_code::good : exit_code::no;
      states["clusterrestore/" + key.name.str()] = std::move(line);
    }
    const auto now = s.client.mono();
    if (now >= end || std::ranges::none_of(out, [](const auto& one) { return one.second == exit_code::pending; })) {
      shown.show_last({states.begin(), states.end()}, now);
      return out;
    }
    shown.show({states.begin(), states.end()}, now);
  }
}

}  // namespace endstate::kubectl
