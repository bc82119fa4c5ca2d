#!/usr/bin/env bash
# deletions.sh: what endstate ships deletes recursively only by src/common/remove_tree.hpp, which follows no link and enters no mount.
# Scripts on hosts call `endstate-agent --remove`.
#
# There are two exceptions. `rm -rf "$work"` ends a script's own folder from mktemp, which it may have before there is an agent. And where
# the agent can't be had, a line may end with "# no agent", after one that has asked the kernel for mounts.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
cd "$ROOT"
status=0

recursive='\brm"?,? +("?-[-a-zA-Z]+"?,? +)*"?-([a-zA-Z]*[rR]|-recursive)|\bfind\b.* -delete\b|\b(remove_all|nftw|rmtree)\b'
for sample in 'rm -rf x' 'rm -f -R x' 'xargs rm --recursive' '[rm, -fr, x]' '{"rm", "-r"}' 'find x -delete' 'fs::remove_all(x)'; do
  grep -qE "$recursive" <<<"$sample" || fail "the pattern misses $sample"
done
mapfile -t files < <(git ls-files --cached --others --exclude-standard -- apis charts controllers manifests reconcile src |
  grep -vE '_test\.cpp$|testing|\.md$|^charts/endstate/files/')
((${#files[@]} > 100)) || fail "no sources found"

is_guarded() { # FILE LINE
  sed -n "$(($2 - 1))p" "$1" | grep -q 'mounts' && sed -n "$2p" "$1" | grep -q ' # no agent$'
}
found() {
  local file line text
  while IFS=: read -r file line text; do
    # shellcheck disable=SC2016 # the text of the scripts
    if grep -qE "$recursive" <<<"${text//'rm -rf "$work"'/}" && ! is_guarded "$file" "$line"; then echo "$file:$line"; fi
  done < <(grep -sHInE "$recursive" "${files[@]}")
}
complain_each "deletes recursively: use remove_tree() or endstate-agent --remove (hack/checks/deletions.sh)" < <(found)
((status == 0)) || fail "a deletion may follow a link or enter a mount"
