# The installer of the virtual machine, and a rule that uses it. real_server.sh fills in the @NAMES@.
apiVersion: v1
kind: ServiceAccount
metadata: {name: installer}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: installer}
rules: [{apiGroups: [endstate.dev], resources: [hosts], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: installer}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: installer}
subjects: [{kind: ServiceAccount, name: installer}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: installer}
spec:
  suspend: true
  schedule: "@yearly"
  jobTemplate:
    spec:
      template:
        spec:
          serviceAccountName: installer
          restartPolicy: Never
          securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
          volumes: [{name: work, emptyDir: {}}]
          initContainers:
          - name: agent
            image: "@REGISTRY@/e2e-test-images/agnhost:2.56"
            command: [curl, -fsSk, -o, /work/agent.tar.gz, "@MIRROR@/agent.tar.gz"]
            volumeMounts: &work [{name: work, mountPath: /work}]
            securityContext: &confined {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          - name: script
            image: "@OPERATOR@"
            command: [kubectl-endstate, enrol, $(ENDSTATE_HOST), --token-file, /var/run/endstate/token, --ttl, $(ENDSTATE_TTL), --script,
              --agent, /work/agent.tar.gz, --output-dir, /work, --server, "@SERVER@", --mirror, "@MIRROR@", --proxy, "@PROXY@"]
            volumeMounts: *work
            securityContext: *confined
          containers:
          - name: install
            image: "@REGISTRY@/e2e-test-images/agnhost:2.56"
            command: [sh, -c, "nc -N @SERVICE@ </work/$ENDSTATE_HOST.sh | grep installed"]
            volumeMounts: *work
            securityContext: *confined
---
apiVersion: endstate.dev/v1alpha1
kind: RepairPolicy
metadata: {name: installs}
spec:
  mode: Observe
  limits: {intervalSeconds: 1}
  rules:
  - name: disk
    when: [{type: FilesystemReadOnly, status: "True", forSeconds: 60}]
    workflow: [{step: Reinstall, timeoutSeconds: 1800}]
