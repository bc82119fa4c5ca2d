# Says which machines are broken, and how they are repaired. This policy only observes: its Repairs report what endstate would do. Set the
# mode to Act when you agree with them.
---
apiVersion: endstate.dev/v1alpha1
kind: RepairPolicy
metadata:
  name: default
  namespace: default
spec:
  mode: Observe
  maxUnhealthy: 20%
  limits: {active: 5%, intervalSeconds: 3600, tries: 3, quarantined: 5%}
  rules:  # the first one that matches is used
  # The Node is unreachable. If switching its host off and on doesn't help, its pods start elsewhere while it is off, volumes included. Only
  # a later Reboot switches such a host on again.
  - name: unreachable
    when:
    - {type: NodeReady, status: Unknown, forSeconds: 180}
    workflow:
    - {step: Isolate}
    - {step: Reboot, timeoutSeconds: 900}
    - {step: Evict, after: OutOfService}
    - {step: Reboot, timeoutSeconds: 900}
    - {step: HardwareRepair}
  # node-problem-detector reports it, with its stock rules only if Docker hangs. The agent's TaskHung is left to the last rule.
  - name: kernel
    when:
    - {type: KernelDeadlock, status: "True", forSeconds: 60}
    workflow:
    - {step: Isolate}
    - {step: Evict}
    - {step: Reboot, timeoutSeconds: 900}
    - {step: Replace}
  # A package doesn't run: a service has failed, or its files are damaged. A restart helps within seconds or not at all, so these steps are
  # short: a machine that only a reboot heals is Ready within 10 minutes.
  - name: package
    when:
    - {type: PackagesReady, status: "False", forSeconds: 90}
    workflow:
    - {step: RestartService, timeoutSeconds: 60}
    - {step: RecoverPackage, slot: runtime, timeoutSeconds: 90}
    - {step: RecoverPackage, slot: kubelet, timeoutSeconds: 90}
    - {step: Isolate}
    - {step: Evict}
    - {step: Reboot, timeoutSeconds: 900}
    - {step: Replace}
  # Everything else that keeps a Node from being Ready.
  - name: node
    when:
    - {type: NodeReady, status: "False", forSeconds: 120}
    workflow:
    - {step: RestartService, timeoutSeconds: 60}
    - {step: Isolate}
    - {step: Evict}
    - {step: Reboot, timeoutSeconds: 900}
    - {step: Replace}
  # The kernel has found errors on a disk. A reboot would only hide them.
  - name: filesystem
    when:
    - {type: FilesystemReadOnly, status: "True", forSeconds: 120}
    workflow:
    - {step: Isolate}
    - {step: Evict}
    - {step: HardwareRepair}
  # These two are node-problem-detector's, with its stock rules.
  - name: xfs
    when:
    - {type: XfsShutdown, status: "True", forSeconds: 60}
    workflow:
    - {step: Isolate}
    - {step: Evict}
    - {step: HardwareRepair}
  - name: firmware
    when:
    - {type: CperHardwareErrorFatal, status: "True", forSeconds: 0}
    workflow:
    - {step: HardwareRepair}
  # The agent has found a part that has failed, or that is missing.
  - name: hardware
    when:
    - {type: HardwareFailed, status: "True", forSeconds: 0}
    workflow:
    - {step: HardwareRepair}
  - name: parts
    when:
    - {type: PartLost, status: "True", forSeconds: 120}
    workflow:
    - {step: HardwareRepair}
  # The pods run, but nothing can be installed or repaired on the host.
  - name: agent
    when:
    - {type: AgentAlive, forSeconds: 120}
    workflow:
    - {step: Escalate}
  # Every other sign that stays, such as a full disk, a wrong clock, a readiness gate or an alert.
  - name: other
    when:
    - {type: AnySign, forSeconds: 900}
    workflow:
    - {step: Escalate}
