# shellcheck shell=bash
# The story `tasks` of run.sh: the commands of the pages in docs/tasks, as they stand there.
# shellcheck disable=SC2154 # variables of lib.sh

nodes_are() { [[ $(kubectl_prod get nodes -o jsonpath='{.items[*].metadata.name}') == "$1" ]]; }
web_runs_on() {
  kubectl_probes get pods -l app=web -o json |
    jq -e --arg node "$1" '.items | length == 2 and all(.spec.nodeName == $node and .status.phase == "Running")'
}
reinstall_server() {
  rm -rf "${hosts:?}/$1"
  ssh-keygen -q -f "$site/known-hosts" -R "$(host_address "$1")" >/dev/null
  install_server "$1"
  boot_server "$1"
}

story_tasks() {
  shorten_canary_pause
  plugin export cluster prod >"$RUN_DIR/prod.yaml"
  roll_out_file mistake
  check "a change reaches all hosts" plugin rollout status machineset/prod-workers --timeout 300s
  check "the commands of 'Roll back a change' work" run_commands docs/tasks/take-back.md "In one cluster"
  check "no host has the change" on_each_host sh -c '! grep -s mistake /etc/motd.endstate'

  empty_repository bookworm
  publish_deb bookworm site-tool 1 dpkg
  check "the hosts get a package" rolls_out patches --install site-tool
  publish_deb bookworm site-tool 2 dpkg
  timed "the commands of 'Patch kernels' work" run_commands docs/tasks/patch-kernels.md
  check "each host has the patch" has_package site-tool 2

  host_off h3
  timed "the commands of 'A server is dead' work" run_commands docs/tasks/dead-server.md
  check "its Node is gone" within 60 nodes_are h2
  check "its pods run on the other one" within 120 web_runs_on h2
  reinstall_server h3
  timed "the commands of 'Add servers' put a new one in its place" run_commands docs/tasks/servers.md "Add servers"
  check "kubectl endstate verify passes" plugin verify prod

  timed "the commands of 'Remove a server' work" run_commands docs/tasks/servers.md "Remove a server"
  check "its Node is gone" nodes_are h2
  check "nothing of the cluster is left on it" is_like_new h3
}
