# expect: spec.recipients[0] in body should match
apiVersion: endstate.dev/v1alpha1
kind: BackupTarget
metadata: {name: bad}
spec:
  s3: {bucket: backups, secretRef: {name: bucket}}
  drillKeyRef: {name: drills}
  recipients: [endstate.key]
