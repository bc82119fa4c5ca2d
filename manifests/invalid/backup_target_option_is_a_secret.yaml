# expect: an option may not be a secret
apiVersion: endstate.dev/v1alpha1
kind: BackupTarget
metadata: {name: bad}
spec:
  s3: {bucket: backups, secretRef: {name: bucket}, options: [sse_customer_key=abc]}
  drillKeyRef: {name: drills}
  recipients: [age1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq]
