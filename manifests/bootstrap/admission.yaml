# The file /etc/kubernetes/pod-security/config.yaml of the meta cluster's API servers. The members hold the keys of all clusters, so a pod
# may reach its host only in a system namespace, or in one whose label pod-security.kubernetes.io/enforce allows that.
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: PodSecurity
  configuration:
    apiVersion: pod-security.admission.config.k8s.io/v1
    kind: PodSecurityConfiguration
    # `warn` tells whoever creates a Deployment, whose pods would be refused only later.
    defaults: {enforce: baseline, warn: baseline}
    exemptions: {namespaces: [kube-system, local-path-storage]}
