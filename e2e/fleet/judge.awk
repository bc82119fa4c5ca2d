# Judges one release by what hosts were told and have reported. It reads no status that endstate has written, except to count the writes.
#
#   awk -f judge.awk -v release=NUMBER -v kind=forward|failing|revert record.tsv
#
# Releases are numbered from 1, because a revert has the id of an earlier one. A failing release must fail in the second wave.
#
# The record has tabs between its columns, and is sorted by the first one: all resources are in one etcd, so their resourceVersions are an
# exact order. TIME is when the recorder saw the change, and is used only for soak times.
#
#   0        0     Wave            NAME MAX_CONCURRENT SOAK_SECONDS APPROVALS_BEFORE APPROVALS_AFTER
#   0        0     Member          CLUSTER WAVE MACHINES BATCH
#   VERSION  TIME  HostAssignment  MACHINE WANTED_PACKAGE READY_PACKAGE CLUSTER REVISION
#   VERSION  TIME  Approval        ADDED|DELETED WAVE GATE PERSON
#   VERSION  TIME  ReleaseChannel  ID PACKAGE AUTHOR GENERATION
#   VERSION  TIME  Cluster         NAME CHANNEL STATUS_CHANNEL
#   VERSION  TIME  Sight           CLUSTER lost|back
#
# It prints "broken CLAIM: why" for each violation, and "figure NAME NUMBER".
BEGIN {
  FS = "\t"
  slack = 1 # times in the API have whole seconds
}

function broken(claim, why) { print "broken " claim ": " why }
function has(cluster, package) { return ready[cluster, package] == size[cluster] }
function counts(cluster) { return subscribed[cluster] && !lost[cluster] }

$3 == "Wave" {
  name[++waves] = $4; number[$4] = waves; limit[waves] = $5; soak[waves] = $6
  needed[waves, "Before"] = $7; needed[waves, "After"] = $8
}
$3 == "Member" { wave[$4] = number[$5]; size[$4] = $6; batch[$4] = $7 }

$3 == "ReleaseChannel" {
  releases += $4 != id; id = $4
  if (releases > release) exit
  if (inside && $7 != generation) broken("alone", "the channel was edited at " $1)
  generation = $7
  if (!inside && releases == release) {
    inside = 1; target = $5; author = $6; before = earlier
    for (c in wave) members[wave[c]] += subscribed[c]
  }
  earlier = $5
}

$3 == "Approval" && inside && $4 == "ADDED" {
  if ($7 != author && !approved[$5, $6, $7]++) approvals[number[$5], $6]++
  if (kind == "revert" || (kind == "failing" && begun[2, target])) broken("alone", $7 " has decided about " $5 " at " $1)
}

$3 == "Cluster" {
  if (inside && !subscribed[$4] && $5 != "-") { members[wave[$4]]++; joined += moved > 0; is_new[$4] = 1 }
  if (inside && subscribed[$4] && $5 == "-") { left += ready[$4, target] + batch[$4] < size[$4] && changes[$4, target]; halt($4) }
  if (inside && $6 != turn[$4]) { writes[$4]++; all_writes++ }
  subscribed[$4] = $5 != "-"; turn[$4] = $6
}

$3 == "Sight" && inside {
  lost[$4] = $5 == "lost"
  if (lost[$4]) { was_lost[$4] = 1; halt($4) }
}

$3 == "HostAssignment" {
  if (inside && $5 != wanted[$4]) assigned($7, $4, $5)
  wanted[$4] = $5
  now_runs = $5 == $6 ? $6 : "-"
  if (now_runs != runs[$4]) {
    ready[$7, runs[$4]]--; ready[$7, now_runs]++; runs[$4] = now_runs
    if (has($7, now_runs)) since[$7] = $2
    if (($7 in span) && now_runs == span_package[span[$7]]) span_end[span[$7]] = $1
  }
}

# A span is the time in which a cluster changes to a release: from its first assignment to its last report. A cluster that is out of
# sight or has left gives up its place.
function halt(cluster) { delete span[cluster] }
function extend_span(cluster, package) {
  if (!counts(cluster)) return
  if (!(cluster in span) || span_package[span[cluster]] != package) {
    span[cluster] = ++spans; span_wave[spans] = wave[cluster]; span_package[spans] = package; span_begin[spans] = $1
  }
  span_end[span[cluster]] = $1
}

function assigned(cluster, machine, package,    w, forward) {
  w = wave[cluster]; forward = package == target && kind != "revert"
  moved++
  if (!touched[cluster]++) clusters_touched++
  if (package != target && !(kind == "failing" && package == before)) broken("once", cluster " was given " package " at " $1)
  if (given[machine, package]++) broken("once", "a machine of " cluster " was given " package " again at " $1)
  if (++changes[cluster, package] == 2 && forward && !ready[cluster, package]) broken("canary", cluster " didn't wait for it at " $1)
  # What was under way when a cluster left may still arrive.
  if (!subscribed[cluster] && ++unasked[cluster] > (touched[cluster] > 1 ? batch[cluster] : 0))
    broken("outsiders", cluster " doesn't subscribe, and was changed at " $1)
  if (kind == "failing" && w > 2) broken("contained", cluster " was changed at " $1)
  if (!forward) return # on the way back no cluster waits for another
  extend_span(cluster, package)
  if (!begun[w, package]++) begins(w)
}

function gate(w, which, beginning) {
  if (approvals[w, which] < needed[w, which])
    broken("gates", name[beginning] " began at " $1 " with " approvals[w, which] + 0 " approvals " which " " name[w])
}
function begins(w,    v, c) {
  for (v = 1; v <= w; v++) { gate(v, "Before", w); if (v < w) gate(v, "After", w) }
  for (c in wave) {
    if (wave[c] >= w || !subscribed[c]) continue
    if (lost[c]) passed += changes[c, target] && !has(c, target)
    else if (!has(c, target)) broken("order", name[w] " began at " $1 ", before " c " had the release")
    else if ($2 - since[c] < soak[wave[c]] - slack) broken("soak", name[w] " began " $2 - since[c] " s after " c " had the release")
  }
}

function allowed(w,    n) {
  n = limit[w] ~ /%$/ ? int(members[w] * substr(limit[w], 1, length(limit[w]) - 1) / 100) : limit[w] + 0
  return n < 1 ? 1 : n
}
function judge_concurrency(    i, j, n, w, most) {
  for (i = 1; i <= spans; i++) {
    n = 0; w = span_wave[i]
    for (j = 1; j <= spans; j++)
      n += span_wave[j] == w && span_package[j] == span_package[i] && span_begin[j] <= span_begin[i] && span_begin[i] <= span_end[j]
    if (n > allowed(w)) broken("concurrent", n " clusters of " name[w] " were changing at " span_begin[i] ", " allowed(w) " may")
    if (n > most[w]) most[w] = n
  }
  printf "figure at_once"
  for (w = 1; w <= waves; w++) printf " %d/%d", most[w], allowed(w)
  print ""
}

END {
  if (!inside) { print "there is no release " release " in the record"; exit 2 }
  goal = kind == "failing" ? before : target
  for (c in wave) {
    if (subscribed[c] && !has(c, goal)) broken("complete", c " has " goal " on " ready[c, goal] + 0 " of " size[c] " machines")
    # A turn has two writes. The way back is a turn of its own, and so is the one after a cluster was skipped. A new
    # subscriber is also told that it is one.
    turns = was_lost[c] || (kind == "failing" && wave[c] <= 2) ? 2 : 1
    if (writes[c] > 2 * turns + is_new[c]) broken("writes", c " was written " writes[c] " times")
    if (subscribed[c] && touched[c] && !writes[c]) broken("writes", c " has changed, and no write was recorded")
  }
  if (!moved) broken("complete", "no machine was changed")
  if (kind == "failing" && !begun[2, target]) broken("contained", "the release never came to " name[2])
  if (!joined) broken("troubled", "no cluster has joined after the first change")
  if (!left) broken("troubled", "no cluster has left in the middle of its turn")
  if (!passed) broken("troubled", "no wave began while a cluster of an earlier one was out of sight in the middle of its turn")
  judge_concurrency()
  print "figure clusters " clusters_touched + 0
  print "figure assignments " moved + 0
  print "figure writes " all_writes + 0
}
