# expect: give either manifest or compressedManifest
apiVersion: endstate.dev/v1alpha1
kind: AddonVersion
metadata: {name: bad}
spec: {addonName: bad}
