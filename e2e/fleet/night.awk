# Judges the undo of night.sh by what hosts were told and have reported. The record is like that of judge.awk, and has these lines, too:
#
#   0        0     Size     MACHINES
#   0        0     Held     CLUSTER                 it is paused or out of sight
#   0        0     Broken   MACHINE                 its Node isn't Ready
#   VERSION  TIME  Machine  MACHINE CLUSTER OPERATION ADDED|MODIFIED|DELETED
#
# It prints "broken CLAIM: why" for each violation, and "figure NAME NUMBER".
BEGIN {
  FS = "\t"
  bad = "kubelet-night"; good = "kubelet-good"
  on_its_way = 1 # seconds: a write that was sent before the operator's watch had the undo
}

function broken(claim, why) { print "broken " claim ": " why }
function is_back(machine) { return wanted[machine] == good && runs[machine] == good }
# Counts the places whose machine isn't back. One that Recreate has deleted leaves its place empty.
function left(only_healthy,    machine, n) {
  n = size
  for (machine in cluster) n -= is_back(machine) || (only_healthy && (cluster[machine] in held || machine in ill))
  return n
}

$3 == "Size" { size = $4 }
$3 == "Held" { held[$4] }
$3 == "Broken" { ill[$4] }

$3 == "ReleaseChannel" {
  if ($5 == bad && !released) released = $2
  if ($5 == bad && undone) applied++
  if ($5 == good && released && !undone) undone = $2
}

$3 == "Machine" {
  if ($7 == "DELETED") delete cluster[$4]; else cluster[$4] = $5
  if (!undone) has_begun[$4] = $6 != "-"
  else if ($6 == "-") has_begun[$4] = 0
}

$3 == "HostAssignment" {
  was_back = is_back($4)
  if ($5 == bad && wanted[$4] != bad) {
    if (!undone) { reached++; if ($4 in cluster) had[cluster[$4]]++ }
    else if (++late && !has_begun[$4] && $2 - undone > on_its_way) broken("spread", "machine " $4 " got it at " $1)
  }
  wanted[$4] = $5; runs[$4] = $6
  if (undone && !was_back && is_back($4) && ($4 in cluster) && !(cluster[$4] in held) && !($4 in ill)) back = $2
}

END {
  if (!undone || back - undone > undone - released) broken("time", "it took " back - undone " s, and the release " undone - released)
  for (name in held) if (!had[name]) broken("troubled", name " never had the version")
  if (!applied) broken("troubled", "nothing applied the version again")
  printf "figure there %.0f\nfigure back %.0f\n", undone - released, back - undone
  print "figure reached " reached + 0
  print "figure late " late + 0
  print "figure healthy_left " (undone ? left(1) : size)
  print "figure left " (undone ? left(0) : size)
}
