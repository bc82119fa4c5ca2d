# expect: supported values: "None", "RestartService", "Drain", "RebootIfNeeded", "Reboot"
apiVersion: endstate.dev/v1alpha1
kind: MachinePackageVersion
metadata: {name: bad}
spec:
  packageName: kubelet
  version: "1.34.4"
  install: {method: Archive, artifacts: [{arch: amd64, url: "https://packages.example/kubelet.tar.gz", sha256: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}]}
  disruption: Some
