# shellcheck shell=bash
# shellcheck disable=SC2154 # life.sh has the variables
# A chapter of life.sh: the manual's command gives containerd a file of settings, beside the file of the catalog's package.

runtime_pid() { in_host h6 systemctl show --property MainPID --value containerd; }
runtime_has() { in_host h6 containerd config dump | grep -Fx "    $1"; }
writers_containers() { in_shop get pods -o 'jsonpath={.items[*].status.containerStatuses[*].containerID}'; }
set_sync() { # true | false
  # shellcheck disable=SC2016 # Markdown's backquotes
  sed -n '/^```toml/,/^```$/{/```/!p}' docs/catalog.md | sed "s/= true/= $1/" >"$RUN_DIR/sync.toml" &&
    run_commands docs/catalog.md "Images and a loss of power" && rolled_out
}

story_runtime_settings() {
  local containers pid value
  containers=$(writers_containers)
  for value in false true; do
    pid=$(runtime_pid)
    check "the manual's command sets containerd's sync to $value" set_sync "$value"
    check "containerd was restarted" answers_other "$pid" runtime_pid
    check "it has the setting" runtime_has "image_pull_with_sync_fs = $value"
    check "and still has those of its package" runtime_has "use_local_image_pull = true"
  done
  check "the workload's containers have kept running" answers "${containers:?}" writers_containers
}
