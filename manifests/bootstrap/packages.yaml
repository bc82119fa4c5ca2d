# The specs of the packages that a host of the meta cluster has besides the runtime and those of ../kubeadm. The plugin replaces
# ${catalog.X}.
packageName: member-tools
version: "2"
disruption: None
hooks:
# Not the method Distribution, which needs the repositories even if nothing is missing. A new server's first unattended upgrade holds apt's
# lock for minutes.
- name: install-missing
  point: PreInstall
  timeoutSeconds: 1200
  command:
  - /bin/sh
  - -eac
  - |
    PATH=$PATH:/usr/sbin:/sbin DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 missing=''
    for name in curl keepalived tar; do command -v $name >/dev/null || missing="$missing $name"; done
    [ -n "$missing" ] || exit 0
    [ ! -f /etc/endstate/proxy.env ] || . /etc/endstate/proxy.env
    command -v apt-get >/dev/null || exec dnf -y install $missing
    apt-get -q -o DPkg::Lock::Timeout=600 check
    apt-get -q update || true
    apt-get -qy --no-remove --no-install-recommends -o DPkg::Lock::Timeout=300 install $missing
---
# The plugin has copied the archive to the host. A pinned image is never collected as garbage.
packageName: endstate-image
version: ${catalog.tag}
requires: [{packageName: containerd}]
disruption: None
files:
- path: /etc/endstate/kubeadm/import.sh
  content: |
    [ -f "$1" ] || { echo "$1 is missing: kubectl endstate bootstrap copies it again" >&2; exit 1; }
    work=$(mktemp -d "$1.XXXXXX") || exit
    trap 'rm -rf "$work"' EXIT
    tar -xf "$1" -C "$work" || exit
    # If the archive's own name has no registry, containerd would create no container of the image.
    sed -i -E 's#("(io.containerd.image|org.opencontainers.image.ref).name": *")[^"]*#\1'"$2"'#g' "$work/index.json"
    tar -c -C "$work" . |
      /usr/local/bin/ctr --namespace k8s.io images import --local --sync-fs --index-name "$2" --label io.cri-containerd.pinned=pinned -
hooks:
- name: import
  point: PostInstall
  timeoutSeconds: 300
  command: [/bin/sh, /etc/endstate/kubeadm/import.sh, "${catalog.archive}", "${catalog.image}"]
- name: import-again
  point: PostUpdate
  timeoutSeconds: 300
  command: [/bin/sh, /etc/endstate/kubeadm/import.sh, "${catalog.archive}", "${catalog.image}"]
---
packageName: shared-address
version: "1"
requires: [{packageName: member-tools}, {packageName: kubeadm}]
disruption: RestartService
service:
  unit: endstate-address.service
  content: |
    [Unit]
    Description=Holds the address of the meta cluster in turn with the other members
    Wants=network-online.target
    After=network-online.target
    StartLimitIntervalSec=0

    [Service]
    ExecStart=/bin/sh /etc/endstate/kubeadm/steps.sh address
    Restart=always
    RestartSec=2

    [Install]
    WantedBy=multi-user.target
