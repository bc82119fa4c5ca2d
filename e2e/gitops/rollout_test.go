package gitops

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
)

// quiet is long enough for the operator to begin what it must not.
const quiet = 2 * time.Second

// updated counts the set's Machines whose host has the package version.
func updated(t *testing.T, name, version string) int {
	count := 0
	for _, machine := range list(t, "machines", "pool="+name) {
		packages, _, _ := unstructured.NestedSlice(machine.Object, "status", "packages")
		if len(packages) > 0 && field(&object{Object: packages[0].(map[string]any)}, "actual.name") == version {
			count++
		}
	}
	return count
}

func TestRollout(t *testing.T) {
	t.Parallel()
	const name, canary = "rollout", "replicas: 3, rollout: {steps: [{name: canary, updated: 1, pause: {type: Promotion}}]}"
	flux := newKustomization(t, name)
	versions := record(t, "machinesets", "kustomize.toolkit.fluxcd.io/name="+name)
	base := []string{cluster(name), kubelet("one"), kubelet("two"), kubelet("three"), kubelet("four"),
		annotated(kubelet("bad"), "fleet.endstate.dev/fault: InstallFails")}
	file := set{name: name, version: "one", more: canary}
	files := func() []string { return append([]string{file.String()}, base...) }
	release := func(t *testing.T, version string) {
		file.version = version
		flux.apply(t, files()...)
	}
	// reaches waits for a status of the present generation with this rollout phase and verdict.
	reaches := func(t *testing.T, phase string, wanted verdict) {
		t.Helper()
		eventually(t, func() error {
			live := get(t, "machinesets", name)
			if field(live, "status.rollout.phase") != phase {
				return fmt.Errorf("the phase isn't %s: %s", phase, field(live, "status"))
			}
			return differs(t, live, wanted)
		})
	}
	has := func(t *testing.T, wanted int, version string) {
		t.Helper()
		if got := updated(t, name, version); got != wanted {
			t.Fatalf("%d machines have the version %s, not %d", got, version, wanted)
		}
	}
	// command is followed by an apply at once, which must not take it back.
	command := func(t *testing.T, verb string) {
		kubectl(t, "endstate rollout "+verb+" machineset/"+name)
		flux.apply(t, files()...)
	}

	step(t, "a new set is Current when it has its machines", func(t *testing.T) {
		flux.apply(t, base...)
		must(t, flux.wait())
		release(t, "one")
		must(t, flux.wait())
		has(t, 3, "one")
	})
	step(t, "a canary that waits for its promotion is not", func(t *testing.T) {
		release(t, "two")
		reaches(t, "Paused", suspended)
		has(t, 1, "two")
		flux.applyUnchanged(t, files()...)
	})
	step(t, "a pause survives an apply", func(t *testing.T) {
		kubectl(t, "endstate rollout pause machineset/"+name)
		flux.applyUnchanged(t, files()...)
		if _, paused := get(t, "machinesets", name).GetAnnotations()["endstate.dev/paused"]; !paused {
			t.Fatal("the annotation is gone")
		}
		command(t, "resume")
	})
	step(t, "so does a promotion", func(t *testing.T) {
		command(t, "promote")
		must(t, flux.wait())
		has(t, 3, "two")
		flux.applyUnchanged(t, files()...)
	})
	step(t, "and an abort, after which Flux fails at once", func(t *testing.T) {
		release(t, "three")
		reaches(t, "Paused", suspended)
		command(t, "abort")
		if err := flux.wait(); err == nil || !strings.Contains(err.Error(), "failed early") {
			t.Fatalf("Flux's wait has ended with: %v", err)
		}
		reaches(t, "RolledBack", failed)
		flux.applyUnchanged(t, files()...)
		has(t, 3, "two")
	})
	step(t, "a revert in Git makes it Current again", func(t *testing.T) {
		release(t, "two")
		must(t, flux.wait())
	})
	step(t, "a version that can't be installed has Failed", func(t *testing.T) {
		release(t, "bad")
		reaches(t, "RolledBack", failed)
		release(t, "two")
		must(t, flux.wait())
	})
	step(t, "paused with nothing to do is Current", func(t *testing.T) {
		command(t, "pause")
		reaches(t, "Complete", pausedIdle)
	})
	for _, change := range []struct {
		what string
		file set
	}{
		{"another version", set{name: name, version: "four", more: canary}},
		{"another size", set{name: name, version: "two", more: strings.Replace(canary, "3", "4", 1)}},
		{"a label for its Nodes", set{name: name, version: "two", template: "labels: {team: blue}", more: canary}},
	} {
		t.Run("paused with "+change.what+" is not", func(t *testing.T) {
			file = change.file
			flux.apply(t, files()...)
			eventually(t, func() error {
				live := get(t, "machinesets", name)
				if field(live, "status.observedGeneration") != fmt.Sprint(live.GetGeneration()) {
					return fmt.Errorf("its generation isn't observed: %s", field(live, "status"))
				}
				must(t, differs(t, live, suspended))
				return nil
			})
		})
	}
	step(t, "Current means that an edit in place has reached all Machines", func(t *testing.T) {
		command(t, "resume")
		must(t, flux.wait())
		for _, machine := range list(t, "machines", "pool="+name) {
			if field(&machine, "spec.labels.team") != "blue" {
				t.Errorf("Machine %s lacks the label", machine.GetName())
			}
		}
	})
	step(t, "pruned, it goes", func(t *testing.T) { flux.prune(t) })
	t.Run("no version of it was Current too early", func(t *testing.T) {
		seen := map[verdict]bool{}
		for _, version := range versions() {
			said := judge(t, version)
			seen[said] = true
			done := field(version, "status.currentRevision") == field(version, "status.updateRevision")
			for _, count := range []string{"replicas", "availableReplicas", "upToDateReplicas"} {
				done = done && field(version, "status."+count) == field(version, "spec.replicas")
			}
			if (said.kstatus == status.CurrentStatus || said.argo == "Healthy") && !done {
				t.Errorf("%v with %s", said, field(version, "status"))
			}
		}
		for _, wanted := range []verdict{current, progressing, suspended, pausedIdle, rollingBack, failed, terminating} {
			if !seen[wanted] {
				t.Errorf("it never was %v", wanted)
			}
		}
	})
}

func TestReplicasLeftOut(t *testing.T) {
	t.Parallel()
	const name = "scaled"
	flux := newKustomization(t, name)
	files := func(more string) []string {
		return []string{cluster(name), fastDeletions(name), kubelet(name), set{name: name, version: name, more: more}.String()}
	}
	keeps := func(t *testing.T, wanted int) {
		t.Helper()
		must(t, flux.wait())
		time.Sleep(quiet)
		flux.applyUnchanged(t, files("")...)
		must(t, flux.wait())
		if got := len(list(t, "machines", "pool="+name)); got != wanted {
			t.Fatalf("the set has %d machines, not %d", got, wanted)
		}
	}
	step(t, "a set keeps its machines when the field leaves its file", func(t *testing.T) {
		flux.apply(t, files("")[:2]...)
		must(t, flux.wait())
		flux.apply(t, files("replicas: 3")...)
		must(t, flux.wait())
		flux.apply(t, files("")...)
		keeps(t, 3)
	})
	step(t, "and the size that kubectl scale gives it", func(t *testing.T) {
		kubectl(t, "scale machinesets.endstate.dev/"+name+" --current-replicas 3 --replicas 4")
		keeps(t, 4)
	})
	step(t, "pruned, it goes", func(t *testing.T) { flux.prune(t) })
}
