# An add-on may have roles of any power, and nobody can grant more than they have. So the operator needs all rights in a cluster to which it
# brings add-ons. In a Hosted cluster it has them already.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: endstate-operator-addons}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: endstate-operator, namespace: endstate-system}]
