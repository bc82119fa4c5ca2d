# What the demo's last chapter adds to manifests/samples and to the clusters of the channel. showcase.sh fills in the port of Prometheus.
apiVersion: endstate.dev/v1alpha1
kind: MetricSource
metadata: {name: prometheus, namespace: default}
spec: {prometheus: {address: "http://127.0.0.1:16090"}}
---
apiVersion: endstate.dev/v1alpha1
kind: RepairPolicy
metadata: {name: showcase, namespace: default}
spec:
  mode: Act
  selector: {matchLabels: {pool: workers}}
  maxUnhealthy: 40%
  rules:
  - name: kernel
    when: [{type: KernelDeadlock, status: "True", forSeconds: 1}]
    workflow:
    - {step: Isolate}
    - {step: Escalate}
    - {step: Reboot, verifySeconds: 5}
  - name: node
    when: [{type: NodeReady, forSeconds: 5}]
    workflow:
    - {step: RestartService, timeoutSeconds: 60}
    - {step: Reboot}
    - {step: HardwareRepair}
---
# Its schedules hold nothing that the demo's clusters do, whatever the day.
apiVersion: endstate.dev/v1alpha1
kind: ChangeBudget
metadata: {name: calendar}
spec:
  clusterSelector: {matchLabels: {tier: prod}}
  schedules:
  - {name: weekend, type: Deny, cron: "0 16 * * 5", timeZone: Europe/Berlin, durationSeconds: 230400, operations: [ControlPlaneUpdate]}
  - {name: nights, type: Allow, cron: "0 22 * * 1-4", timeZone: Europe/Berlin, durationSeconds: 28800, operations: [CertificateRotation]}
