# shellcheck shell=bash
# File systems of Debian, from the mirror that apt uses here. To be sourced after hack/lib.sh.

# In whatever form apt's sources are written.
debian_mirror() {
  # shellcheck disable=SC2016 # apt-get expands it
  apt-get indextargets --format '$(REPO_URI) $(RELEASE)' 'Created-By: Packages' 'Component: main' |
    awk '$2 == "bookworm" && !uri { uri = $1 } END { print uri }'
}

# debian_tree FOLDER PACKAGE,... [RELEASE]: a minimal Debian (default: 12) with these packages. A second call does nothing.
debian_tree() {
  local tree=$1 packages=$2 mirror
  [[ ! -d $tree || ! -f $tree.stamp || $(<"$tree.stamp") != "$packages" ]] || return 0
  mirror=$(debian_mirror)
  [[ -n $mirror ]] || fail "apt's sources name no Debian mirror"
  rm -rf "$tree.part"
  with_progress "making a bare Debian (${tree##*/})" "$tree.log" debootstrap --variant=minbase "--include=$packages" \
    "${3:-bookworm}" "$tree.part" "$mirror" || fail "debootstrap failed"
  rm -rf "$tree.part"/{var/cache/apt,var/lib/apt/lists,usr/share/man}
  find "$tree.part/usr/share/doc" -type f ! -name copyright -delete
  mkdir -p "$tree.part/var/cache/apt/archives/partial"
  # What a test host need not do: ask for a password.
  chroot "$tree.part" passwd -d root >/dev/null
  : >"$tree.part/etc/machine-id"
  rm -rf "$tree"
  mv "$tree.part" "$tree"
  printf '%s\n' "$packages" >"$tree.stamp"
}
