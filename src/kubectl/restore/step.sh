#!/bin/sh
# Starts a step of `kubectl endstate restore cluster --ssh` on a member. It follows setup.sh in one script, after the values `step` and
# `request` (src/agent/kubeadm/command.hpp). The agent comes with it, because the host's own may be older, or missing.
# shellcheck disable=SC2154,SC2015 # those values, and those of setup.sh; what follows || ends the work

# It goes on without the connection: if this is the meta cluster, the command can't be run again while no member answers.
start_step() {
  trap 'rm -rf "$work"' EXIT
  trap '' HUP PIPE
  make_work
  unpack
  [ -z "$failed" ] && [ -n "$agent" ] || die "the agent can't run here"
  printf %s "$request" | "$agent" --kubeadm "$step"
}
