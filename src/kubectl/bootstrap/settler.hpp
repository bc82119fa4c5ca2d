// The phases of `bootstrap` that go through the API of the new cluster. Each returns an exit code.
#pragma once
#include "src/kubectl/bootstrap/ground.hpp"
#include "src/kubectl/bootstrap/meta_addons.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {

class Settler {
 public:
  Settler(const Session& s, const MetaRequest& request, const MetaSources& sources, const Probed& probed,
          const reconcile::Credentials& credentials);

  int install();
  int enrol_members();
  int join_members();
  int settle();
  int enrol_others() const;

 private:
  Result<void> patch(const reconcile::Resource& resource, const std::string& name, const Json& change,
                     const std::string& name_space = {}) const;
  Result<void> create(const std::vector<Json>& objects) const;
  Result<void> install_objects();
  Result<void> upgrade_chart();
  int until_operator_runs() const;
  int enrol(const Session& in) const;
  Result<void> reserve(const std::vector<InventoryHost>& hosts) const;
  Result<void> take_first() const;
  Result<void> name_image() const;
  Result<void> widen() const;
  Result<void> spread() const;
  Result<void> hand_over_addons() const;
  int until_addons_run() const;

  const Session s_, system_;
  const MetaRequest& request_;
  const MetaSources& sources_;
  const Probed& probed_;
  const reconcile::Credentials& credentials_;
  const GroundWatch watch_;
  Json config_, set_;  // set_: as it was before this run
  std::vector<MetaAddon> addons_;
  bool has_upgraded_chart_ = false;
};

}  // namespace endstate::kubectl
