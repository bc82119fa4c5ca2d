# shellcheck shell=bash
# A virtual machine on the site's network, with its own kernel and boot loader, cgroup v2, and swap in fstab. QEMU uses KVM if the
# processor supports it. To be sourced after lib.sh.
# shellcheck disable=SC2153,SC2154 # variables of lib.sh

vm_name=h9

# install_vm [SCRIPT]: writes its disk from the tree of vm_image.sh. The script runs at the first start.
install_vm() {
  local root=$hosts/$vm_name disk=$hosts/$vm_name.img
  install_system "$vm_name" "$ROOT/.cache/vm/root" trixie home/ops
  printf '[Match]\nName=en* eth*\n[Network]\nAddress=%s/24\nGateway=%s.1\n' "$(host_address "$vm_name")" "$net" \
    >"$root/etc/systemd/network/10.network"
  head -c 64M /dev/urandom | install -m 600 /dev/stdin "$root/swapfile" && mkswap -q "$root/swapfile"
  printf '/dev/vda1 / ext4 defaults 0 1\n/swapfile none swap sw 0 0\n' >"$root/etc/fstab"
  # QEMU translates code again for each address at which it is loaded. With random addresses, a program takes four times as long to start.
  install -D -m 644 /dev/stdin "$root/etc/sysctl.d/emulated.conf" <<<'kernel.randomize_va_space = 0'
  # A loss of power takes away what nobody has synced in the last ten minutes, instead of the last 30 seconds.
  install -m 644 /dev/stdin "$root/etc/sysctl.d/late-writeback.conf" <<<'vm.dirty_expire_centisecs = 60000'
  if [[ -n ${1:-} ]]; then
    install -m 600 "$1" "$root/root/first-start.sh"
    install -D -m 644 /dev/stdin "$root/etc/systemd/system/first-start.service" <<'UNIT'
[Unit]
Wants=network-online.target
After=network-online.target swap.target
ConditionPathExists=/root/first-start.sh
[Service]
Type=oneshot
ExecStart=/bin/sh /root/first-start.sh
ExecStartPost=/bin/rm /root/first-start.sh
StandardOutput=journal+console
UNIT
    ln -s ../first-start.service "$root/etc/systemd/system/multi-user.target.wants/"
  fi
  rm -f "$disk" && truncate -s 21G "$disk"
  sfdisk -q "$disk" <<<'start=2048, type=83, bootable'
  mke2fs -q -t ext4 -E offset=1048576,lazy_itable_init=0 -d "$root" "$disk" 20G
  dd if="$root/boot/grub/i386-pc/boot.img" of="$disk" bs=440 count=1 conv=notrunc status=none
  dd if="$root/boot/grub/i386-pc/core.img" of="$disk" bs=512 seek=1 conv=notrunc status=none
  rm -rf "$root"
}

# It has two processors, because an idle kubelet and its runtime use up most of an emulated one.
vm_on() {
  local accelerators=tcg cpu=max,la57=off
  cpu+=,cx16=off                  # with QEMU 7.2's emulation of cmpxchg16b, Linux 6.12 gets wrong flags and panics
  cpu+=,erms=off,smap=off,mpx=off # these are slow when they are emulated
  # Some cloud machines have a KVM without VT-x or AMD-V (PVM). It interprets an ordinary guest's instructions, far too slowly to boot it.
  ! grep -qwE 'vmx|svm' /proc/cpuinfo || accelerators=kvm:tcg
  [[ -e /sys/class/net/tap-$vm_name ]] || ip tuntap add "tap-$vm_name" mode tap
  ip link set "tap-$vm_name" master "$bridge" up
  start_process "$vm_name" qemu-system-x86_64 -machine "accel=$accelerators" -cpu "$cpu" -smp 2 -m 3G -display none \
    -serial "file:$RUN_DIR/$vm_name-console.log" \
    -drive "file=$hosts/$vm_name.img,format=raw,if=virtio,cache=unsafe" -device virtio-rng-pci \
    -netdev "tap,id=n,ifname=tap-$vm_name,script=no,downscript=no" -device virtio-net-pci,netdev=n
}
vm_off() { # as when its cable is pulled
  ! is_running "$vm_name" || kill -KILL "$(<"$RUN_DIR/$vm_name.pid")"
  stop_processes 10 "$vm_name"
  ip link delete "tap-$vm_name" 2>/dev/null || true
}
in_vm() {
  ssh -n -i "$site/ssh-key" -o "UserKnownHostsFile=$site/known-hosts" -o BatchMode=yes \
    -o ConnectTimeout=20 "ops@$(host_address "$vm_name")" sudo "$@"
}
