# Run by hack/checks/alerts.sh (promtool test rules). Every alert has a case in which it fires and one in which it is silent.
rule_files: [../endstate.yaml]
evaluation_interval: 30s
tests:
- name: 'EndstateMachinesUnavailable fires'
  interval: 30s
  input_series:
  - {series: 'endstate_machines{namespace="prod",cluster="hz",phase="Running"}', values: '90x120'}
  - {series: 'endstate_machines{namespace="prod",cluster="hz",phase="Updating"}', values: '10x120'}
  - {series: 'endstate_machines_unavailable{namespace="prod",cluster="hz"}', values: '15x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateMachinesUnavailable",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateMachinesUnavailable is silent: a rollout within its limit'
  interval: 30s
  input_series:
  - {series: 'endstate_machines{namespace="prod",cluster="hz",phase="Running"}', values: '90x120'}
  - {series: 'endstate_machines{namespace="prod",cluster="hz",phase="Updating"}', values: '10x120'}
  - {series: 'endstate_machines_unavailable{namespace="prod",cluster="hz"}', values: '10x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateMachinesUnavailable",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateMachinesUnavailable is silent: one of few'
  interval: 30s
  input_series:
  - {series: 'endstate_machines{namespace="prod",cluster="hz",phase="Running"}', values: '3x120'}
  - {series: 'endstate_machines_unavailable{namespace="prod",cluster="hz"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateMachinesUnavailable",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateMachinesUnavailable is silent: it passes within ten minutes'
  interval: 30s
  input_series:
  - {series: 'endstate_machines{namespace="prod",cluster="hz",phase="Running"}', values: '90x120'}
  - {series: 'endstate_machines{namespace="prod",cluster="hz",phase="Updating"}', values: '10x120'}
  - {series: 'endstate_machines_unavailable{namespace="prod",cluster="hz"}', values: '0x62 30x15 0x60'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateMachinesUnavailable",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateMachinesStuck fires: an operation is past its deadline'
  interval: 30s
  input_series:
  - {series: 'endstate_machines_operation_deadline_timestamp_seconds{namespace="prod",cluster="hz"}', values: '600x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateMachinesStuck",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateMachinesStuck is silent: operations within their deadlines, and what heals'
  interval: 30s
  input_series:
  - {series: 'endstate_machines_operation_deadline_timestamp_seconds{namespace="prod",cluster="hz"}', values: '600+30x120'}
  - {series: 'endstate_machines_stalled{namespace="prod",cluster="hz",reason="PackageNotFound"}', values: '1x40 stale'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateMachinesStuck",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateMachinesStuck fires: machines are stalled'
  interval: 30s
  input_series:
  - {series: 'endstate_machines_stalled{namespace="prod",cluster="hz",reason="PackageNotFound"}', values: '3x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateMachinesStuck",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateDrainHeld fires'
  interval: 30s
  input_series:
  - {series: 'endstate_machines_stalled{namespace="prod",cluster="hz",reason="DrainHeld"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateDrainHeld",alertstate="firing"})', eval_time: 6m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateDrainHeld is silent: another reason'
  interval: 30s
  input_series:
  - {series: 'endstate_machines_stalled{namespace="prod",cluster="hz",reason="PackageNotFound"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateDrainHeld",alertstate="firing"})', eval_time: 20m, exp_samples: []}
- name: 'EndstateHardwareFault fires'
  interval: 30s
  input_series:
  - {series: 'endstate_machines_with_hardware_faults{namespace="prod",cluster="hz",sign="HardwareFailed"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateHardwareFault",alertstate="firing"})', eval_time: 6m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateHardwareFault is silent: a switch has restarted'
  interval: 30s
  input_series:
  - {series: 'endstate_machines_with_hardware_faults{namespace="prod",cluster="hz",sign="HardwareDegraded"}', values: '20x6 stale'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateHardwareFault",alertstate="firing"})', eval_time: 6m, exp_samples: []}
- name: 'EndstateSpareBroken fires'
  interval: 30s
  input_series:
  - {series: 'endstate_hosts{namespace="prod",phase="Ready",state="broken"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateSpareBroken",alertstate="firing"})', eval_time: 6m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateSpareBroken is silent: a disk comes late after a boot'
  interval: 30s
  input_series:
  - {series: 'endstate_hosts{namespace="prod",phase="Ready",state="broken"}', values: '1x4 stale'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateSpareBroken",alertstate="firing"})', eval_time: 6m, exp_samples: []}
- name: 'EndstateSpareSilent fires'
  interval: 30s
  input_series:
  - {series: 'endstate_hosts{namespace="prod",phase="Ready",state="silent"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateSpareSilent",alertstate="firing"})', eval_time: 13m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateSpareSilent is silent: a reboot'
  interval: 30s
  input_series:
  - {series: 'endstate_hosts{namespace="prod",phase="Ready",state="silent"}', values: '1x20 stale'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateSpareSilent",alertstate="firing"})', eval_time: 13m, exp_samples: []}
- name: 'EndstateHostOrphaned fires'
  interval: 30s
  input_series:
  - {series: 'endstate_hosts_orphaned{namespace="prod",reason="MachineGone"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateHostOrphaned",alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateHostOrphaned is silent: a host that is released in time'
  interval: 30s
  input_series:
  - {series: 'endstate_hosts_orphaned{namespace="prod",reason="ReleasingHost"}', values: '1x20 stale'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateHostOrphaned",alertstate="firing"})', eval_time: 20m, exp_samples: []}
- name: 'EndstateControlPlaneDiskFilling fires'
  interval: 30s
  input_series:
  - {series: 'endstate_control_plane_disks_almost_full{namespace="endstate-system",cluster="meta"}', values: '0 1x20'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateControlPlaneDiskFilling",alertstate="firing"})', eval_time: 3m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateControlPlaneDiskFilling is silent: the space was freed'
  interval: 30s
  input_series:
  - {series: 'endstate_control_plane_disks_almost_full{namespace="endstate-system",cluster="meta"}', values: '1 0x20'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateControlPlaneDiskFilling",alertstate="firing"})', eval_time: 3m, exp_samples: []}
- name: 'EndstateHostsExhausted fires'
  interval: 30s
  input_series:
  - {series: 'endstate_machines_without_host{namespace="prod",cluster="hz"}', values: '3x120'}
  - {series: 'endstate_hosts{namespace="prod",phase="Ready",state="free"}', values: '0x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateHostsExhausted",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateHostsExhausted is silent: where hosts are free, and where nobody wants one'
  interval: 30s
  input_series:
  - {series: 'endstate_machines_without_host{namespace="prod",cluster="hz"}', values: '0x120'}
  - {series: 'endstate_hosts{namespace="prod",phase="Ready",state="free"}', values: '0x120'}
  - {series: 'endstate_machines_without_host{namespace="test",cluster="t"}', values: '1x120'}
  - {series: 'endstate_hosts{namespace="test",phase="Ready",state="free"}', values: '2x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateHostsExhausted",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateClusterNotConnected fires'
  interval: 30s
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="Connected",status="False",reason="ConnectionLost"}', values: '_x40 1x80'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateClusterNotConnected",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateClusterNotConnected is silent: connected, whatever else is wrong'
  interval: 30s
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="Connected",status="True",reason="Connected"}', values: '1x120'}
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="Ready",status="False",reason="NotReady"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateClusterNotConnected",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateClusterNotConnected is silent: connecting takes a moment'
  interval: 30s
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="Connected",status="Unknown",reason="Connecting"}', values: '_x74 1x4 stale'}
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="Connected",status="True",reason="Connected"}', values: '_x79 1x40'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateClusterNotConnected",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateObjectStalled fires'
  interval: 30s
  input_series:
  - {series: 'endstate_object_stalled{kind="Cluster",namespace="prod",name="hz",reason="SecretNotFound"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateObjectStalled",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateObjectStalled is silent: what has an alert of its own'
  interval: 30s
  input_series:
  - {series: 'endstate_object_stalled{kind="MachineSet",namespace="prod",name="workers",reason="RevisionRejected"}', values: '1x120'}
  - {series: 'endstate_object_stalled{kind="MetricSource",namespace="prod",name="prometheus",reason="NotReachable"}', values: '1x120'}
  - {series: 'endstate_object_stalled{kind="RepairPolicy",namespace="prod",name="default",reason="NotReachable"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateObjectStalled",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateObjectStalled is silent: it heals'
  interval: 30s
  input_series:
  - {series: 'endstate_object_stalled{kind="Cluster",namespace="prod",name="hz",reason="SecretNotFound"}', values: '1x40 stale'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateObjectStalled",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateCertificateExpiring fires'
  interval: 30s
  input_series:
  - {series: 'endstate_certificate_expiry_timestamp_seconds{namespace="prod",cluster="hz",certificate="apiserver"}', values: '864000x300'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateCertificateExpiring",alertstate="firing"})', eval_time: 100m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateCertificateExpiring fires for a CA with four months left'
  interval: 30s
  input_series:
  - {series: 'endstate_certificate_expiry_timestamp_seconds{namespace="prod",cluster="hz",certificate="ca"}', values: '10368000x300'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateCertificateExpiring",alertstate="firing"})', eval_time: 100m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateCertificateExpiring is silent: four months are left'
  interval: 30s
  input_series:
  - {series: 'endstate_certificate_expiry_timestamp_seconds{namespace="prod",cluster="hz",certificate="apiserver"}', values: '10368000x300'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateCertificateExpiring",alertstate="firing"})', eval_time: 100m, exp_samples: []}
- name: 'EndstateHostCertificateExpiring fires 14 days before, also while the operator is down'
  interval: 5m
  input_series:
  - {series: 'endstate_leader', values: '1x12 stale'}
  - {series: 'endstate_host_certificate_expiry_timestamp_seconds{namespace="prod",cluster="hz"}', values: '1252800x12 stale'}
  - {series: 'endstate_host_certificate_lifetime_seconds{namespace="prod",cluster="hz"}', values: '15552000x12 stale'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateHostCertificateExpiring",alertstate="firing"})', eval_time: 11h, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="EndstateHostCertificateExpiring",alertstate="firing"})', eval_time: 13h, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateHostCertificateExpiring is silent: a certificate for a week has a day left, and a cluster was deleted'
  interval: 5m
  input_series:
  - {series: 'endstate_leader', values: '1x24'}
  - {series: 'endstate_host_certificate_expiry_timestamp_seconds{namespace="prod",cluster="hz"}', values: '86400x24'}
  - {series: 'endstate_host_certificate_lifetime_seconds{namespace="prod",cluster="hz"}', values: '604800x24'}
  - {series: 'endstate_host_certificate_expiry_timestamp_seconds{namespace="prod",cluster="gone"}', values: '86400 stale'}
  - {series: 'endstate_host_certificate_lifetime_seconds{namespace="prod",cluster="gone"}', values: '15552000 stale'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateHostCertificateExpiring",alertstate="firing"})', eval_time: 100m, exp_samples: []}
- name: 'EndstateEtcdFull fires'
  interval: 30s
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="EtcdSpaceLow",status="True",reason="EtcdFull"}', values: '1x100'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateEtcdFull",alertstate="firing"})', eval_time: 30m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateEtcdFull is silent: there is room, or was not for a moment only'
  interval: 30s
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="EtcdSpaceLow",status="False",reason="EtcdSpaceEnough"}', values: '1x100'}
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="b",condition="EtcdSpaceLow",status="True",reason="EtcdFull"}', values: '1x8 _x200'}
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="c",condition="EtcdSpaceLow",status="True",reason="EtcdSpaceLow"}', values: '1x100'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateEtcdFull",alertstate="firing"})', eval_time: 4m, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="EndstateEtcdFull",alertstate="firing"})', eval_time: 30m, exp_samples: []}
- name: 'EndstateEtcdSpaceLow fires'
  interval: 30s
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="EtcdSpaceLow",status="True",reason="EtcdSpaceLow"}', values: '1x100'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateEtcdSpaceLow",alertstate="firing"})', eval_time: 30m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateEtcdSpaceLow is silent: there is room, or was not for a moment only'
  interval: 30s
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="EtcdSpaceLow",status="False",reason="EtcdSpaceEnough"}', values: '1x100'}
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="b",condition="EtcdSpaceLow",status="True",reason="EtcdSpaceLow"}', values: '1x20 _x200'}
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="c",condition="EtcdSpaceLow",status="True",reason="EtcdFull"}', values: '1x100'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateEtcdSpaceLow",alertstate="firing"})', eval_time: 4m, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="EndstateEtcdSpaceLow",alertstate="firing"})', eval_time: 30m, exp_samples: []}
- name: 'EndstateClusterUndersized fires'
  interval: 30s
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="Undersized",status="True",reason="ClusterOutgrown"}', values: '1x100'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateClusterUndersized",alertstate="firing"})', eval_time: 30m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateClusterUndersized is silent: the cluster was large for a moment only'
  interval: 30s
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="Undersized",status="True",reason="ClusterOutgrown"}', values: '1x20 _x200'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateClusterUndersized",alertstate="firing"})', eval_time: 4m, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="EndstateClusterUndersized",alertstate="firing"})', eval_time: 30m, exp_samples: []}
- name: 'EndstateKubernetesSupportEnding fires'
  interval: 1m
  input_series:
  - {series: 'endstate_kubernetes_support_end_timestamp_seconds{namespace="prod",cluster="hz",minor="1.35"}', values: '5097600x100'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateKubernetesSupportEnding",alertstate="firing"})', eval_time: 90m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateKubernetesSupportEnding is silent: more than 60 days are left'
  interval: 1m
  input_series:
  - {series: 'endstate_kubernetes_support_end_timestamp_seconds{namespace="prod",cluster="hz",minor="1.35"}', values: '5270400x100'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateKubernetesSupportEnding",alertstate="firing"})', eval_time: 90m, exp_samples: []}
- name: 'EndstateClusterWithoutBackups fires'
  interval: 1m
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="BackupProven",status="False",reason="NoBackupTarget"}', values: '1x100'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateClusterWithoutBackups",alertstate="firing"})', eval_time: 90m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateClusterWithoutBackups is silent: backups are set up soon after the creation'
  interval: 1m
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="BackupProven",status="False",reason="NoBackupTarget"}', values: '1x20 stale'}
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="BackupProven",status="False",reason="BackupPending"}', values: '_x20 1x80'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateClusterWithoutBackups",alertstate="firing"})', eval_time: 15m, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="EndstateClusterWithoutBackups",alertstate="firing"})', eval_time: 90m, exp_samples: []}
- name: 'EndstateEtcdNotBackedUp fires'
  interval: 30s
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="EtcdBackedUp",status="False",reason="SnapshotFailed"}', values: '1x300'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateEtcdNotBackedUp",alertstate="firing"})', eval_time: 100m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateEtcdNotBackedUp is silent: it is, or was not for a moment only'
  interval: 30s
  input_series:
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="EtcdBackedUp",status="True",reason="Ready"}', values: '1x300'}
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="b",condition="EtcdBackedUp",status="False",reason="SnapshotFailed"}', values: '1x100 _x200'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateEtcdNotBackedUp",alertstate="firing"})', eval_time: 100m, exp_samples: []}
- name: 'EndstateBackupOverdue fires with the age of the proof, without one, and while no operator runs'
  interval: 1m
  input_series:
  - {series: 'endstate_backup_overdue_timestamp_seconds{target="a",subject="state"}', values: '600x5 stale'}
  - {series: 'endstate_backup_proven_timestamp_seconds{target="a",subject="state"}', values: '0x5 stale'}
  - {series: 'endstate_backup_overdue_timestamp_seconds{target="a",subject="prod/hz"}', values: '600x5 stale'}
  alert_rule_test:
  - eval_time: 30m
    alertname: EndstateBackupOverdue
    exp_alerts:
    - exp_labels: {severity: warning, target: a, subject: state}
      exp_annotations:
        summary: BackupTarget a has a proven backup of state that is 30m 0s old.
        description: Two backups or two drills were missed. The target's condition BackupProven has the cause.
        runbook_url: docs/runbook/alerts/EndstateBackupOverdue.md
    - exp_labels: {severity: warning, target: a, subject: prod/hz}
      exp_annotations:
        summary: BackupTarget a has no proven backup of prod/hz.
        description: Two backups or two drills were missed. The target's condition BackupProven has the cause.
        runbook_url: docs/runbook/alerts/EndstateBackupOverdue.md
- name: 'EndstateBackupOverdue is silent: all is in time, or the subject is gone'
  interval: 1m
  input_series:
  - {series: 'endstate_leader', values: '1x40'}
  - {series: 'endstate_backup_overdue_timestamp_seconds{target="a",subject="state"}', values: '600+60x40'}
  - {series: 'endstate_backup_overdue_timestamp_seconds{target="a",subject="prod/gone"}', values: '600x5 stale'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateBackupOverdue",alertstate="firing"})', eval_time: 30m, exp_samples: []}
