// Installs and upgrades the Helm release `endstate` with the program helm, and with the chart that is a part of this plugin.
#pragma once
#include "src/catalog/fields.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

// Each has priority over those before it.
struct ChartValues {
  Json defaults = Json::object();
  Json earlier = Json::object();
  std::vector<std::string> files{};  // their contents
  std::vector<std::string> sets{};   // as for --set
  std::string image{};               // REPOSITORY:TAG
};

// Returns what the chart would install. It asks no cluster, and fails with Code::invalid if Helm is missing or refuses the values.
Result<std::vector<Json>> render_chart(const ChartValues& values);
// Lets the next upgrade take this object, if it is applied before.
void mark_for_release(Json& object);

// Returns the values that were given to the release's deployed revision; none if there is no such revision.
Result<Json> deployed_values(Client& client, const reconcile::Credentials& credentials);
// Only the first revision takes over objects that exist. It doesn't wait for pods.
Result<void> upgrade_release(Client& client, const reconcile::Credentials& credentials, const ChartValues& values);

}  // namespace endstate::kubectl
