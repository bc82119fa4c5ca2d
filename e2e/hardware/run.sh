#!/usr/bin/env bash
# run.sh (the first half of `make e2e-hardware`, as root): breaks parts of a virtual machine, and checks what the agent finds on its kernel.
# With --prepare, it only builds the machine.
set -euo pipefail
export RUN_DIR=.run/hardware
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=e2e/hardware/machine.sh
source "$ROOT/e2e/hardware/machine.sh"
cd "$ROOT"
[[ $EUID == 0 && $(uname -m) == x86_64 ]] || fail "the virtual machine is a PC, and is made as root"

health() { in_machine 'systemctl start endstate-agent; cat /run/health'; }
finds() { health | tee /dev/stderr | grep -Fx "$1"; }
explain() { in_machine 'dmesg | tail -n 12' || tail -n 12 "$RUN_DIR"/{console,machine}.log; }

# Each disk has its name as its serial number. One sector of the first can't be read.
set_up() {
  local name options=() file=blkdebug:$RUN_DIR/errors.conf:
  printf '[inject-error]\nevent = "read_aio"\nerrno = "5"\nsector = "20000"\n' >"$RUN_DIR/errors.conf"
  for name in BAD-1 MIRROR-1 MIRROR-2; do
    truncate -s 32M "$RUN_DIR/$name"
    options+=(-drive "id=$name,if=none,format=raw,rerror=report,file=$file$RUN_DIR/$name" -device "virtio-blk-pci,drive=$name,serial=$name")
    file=
  done
  for name in 0 1; do
    options+=(-device "pcie-root-port,id=port$name,chassis=$name,hotplug=off" -netdev "hubport,id=hub$name,hubid=$name")
    options+=(-device "virtio-net-pci,id=nic$name,netdev=hub$name,bus=port$name,aer=on,romfile=")
  done
  boot_machine "${options[@]}"
  in_machine 'mdadm --quiet --create /dev/md0 --run --level 1 --raid-devices 2 --assume-clean /dev/vdb /dev/vdc'
  in_machine 'ip link add bond9 type bond mode active-backup miimon 100; ip link set eth0 master bond9; ip link set eth1 master bond9'
  in_machine 'ip link set bond9 up; sleep 2'
}

story_healthy() {
  in_machine 'echo "<3>I/O error, dev vdb, sector 0 op 0x0:(READ)" >/dev/kmsg; sleep 1'
  check "a healthy machine has no fault, whatever a program writes to the kernel's log" answers '' health
}
story_raid() {
  in_machine 'mdadm --quiet /dev/md0 --fail /dev/vdc'
  check "a degraded RAID is found, with its disk" within 60 finds 'degraded: RAID md0 lacks a disk, vdc (serial number MIRROR-2) is faulty'
  in_machine 'mdadm --quiet /dev/md0 --remove /dev/vdc; mdadm --quiet /dev/md0 --add /dev/vdc'
  check "and ends when it is rebuilt" within 120 answers '' health
}
story_bond() {
  tell_qemu 'set_link nic1 off'
  check "a lost link of a bond is found" within 60 finds 'degraded: link eth1 of bond9 is down'
  tell_qemu 'set_link nic1 on'
  check "and ends when it is back" within 60 answers '' health
}
story_disk() {
  refuses "a sector can't be read" "Input/output error" in_machine 'dd if=/dev/vda of=/dev/null bs=512 skip=20000 count=1 iflag=direct'
  check "the disk is named" within 60 finds 'failed: disk vda (serial number BAD-1) has I/O errors'
}
story_hung() {
  in_machine 'mke2fs -q -t ext4 /dev/md0; mount /dev/md0 /mnt; echo 5 >/proc/sys/kernel/hung_task_timeout_secs; fsfreeze --freeze /mnt'
  in_machine 'touch /mnt/file >/dev/null 2>&1 &'
  check "a task that waits for a frozen file system is found" within 60 finds 'hung: touch'
  in_machine 'fsfreeze --unfreeze /mnt'
}
story_memory() {
  local address
  for address in 0x2{3..9}000000; do # the kernel can't give up a page that it uses itself
    ! in_machine "echo $address >/sys/devices/system/memory/soft_offline_page" || break
  done
  check "a page that the kernel gives up is found" within 60 finds 'degraded: the kernel has taken faulty memory out of use'
}
story_pcie() {
  tell_qemu 'pcie_aer_inject_error nic0 POISON_TLP'
  check "an uncorrected error of PCIe is found" within 60 finds 'degraded: PCIe device virtio-pci 0000:01:00.0 has errors'
}
story_later() {
  in_machine 'date --set "+61 minutes" >/dev/null'
  check "an hour later, the lines of the log have ended" answers 'degraded: the kernel has taken faulty memory out of use' health
}

prepare_machine
[[ ${1:-} != --prepare ]] || exit 0
[[ -n ${E2E_NO_BUILD:-} ]] || hack/build.sh release agent_bundle
stop_processes 5 machine
rm -rf "$RUN_DIR" && mkdir -p "$RUN_DIR"
trap 'stop_processes 5 machine; rm -f "$RUN_DIR/ramdisk"' EXIT
set_up
for story in healthy raid bond disk hung memory pcie later; do "story_$story"; done
finish
