# endstate's alerts, as a rule file for Prometheus. The chart creates a PrometheusRule with the same rules (prometheusRule.enabled).
#
# Severity critical needs an immediate reaction, warning one within the day. Each alert has a page docs/runbook/alerts/<alert>.md, which
# hack/checks/runbook.sh verifies, and tests in tests/ (`promtool test rules`).
# console_url is the path of the object's page in the console (docs/console.md).
# Only the leader exports the metrics of machines, sets and clusters. For all others, use max() or sum() over the replicas.
groups:
- name: endstate-operator
  rules:
  - alert: EndstateDown
    expr: absent(up{job="endstate-operator"} == 1)
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: No endstate-operator responds.
      description: Prometheus can't reach any endstate-operator. Machines keep running, but nothing is created, upgraded or rolled back. Check its pods and their logs in the namespace endstate-system.
      runbook_url: docs/runbook/alerts/EndstateDown.md
  - alert: EndstateNoLeader
    expr: sum(endstate_leader) == 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: No endstate-operator is the leader.
      description: Operators are running, but none holds the Lease endstate-system/endstate-operator, so nothing is changed. Check whether they can write that Lease.
      runbook_url: docs/runbook/alerts/EndstateNoLeader.md
  - alert: EndstateTwoLeaders
    expr: sum(endstate_leader) > 1
    for: 30s
    labels: {severity: critical}
    annotations:
      summary: "{{ $value }} endstate-operators report that they are the leader."
      description: Only one may manage a meta cluster. Look for a second installation, or for scrape targets of two meta clusters with the same job name.
      runbook_url: docs/runbook/alerts/EndstateTwoLeaders.md
  - alert: EndstateFenceOpen
    expr: min by (connection) (endstate_fence_in_force) == 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "The API server of {{ $labels.connection }} doesn't refuse the writes of former leaders."
      description: endstate keeps working, and a leader that was replaced still stops by its own clock. The Fence's policy, its binding or its CRD is missing there, or the operator's token isn't bound to its Pod. The operator's log has the cause.
      runbook_url: docs/runbook/alerts/EndstateFenceOpen.md
  - alert: EndstateFenceRefused
    expr: sum by (connection) (increase(endstate_fence_refusals_total{reason="NotLeader"}[10m])) > 0
    labels: {severity: warning}
    annotations:
      summary: "A former leader tried to write to {{ $labels.connection }}, and was refused."
      description: Nothing was changed. An operator was paused or disconnected for longer than its Lease is valid, and then continued, or another user has edited the Fence. Check the node of that operator.
      runbook_url: docs/runbook/alerts/EndstateFenceRefused.md
  - alert: EndstateWatchStale
    expr: max by (connection, resource) (endstate_watch_lag_seconds) > 120
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "endstate receives no changes of {{ $labels.resource }} in {{ $labels.connection }}."
      description: The watch has had no contact for {{ $value | humanizeDuration }}, so changes that depend on it wait. Check whether that API server responds, and whether the operator may list and watch there.
      runbook_url: docs/runbook/alerts/EndstateWatchStale.md
  - alert: EndstateCacheNearLimit
    expr: max by (connection) (endstate_cache_limit_used_ratio) > 0.7
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "The objects of {{ $labels.connection }}, or of all clusters together, use {{ $value | humanizePercentage }} of their limit."
      description: At the limit, endstate stops watching a cluster. If the fleet has grown, give the operator more memory. Otherwise look for objects that should not exist.
      runbook_url: docs/runbook/alerts/EndstateCacheNearLimit.md
  - alert: EndstateMemoryNearLimit
    expr: max(process_resident_memory_bytes{job="endstate-operator"} / on (instance) endstate_memory_limit_bytes) > 0.8
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "endstate-operator uses {{ $value | humanizePercentage }} of its memory."
      description: At its limit it is killed, and so is the next leader. Raise resources.limits.memory of the chart.
      runbook_url: docs/runbook/alerts/EndstateMemoryNearLimit.md
  - alert: EndstateReconcileErrors
    expr: |
      sum by (loop) (rate(endstate_reconcile_total{result=~"error|exception"}[10m]))
        > 0.1 * sum by (loop) (rate(endstate_reconcile_total[10m])) and
      sum by (loop) (increase(endstate_reconcile_total{result=~"error|exception"}[10m])) >= 10
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value | humanize }} reconciliations a second fail in the {{ $labels.loop }} loop."
      description: More than a tenth of its reconciliations fail. The operator's log has the objects and the errors.
      runbook_url: docs/runbook/alerts/EndstateReconcileErrors.md
  - alert: EndstateLoopException
    expr: sum by (loop) (increase(endstate_reconcile_plan_exceptions_total[10m])) > 0
    labels: {severity: warning}
    annotations:
      summary: "The {{ $labels.loop }} loop threw an exception."
      description: This is a bug in endstate. The object is tried again, and all others continue. Report the bug with the log line that contains "threw an exception".
      runbook_url: docs/runbook/alerts/EndstateLoopException.md
  - alert: EndstateQueueStuck
    expr: |
      max by (loop) (endstate_queue_longest_running_seconds) > 300 or
      (sum by (loop) (endstate_queue_depth and on (instance) endstate_leader == 1) > 0 and
       sum by (loop) (rate(endstate_reconcile_total[5m])) == 0)
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "The {{ $labels.loop }} loop makes no progress."
      description: A reconciliation has been running for minutes, or the queue has work but nothing is done. Check the response times of the API server and the operator's log. A restart of the operator is safe.
      runbook_url: docs/runbook/alerts/EndstateQueueStuck.md
  - alert: EndstateApiErrors
    expr: |
      sum by (connection) (rate(endstate_client_requests_total{code=~"0|429|5.."}[5m]))
        > 0.05 * sum by (connection) (rate(endstate_client_requests_total[5m])) and
      sum by (connection) (increase(endstate_client_requests_total{code=~"0|429|5.."}[5m])) >= 10
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "The API server of {{ $labels.connection }} fails or throttles."
      description: More than 5% of the requests get no answer (code 0), a 429 or a 5xx. Check the health of that API server, and its priority and fairness settings.
      runbook_url: docs/runbook/alerts/EndstateApiErrors.md
  - alert: EndstateUndecodable
    expr: sum by (connection, resource) (increase(endstate_decode_errors_total[15m])) > 0
    labels: {severity: warning}
    annotations:
      summary: "endstate can't decode {{ $labels.resource }} in {{ $labels.connection }}."
      description: An object has a structure that this version doesn't know, and its last readable state is used. The log has its name. Check whether the CRD is newer or older than the operator.
      runbook_url: docs/runbook/alerts/EndstateUndecodable.md
- name: endstate-rollouts
  rules:
  - alert: EndstateRolloutRejected
    # If that has failed the cluster's turn in a release, EndstateReleaseFailed or EndstateReleaseFailedInCluster fires instead.
    expr: |
      max by (namespace, cluster, set, reason) (endstate_rollout_rejected) == 1
        unless on (namespace, cluster) endstate_cluster_release_info{result="Failed"}
    labels: {severity: warning}
    annotations:
      summary: "The new revision of MachineSet {{ $labels.namespace }}/{{ $labels.set }} was rejected: {{ $labels.reason }}."
      description: The template contains a revision that failed. endstate rolls it back and doesn't try it again. Edit the template, or set the annotation endstate.dev/retry when the cause is fixed.
      runbook_url: docs/runbook/alerts/EndstateRolloutRejected.md
      console_url: "/machinesets/{{ $labels.namespace }}/{{ $labels.set }}"
  - alert: EndstateRolloutStuck
    expr: |
      max by (namespace, set) (
        label_replace(endstate_object_stalled{kind="MachineSet",reason="ProgressDeadlineExceeded"}, "set", "$1", "name", "(.*)")) == 1 or
      max by (namespace, set) (
        (time() - endstate_rollout_last_progress_timestamp_seconds > 3600)
          and on (namespace, set) endstate_rollout_phase{phase=~"Progressing|RollingBack"}
          unless on (namespace, set) endstate_rollout_blocked)
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "The rollout of MachineSet {{ $labels.namespace }}/{{ $labels.set }} makes no progress."
      description: None of its machines made progress within progressDeadlineSeconds, or for an hour, and there is no known cause. Check the conditions and blockedBy of its machines.
      runbook_url: docs/runbook/alerts/EndstateRolloutStuck.md
      console_url: "/machinesets/{{ $labels.namespace }}/{{ $labels.set }}"
  - alert: EndstateRolloutWaitsForPerson
    expr: |
      max by (namespace, cluster, set, reason) (
        endstate_rollout_blocked{reason=~"WaitingForPromotion|MachinesLost|RollbackTooLarge|PreflightFailed|PromotionTimedOut"}) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "The rollout of MachineSet {{ $labels.namespace }}/{{ $labels.set }} waits for a user: {{ $labels.reason }}."
      description: It needs a decision. Read status.rollout.message of the set, then promote or reject the revision, or edit the set.
      runbook_url: docs/runbook/alerts/EndstateRolloutWaitsForPerson.md
      console_url: "/machinesets/{{ $labels.namespace }}/{{ $labels.set }}"
  - alert: EndstateAnalysisInconclusive
    expr: |
      max by (namespace, cluster, set) (endstate_rollout_blocked{reason="AnalysisInconclusive"} or
        endstate_rollout_analysis_checks{result="Inconclusive"} >= 1) >= 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "A check in the rollout of MachineSet {{ $labels.namespace }}/{{ $labels.set }} has no clear answer."
      description: The metric source doesn't answer, or its answer is neither good nor bad, so the rollout pauses. Check status.rollout.analysis and the MetricSource, then promote or reject the revision.
      runbook_url: docs/runbook/alerts/EndstateAnalysisInconclusive.md
      console_url: "/machinesets/{{ $labels.namespace }}/{{ $labels.set }}"
  - alert: EndstateMetricSourceUnreachable
    expr: max by (namespace, name) (endstate_metric_source_reachable) == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "MetricSource {{ $labels.namespace }}/{{ $labels.name }} doesn't answer."
      description: Rollouts with checks on it pause, and budgets whose breaker uses it block forward changes. Its condition Reachable has the cause.
      runbook_url: docs/runbook/alerts/EndstateMetricSourceUnreachable.md
- name: endstate-releases
  rules:
  - alert: EndstateReleaseFailed
    expr: |
      max by (channel, release, wave) (endstate_channel_release_info)
        and on (channel) endstate_channel_phase{phase=~"Failed|RollingBack|RolledBack"} == 1
    labels: {severity: warning}
    annotations:
      summary: "Release {{ $labels.release }} of ReleaseChannel {{ $labels.channel }} has failed in wave {{ $labels.wave }}."
      description: Too many clusters failed with it, or somebody rejected it. No further cluster gets it, and those that have it go back unless onFailure says Pause. Revert the release, or correct it.
      runbook_url: docs/runbook/alerts/EndstateReleaseFailed.md
      console_url: "/channels/{{ $labels.channel }}"
  - alert: EndstateReleaseFailedInCluster
    # A cluster that fails on its way back has another release than the one that has failed, and so is reported.
    expr: |
      max by (namespace, cluster, channel, release) (endstate_cluster_release_info{result="Failed"})
        unless on (channel, release) (
          endstate_channel_release_info and on (channel) endstate_channel_phase{phase=~"Failed|RollingBack|RolledBack"} == 1)
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} has failed to get release {{ $labels.release }} of ReleaseChannel {{ $labels.channel }}."
      description: The channel goes on without it, and doesn't try again. The Cluster's status.channel.message has the cause. Mend that, then raise release.attempt of the channel.
      runbook_url: docs/runbook/alerts/EndstateReleaseFailedInCluster.md
      console_url: "/channels/{{ $labels.channel }}"
  - alert: EndstateChannelStalled
    expr: max by (channel, reason) (endstate_channel_stalled{reason!~"ReleaseFailed|ReleaseRejected|ClusterFailed"}) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "ReleaseChannel {{ $labels.channel }} is stalled: {{ $labels.reason }}."
      description: Its release doesn't go on without a user's action. Its condition Stalled has the cause, and docs/runbook has a page for the reason.
      runbook_url: docs/runbook/alerts/EndstateChannelStalled.md
      console_url: "/channels/{{ $labels.channel }}"
  - alert: EndstateReleaseWaitsForApproval
    expr: max by (channel, wave, gate) (endstate_channel_approvals_missing) > 0 unless on (channel) endstate_channel_stalled
    for: 24h
    labels: {severity: warning}
    annotations:
      summary: "ReleaseChannel {{ $labels.channel }} has waited for a day at the gate {{ $labels.gate }} of wave {{ $labels.wave }}."
      description: "{{ $value }} more of the wave's group must approve the release, or one must reject it."
      runbook_url: docs/runbook/alerts/EndstateReleaseWaitsForApproval.md
      console_url: "/channels/{{ $labels.channel }}"
  - alert: EndstateReleaseSlow
    expr: |
      max by (channel) (time() - endstate_channel_release_start_timestamp_seconds) > 14 * 86400
        and on (channel) endstate_channel_phase{phase=~"Progressing|Paused"} == 1
        unless on (channel) (endstate_channel_stalled or endstate_channel_approvals_missing)
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "The release of ReleaseChannel {{ $labels.channel }} has been in flight for {{ $value | humanizeDuration }}."
      description: Its clusters run different versions in the meantime. Look for a forgotten pause, a freeze, or a step of a rollout that waits for its promotion.
      runbook_url: docs/runbook/alerts/EndstateReleaseSlow.md
      console_url: "/channels/{{ $labels.channel }}"
  - alert: EndstateClustersBehind
    # A cluster counts as Skipped while it is out of sight, which EndstateClusterNotConnected reports, and as Waiting when it is back.
    expr: |
      sum by (channel, wave) (endstate_channel_clusters{state=~"Waiting|Updating"}) > 0
        and on (channel) endstate_channel_phase{phase="Complete"} == 1
        unless on (channel) endstate_channel_stalled{reason!="ClusterFailed"}
    for: 24h
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} clusters of wave {{ $labels.wave }} lack the release of ReleaseChannel {{ $labels.channel }}, which is complete."
      description: They were skipped or have joined late, and haven't caught up for a day. Look for a pause or a freeze in them.
      runbook_url: docs/runbook/alerts/EndstateClustersBehind.md
      console_url: "/channels/{{ $labels.channel }}"
  - alert: EndstateClusterNotSubscribed
    # AheadOfRelease ends by itself. A Hosted Cluster that can't be created without a version is stalled, and reported as that.
    expr: |
      max by (namespace, cluster, channel, reason) (endstate_cluster_unsubscribed{reason!="AheadOfRelease"}) == 1
        unless on (channel, reason) endstate_channel_stalled
        unless on (namespace, cluster) endstate_cluster_condition{condition="Stalled",status="True",reason="WaitingForChannel"}
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} gets no release of ReleaseChannel {{ $labels.channel }}: {{ $labels.reason }}."
      description: It names that channel, but keeps the versions that it has. Its condition Subscribed has the cause, and docs/runbook has a page for the reason.
      runbook_url: docs/runbook/alerts/EndstateClusterNotSubscribed.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
- name: endstate-guard
  rules:
  - alert: EndstateBreakerOpen
    expr: max by (budget, cluster) (endstate_guard_breaker_open) == 1
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "The breaker of ChangeBudget {{ $labels.budget }} is open for cluster {{ $labels.cluster }}."
      description: Too many operations or a metric check failed, so no forward change starts. First find the cause. Then set the annotation endstate.dev/reset-breaker on the budget, or wait for its automatic reset.
      runbook_url: docs/runbook/alerts/EndstateBreakerOpen.md
      console_url: "/clusters/{{ $labels.cluster }}"
  - alert: EndstateBudgetExhausted
    expr: |
      max by (budget, limit, cluster, window) (endstate_guard_window_used_ratio) >= 1 and on (budget)
        sum by (budget) (increase(endstate_guard_refusals_total[10m])) > 0
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: "Limit {{ $labels.limit }} of ChangeBudget {{ $labels.budget }} has been full for cluster {{ $labels.cluster }} for half an hour."
      description: Changes are refused until the window of {{ $labels.window }} has room again. This may be intended. Check which changes use the budget, and whether the limit is large enough for them.
      runbook_url: docs/runbook/alerts/EndstateBudgetExhausted.md
      console_url: "/clusters/{{ $labels.cluster }}"
  - alert: EndstateLedgerUntrusted
    # The series of a cluster begins with its first count, which increase() doesn't see. The second part of the expression finds it.
    expr: |
      sum by (cluster) (increase(endstate_guard_ledger_untrusted_total[15m])) > 0 or
      sum by (cluster) (endstate_guard_ledger_untrusted_total unless endstate_guard_ledger_untrusted_total offset 15m) > 0
    labels: {severity: critical}
    annotations:
      summary: "The GuardLedger of cluster {{ $labels.cluster }} is not trusted."
      description: It was deleted, edited by hand or restored from a backup. Its windows count as full until they have run out, and forward changes wait; rollbacks continue. Find out who wrote it.
      runbook_url: docs/runbook/alerts/EndstateLedgerUntrusted.md
      console_url: "/clusters/{{ $labels.cluster }}"
  - alert: EndstateRecountMismatch
    # The series of a cluster begins with its first count, which increase() doesn't see. The second part of the expression finds it.
    expr: |
      sum by (cluster) (increase(endstate_guard_recount_mismatches_total[15m])) > 0 or
      sum by (cluster) (endstate_guard_recount_mismatches_total unless endstate_guard_recount_mismatches_total offset 15m) > 0
    labels: {severity: warning}
    annotations:
      summary: "The running operations in cluster {{ $labels.cluster }} were counted wrong."
      description: The guard updates its counts with each change, and computes them again every minute. The results differed, which is a bug. The new counts are used now, but for up to a minute too many or too few operations may have been permitted.
      runbook_url: docs/runbook/alerts/EndstateRecountMismatch.md
      console_url: "/clusters/{{ $labels.cluster }}"
- name: endstate-machines
  rules:
  - alert: EndstateMachinesUnavailable
    expr: |
      max by (namespace, cluster) (endstate_machines_unavailable)
        > 0.1 * sum by (namespace, cluster) (endstate_machines) and
      max by (namespace, cluster) (endstate_machines_unavailable) >= 2
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: "{{ $value }} machines of cluster {{ $labels.namespace }}/{{ $labels.cluster }} are unavailable."
      description: More than a tenth of its machines were in service and are unavailable now. Check whether a rollout or failed hosts are the cause. Budgets block forward changes in the meantime.
      runbook_url: docs/runbook/alerts/EndstateMachinesUnavailable.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateMachinesStuck
    expr: |
      max by (namespace, cluster) (time() - endstate_machines_operation_deadline_timestamp_seconds) > 300 or
      sum by (namespace, cluster) (endstate_machines_stalled{reason!="DrainHeld"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "Machines of cluster {{ $labels.namespace }}/{{ $labels.cluster }} are stuck."
      description: An operation is past its deadline, or machines have the condition Stalled. Their blockedBy and conditions have the cause.
      runbook_url: docs/runbook/alerts/EndstateMachinesStuck.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateDrainHeld
    expr: sum by (namespace, cluster) (endstate_machines_stalled{reason="DrainHeld"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "A drain in cluster {{ $labels.namespace }}/{{ $labels.cluster }} is held."
      description: Pods can't be evicted, so a rollout, a deletion or a maintenance waits. The Machine's condition Stalled names them.
      runbook_url: docs/runbook/alerts/EndstateDrainHeld.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateHostsExhausted
    expr: |
      sum by (namespace) (endstate_machines_without_host) > 0 and
      max by (namespace) (endstate_hosts{phase="Ready",state="free"}) == 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} machines in namespace {{ $labels.namespace }} wait for hosts, but none is free."
      description: Add hosts, end the maintenance of some, or scale a set down.
      runbook_url: docs/runbook/alerts/EndstateHostsExhausted.md
      console_url: "/hosts?namespace={{ $labels.namespace }}"
  - alert: EndstateHardwareFault
    expr: max by (namespace, cluster, sign) (endstate_machines_with_hardware_faults) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} machines of {{ $labels.namespace }}/{{ $labels.cluster }} have the symptom {{ $labels.sign }}."
      description: Its message names the part. Put the host into maintenance, and replace that.
      runbook_url: docs/runbook/alerts/EndstateHardwareFault.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateSpareBroken
    expr: sum by (namespace) (max by (namespace, phase) (endstate_hosts{state="broken"})) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} free hosts in namespace {{ $labels.namespace }} have a failed or lost part."
      description: No Machine claims them. Put them into maintenance, and replace the parts that their conditions name.
      runbook_url: docs/runbook/alerts/EndstateSpareBroken.md
      console_url: "/hosts?namespace={{ $labels.namespace }}"
  - alert: EndstateSpareSilent
    expr: sum by (namespace) (max by (namespace, phase) (endstate_hosts{state="silent"})) > 0
    for: 12m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} free hosts in namespace {{ $labels.namespace }} are silent."
      description: No Machine claims them. Switch them on, or put them into maintenance.
      runbook_url: docs/runbook/alerts/EndstateSpareSilent.md
      console_url: "/hosts?namespace={{ $labels.namespace }}"
  - alert: EndstateHostOrphaned
    expr: sum by (namespace) (endstate_hosts_orphaned) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} hosts in namespace {{ $labels.namespace }} are claimed by Machines that are gone."
      description: They may still run pods, and nothing updates them. Their condition Orphaned says how to release them.
      runbook_url: docs/runbook/alerts/EndstateHostOrphaned.md
      console_url: "/hosts?namespace={{ $labels.namespace }}"
  - alert: EndstateControlPlaneDiskFilling
    expr: max by (namespace, cluster) (endstate_control_plane_disks_almost_full) > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "A disk is almost full on {{ $value }} machines of {{ $labels.namespace }}/{{ $labels.cluster }} that run control planes."
      description: etcd stops when its disk is full. In the meta cluster, that also stops the Hosted control planes. Free or add space now.
      runbook_url: docs/runbook/alerts/EndstateControlPlaneDiskFilling.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateClusterNotConnected
    expr: max by (namespace, cluster) (endstate_cluster_condition{condition="Connected",status!="True"}) == 1
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} is not connected."
      description: endstate can't reach its API server, so it changes nothing there. Check the condition Connected, the kubeconfig Secret, and the API server.
      runbook_url: docs/runbook/alerts/EndstateClusterNotConnected.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateCertificateExpiring
    expr: >-
      max by (namespace, cluster, certificate) (endstate_certificate_expiry_timestamp_seconds) - time() < 60 * 86400
      or max by (namespace, cluster, certificate) (endstate_certificate_expiry_timestamp_seconds{certificate="ca"}) - time() < 365 * 86400
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: "Certificate {{ $labels.certificate }} of cluster {{ $labels.namespace }}/{{ $labels.cluster }} expires in {{ $value | humanizeDuration }}."
      description: A Hosted control plane should have renewed it before, so check the Cluster's conditions CertificatesReady and Stalled. The CA of a control plane on machines must be replaced by a person.
      runbook_url: docs/runbook/alerts/EndstateCertificateExpiring.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  # An operator that is down renews nothing and exports nothing, so then its last values count. A twelfth of a short lifetime is less than
  # a kubelet leaves.
  - alert: EndstateHostCertificateExpiring
    expr: >-
      (max by (namespace, cluster) (endstate_host_certificate_expiry_timestamp_seconds)
        or max by (namespace, cluster) (last_over_time(endstate_host_certificate_expiry_timestamp_seconds[30d])) unless on () (endstate_leader == 1))
      - time()
      < clamp_max(max by (namespace, cluster) (endstate_host_certificate_lifetime_seconds
        or last_over_time(endstate_host_certificate_lifetime_seconds[30d]) unless on () (endstate_leader == 1)) / 12, 14 * 86400)
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "A certificate of a host of cluster {{ $labels.namespace }}/{{ $labels.cluster }} expires in {{ $value | humanizeDuration }}."
      description: Its agent or kubelet should have renewed it. The operator must run, and the host must be on and reach its cluster.
      runbook_url: docs/runbook/alerts/EndstateHostCertificateExpiring.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateEtcdNotBackedUp
    expr: max by (namespace, cluster, reason) (endstate_cluster_condition{condition="EtcdBackedUp",status!="True"}) == 1
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: "etcd of cluster {{ $labels.namespace }}/{{ $labels.cluster }} has no recent snapshot: {{ $labels.reason }}."
      description: Its condition EtcdBackedUp has the cause. Upgrades that change etcd or the API server wait in the meantime.
      runbook_url: docs/runbook/alerts/EndstateEtcdNotBackedUp.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  # The value is the age of the last proven backup, or 0 if there is none. An operator that is down takes none, so then its last values count.
  - alert: EndstateBackupOverdue
    expr: >-
      (time() - max by (target, subject) (last_over_time(endstate_backup_proven_timestamp_seconds[30d]))
        or 0 * max by (target, subject) (last_over_time(endstate_backup_overdue_timestamp_seconds[30d])))
      and (max by (target, subject) (endstate_backup_overdue_timestamp_seconds)
        or max by (target, subject) (last_over_time(endstate_backup_overdue_timestamp_seconds[30d])) unless on () (endstate_leader == 1)) < time()
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "BackupTarget {{ $labels.target }} has {{ if $value }}a proven backup of {{ $labels.subject }} that is {{ $value | humanizeDuration }} old{{ else }}no proven backup of {{ $labels.subject }}{{ end }}."
      description: Two backups or two drills were missed. The target's condition BackupProven has the cause.
      runbook_url: docs/runbook/alerts/EndstateBackupOverdue.md
  - alert: EndstateClusterWithoutBackups
    expr: max by (namespace, cluster) (endstate_cluster_condition{condition="BackupProven",reason="NoBackupTarget"}) == 1
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} has no backups."
      description: No BackupTarget selects it, so it would be lost with its disks. Set up backups, or declare that it needs none.
      runbook_url: docs/runbook/alerts/EndstateClusterWithoutBackups.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateEtcdFull
    expr: max by (namespace, cluster) (endstate_cluster_condition{condition="EtcdSpaceLow",status="True",reason="EtcdFull"}) == 1
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "etcd of cluster {{ $labels.namespace }}/{{ $labels.cluster }} is full and refuses writes."
      description: Nothing can be created or changed in that cluster, and the Leases of its nodes expire. endstate frees space that old revisions or fragmentation use. The condition EtcdSpaceLow has the figures.
      runbook_url: docs/runbook/alerts/EndstateEtcdFull.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateEtcdSpaceLow
    expr: max by (namespace, cluster) (endstate_cluster_condition{condition="EtcdSpaceLow",status="True",reason="EtcdSpaceLow"}) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "etcd of cluster {{ $labels.namespace }}/{{ $labels.cluster }} has 80% of its quota in use."
      description: When it is full, it refuses writes. The condition EtcdSpaceLow has the figures.
      runbook_url: docs/runbook/alerts/EndstateEtcdSpaceLow.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateClusterUndersized
    expr: max by (namespace, cluster) (endstate_cluster_condition{condition="Undersized",status="True"}) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "Cluster {{ $labels.namespace }}/{{ $labels.cluster }} is about to outgrow its settings."
      description: The condition Undersized says what it needs.
      runbook_url: docs/runbook/alerts/EndstateClusterUndersized.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateKubernetesSupportEnding
    expr: max by (namespace, cluster, minor) (endstate_kubernetes_support_end_timestamp_seconds) < time() + 60 * 86400
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: "The patches for Kubernetes {{ $labels.minor }}, which cluster {{ $labels.namespace }}/{{ $labels.cluster }} runs, end by {{ $value | humanizeTimestamp }}."
      description: endstate never chooses a newer version by itself. Give the Cluster, or its release, the next minor version.
      runbook_url: docs/runbook/alerts/EndstateKubernetesSupportEnding.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateObjectStalled
    # A new set that only repeats why its Cluster isn't subscribed is left to EndstateClusterNotSubscribed.
    expr: |
      max by (kind, namespace, name, reason) (endstate_object_stalled{kind!="MetricSource",reason!~"RevisionRejected|ProgressDeadlineExceeded|AnalysisInconclusive|MachinesLost|RollbackTooLarge|PreflightFailed|NotReachable|DrainHeld"}) == 1
        unless on (kind, namespace, reason) label_replace(endstate_cluster_unsubscribed{reason!="AheadOfRelease"}, "kind", "MachineSet", "", "")
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} is stalled: {{ $labels.reason }}."
      description: It needs a user's action. Its condition Stalled has the cause, and docs/runbook has a page for the reason.
      runbook_url: docs/runbook/alerts/EndstateObjectStalled.md
      console_url: "/{{ if match `^(Cluster|MachineSet|Machine)$` $labels.kind }}{{ toLower $labels.kind }}s/{{ $labels.namespace }}/{{ $labels.name }}{{ end }}"
- name: endstate-repairs
  rules:
  - alert: EndstateRepairNeedsHuman
    expr: max by (namespace, cluster) (endstate_repairs_unacknowledged) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} repairs in cluster {{ $labels.namespace }}/{{ $labels.cluster }} need a person."
      description: endstate can't repair these machines by itself, or may not. Run "kubectl endstate repair list" to see the machines and the reasons. After "kubectl endstate repair ack" the alert is silent.
      runbook_url: docs/runbook/alerts/EndstateRepairNeedsHuman.md
      console_url: "/repairs"
  - alert: EndstateCommonFault
    expr: max by (namespace, cluster, scope) (endstate_suspected_machines) > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "Machines of cluster {{ $labels.namespace }}/{{ $labels.cluster }} broke together. They have in common: {{ $labels.scope }}."
      description: The suspected groups have {{ $value }} machines. endstate repairs none of them, because the cause is probably not in the machines. The Cluster's condition CommonFault has the groups and their numbers.
      runbook_url: docs/runbook/alerts/EndstateCommonFault.md
      console_url: "/clusters/{{ $labels.namespace }}/{{ $labels.cluster }}"
  - alert: EndstateRepairStorm
    expr: sum by (namespace, cluster) (endstate_repairs_held{reason="TooManyUnhealthy"}) > 0
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: "Too many machines of cluster {{ $labels.namespace }}/{{ $labels.cluster }} are unhealthy, so no further repair begins."
      description: More machines have symptoms than maxUnhealthy of a RepairPolicy allows, and {{ $value }} repairs wait. Find out why so many machines are unhealthy before you raise the limit.
      runbook_url: docs/runbook/alerts/EndstateRepairStorm.md
      console_url: "/repairs"
  - alert: EndstateCriticalProblem
    # Those that have a critical alert of their own are left out.
    expr: |
      sum by (namespace, cluster, kind, reason) (endstate_problems{urgency="Critical",reason!~"ConnectionLost|ScopeSuspected|BreakerOpen|EtcdFull"}) > 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: "A {{ $labels.kind }} of {{ $labels.namespace }}/{{ $labels.cluster }} has the critical problem {{ $labels.reason }}."
      description: "`kubectl endstate status` names the object, the cause and the next command."
      runbook_url: docs/runbook/alerts/EndstateCriticalProblem.md
      console_url: "/"
  - alert: EndstateProblem
    # Every problem that has no alert of its own, so also those of later versions.
    expr: |
      sum by (namespace, cluster, kind, reason) (endstate_problems{urgency="Warning",kind!~"MachineSet|Repair|ReleaseChannel|Rack",
        reason!~"ConnectionLost|ScopeSuspected|BreakerOpen|CertificateExpiring|NoBackupTarget|Backup.*|DrillFailed|SnapshotFailed|EtcdFull|EtcdSpaceLow|ClusterOutgrown|QuotaDoesNotFit",
        reason!~"NoFreeHost|MachineGone|Hardware(Failed|Degraded)|PartLost|RepeatedFailures"}) > 0
      unless on (namespace, kind, reason) endstate_object_stalled
      unless on (namespace, cluster, reason) (endstate_machines_stalled or endstate_cluster_unsubscribed)
      unless on (namespace, cluster, reason) endstate_problems{cluster="",reason="AgentSilent"}
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "A {{ $labels.kind }} of {{ $labels.namespace }}/{{ $labels.cluster }} has the problem {{ $labels.reason }}."
      description: "`kubectl endstate status` names the object, the cause and the next command."
      runbook_url: docs/runbook/alerts/EndstateProblem.md
      console_url: "/"
  - alert: EndstateRepairStuck
    # With ObserveOnly and RemediationSkipped, a user has chosen that the repair waits.
    expr: |
      max by (namespace, cluster, reason) (
        time() - endstate_repairs_held_start_timestamp_seconds{reason!~"ObserveOnly|RemediationSkipped"}) > 12 * 3600
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "A repair in cluster {{ $labels.namespace }}/{{ $labels.cluster }} has waited for {{ $value | humanizeDuration }}: {{ $labels.reason }}."
      description: Its machine stays broken in the meantime. After 24 hours the repair needs a person. The status of the Repair says what it waits for.
      runbook_url: docs/runbook/alerts/EndstateRepairStuck.md
      console_url: "/repairs"
