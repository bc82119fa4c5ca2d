#!/usr/bin/env bash
# vm_image.sh: the disk of a server with Debian 13, into .cache/vm. A second call does nothing.
#
#   root/      the file system: GRUB, the older of the release's kernels, AppArmor, sudo, and neither iptables nor nft
#   updates/   what its repository has later: nftables, and the newest kernel
set -euo pipefail
# shellcheck source=e2e/cluster/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=e2e/hosts/tree.sh
source e2e/hosts/tree.sh
# shellcheck source=e2e/cluster/repository.sh
source e2e/cluster/repository.sh
[[ $(uname -m) == x86_64 ]] || fail "the virtual machine is a PC, and gets this machine's programs"
hack/setup.sh --packages hack/packages-vm.txt
vm=$ROOT/.cache/vm
[[ ! -d $vm/updates || ! -d $vm/root ]] || exit 0
mkdir -p "$vm"/apt/{lists/partial,archives/partial}

# apt of this machine, with its way to the mirror, for the packages of the other release.
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $(debian_mirror) trixie main" >"$vm/apt/sources.list"
for_trixie=(-q -o "Dir::State=$vm/apt" -o "Dir::Cache=$vm/apt" -o "Dir::Etc::sourcelist=$vm/apt/sources.list"
  -o Dir::Etc::sourceparts=/nonexistent -o APT::Sandbox::User=root -o Dir::State::status=/dev/null)
apt-get "${for_trixie[@]}" update >/dev/null
mapfile -t kernels < <(apt-cache "${for_trixie[@]}" pkgnames linux-image- | grep -E '^linux-image-[0-9].*-cloud-amd64$' | sort -V)
((${#kernels[@]} >= 2)) || fail "Debian 13 must have two kernels, and the mirror has: ${kernels[*]}"

system=systemd,systemd-sysv,udev,dbus,iproute2,kmod,procps,openssh-server,ca-certificates,sudo,apparmor
debian_tree "$vm/root" "$system,grub-pc,zstd,initramfs-tools,${kernels[0]}" trixie
make_deb "$vm/root/tmp" site-kernel 1 "${kernels[0]}"
chroot "$vm/root" sh -ec 'dpkg --install /tmp/site-kernel_1_all.deb; useradd -m -s /bin/bash ops; systemctl enable systemd-networkd' \
  >/dev/null 2>&1
echo 'ops ALL=(ALL) NOPASSWD: ALL' >"$vm/root/etc/sudoers.d/ops"
# An emulated processor would need many minutes for a ramdisk with all drivers.
printf 'MODULES=list\nCOMPRESSLEVEL=1\n' >"$vm/root/etc/initramfs-tools/conf.d/small"
printf '%s\n' virtio_pci virtio_blk ext4 >>"$vm/root/etc/initramfs-tools/modules"
printf 'GRUB_TIMEOUT=0\nGRUB_TERMINAL=console\nGRUB_CMDLINE_LINUX="console=ttyS0 mitigations=off"\n' >"$vm/root/etc/default/grub"

# What grub-install and update-grub would leave. A new kernel has the real update-grub run.
mkdir -p "$vm/root/boot/grub"
cp -a "$vm/root/usr/lib/grub/i386-pc" "$vm/root/boot/grub/"
chroot "$vm/root" grub-mkimage -O i386-pc -p '(hd0,msdos1)/boot/grub' -o /boot/grub/i386-pc/core.img biosdisk part_msdos ext2
printf 'linux /boot/vmlinuz-%s root=/dev/vda1 console=ttyS0 mitigations=off\ninitrd /boot/initrd.img-%s\nboot\n' \
  "${kernels[0]#linux-image-}"{,} >"$vm/root/boot/grub/grub.cfg"

apt-get "${for_trixie[@]}" -o "Dir::State::status=$vm/root/var/lib/dpkg/status" install -y --download-only \
  --no-install-recommends nftables "${kernels[-1]}" >/dev/null
make_deb "$vm/apt/archives" site-kernel 2 "${kernels[-1]}"
mkdir "$vm/apt/updates" && mv "$vm"/apt/archives/*.deb "$vm/apt/updates" && mv "$vm/apt/updates" "$vm/updates"
