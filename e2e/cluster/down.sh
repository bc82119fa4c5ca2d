#!/usr/bin/env bash
# down.sh: stops what up.sh has started in this RUN_DIR, and takes its networks, rules and mounts away. Logs stay.
set -euo pipefail
# shellcheck source=e2e/cluster/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=e2e/cluster/site.sh
source e2e/cluster/site.sh
# shellcheck source=e2e/cluster/meta.sh
source e2e/cluster/meta.sh
# shellcheck source=e2e/cluster/servers.sh
source e2e/cluster/servers.sh

[[ -d $site ]] || exit 0 # the networks may be another run's
stop_processes 10 prober versions tunnel-calls installer # of an upgrade that was interrupted
stop_processes 10 interrupted api-forward operator token-refresher prometheus overview console reboot # of e2e/kubeadm
stop_servers
stop_meta_cluster
stop_site
rm -f "$RUN_DIR/prod.kubeconfig"
say "stopped the cluster in ${RUN_DIR#"$ROOT"/}"
