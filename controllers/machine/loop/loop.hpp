// MachineLoop collects the input for the plan of a Machine (plan.hpp). It copies pointers out of the caches, and decodes the few texts that
// the caches don't hold as described types (condition ConfigMaps, annotations, the answers to queries).
#pragma once
#include <map>
#include <mutex>
#include <string>

#include "controllers/machine/loop/host_pool.hpp"
#include "controllers/machine/loop/kubelet.hpp"
#include "controllers/machine/plan.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::repair {
class AlertBook;  // controllers/repair/loop/alert_book.hpp
}

namespace endstate::machine {

// When the API server last refused a write for one machine.
struct LastRefusals {
  std::optional<reconcile::MonoTime> node, eviction;
  bool node_denied = false;

  void note(const reconcile::Outcome& failure, reconcile::MonoTime now);
};

void read_evidence(const reconcile::Snapshot& snapshot, MachineInput& in);  // evidence.cpp

class MachineLoop final : public reconcile::Loop {
 public:
  // `alerts` has the alerts that fire for Machines. It must outlive this. Null: no alerts are known.
  explicit MachineLoop(const repair::AlertBook* alerts = nullptr) : alerts_(alerts) {}
  std::string_view name() const override { return "machine"; }
  const reconcile::Kind& kind() const override { return reconcile::kind_of<api::Machine>; }
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;

 private:
  const repair::AlertBook* const alerts_;

  struct Health {
    reconcile::MonoTime at{};
    ClusterHealth health;
  };
  // The following members are used on the Env's thread only. Nothing is lost if a new process begins without them.
  mutable std::map<std::string, HostPool, std::less<>> pools_;  // by namespace
  mutable std::map<std::string, Health, std::less<>> health_;   // by "<namespace>/<cluster>"

  struct Info {
    std::shared_ptr<const reconcile::ServerInfo> from;
    bool issuer_settled = false;
    std::shared_ptr<const api::ClusterInfo> wanted;
    reconcile::MonoTime paced{};
    InfoPace pace;
  };
  mutable std::map<std::string, Info, std::less<>> infos_;  // by connection

  // When the API server refused something last. It is kept while the Machine's status shows a refusal.
  mutable std::map<reconcile::Key, LastRefusals> refusals_;

  struct Wish {  // what is wanted of a machine, as far as its requests for permits depend on it
    std::size_t hash = 0;
    reconcile::MonoTime since{};
  };
  mutable std::map<reconcile::Key, Wish> wishes_;

  mutable KubeletLeases kubelets_;

  void read_guard_refusal(const reconcile::Snapshot& snapshot, MachineInput& in) const;
  void read_refusals(const reconcile::Snapshot& snapshot, MachineInput& in) const;
  void read_info(const reconcile::Snapshot& snapshot, MachineInput& in) const;
  void read_alerts(const reconcile::Snapshot& snapshot, MachineInput& in) const;
  void choose_host(const reconcile::Snapshot& snapshot, MachineInput& in) const;
  ClusterHealth health_of(const reconcile::Snapshot& snapshot, const api::Machine& machine) const;
  std::function<reconcile::Plan()> observe_remains(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const;
};

}  // namespace endstate::machine
