// A Cluster as JSON has only the spec that was written. These functions give the effective one, and edit its pools and add-ons.
#pragma once
#include <functional>
#include <optional>

#include "src/kubectl/client/session.hpp"
#include "src/kubectl/objects/calls.hpp"

namespace endstate::kubectl {

// For reading only: the result must never be written back. Null stays null.
Json with_effective_spec(Json cluster);

Result<Json> existing_cluster(const Session& s, const std::string& name);
// `edit` gets the Cluster and its spec.addons. It is called again if somebody else writes the Cluster meanwhile.
Result<Json> edit_addons(const Session& s, const std::string& name, const std::function<Result<void>(const Json&, Json&)>& edit);

struct StoredPool {
  Json cluster;
  std::size_t index = 0;

  const Json& written() const { return dig_items(cluster, "spec.workers")[index]; }
  Json effective() const { return dig_items(with_effective_spec(cluster), "spec.workers")[index]; }
  std::string title() const { return "the pool " + dig_text(written(), "name") + " of Cluster " + dig_text(cluster, "metadata.name"); }
};
// Returns nullopt if the set isn't that of a pool.
Result<std::optional<StoredPool>> pool_of_set(Client& client, const Json& set);
// A null value removes the field. Fails with Cause::failed_test if the pool has been edited since it was read.
Result<void> write_pool_field(Client& client, const StoredPool& pool, const std::string& field, const Json& value, bool dry_run = false);
// Waits until the operator has passed one edit on. status.resolved.writtenPools would also wait for an upgrade of the control plane.
Result<void> await_set_of_pool(Client& client, const Json& set, const std::function<bool(const Json&)>& has_edit);
// Writes the size where it is kept: in the set, or in its pool.
Result<void> scale_set(Client& client, const std::string& name_space, const std::string& name, std::int64_t replicas);

}  // namespace endstate::kubectl
