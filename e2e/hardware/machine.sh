# shellcheck shell=bash
# A virtual machine with Debian's kernel and systemd, whose whole system is its ramdisk. It has the agent, but no cluster and no network.
# To be sourced after hack/lib.sh.
# shellcheck source=e2e/hosts/tree.sh
source "$ROOT/e2e/hosts/tree.sh"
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

# The agent has the sandbox of its own unit. The second serial port takes commands.
make_ramdisk() {
  local added=$RUN_DIR/added units=$RUN_DIR/added/etc/systemd/system folder
  mkdir -p "$added/usr/local" "$units"/{endstate-agent.service.d,multi-user.target.wants}
  tar -C "$added/usr/local" -xf "$BUILD_BIN/endstate-agent-linux-amd64.tar.gz"
  printf '%s\n' '[Service]' Type=oneshot Restart=no ExecStart= 'ExecStart=/usr/local/bin/endstate-agent --health' SuccessExitStatus=1 \
    StandardOutput=truncate:/run/health '[Unit]' StartLimitIntervalSec=0 >"$units/endstate-agent.service.d/once.conf"
  install /dev/stdin "$added/commands" <<'SCRIPT'
#!/bin/sh
exec <>/dev/ttyS1 >&0 2>&1
stty raw -echo
echo '@end 0'
while read -r line; do sh -ec "$line" </dev/null; echo "@end $?"; done
SCRIPT
  printf '[Service]\nExecStart=/commands\n' >"$units/commands.service"
  ln -s ../commands.service "$units/multi-user.target.wants/"
  ln -s /dev/null "$units/serial-getty@ttyS0.service"
  for folder in "$cache/root" "$added"; do (cd "$folder" && find . | busybox cpio -o -H newc 2>/dev/null); done >"$RUN_DIR/ramdisk"
}

boot_machine() { # OPTION...
  make_ramdisk
  mkfifo "$RUN_DIR"/{commands,monitor}.{in,out}
  exec 3<>"$RUN_DIR/commands.in" 4<>"$RUN_DIR/commands.out" 5<>"$RUN_DIR/monitor.in"
  start_process machine qemu-system-x86_64 -machine q35,accel=tcg -m 1024 -nodefaults -display none -no-reboot \
    -kernel "$cache/vmlinuz" -initrd "$RUN_DIR/ramdisk" \
    -append 'console=ttyS0 quiet rdinit=/lib/systemd/systemd mitigations=off pcie_ports=native net.ifnames=0' \
    -serial "file:$RUN_DIR/console.log" -serial "pipe:$RUN_DIR/commands" -monitor "pipe:$RUN_DIR/monitor" "$@"
  answer_of_machine && in_machine "modprobe --all ${modules[*]}"
}
answer_of_machine() {
  local line
  while read -r -t 600 -u 4 line; do
    [[ $line != '@end '* ]] || return "${line#* }"
    echo "$line"
  done
  return 124
}
in_machine() { echo "$1" >&3 && answer_of_machine; }
tell_qemu() { echo "$1" >&5; }
