# shellcheck shell=bash
# Story: mistakes that the API server can't see, with the channel `trial` and the Cluster `lab`. To be sourced after lib.sh.

stalls() { within 15 says releasechannel/trial Stalled=True "$@"; } # REASON TEXT
lab_says() { within 15 says cluster/lab Subscribed=False "$@"; }    # REASON TEXT
trial_completes() { within 20 channel_has trial '.status.phase == "Complete" and .status.updated == 1 and .status.subscribers == 1'; }
waves_of_trial() { edit gina trial "{\"waves\": [{\"name\": \"canary\", \"clusterSelector\": {\"matchLabels\": {\"tier\": \"$1\"}}},
  {\"name\": \"rest\", \"clusterSelector\": {}, \"optional\": true}]}"; }

story_bad_input() {
  local before
  before=$(generations)
  { subscribe lab trial && follow lab runtime kubelet; } >/dev/null
  check "a channel that doesn't exist: the Cluster says so" lab_says ChannelNotFound trial
  check "and its set" within 15 says machineset/lab Subscribed=False ChannelNotFound trial

  channel "name: trial" "$(release typo gina 1.34.4)" "[{name: canary, clusterSelector: {matchLabels: {tier: lba}}},
    {name: rest, clusterSelector: {}}]" | kubectl_as gina create -f - >/dev/null
  check "a wave that selects nothing holds the release" stalls EmptyWave canary

  { releases alice trial missing 1.34.9 && waves_of_trial lab; } >/dev/null
  check "a package that doesn't exist is named" stalls PackageNotFound kubelet-1.34.9

  kubelet_package 1.35.0 | kubectl_admin create -f - >/dev/null
  releases alice trial ahead 1.35.0 >/dev/null
  check "a kubelet that is newer than its API server: the channel says so" stalls VersionSkew lab
  check "and the Cluster" lab_says VersionSkew 1.35

  check "the package, which only the channel names, is in use" \
    within 15 has '.metadata.finalizers and (.status | tostring | contains("trial"))' machinepackageversion kubelet-1.35.0
  kubectl_admin delete machinepackageversion kubelet-1.35.0 --wait=false >/dev/null
  check "so it can't be deleted" holds 1 has .metadata.deletionTimestamp machinepackageversion kubelet-1.35.0

  edit alice trial "{\"release\": $(release half alice 1.34.4 | jq -c 'del(.packages[0])')}" >/dev/null
  check "a set asks for a package that the release lacks: the channel says so" stalls NotInRelease runtime
  check "and the Cluster" lab_says NotInRelease runtime
  check "none of this has touched a machine" answers "$before" generations

  kubectl_admin create namespace tenant >/dev/null
  kubectl_admin create rolebinding tom -n tenant --clusterrole=admin --user=tom >/dev/null
  intrudes() {
    object Cluster "name: own, namespace: tenant, labels: {tier: lab}" \
      "channelRef: {name: trial}, controlPlane: {type: External, kubeconfigSecret: {name: missing}}" | kubectl_as tom create -f -
  }
  check "a tenant subscribes without leave" within 10 intrudes
  check "his Cluster says so" within 15 says cluster/own Subscribed=False NotPermitted tenant -n tenant
  refuses "he can't read the channel" "cannot get" kubectl_as tom get releasechannel trial
  releases alice trial good 1.34.4 >/dev/null
  check "a good release completes, and his Cluster doesn't hold it" trial_completes
  check "the machines have it" runs lab 1.34.4
  check "his Cluster has got nothing" has '.status.channel.release == null' cluster.endstate.dev own -n tenant

  before=$(generations)
  check "a channel with subscribers can be deleted" kubectl_as gina delete releasechannel trial --timeout=15s
  check "the Cluster says so" lab_says ChannelNotFound trial
  check "the package that it named is free, and goes" within 15 is_absent kubectl_admin get machinepackageversion kubelet-1.35.0
  check "the machines keep what they have" answers "$before" generations
  kubectl_admin delete cluster.endstate.dev own -n tenant --wait=false >/dev/null
}
