# shellcheck shell=bash
# A virtual machine with Debian's kernel and systemd, whose whole system is its ramdisk. It has the agent, but no cluster and no network.
# To be sourced after hack/lib.sh.
# shellcheck source=e2e/hosts/tree.sh
source "$ROOT/e2e/hosts/tree.sh"
# shellcheck source=e2e/hardware/qemu.sh
source "$ROOT/e2e/hardware/qemu.sh"
cache=$ROOT/.cache/hardware
modules=(virtio_pci virtio_blk virtio_net raid1 bonding ext4 crc32c_generic)

prepare_machine() {
  local package version
  hack/setup.sh --packages hack/packages-hosts.txt
  hack/setup.sh --packages hack/packages-vm.txt
  mkdir -p "$cache"
  debian_tree "$cache/root" systemd,dbus,kmod,iproute2,mdadm
  [[ ! -f $cache/vmlinuz ]] || return 0
  package=$(apt-cache depends linux-image-amd64 | awk '$1 == "Depends:" { print $2 }') version=${package#linux-image-}
  env -C "$cache" apt-get -qq -o APT::Sandbox::User=root download "$package"
  dpkg-deb --extract "$cache/$package"_*.deb "$cache/kernel"
  depmod --basedir "$cache/kernel" "$version"
  modprobe --dirname "$cache/kernel" --set-version "$version" --all --show-depends "${modules[@]}" | awk '$1 == "insmod" { print $2 }' |
    while read -r file; do install -D "$file" "$cache/root/usr${file#"$cache/kernel"}"; done
  chroot "$cache/root" depmod "$version" 2>/dev/null
  mv "$cache/kernel/boot/vmlinuz-$version" "$cache/vmlinuz"
  rm -rf "$cache/kernel" "$cache"/*.deb
}

# The agent has the sandbox of its own unit.
make_ramdisk() {
  local added=$RUN_DIR/added units=$RUN_DIR/added/etc/systemd/system folder
  mkdir -p "$added/usr/local" "$units/endstate-agent.service.d"
  tar -C "$added/usr/local" -xf "$BUILD_BIN/endstate-agent-linux-amd64.tar.gz"
  printf '%s\n' '[Service]' Type=oneshot Restart=no ExecStart= 'ExecStart=/usr/local/bin/endstate-agent --health' SuccessExitStatus=1 \
    StandardOutput=truncate:/run/health '[Unit]' StartLimitIntervalSec=0 >"$units/endstate-agent.service.d/once.conf"
  add_command_port "$added"
  for folder in "$cache/root" "$added"; do (cd "$folder" && find . | busybox cpio -o -H newc 2>/dev/null); done >"$RUN_DIR/ramdisk"
}

boot_machine() { # OPTION...
  make_ramdisk
  start_qemu -m 1024 -no-reboot -kernel "$cache/vmlinuz" -initrd "$RUN_DIR/ramdisk" \
    -append 'console=ttyS0 quiet rdinit=/lib/systemd/systemd mitigations=off pcie_ports=native net.ifnames=0' "$@"
  in_machine "modprobe --all ${modules[*]}"
}
