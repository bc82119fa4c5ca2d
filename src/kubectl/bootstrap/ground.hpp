// What `bootstrap` does on the servers over ssh. Errors have a line for each host that has failed.
#pragma once
#include "src/kubectl/bootstrap/meta_plan.hpp"
#include "src/kubectl/ssh/remote.hpp"

namespace endstate::kubectl {

// What earlier runs have left on the members and the spares.
struct Probed {
  std::string seed;                              // the host on which the cluster was begun
  std::string kubeconfig, keys;                  // "": there is no cluster yet
  std::string arch;                              // of the first that has answered
  std::map<std::string, std::string> images;     // by host: the archives that it has
  std::map<std::string, std::string> endpoints;  // by host: of the cluster whose member it is, or ""
};

class Ground {
 public:
  Ground(const MetaRequest& request, std::ostream& out) : request_(request), out_(out) {}

  Probed probe() const;  // a host that doesn't answer is left to check()
  // Changes nothing. `uids` has those of the Hosts that exist; `is_address_ours`: a member may hold it.
  reconcile::Result<void> check(const std::vector<InventoryHost>& hosts, const std::map<std::string, std::string>& uids,
                                bool is_address_ours) const;
  reconcile::Result<void> copy_image(const std::vector<InventoryHost>& hosts, const OwnImage& image, const std::string& file) const;
  // Installs the packages and runs kubeadm init, as far as that isn't done.
  reconcile::Result<Probed> seed(const InventoryHost& first, const Json& assignment) const;

 private:
  RemoteJob job(const InventoryHost& host, const std::string& work, const std::string& uid = "none") const;

  const MetaRequest& request_;
  std::ostream& out_;
};

}  // namespace endstate::kubectl
