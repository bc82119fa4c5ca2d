# shellcheck shell=bash
# A workstation that has neither the checkout nor a compiler: the folder `system`. To be sourced after hack/lib.sh.
system=$RUN_DIR/system

# install_in SYSTEM TARBALL. krew, too, leaves only a link in the PATH.
install_in() {
  rm -rf "$system" && cp -a --reflink=auto "$ROOT/.cache/systems/$1" "$system"
  mkdir -p "$system"/{opt/endstate,usr/local/bin} && tar -C "$system/opt/endstate" -xf "$2"
  ln -s /opt/endstate/bin/kubectl-endstate "$system/usr/local/bin/"
}
# there COMMAND...: it sees RUN_DIR, and the folders in `lent`, at their own paths. `variables` are added to its own.
lent=() variables=()
there() {
  # shellcheck disable=SC2016 # the inner shell expands them
  unshare --mount --pid --fork bash -ec 'system=$1
    mount --bind "$system" "$system" && mkdir -p "$system/proc" && mount -t proc proc "$system/proc"
    for folder in /dev "${@:3:$2}"; do mkdir -p "$system$folder" && mount --rbind "$folder" "$system$folder"; done
    exec env -i "${@:3+$2}"' there "$system" $((${#lent[@]} + 1)) "$RUN_DIR" "${lent[@]}" \
    PATH=/usr/local/bin:/usr/sbin:/usr/bin "KUBECONFIG=$RUN_DIR/kubeconfig" HOME=/root LD_BIND_NOW=1 "${variables[@]}" \
    "$(type -P unshare)" --root "$system" --wd "$RUN_DIR" "$@"
}
# unpack_image FILE FOLDER: its only layer is its largest file.
unpack_image() {
  rm -rf "$2" && mkdir -p "$2"
  tar -xOf "$1" "$(tar -tvf "$1" | sort -nk 3 | awk 'END { print $NF }')" | tar -C "$2" -x
}
