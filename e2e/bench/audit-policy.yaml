# Of `make bench`: no audit log, whose cost depends on a cluster's own policy.
apiVersion: audit.k8s.io/v1
kind: Policy
rules:
- level: None
