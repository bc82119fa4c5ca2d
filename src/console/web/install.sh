#!/usr/bin/env bash
# install.sh: installs the npm packages of package-lock.json into node_modules, unless they are there. No script of a package is run
# (.npmrc).
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../hack/lib.sh"
cd "$ROOT"
command -v npm >/dev/null || fail "the console is built with Node.js 26, and npm: 'make setup' installs them"
mkdir -p .cache
exec 9>.cache/npm.lock
flock -w 900 9 || fail "another installation of npm packages doesn't end"
! cmp -s package-lock.json node_modules/.installed || exit 0
npm ci --include=dev --loglevel=error
cp package-lock.json node_modules/.installed
