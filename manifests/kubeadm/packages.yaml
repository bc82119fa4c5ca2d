# The specs of the MachinePackageVersions of a node that kubeadm has made. The plugin replaces ${catalog.X}, and adds steps.sh, the
# settings and the artifacts. Without an artifact, a package names what was found on the host.
packageName: kubeadm
version: ${catalog.version}
requires: [{packageName: kubeadm-settings}]
disruption: RestartService
hooks:
- {name: note, point: PostInstall, command: [/bin/sh, /etc/endstate/kubeadm/steps.sh, note, "${catalog.version}"]}
- {name: check, point: PreUpdate, command: [/bin/sh, /etc/endstate/kubeadm/steps.sh, check, "${catalog.version}"]}
- {name: hold, point: PreUpdate, command: [/bin/sh, /etc/endstate/kubeadm/steps.sh, hold], timeoutSeconds: 300}
- {name: upgrade, point: PostUpdate, command: [/bin/sh, /etc/endstate/kubeadm/steps.sh, upgrade, "${catalog.version}"], timeoutSeconds: 1500}
---
packageName: kubelet
version: ${catalog.version}
requires: [{packageName: kubeadm}]
disruption: RestartService
minorChangeDisruption: Drain
service: {unit: kubelet.service}
probes:
- {name: healthz, httpURL: "http://127.0.0.1:10248/healthz", periodSeconds: 1, failureThreshold: 120}
hooks:
- {name: join, point: PreStart, command: [/bin/sh, /etc/endstate/kubeadm/steps.sh, join], timeoutSeconds: 1500}
- {name: leave, point: PreUninstall, command: [/bin/sh, /etc/endstate/kubeadm/steps.sh, leave], timeoutSeconds: 240}
---
# The container runtime stays the distribution's.
packageName: ${catalog.runtime}
version: ${catalog.version}
disruption: RestartService
service: {unit: "${catalog.runtime}.service"}
---
# Only a member of a control plane has the service.
packageName: kubeadm-settings
version: "1"
disruption: None
service:
  unit: endstate-certificates.service
  content: |
    [Unit]
    Description=Renews the certificates of this member of the control plane

    [Service]
    ExecStart=/bin/sh -c 'while sleep 3600; do sh /etc/endstate/kubeadm/steps.sh renew; done'
    Restart=always
    RestartSec=60

    [Install]
    WantedBy=multi-user.target
