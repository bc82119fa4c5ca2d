# Run by hack/checks/alerts.sh (promtool test rules). Every alert has a case in which it fires and one in which it is silent.
rule_files: [../endstate.yaml]
evaluation_interval: 30s
tests:
- name: 'EndstateRepairNeedsHuman fires'
  interval: 30s
  input_series:
  - {series: 'endstate_repairs_unacknowledged{namespace="prod",cluster="hz"}', values: '0x40 2x80'}
  - {series: 'endstate_repairs_unacknowledged{namespace="prod",cluster="gz"}', values: '0x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateRepairNeedsHuman",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateRepairNeedsHuman is silent: somebody still has time to acknowledge it'
  interval: 30s
  input_series:
  - {series: 'endstate_repairs_unacknowledged{namespace="prod",cluster="hz"}', values: '0x72 1x48'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateRepairNeedsHuman",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateRepairNeedsHuman is silent: it was acknowledged'
  interval: 30s
  input_series:
  - {series: 'endstate_repairs_unacknowledged{namespace="prod",cluster="hz"}', values: '1x60 0x60'}
  - {series: 'endstate_repairs{namespace="prod",cluster="hz",rule="silent",phase="NeedsHuman"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateRepairNeedsHuman",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateCommonFault fires'
  interval: 30s
  input_series:
  - {series: 'endstate_suspected_machines{namespace="prod",cluster="hz",scope="Rack"}', values: '0x70 20x50'}
  - {series: 'endstate_suspected_machines{namespace="prod",cluster="hz",scope="Zone"}', values: '0x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateCommonFault",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateCommonFault is silent: nothing is suspected, however many machines are ill'
  interval: 30s
  input_series:
  - {series: 'endstate_suspected_machines{namespace="prod",cluster="hz",scope="Rack"}', values: '0x120'}
  - {series: 'endstate_machines_with_signs{namespace="prod",cluster="hz"}', values: '100x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateCommonFault",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateRepairStorm fires'
  interval: 30s
  input_series:
  - {series: 'endstate_repairs_held{namespace="prod",cluster="hz",reason="TooManyUnhealthy"}', values: '30x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateRepairStorm",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateRepairStorm is silent: less than ten minutes, and repairs that wait for something else'
  interval: 30s
  input_series:
  - {series: 'endstate_repairs_held{namespace="prod",cluster="hz",reason="TooManyUnhealthy"}', values: '_x66 30x54'}
  - {series: 'endstate_repairs_held{namespace="prod",cluster="gz",reason="RepairsLimited"}', values: '30x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateRepairStorm",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateRepairStuck fires'
  interval: 2m
  input_series:
  - {series: 'endstate_repairs_held_start_timestamp_seconds{namespace="prod",cluster="hz",reason="ScheduleClosed"}', values: '0x400'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateRepairStuck",alertstate="firing"})', eval_time: 11h, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="EndstateRepairStuck",alertstate="firing"})', eval_time: 13h, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateRepairStuck is silent: repairs that only begin to wait, and what a user has chosen'
  interval: 2m
  input_series:
  - {series: 'endstate_repairs_held_start_timestamp_seconds{namespace="prod",cluster="hz",reason="WindowFull"}', values: '0+120x400'}
  - {series: 'endstate_repairs_held_start_timestamp_seconds{namespace="prod",cluster="hz",reason="ObserveOnly"}', values: '0x400'}
  - {series: 'endstate_repairs_held_start_timestamp_seconds{namespace="prod",cluster="hz",reason="RemediationSkipped"}', values: '0x400'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateRepairStuck",alertstate="firing"})', eval_time: 13h, exp_samples: []}
- name: 'EndstateCriticalProblem fires for a dead member'
  interval: 1m
  input_series:
  - {series: 'endstate_problems{urgency="Critical",namespace="prod",cluster="hz",kind="Host",reason="AgentSilent"}', values: '1x30'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateCriticalProblem",alertstate="firing"})', eval_time: 3m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateCriticalProblem is silent: a warning, and what another alert tells'
  interval: 1m
  input_series:
  - {series: 'endstate_problems{urgency="Warning",namespace="prod",cluster="hz",kind="Host",reason="AgentSilent"}', values: '1x30'}
  - {series: 'endstate_problems{urgency="Critical",namespace="prod",cluster="hz",kind="Cluster",reason="EtcdFull"}', values: '1x30'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateCriticalProblem",alertstate="firing"})', eval_time: 20m, exp_samples: []}
- name: 'EndstateProblem fires for a cause that has no alert of its own'
  interval: 1m
  input_series:
  - {series: 'endstate_problems{urgency="Warning",namespace="prod",cluster="hz",kind="Cluster",reason="AddonPodsMissing"}', values: '1x30'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateProblem",alertstate="firing"})', eval_time: 10m, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="EndstateProblem",alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateProblem is silent: what only waits, and what another alert tells'
  interval: 1m
  input_series:
  - {series: 'endstate_problems{urgency="Waiting",namespace="prod",cluster="hz",kind="Cluster",reason="Paused"}', values: '1x30'}
  - {series: 'endstate_problems{urgency="Warning",namespace="prod",cluster="hz",kind="Cluster",reason="BackupFailed"}', values: '1x30'}
  - {series: 'endstate_problems{urgency="Warning",namespace="prod",kind="Host",reason="AgentSilent"}', values: '1x30'}
  - {series: 'endstate_problems{urgency="Warning",namespace="prod",cluster="hz",kind="Cluster",reason="ClassNotFound"}', values: '1x30'}
  - {series: 'endstate_object_stalled{kind="Cluster",namespace="prod",name="hz",reason="ClassNotFound"}', values: '1x30'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateProblem",alertstate="firing"})', eval_time: 20m, exp_samples: []}
