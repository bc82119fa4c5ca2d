#!/usr/bin/env bash
# docs.sh: makes the manual's site with MkDocs, in build/site. A link to a page that doesn't exist fails it.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$ROOT"
hack/setup.sh --packages hack/packages-docs.txt
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -r docs "$work/docs"

# The site has no sources, so a link that leaves docs/ becomes its text.
while IFS= read -r -d '' page; do
  folders=${page//[^\/]/}
  sed -i -E "s#\[([^]]*)\]\((\.\./){$((${#folders} + 1))}[^)]*\)#\1#g" "$work/docs/$page"
done < <(find docs -name '*.md' -printf '%P\0')

{
  cat hack/mkdocs.yml
  printf 'nav:\n- Manual: README.md\n'
  sed -nE 's/^## (.*)/- \1:/p; s/^\| \[([^]]*)\]\(([^)]*)\).*/  - "\1": \2/p' docs/README.md
} >"$work/mkdocs.yml"
mkdocs build --strict --config-file "$work/mkdocs.yml" --site-dir "$ROOT/build/site" >"$work/log" 2>&1 ||
  fail "the site can't be made: $(grep -vE '^(INFO| +- )' "$work/log")"
say "the site is in build/site; to read it: python3 -m http.server --bind 127.0.0.1 --directory build/site"
