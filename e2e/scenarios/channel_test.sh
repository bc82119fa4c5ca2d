#!/usr/bin/env bash
# Tests ReleaseChannels and Approvals with the real operator and real identities (e2e/channel): who may release, govern and approve, which
# approvals count, the plugin's commands, and that bad input shows at its object.
set -euo pipefail
export RUN_DIR=.run/test-channel PORT_BASE=${TEST_PORT_BASE:-17000} SIM_HOSTS=6 FLEET_DELAY_SCALE=0
unset WITHOUT_FLEET KEEP_DATA OPERATOR_ARGS
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=e2e/kubernetes/pki.sh
source "$ROOT/e2e/kubernetes/pki.sh"
# shellcheck source=e2e/manual.sh
source "$ROOT/e2e/manual.sh"
# shellcheck source=e2e/channel/lib.sh
source "$ROOT/e2e/channel/lib.sh"
# shellcheck source=e2e/channel/rights.sh
source "$ROOT/e2e/channel/rights.sh"
# shellcheck source=e2e/channel/releases.sh
source "$ROOT/e2e/channel/releases.sh"
# shellcheck source=e2e/channel/bad_input.sh
source "$ROOT/e2e/channel/bad_input.sh"
cd "$ROOT"

down() {
  hack/down.sh
  rm -rf "$work"
}
down >/dev/null
trap 'down >/dev/null' EXIT
COMPONENTS="etcd apiserver controller-manager" hack/up.sh >/dev/null # there is nothing to schedule
make_world >/dev/null

for story in rights bad_input subscribing approvals rejection way_back fleet made_again; do
  began=$SECONDS
  "story_$story"
  say "$story: $((SECONDS - began)) s"
done
finish
