#include "src/fleet/host/lease.hpp"

#include <string>

#include "apis/v1alpha1/reasons/hardware.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::fleet {

reconcile::Condition failed_disk_of(const Platform& host) {
  return {.type = v1alpha1::reason::hardware_failed,
          .status = reconcile::ConditionStatus::true_,
          .reason = v1alpha1::reason::hardware_failed,
          .message = "disk sda (serial number " + host.facts.serial_number + "-1) has I/O errors"};
}

std::string report_of(const Platform& host) {
  if (!host.disk_has_failed) return {};
  v1alpha1::HostReport report;
  if (*host.disk_has_failed) report.conditions.push_back(failed_disk_of(host));
  return reconcile::encode(report);
}

reconcile::Call lease_call(const HeldLease& held, const LeaseNames& names, const Settings& settings, Now now) {
  Lease lease;
  lease.metadata.name = names.name;
  lease.metadata.name_space = names.name_space;
  if (!names.owner.name.empty()) lease.metadata.owner_references.push_back(names.owner);
  if (!names.report.empty()) lease.metadata.annotations.set(v1alpha1::annotation::host_report, names.report);
  lease.spec.holder_identity = names.holder;
  lease.spec.lease_duration = settings.lease_period * 3;
  lease.spec.renew_time = {now.wall};
  reconcile::Call call{.verb = held.known ? reconcile::Verb::merge_patch : reconcile::Verb::create,
                       .resource = &reconcile::resource_of<Lease>,
                       .name_space = lease.metadata.name_space.str(),
                       .query = "fieldManager=" + std::string(names.field_manager)};
  if (held.known) {
    call.name = lease.metadata.name.str();
    call.body = reconcile::encode(lease);
  } else {
    lease.spec.acquire_time = {now.wall};
    call.body = reconcile::encode_object("coordination.k8s.io/v1", "Lease", reconcile::type_of<Lease>, &lease);
  }
  return call;
}

}  // namespace endstate::fleet
