# expect: spec.keep.latest in body should be greater than or equal to 1
apiVersion: endstate.dev/v1alpha1
kind: BackupTarget
metadata: {name: bad}
spec:
  s3: {bucket: backups, secretRef: {name: bucket}}
  drillKeyRef: {name: drills}
  recipients: [age1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq]
  keep: {latest: 0}
