# Run by hack/checks/alerts.sh (promtool test rules). Every alert has a case in which it fires and one in which it is silent.
# Each case lists all alerts that fire, so that one cause is seen to have one alert.
rule_files: [../endstate.yaml]
evaluation_interval: 5m
tests:
- name: 'EndstateReleaseFailed fires, and not the alerts of its cluster and its set'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_phase{channel="stable",phase="Failed"}', values: '1x12'}
  - {series: 'endstate_channel_release_info{channel="stable",release="b",wave="canary",reason="ReleaseFailed"}', values: '1x12'}
  - {series: 'endstate_channel_stalled{channel="stable",reason="ReleaseFailed"}', values: '1x12'}
  - {series: 'endstate_cluster_release_info{namespace="prod",cluster="hz",channel="stable",release="b",result="Failed"}', values: '1x12'}
  - {series: 'endstate_rollout_rejected{namespace="prod",cluster="hz",set="workers",reason="MachineFailed"}', values: '1x12'}
  - {series: 'endstate_object_stalled{kind="MachineSet",namespace="prod",name="workers",reason="RevisionRejected"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: [{labels: '{alertname="EndstateReleaseFailed"}', value: 1}]}
- name: 'EndstateReleaseFailed fires as soon as the clusters go back'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_phase{channel="stable",phase="RollingBack"}', values: '0x3 1x8'}
  - {series: 'endstate_channel_release_info{channel="stable",release="b",wave="canary",reason="RollingBack"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 15m, exp_samples: []}
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 20m, exp_samples: [{labels: '{alertname="EndstateReleaseFailed"}', value: 1}]}
- name: 'EndstateReleaseFailed fires after a rejection'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_phase{channel="stable",phase="RolledBack"}', values: '1x12'}
  - {series: 'endstate_channel_release_info{channel="stable",release="b",wave="canary",reason="ReleaseRejected"}', values: '1x12'}
  - {series: 'endstate_channel_stalled{channel="stable",reason="ReleaseRejected"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: [{labels: '{alertname="EndstateReleaseFailed"}', value: 1}]}
- name: 'EndstateReleaseFailed is silent: the edit was reverted'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_phase{channel="stable",phase="RolledBack"}', values: '1x3 0x8'}
  - {series: 'endstate_channel_phase{channel="stable",phase="Complete"}', values: '0x3 1x8'}
  - {series: 'endstate_channel_release_info{channel="stable",release="b",wave="canary",reason="ReleaseComplete"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateReleaseFailedInCluster fires: the release is complete without it'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_phase{channel="stable",phase="Complete"}', values: '1x12'}
  - {series: 'endstate_channel_release_info{channel="stable",release="b",wave="canary",reason="ClusterFailed"}', values: '1x12'}
  - {series: 'endstate_channel_stalled{channel="stable",reason="ClusterFailed"}', values: '1x12'}
  - {series: 'endstate_cluster_release_info{namespace="prod",cluster="hz",channel="stable",release="b",result="Failed"}', values: '1x12'}
  - {series: 'endstate_rollout_rejected{namespace="prod",cluster="hz",set="workers",reason="MachineFailed"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: [{labels: '{alertname="EndstateReleaseFailedInCluster"}', value: 1}]}
- name: 'EndstateReleaseFailedInCluster fires: it has failed on its way back'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_phase{channel="stable",phase="RolledBack"}', values: '1x12'}
  - {series: 'endstate_channel_release_info{channel="stable",release="b",wave="canary",reason="ReleaseFailed"}', values: '1x12'}
  - {series: 'endstate_cluster_release_info{namespace="prod",cluster="hz",channel="stable",release="a",result="Failed"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: [{labels: '{alertname="EndstateReleaseFailed"}', value: 1}, {labels: '{alertname="EndstateReleaseFailedInCluster"}', value: 1}]}
- name: 'EndstateReleaseFailedInCluster is silent: the set has rejected an edit of its own'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_phase{channel="stable",phase="Complete"}', values: '1x12'}
  - {series: 'endstate_channel_release_info{channel="stable",release="b",wave="canary",reason="ReleaseComplete"}', values: '1x12'}
  - {series: 'endstate_cluster_release_info{namespace="prod",cluster="hz",channel="stable",release="b",result="Complete"}', values: '1x12'}
  - {series: 'endstate_rollout_rejected{namespace="prod",cluster="hz",set="workers",reason="MachineFailed"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: [{labels: '{alertname="EndstateRolloutRejected"}', value: 1}]}
- name: 'EndstateChannelStalled fires'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_phase{channel="stable",phase="Progressing"}', values: '1x12'}
  - {series: 'endstate_channel_stalled{channel="stable",reason="EmptyWave"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 10m, exp_samples: []}
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 20m, exp_samples: [{labels: '{alertname="EndstateChannelStalled"}', value: 1}]}
- name: 'EndstateChannelStalled fires, and not the alerts of the cluster and the set that hold it'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_stalled{channel="stable",reason="NotInRelease"}', values: '1x12'}
  - {series: 'endstate_cluster_unsubscribed{namespace="prod",cluster="hz",channel="stable",reason="NotInRelease"}', values: '1x12'}
  - {series: 'endstate_object_stalled{kind="MachineSet",namespace="prod",name="workers",reason="NotInRelease"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: [{labels: '{alertname="EndstateChannelStalled"}', value: 1}]}
- name: 'EndstateChannelStalled is silent: the package was created in time'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_stalled{channel="stable",reason="PackageNotFound"}', values: '1x2 stale'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 15m, exp_samples: []}
- name: 'EndstateClusterNotSubscribed fires, and not the alert of its new set'
  interval: 5m
  input_series:
  - {series: 'endstate_cluster_unsubscribed{namespace="prod",cluster="hz",channel="stable",reason="NotPermitted"}', values: '1x12'}
  - {series: 'endstate_object_stalled{kind="MachineSet",namespace="prod",name="workers",reason="NotPermitted"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 10m, exp_samples: []}
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 20m, exp_samples: [{labels: '{alertname="EndstateClusterNotSubscribed"}', value: 1}]}
- name: 'EndstateClusterNotSubscribed fires, and hides no set that is stalled for another reason'
  interval: 5m
  input_series:
  - {series: 'endstate_cluster_unsubscribed{namespace="prod",cluster="hz",channel="stable",reason="NoWave"}', values: '1x12'}
  - {series: 'endstate_object_stalled{kind="MachineSet",namespace="prod",name="workers",reason="PackageNotFound"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 20m, exp_samples: [{labels: '{alertname="EndstateClusterNotSubscribed"}', value: 1}, {labels: '{alertname="EndstateObjectStalled"}', value: 1}]}
- name: 'EndstateClusterNotSubscribed is silent: the cluster is ahead of the release'
  interval: 5m
  input_series:
  - {series: 'endstate_cluster_unsubscribed{namespace="prod",cluster="hz",channel="stable",reason="AheadOfRelease"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateClusterNotSubscribed is silent: a Hosted Cluster is stalled for it'
  interval: 5m
  input_series:
  - {series: 'endstate_cluster_unsubscribed{namespace="prod",cluster="hz",channel="stable",reason="NoWave"}', values: '1x12'}
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="Stalled",status="True",reason="WaitingForChannel"}', values: '1x12'}
  - {series: 'endstate_object_stalled{kind="Cluster",namespace="prod",name="hz",reason="WaitingForChannel"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: [{labels: '{alertname="EndstateObjectStalled"}', value: 1}]}
- name: 'EndstateReleaseSlow fires: it was paused, and forgotten'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_release_start_timestamp_seconds{channel="stable"}', values: '-1209000x12'}
  - {series: 'endstate_channel_phase{channel="stable",phase="Paused"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 10m, exp_samples: []}
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: [{labels: '{alertname="EndstateReleaseSlow"}', value: 1}]}
- name: 'EndstateReleaseSlow is silent: it is complete'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_release_start_timestamp_seconds{channel="stable"}', values: '-1209000x12'}
  - {series: 'endstate_channel_phase{channel="stable",phase="Complete"}', values: '1x12'}
  - {series: 'endstate_channel_phase{channel="stable",phase="Progressing"}', values: '0x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateReleaseSlow is silent: it waits for an approval'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_release_start_timestamp_seconds{channel="stable"}', values: '-1209000x12'}
  - {series: 'endstate_channel_phase{channel="stable",phase="Progressing"}', values: '1x12'}
  - {series: 'endstate_channel_approvals_missing{channel="stable",wave="prod",gate="Before"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateReleaseSlow is silent: it is stalled'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_release_start_timestamp_seconds{channel="stable"}', values: '-1209000x12'}
  - {series: 'endstate_channel_phase{channel="stable",phase="Progressing"}', values: '1x12'}
  - {series: 'endstate_channel_stalled{channel="stable",reason="EmptyWave"}', values: '1x12'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 40m, exp_samples: [{labels: '{alertname="EndstateChannelStalled"}', value: 1}]}
- name: 'EndstateReleaseWaitsForApproval fires, although one of two has approved'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_approvals_missing{channel="stable",wave="prod",gate="Before"}', values: '2x100 1x200'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 23h, exp_samples: []}
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 25h, exp_samples: [{labels: '{alertname="EndstateReleaseWaitsForApproval"}', value: 1}]}
- name: 'EndstateReleaseWaitsForApproval is silent: no approval would count'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_approvals_missing{channel="stable",wave="prod",gate="Before"}', values: '1x300'}
  - {series: 'endstate_channel_stalled{channel="stable",reason="ApprovalsNotEnforced"}', values: '1x300'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 25h, exp_samples: [{labels: '{alertname="EndstateChannelStalled"}', value: 1}]}
- name: 'EndstateClustersBehind fires'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_phase{channel="stable",phase="Complete"}', values: '1x300'}
  - {series: 'endstate_channel_clusters{channel="stable",wave="prod",state="Waiting"}', values: '1x300'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 23h, exp_samples: []}
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 25h, exp_samples: [{labels: '{alertname="EndstateClustersBehind"}', value: 1}]}
- name: 'EndstateClustersBehind is silent: the release is in flight'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_phase{channel="stable",phase="Progressing"}', values: '1x300'}
  - {series: 'endstate_channel_phase{channel="stable",phase="Complete"}', values: '0x300'}
  - {series: 'endstate_channel_clusters{channel="stable",wave="prod",state="Waiting"}', values: '1x300'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 25h, exp_samples: []}
- name: 'EndstateClustersBehind is silent: the cluster is still out of sight'
  interval: 5m
  input_series:
  - {series: 'endstate_channel_phase{channel="stable",phase="Complete"}', values: '1x300'}
  - {series: 'endstate_channel_clusters{channel="stable",wave="prod",state="Skipped"}', values: '1x300'}
  - {series: 'endstate_channel_clusters{channel="stable",wave="prod",state="Waiting"}', values: '0x300'}
  - {series: 'endstate_cluster_condition{namespace="prod",cluster="hz",condition="Connected",status="False",reason="ConnectionLost"}', values: '1x300'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing",alertname!="EndstateDown"})', eval_time: 25h, exp_samples: [{labels: '{alertname="EndstateClusterNotConnected"}', value: 1}]}
