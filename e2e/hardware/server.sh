# shellcheck shell=bash
# A virtual server with a disk, GRUB and the agent, which is enrolled with a real operator. It reaches nothing but two ports of loopback.
# To be sourced after hack/lib.sh.
# shellcheck source=e2e/hardware/qemu.sh
source "$ROOT/e2e/hardware/qemu.sh"
outside=10.0.2.100 # as the server knows this machine
api_port=$((PORT_BASE + 443)) shop_port=$((PORT_BASE + 95))
smartctl=$ROOT/.cache/hardware/smartmontools/usr/sbin/smartctl

prepare_server() {
  e2e/cluster/vm_image.sh
  [[ ! -x $smartctl ]] || return 0
  mkdir -p "${smartctl%/usr/*}"
  env -C "${smartctl%/usr/*}" sh -ec 'apt-get -qq -o APT::Sandbox::User=root download smartmontools; dpkg-deb --extract ./*.deb .'
}

install_server() {
  local tree=$RUN_DIR/root disk=$RUN_DIR/system.img
  cp -a --reflink=auto "$ROOT/.cache/vm/root" "$tree"
  add_command_port "$tree"
  install "$smartctl" "$tree/usr/sbin/"
  tar -C "$tree/usr/local" -xf "$BUILD_BIN/endstate-agent-linux-amd64.tar.gz"
  install -D /dev/stdin "$tree/etc/endstate/agent.conf" <<<"allow-url = [\"http://$outside:$shop_port/\"]"
  printf '[Match]\nName=en* eth*\n[Network]\nAddress=10.0.2.15/24\n' >"$tree/etc/systemd/network/10.network"
  echo '/dev/vda1 / ext4 defaults 0 1' >"$tree/etc/fstab"
  echo 'kernel.randomize_va_space = 0' >"$tree/etc/sysctl.d/emulated.conf" # or QEMU translates each program again
  ln -s /dev/null "$tree/etc/systemd/system/apparmor.service"
  truncate -s 4G "$disk"
  sfdisk -q "$disk" <<<'start=2048, type=83, bootable'
  mke2fs -q -t ext4 -E offset=1048576,lazy_itable_init=0 -d "$tree" "$disk" 3G
  dd if="$tree/boot/grub/i386-pc/boot.img" of="$disk" bs=440 count=1 conv=notrunc status=none
  dd if="$tree/boot/grub/i386-pc/core.img" of="$disk" bs=512 seek=1 conv=notrunc status=none
  rm -rf "$tree"
  truncate -s 32M "$RUN_DIR"/{DATA-1,NVME-1}
}

boot_server() { # MEMORY DISK...
  local name port network=user,id=n,restrict=on disks=()
  for port in "$api_port" "$shop_port"; do network+=",guestfwd=tcp:$outside:$port-cmd:socat - TCP:127.0.0.1:$port"; done
  for name in "${@:2}"; do
    disks+=(-drive "id=disk-$name,if=none,format=raw,file=$RUN_DIR/$name")
    disks+=(-device "$([[ $name == NVME* ]] && echo nvme || echo virtio-blk-pci),id=$name,drive=disk-$name,serial=$name")
  done
  start_qemu -cpu max,la57=off,cx16=off,erms=off,smap=off,mpx=off -m "$1" -device virtio-rng-pci -netdev "$network" \
    -device virtio-net-pci,netdev=n,romfile= -drive "id=system,if=none,format=raw,cache=unsafe,file=$RUN_DIR/system.img" \
    -device virtio-blk-pci,drive=system,serial=SYSTEM,bootindex=1 "${disks[@]}"
}

enrol_server() {
  local token
  kubectl_admin apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: Host, metadata: {name: h1}, spec: {address: 10.0.2.15}}'
  token=$(plugin enrol h1 --server "https://$outside:$api_port" | base64 -w 0)
  in_machine 'update-grub; systemctl enable --now endstate-agent'
  in_machine "echo $token | base64 -d | /usr/local/bin/endstate-agent --enrol - --enrol-timeout-seconds 120"
}

# A kubelet would use up the emulated processor. This stands in for its Node, with the boot that the agent has reported.
keep_node_ready() {
  local boot
  while sleep 3; do
    boot=$(kubectl_admin get hostassignments -o 'jsonpath={.items[*].status.agent.bootID}') || continue
    [[ -n $boot ]] || continue
    kubectl_admin get node h1 || kubectl_admin create -f - <<<'{apiVersion: v1, kind: Node, metadata: {name: h1}}' || continue
    kubectl_admin patch node h1 --subresource status -p "$(jq -n --arg boot "$boot" '{status: {nodeInfo: {bootID: $boot},
      conditions: [{type: "Ready", status: "True", lastHeartbeatTime: (now | todate)}]}}')" || true
  done
}
