# expect: endstate's own
apiVersion: endstate.dev/v1alpha1
kind: AddonVersion
metadata: {name: bad}
spec: {addonName: endstate, manifest: a}
