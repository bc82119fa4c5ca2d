# What Argo CD must know of endstate's kinds (docs/gitops.md). Merge it into its ConfigMap:
#   kubectl -n argocd patch configmap argocd-cm --type merge --patch-file manifests/argocd/argocd-cm.yaml
# The scripts use none of Lua's libraries, so they don't need useOpenLibs.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.endstate.dev_Cluster: &reported |
    local status = obj.status or {}
    local conditions = {}
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end
    local function holds(name)
      return conditions[name] ~= nil and conditions[name].status == "True"
    end
    local function health(verdict, condition)
      if condition.message == nil or condition.message == "" then
        return {status = verdict, message = condition.reason}
      end
      return {status = verdict, message = condition.reason .. ": " .. condition.message}
    end

    if obj.metadata.deletionTimestamp ~= nil then
      return {status = "Progressing", message = "it is being deleted"}
    end
    local observed = status.observedGeneration == obj.metadata.generation
    if observed and holds("Stalled") then
      return health("Degraded", conditions.Stalled)
    end
    -- While an object is paused, endstate may leave a new generation unobserved.
    if holds("Paused") then
      return health("Suspended", conditions.Paused)
    end
    local ready = conditions.Ready
    if not observed or ready == nil then
      return {status = "Progressing", message = "endstate has not reported on this generation yet"}
    end
    if status.phase == "RollingBack" or ready.reason == "RollingBack" then
      return health("Degraded", holds("Reconciling") and conditions.Reconciling or ready)
    end
    if ready.reason == "WaitingForPromotion" or ready.reason == "PartitionReached" or ready.reason == "WaitingForApproval" then
      return health("Suspended", ready)
    end
    if holds("Reconciling") then
      return health("Progressing", conditions.Reconciling)
    end
    -- A cancelled Repair is over, but not Ready.
    if holds("Ready") or status.phase == "Cancelled" then
      return health("Healthy", ready)
    end
    return health("Progressing", ready)
  resource.customizations.health.endstate.dev_ClusterPackageVersion: *reported
  resource.customizations.health.endstate.dev_AddonVersion: *reported
  resource.customizations.health.endstate.dev_MachineSet: *reported
  resource.customizations.health.endstate.dev_MachinePackageVersion: *reported
  resource.customizations.health.endstate.dev_Machine: *reported
  resource.customizations.health.endstate.dev_ChangeBudget: *reported
  resource.customizations.health.endstate.dev_MetricSource: *reported
  resource.customizations.health.endstate.dev_BackupTarget: *reported
  resource.customizations.health.endstate.dev_ClusterRestore: *reported
  resource.customizations.health.endstate.dev_RepairPolicy: *reported
  resource.customizations.health.endstate.dev_Repair: *reported
  resource.customizations.health.endstate.dev_ReleaseChannel: *reported

  # A Host is a line of the inventory: a sync waits neither for its enrolment nor for the end of its maintenance.
  resource.customizations.health.endstate.dev_Host: |
    local status = obj.status or {}
    for _, condition in ipairs(status.conditions or {}) do
      if condition.type == "Quarantined" and condition.status == "True" then
        return {status = "Degraded", message = "Quarantined: " .. (condition.message or condition.reason)}
      end
    end
    return {status = status.phase == "Failed" and "Degraded" or "Healthy", message = status.phase or "Registered"}

  # endstate's own records. The Machine and the ChangeBudget report their problems.
  resource.customizations.health.endstate.dev_HostAssignment: &record |
    return {status = "Healthy"}
  resource.customizations.health.endstate.dev_GuardLedger: *record
  resource.customizations.health.endstate.dev_Fence: *record
  # A decision has no status. Its ReleaseChannel reports whether it counts.
  resource.customizations.health.endstate.dev_Approval: *record
  # Nor has a class. The Clusters that it is given to report on it.
  resource.customizations.health.endstate.dev_ClusterClass: *record

  # endstate writes which Machine has a Host, and cluster-autoscaler the size of a set that has its annotation.
  resource.customizations.ignoreDifferences.endstate.dev_Host: |
    jqPathExpressions:
    - .spec.consumerRef
  resource.customizations.ignoreDifferences.endstate.dev_MachineSet: |
    jqPathExpressions:
    - select(.metadata.annotations["endstate.dev/cluster-api-autoscaler-node-group-max-size"] != null) | .spec.replicas
