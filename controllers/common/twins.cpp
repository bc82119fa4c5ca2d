#include "controllers/common/twins.hpp"

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/host.hpp"
#include "controllers/common/network.hpp"

namespace endstate {
namespace {

constexpr reconcile::Index hosts_by_server =
    reconcile::index<v1alpha1::Host>("server", [](const v1alpha1::Host& h, auto& emit) { emit(server_of(h)); });

// Its credentials were installed by hand, and no Machine has used it yet. It may have been marked as a duplicate before that.
bool is_readied_by_hand(const v1alpha1::Host& h) {
  return h.status.phase != v1alpha1::HostPhase::registered &&
         (reconcile::find_condition(h.status.conditions, v1alpha1::condition::enrolled) == nullptr || duplicate_mark(h) != nullptr);
}

bool prevails(const v1alpha1::Host& twin, const v1alpha1::Host& host) {
  const auto &its = twin.metadata, &own = host.metadata;
  if (its.key() == own.key()) return false;
  if (is_established(twin)) return true;
  const bool is_trusted = its.name_space == own.name_space || its.name_space == v1alpha1::system_namespace;
  if (is_readied_by_hand(host) && !is_trusted) return false;
  if (is_readied_by_hand(twin) != is_readied_by_hand(host)) return is_readied_by_hand(twin);
  return its.creation_timestamp != own.creation_timestamp ? its.creation_timestamp < own.creation_timestamp : its.key() < own.key();
}

}  // namespace

std::string server_at(std::string_view address, std::string_view network) {
  return std::string(network) + "/" + canonical_address(address).value_or(std::string(address));
}

std::vector<reconcile::Ref<v1alpha1::Host>> hosts_of_server(const reconcile::View& view, const v1alpha1::Host& host) {
  return view.by_index<v1alpha1::Host>("", hosts_by_server, server_of(host));
}

bool is_established(const v1alpha1::Host& host) {
  return host.spec.consumer_ref || host.status.agent || reconcile::is_true(host.status.conditions, v1alpha1::condition::enrolled);
}

reconcile::Ref<v1alpha1::Host> prevailing_twin(const v1alpha1::Host& host, const std::vector<reconcile::Ref<v1alpha1::Host>>& twins) {
  if (is_established(host)) return nullptr;
  reconcile::Ref<v1alpha1::Host> out;  // the first by key, so that messages don't depend on the order of an index
  for (const auto& twin : twins)
    if (prevails(*twin, host) && (!out || twin->metadata.key() < out->metadata.key())) out = twin;
  return out;
}

std::string twin_for_readers_of(const v1alpha1::Host& host, const v1alpha1::Host& twin) {
  return twin.metadata.name_space == host.metadata.name_space ? "Host " + twin.metadata.key().str() : "a Host of another namespace";
}

const reconcile::Condition* duplicate_mark(const v1alpha1::Host& host) {
  const auto* enrolled = reconcile::find_condition(host.status.conditions, v1alpha1::condition::enrolled);
  return enrolled != nullptr && enrolled->reason == v1alpha1::reason::duplicate_host ? enrolled : nullptr;
}

}  // namespace endstate
