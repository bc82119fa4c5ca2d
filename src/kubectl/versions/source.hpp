// The installation's source: the ConfigMap that says where the files and images of its versions come from.
#pragma once
#include <optional>
#include <ostream>

#include "src/catalog/packages.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

// Returns nullopt if there is none, or the user may not read it.
Result<std::optional<CatalogSource>> stored_source(Client& client);
// Gives the options what they leave out, and checks them. The CA comes only with the source's own servers, and a lock keeps its
// architectures. Pure.
Result<CatalogOptions> with_source(CatalogOptions options, const CatalogSource& source);
// Both in one step.
Result<CatalogOptions> with_stored_source(Client& client, const CatalogOptions& options);

// Returns the ConfigMap for these options. Of the file of CAs it has only the certificates. A mirror or registry that is left out is
// empty in it, which stands for the publishers. Those of kubeadm's programs say nothing about images, and leave such a key out.
Json source_config_map(const CatalogOptions& options);
// Stores the mirror, the registry and the CA of the options, as far as the ConfigMap lacks their keys. A failure is only a note.
void store_source(Client& client, const CatalogOptions& options, std::ostream& err);

}  // namespace endstate::kubectl
