# Run by hack/checks/alerts.sh (promtool test rules). Every alert has a case in which it fires and one in which it is silent.
rule_files: [../endstate.yaml]
evaluation_interval: 30s
tests:
- name: 'EndstateDown fires'
  interval: 30s
  input_series:
  - {series: 'up{job="endstate-operator",instance="a"}', values: '1x10 0x110'}
  - {series: 'up{job="endstate-operator",instance="b"}', values: '1x10 0x110'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateDown",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateDown is silent: one replica of two is enough'
  interval: 30s
  input_series:
  - {series: 'up{job="endstate-operator",instance="a"}', values: '0x120'}
  - {series: 'up{job="endstate-operator",instance="b"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateDown",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateDown is silent: a restart of a minute'
  interval: 30s
  input_series:
  - {series: 'up{job="endstate-operator",instance="a"}', values: '1x78 0x2 1x40'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateDown",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateNoLeader fires'
  interval: 30s
  input_series:
  - {series: 'endstate_leader{instance="a"}', values: '0x120'}
  - {series: 'endstate_leader{instance="b"}', values: '0x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateNoLeader",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateNoLeader is silent: one leads'
  interval: 30s
  input_series:
  - {series: 'endstate_leader{instance="a"}', values: '0x120'}
  - {series: 'endstate_leader{instance="b"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateNoLeader",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateNoLeader is silent: a hand-over within the minute'
  interval: 30s
  input_series:
  - {series: 'endstate_leader{instance="a"}', values: '1x79 0x41'}
  - {series: 'endstate_leader{instance="b"}', values: '0x80 1x40'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateNoLeader",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateTwoLeaders fires'
  interval: 30s
  input_series:
  - {series: 'endstate_leader{instance="a"}', values: '1x120'}
  - {series: 'endstate_leader{instance="b"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateTwoLeaders",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateTwoLeaders is silent: one leads'
  interval: 30s
  input_series:
  - {series: 'endstate_leader{instance="a"}', values: '1x120'}
  - {series: 'endstate_leader{instance="b"}', values: '0x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateTwoLeaders",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateFenceOpen fires'
  interval: 30s
  input_series:
  - {series: 'endstate_fence_in_force{instance="a",connection="meta"}', values: '1x40 0x80'}
  - {series: 'endstate_fence_in_force{instance="a",connection="prod/hz"}', values: '1x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateFenceOpen",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateFenceOpen is silent: a new cluster gets its policy, and a standby exports nothing'
  interval: 30s
  input_series:
  - {series: 'endstate_fence_in_force{instance="a",connection="meta"}', values: '1x120'}
  - {series: 'endstate_fence_in_force{instance="a",connection="prod/hz"}', values: '_x70 0x4 1x46'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateFenceOpen",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateFenceRefused fires'
  interval: 30s
  input_series:
  - {series: 'endstate_fence_refusals_total{instance="a",connection="meta",reason="NotLeader"}', values: '0x75 1x45'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateFenceRefused",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateFenceRefused is silent: API servers that did not know a new leader yet'
  interval: 30s
  input_series:
  - {series: 'endstate_fence_refusals_total{instance="a",connection="meta",reason="NotLeader"}', values: '1x120'}
  - {series: 'endstate_fence_refusals_total{instance="a",connection="meta",reason="NotReady"}', values: '0x75 9x45'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateFenceRefused",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateWatchStale fires'
  interval: 30s
  input_series:
  - {series: 'endstate_watch_lag_seconds{instance="a",connection="prod/hz",resource="nodes"}', values: '0x40 0+30x80'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateWatchStale",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateWatchStale is silent: live watches, and one that was away for a minute and a half'
  interval: 30s
  input_series:
  - {series: 'endstate_watch_lag_seconds{instance="a",connection="prod/hz",resource="nodes"}', values: '0x120'}
  - {series: 'endstate_watch_lag_seconds{instance="a",connection="meta",resource="machines"}', values: '0x76 30 60 90 0x40'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateWatchStale",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateCacheNearLimit fires'
  interval: 30s
  input_series:
  - {series: 'endstate_cache_limit_used_ratio{instance="a",connection="prod/hz"}', values: '0.75x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateCacheNearLimit",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateCacheNearLimit is silent: half of the limit, and more for five minutes'
  interval: 30s
  input_series:
  - {series: 'endstate_cache_limit_used_ratio{instance="a",connection="prod/hz"}', values: '0.5x70 0.9x50'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateCacheNearLimit",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateMemoryNearLimit fires'
  interval: 30s
  input_series:
  - {series: 'process_resident_memory_bytes{job="endstate-operator",instance="a"}', values: '850x120'}
  - {series: 'endstate_memory_limit_bytes{job="endstate-operator",instance="a"}', values: '1000x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateMemoryNearLimit",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateMemoryNearLimit is silent: three quarters'
  interval: 30s
  input_series:
  - {series: 'process_resident_memory_bytes{job="endstate-operator",instance="a"}', values: '750x120'}
  - {series: 'endstate_memory_limit_bytes{job="endstate-operator",instance="a"}', values: '1000x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateMemoryNearLimit",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateReconcileErrors fires'
  interval: 30s
  input_series:
  - {series: 'endstate_reconcile_total{loop="machine",result="error"}', values: '0+5x120'}
  - {series: 'endstate_reconcile_total{loop="machine",result="success"}', values: '0+10x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateReconcileErrors",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateReconcileErrors is silent: one in fifty fails'
  interval: 30s
  input_series:
  - {series: 'endstate_reconcile_total{loop="machine",result="error"}', values: '0+1x120'}
  - {series: 'endstate_reconcile_total{loop="machine",result="success"}', values: '0+50x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateReconcileErrors",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateReconcileErrors is silent: a few errors of a loop that hardly runs'
  interval: 30s
  input_series:
  - {series: 'endstate_reconcile_total{loop="machine",result="error"}', values: '0x70 5x50'}
  - {series: 'endstate_reconcile_total{loop="machine",result="success"}', values: '0x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateReconcileErrors",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateReconcileErrors is silent: refusals and conflicts are no errors'
  interval: 30s
  input_series:
  - {series: 'endstate_reconcile_total{loop="machine",result="refused"}', values: '0+50x120'}
  - {series: 'endstate_reconcile_total{loop="machine",result="conflict"}', values: '0+50x120'}
  - {series: 'endstate_reconcile_total{loop="machine",result="error"}', values: '0x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateReconcileErrors",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateLoopException fires'
  interval: 30s
  input_series:
  - {series: 'endstate_reconcile_plan_exceptions_total{loop="machine"}', values: '0x75 1x45'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateLoopException",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateLoopException is silent: none is added'
  interval: 30s
  input_series:
  - {series: 'endstate_reconcile_plan_exceptions_total{loop="machine"}', values: '3x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateLoopException",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateQueueStuck fires: a pass does not end'
  interval: 30s
  input_series:
  - {series: 'endstate_queue_longest_running_seconds{instance="a",loop="machine"}', values: '0+30x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateQueueStuck",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateQueueStuck is silent: passes that end, a queue that moves'
  interval: 30s
  input_series:
  - {series: 'endstate_queue_longest_running_seconds{instance="a",loop="machine"}', values: '2x120'}
  - {series: 'endstate_queue_depth{instance="a",loop="machine"}', values: '50x120'}
  - {series: 'endstate_leader{instance="a"}', values: '1x120'}
  - {series: 'endstate_reconcile_total{instance="a",loop="machine",result="success"}', values: '0+9x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateQueueStuck",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateQueueStuck is silent: a standby has keys and no passes'
  interval: 30s
  input_series:
  - {series: 'endstate_queue_depth{instance="b",loop="machine"}', values: '50x120'}
  - {series: 'endstate_leader{instance="b"}', values: '0x120'}
  - {series: 'endstate_reconcile_total{instance="b",loop="machine",result="success"}', values: '0x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateQueueStuck",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateQueueStuck fires: keys are due and none is worked on'
  interval: 30s
  input_series:
  - {series: 'endstate_queue_depth{instance="a",loop="machine"}', values: '50x120'}
  - {series: 'endstate_leader{instance="a"}', values: '1x120'}
  - {series: 'endstate_reconcile_total{instance="a",loop="machine",result="success"}', values: '7x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateQueueStuck",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateApiErrors fires'
  interval: 30s
  input_series:
  - {series: 'endstate_client_requests_total{connection="meta",verb="patch",resource="machines",code="503"}', values: '0+3x120'}
  - {series: 'endstate_client_requests_total{connection="meta",verb="patch",resource="machines",code="200"}', values: '0+20x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateApiErrors",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateApiErrors is silent: conflicts, and what is not found, are answers'
  interval: 30s
  input_series:
  - {series: 'endstate_client_requests_total{connection="meta",verb="patch",resource="machines",code="409"}', values: '0+9x120'}
  - {series: 'endstate_client_requests_total{connection="meta",verb="get",resource="machines",code="404"}', values: '0+9x120'}
  - {series: 'endstate_client_requests_total{connection="meta",verb="patch",resource="machines",code="200"}', values: '0+20x120'}
  - {series: 'endstate_client_requests_total{connection="meta",verb="patch",resource="machines",code="503"}', values: '0x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateApiErrors",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateApiErrors is silent: some watches are refused while a server starts'
  interval: 30s
  input_series:
  - {series: 'endstate_client_requests_total{connection="meta",verb="watch",resource="machines",code="429"}', values: '0x75 5x45'}
  - {series: 'endstate_client_requests_total{connection="meta",verb="watch",resource="machines",code="200"}', values: '0x75 12x45'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateApiErrors",alertstate="firing"})', eval_time: 40m, exp_samples: []}
- name: 'EndstateUndecodable fires'
  interval: 30s
  input_series:
  - {series: 'endstate_decode_errors_total{connection="meta",resource="machines"}', values: '0x75 1x45'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateUndecodable",alertstate="firing"})', eval_time: 40m, exp_samples: [{labels: '{}', value: 1}]}
- name: 'EndstateUndecodable is silent: none is added'
  interval: 30s
  input_series:
  - {series: 'endstate_decode_errors_total{connection="meta",resource="machines"}', values: '4x120'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="EndstateUndecodable",alertstate="firing"})', eval_time: 40m, exp_samples: []}
