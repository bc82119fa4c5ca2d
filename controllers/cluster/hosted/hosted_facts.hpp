// Interprets the existing objects of a Hosted control plane for plan_hosted. Pure.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/cluster/hosted/children/children.hpp"
#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

const ChildObject* find_child(const HostedFacts& facts, const reconcile::Kind& kind, std::string_view name);
// Returns the canonical cluster IP of a Service in the meta cluster, or "" if it has none (yet).
std::string service_address(const HostedFacts& facts, std::string_view service);
// Fills the fields of a Site that aren't in the Cluster's spec: addresses, and settings that existing pods already have.
void fill_from(const HostedFacts& facts, Site& site);
const reconcile::Workload* find_workload(const HostedFacts& facts, const Site& site, ControlPlanePart part);  // null if it doesn't exist

// Returns whether an existing object has the wanted spec, labels, annotations and owner.
bool is_as_wanted(const reconcile::ObjectMeta& metadata, const reconcile::Json& spec, const ChildObject& wanted);
inline constexpr std::string_view spec_hash = "endstate.dev/spec-hash";  // annotation of a workload: the hash of the requested spec
// Returns the object that is written for a child. If it exists (`there`), the object has its uid and resourceVersion, because server-side
// apply would otherwise create it again after a deletion. Workloads get the annotation spec_hash.
ChildObject to_write(ChildObject wanted, const reconcile::ObjectMeta* there);
// Returns whether the wanted spec was already applied, so that any difference is a change by a user or another controller.
bool has_drifted(const reconcile::Workload& workload, const ChildObject& wanted);

enum class Readiness : std::uint8_t { ready, available };
// Returns whether all pods have the newest template and are ready (or available, which means ready for minReadySeconds).
bool is_rolled_out(const reconcile::Workload& workload, std::int64_t replicas, Readiness readiness);
// Returns the message (or else the reason) of the condition Progressing if it is False, or "".
std::string failure_of(const reconcile::Workload& workload);
std::optional<std::string> flag_of(const reconcile::Workload& workload, std::string_view flag);  // returns VALUE of "--flag=VALUE"
std::string pod_annotation(const reconcile::Json& workload_spec, std::string_view key);          // of the template; empty: it has none
std::string requested_storage(const reconcile::Json& claim_spec);                                // like "10Gi"
bool keeps_volumes(const reconcile::Workload& stateful_set);  // returns whether its volumes stay when it is deleted
std::string trust_of(const reconcile::Workload& workload);    // returns the hash of the CAs with which its pods were started

// Returns the hash of the CAs that the programs of a part read only when they start. If it changes, the part must be restarted.
std::string wanted_trust(const HostedFacts& facts, ControlPlanePart part);
std::string bundle_fingerprints(const CaState& ca);

RecordedKeys recorded_keys(const v1alpha1::ControlPlaneStatus& status);
// Returns the new status of the keys. A recorded CA stays recorded if its Secret can't be read, and isn't replaced by another one that a
// user has put there. Copies of Secrets, which have the same labels, aren't listed.
std::vector<v1alpha1::CertificateStatus> certificate_status(const Site& site, const HostedFacts& facts,
                                                            const v1alpha1::ControlPlaneStatus& before);

}  // namespace endstate::cluster
