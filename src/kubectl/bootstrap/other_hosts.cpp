#include "src/kubectl/bootstrap/other_hosts.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/common/twins.hpp"

namespace endstate::kubectl {

reconcile::Result<void> keep_to_one_host_each(MetaRequest& request, const std::string& name_space,
                                              const std::vector<reconcile::Ref<v1alpha1::Host>>& existing, std::ostream& notes) {
  std::map<std::string, std::vector<reconcile::Ref<v1alpha1::Host>>> by_server;
  for (const auto& host : existing) by_server[server_of(*host)].push_back(host);
  const auto other_host = [&](const InventoryHost& row, std::string_view place) -> reconcile::Ref<v1alpha1::Host> {
    const auto& twins = by_server[server_at(row.address, {})];
    for (const auto& host : twins)
      if (host->metadata.name_space == place && host->metadata.name == row.name) return prevailing_twin(*host, twins);
    return twins.empty() ? nullptr : twins.front();
  };
  for (const auto* rows : {&request.members, &request.spares})
    for (const auto& row : *rows)
      if (const auto other = other_host(row, v1alpha1::system_namespace))
        return reconcile::fail(reconcile::Code::conflict,
                               "nothing was changed: the server " + row.name + " is Host " + other->metadata.key().str() +
                                   (other->spec.consumer_ref ? ", which a Machine uses: give a free server"
                                                             : ", which is free. To make it a meta host, delete that Host, and run "
                                                               "the command with --skip-check identity"));
  std::erase_if(request.others, [&](const InventoryHost& row) {
    const auto other = other_host(row, name_space);
    if (other) notes << "note: the server " << row.name << " is Host " << other->metadata.key().str() << ", and is left alone\n";
    return other != nullptr;
  });
  return {};
}

}  // namespace endstate::kubectl
