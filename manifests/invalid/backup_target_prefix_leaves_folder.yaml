# expect: spec.s3.prefix in body should match
apiVersion: endstate.dev/v1alpha1
kind: BackupTarget
metadata: {name: bad}
spec:
  s3: {bucket: backups, secretRef: {name: bucket}, prefix: a/../b}
  drillKeyRef: {name: drills}
  recipients: [age1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq]
