#include "e2e/sim/records.hpp"

#include <stdexcept>

#include "reconcile/kube/kind.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::sim {

template <class T>
void Records::watch(reconcile::SimApi& server, Stored<T>& stored) {
  const auto take = [this, &stored](const std::string& frame) {
    constexpr std::string_view marker = R"("object":)";
    const auto begin = frame.find(marker) + marker.size();
    auto object = reconcile::decode<T>(std::string_view(frame).substr(begin, frame.size() - begin - 1), pool_);
    if (!object) throw std::runtime_error("a stored object can't be read: " + object.error().message);
    const auto before = stored.all.extract(object->metadata.name.str());
    const bool gone = frame.starts_with(R"({"type":"DELETED")");
    const T* after = gone ? nullptr : &stored.all.emplace(object->metadata.name.str(), std::move(*object)).first->second;
    if (!listing_ && stored.changed) stored.changed(before ? &before.mapped() : nullptr, after);
  };
  stored.all.clear();
  const reconcile::Call call{.verb = reconcile::Verb::watch, .resource = &reconcile::resource_of<T>};
  watches_.push_back(server.serve_watch(call, take, [](const reconcile::Result<void>&) {}).value());
}

void Records::follow(reconcile::SimApi& meta, reconcile::SimApi& business) {
  watches_.clear();
  listing_ = true;
  watch(meta, clusters);
  watch(meta, sets);
  watch(meta, machines);
  watch(meta, hosts);
  watch(meta, repairs);
  watch(meta, policies);
  watch(meta, budgets);
  watch(meta, channels);
  watch(business, assignments);
  watch(business, nodes);
  watch(business, pods);
  listing_ = false;
}

const api::Machine* Records::machine_on(std::string_view host) const {
  const auto* claimed = hosts.find(host);
  if (claimed == nullptr || !claimed->spec.consumer_ref) return nullptr;
  const auto* machine = machines.find(claimed->spec.consumer_ref->name);
  return machine != nullptr && machine->metadata.uid == claimed->spec.consumer_ref->uid ? machine : nullptr;
}

const api::Repair* Records::open_repair_of(const api::Machine& machine) const {
  for (const auto& [name, repair] : repairs.all)
    if (repair.spec.subject.uid == machine.metadata.uid && !is_final(repair.status.phase)) return &repair;
  return nullptr;
}

}  // namespace endstate::sim
