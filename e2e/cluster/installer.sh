#!/usr/bin/env bash
# installer.sh: one request to the site's installation service, which stands for MAAS or Ironic. It reads a script for the first start
# from its standard input, switches the virtual machine off, writes it a new disk, switches it on, and answers "installed".
set -euo pipefail
# shellcheck source=e2e/cluster/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=e2e/cluster/repository.sh
source e2e/cluster/repository.sh
# shellcheck source=e2e/cluster/servers.sh
source e2e/cluster/servers.sh

cat >"$site/first-start.sh"
{
  vm_off
  install_vm "$site/first-start.sh"
  vm_on
} >&2
echo installed
