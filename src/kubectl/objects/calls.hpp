// Gets, lists and creates API objects as JSON.
#pragma once
#include <ostream>

#include "src/catalog/fields.hpp"
#include "src/kubectl/args/cluster_args.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

// An object that doesn't exist is returned as null. A resource that the server doesn't know is an error.
Result<Json> get_json(Client& client, const reconcile::Resource& resource, const std::string& name_space, const std::string& name);
Result<std::vector<Json>> list_json(Client& client, const reconcile::Resource& resource, const std::string& name_space,
                                    const std::string& label_selector = {});
Result<Json> create_json(Client& client, const reconcile::Resource& resource, const Json& object, bool dry_run = false);

// Applies an object of one of Kubernetes' or endstate's own kinds on the server, and takes over the fields that it has.
Result<void> apply_json(Client& client, const Json& object, bool dry_run = false);

Result<Json> patch_json(Client& client, const reconcile::Resource& resource, const std::string& name_space, const std::string& name,
                        const Json& merge_patch);
// An object that is gone already is no error. What it owns is deleted in the background.
Result<void> delete_object(Client& client, const reconcile::Resource& resource, const std::string& name_space, const std::string& name,
                           const Json& options = {{"propagationPolicy", "Background"}});
// Fails with Code::conflict if the object has changed since it was read.
Result<void> delete_unchanged(Client& client, const reconcile::Resource& resource, const Json& object);
// A null value removes the annotation.
Json annotating(std::string_view key, const Json& value);

// Returns the resource of a manifest of one of endstate's kinds.
const reconcile::Resource& resource_of_manifest(const Json& object);
// Creates an object of one of endstate's kinds unless it exists, and prints a line as kubectl does. It never changes an object.
Result<void> create_missing(Client& client, const Json& object, Delivery delivery, std::ostream& out);
// Prints what a dry run would have stored as manifests: without Secrets, and without what the API server and the operator add.
void print_unstored(Client& client, std::ostream& out);

// Returns "cluster.endstate.dev/NAME".
std::string kubectl_name(const Json& object);

}  // namespace endstate::kubectl
