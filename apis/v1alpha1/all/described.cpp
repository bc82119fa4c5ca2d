// Instantiates the descriptions of this API once for all programs (reconcile/base/describe_once.hpp).
#include "apis/v1alpha1/all/kinds.hpp"
#include "apis/v1alpha1/log_request.hpp"
#include "apis/v1alpha1/prefetch.hpp"
#include "reconcile/base/describe_once.hpp"

namespace reconcile {

using namespace endstate::v1alpha1;  // NOLINT(google-build-using-namespace): this file is about nothing else

template struct TypeOf<AddonVersion>;
template struct TypeOf<Approval>;
template struct TypeOf<BackupTarget>;
template struct TypeOf<ChangeBudget>;
template struct TypeOf<Cluster>;
template struct TypeOf<ClusterClass>;
template struct TypeOf<ClusterPackageVersion>;
template struct TypeOf<ClusterRestore>;
template struct TypeOf<Fence>;
template struct TypeOf<GuardLedger>;
template struct TypeOf<Host>;
template struct TypeOf<HostAssignment>;
template struct TypeOf<HostReport>;
template struct TypeOf<LogRequest>;
template struct TypeOf<Machine>;
template struct TypeOf<MachinePackageVersion>;
template struct TypeOf<MachineSet>;
template struct TypeOf<MetricSource>;
template struct TypeOf<Prefetch>;
template struct TypeOf<std::optional<Prefetch>>;  // in an agent's order
template struct TypeOf<ReleaseChannel>;
template struct TypeOf<Repair>;
template struct TypeOf<RepairPolicy>;
// Parts that are written alone. Their objects have them as Boxed and SharedList.
template struct TypeOf<std::optional<BmcStatus>>;
template struct TypeOf<std::optional<Resolved>>;
template struct TypeOf<std::vector<HostRequest>>;

}  // namespace reconcile
