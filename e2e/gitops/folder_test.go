// Three short Clusters from one folder that kustomize builds. They are External, because this lane runs no pods.
package gitops

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/fluxcd/pkg/ssa"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// stored returns what the catalog would have added for a version of Kubernetes.
func stored(version string) []string {
	name := "kubelet-" + version
	plane := fmt.Sprintf(`{kubernetesVersion: v%s, components: {etcd: {image: "endstate.invalid/etcd:3.6.4"},
  kubeAPIServer: {image: %[2]s}, kubeControllerManager: {image: %[2]s}, kubeScheduler: {image: %[2]s}}}`, version, "endstate.invalid/k8s")
	return []string{
		strings.Replace(kubelet(name), "version: 1.34.4", "version: "+version, 1),
		annotated(document("ClusterPackageVersion", "stored-"+version, plane), "endstate.dev/machine-packages: "+name),
	}
}

// With this source the operator asks no publisher, also if it hasn't seen a stored version yet.
const noPublishers = `---
apiVersion: v1
kind: ConfigMap
metadata: {name: endstate-catalog, namespace: endstate-system}
data: {mirror: "https://127.0.0.1:1", registry: "127.0.0.1:1"}
`

// untouched returns what would differ if a set or a machine had been replaced, deleted or told something.
func untouched(t *testing.T) map[string]string {
	state := map[string]string{}
	for _, plural := range []string{"clusters", "machinesets", "machines", "hostassignments"} {
		for _, o := range list(t, plural, "") {
			state[plural+"/"+o.GetName()] = fmt.Sprint(o.GetUID(), o.GetGeneration(), o.GetDeletionTimestamp())
		}
	}
	return state
}

func TestFolder(t *testing.T) {
	flux, catalog := newKustomization(t, "folder"), newKustomization(t, "catalog")
	folder := t.TempDir()
	must(t, os.CopyFS(folder, os.DirFS("folder")))
	built := func(t *testing.T) []string {
		documents := strings.Split(string(output(t, nil, "kubectl", "kustomize", folder)), "\n---\n")
		for i := range documents {
			documents[i] = "---\n" + documents[i] + "\n"
		}
		return documents
	}
	edit := func(t *testing.T, name, from, to string) {
		path := filepath.Join(folder, name+".yaml")
		text, err := os.ReadFile(path)
		must(t, err)
		must(t, os.WriteFile(path, []byte(strings.Replace(string(text), from, to, 1)), 0o600))
	}
	// reconciles returns when Flux calls the folder ready. At that moment the hosts must have these kubelets.
	reconciles := func(t *testing.T, dev, others string) {
		t.Helper()
		flux.apply(t, built(t)...)
		must(t, flux.wait())
		wanted := map[string]int{"dev-general " + dev: 2, "staging-general " + others: 2,
			"prod-general " + others: 2, "prod-storage " + others: 1}
		got := map[string]int{}
		for _, machine := range list(t, "machines", "") {
			packages, _, _ := unstructured.NestedSlice(machine.Object, "status", "packages")
			for _, slot := range packages {
				if slot := (&object{Object: slot.(map[string]any)}); field(slot, "name") == "kubelet" {
					got[machine.GetLabels()["pool"]+" "+strings.TrimPrefix(field(slot, "actual.name"), "kubelet-")]++
				}
			}
		}
		if !maps.Equal(got, wanted) {
			t.Fatalf("the machines are %v, not %v", got, wanted)
		}
	}
	var before map[string]string
	isUntouched := func(t *testing.T) {
		t.Helper()
		time.Sleep(quiet)
		if after := untouched(t); !maps.Equal(before, after) {
			t.Fatalf("there were %v, and are %v", before, after)
		}
	}

	step(t, "three Clusters are Current when their pools have their machines", func(t *testing.T) {
		catalog.apply(t, append(append(stored("1.34.1"), stored("1.34.2")...), noPublishers, fastDeletions("folder"))...)
		must(t, catalog.wait())
		reconciles(t, "1.34.1", "1.34.1")
		flux.applyUnchanged(t, built(t)...)
	})
	step(t, "an edit of its number upgrades one", func(t *testing.T) {
		edit(t, "dev", "v1.34.1", "v1.34.2")
		reconciles(t, "1.34.2", "1.34.1")
	})
	step(t, "and then the others", func(t *testing.T) {
		edit(t, "staging", "v1.34.1", "v1.34.2")
		edit(t, "prod", "v1.34.1", "v1.34.2")
		reconciles(t, "1.34.2", "1.34.2")
	})
	step(t, "a prune of the whole folder takes only the class", func(t *testing.T) {
		before = untouched(t)
		_, err := flux.manager.DeleteAll(ctx, flux.objects, ssa.DefaultDeleteOptions())
		if err == nil || strings.Count(err.Error(), "its pools have machines") != 3 {
			t.Fatalf("the prune has ended with: %v", err)
		}
		if left := list(t, "clusterclasses", "kustomize.toolkit.fluxcd.io/name=folder"); len(left) > 0 {
			t.Error("the class is still there")
		}
		isUntouched(t)
	})
	step(t, "applied again, all is Current and no machine was touched", func(t *testing.T) {
		reconciles(t, "1.34.2", "1.34.2")
		isUntouched(t)
	})
	step(t, "with the annotation, a prune takes the machines, too", func(t *testing.T) {
		for _, name := range []string{"dev", "staging", "prod"} {
			edit(t, name, "metadata: {", "metadata: {annotations: {endstate.dev/delete-protection: Cascading}, ")
		}
		flux.apply(t, built(t)...)
		flux.prune(t)
		if left := untouched(t); len(left) > 0 {
			t.Errorf("these are left: %v", left)
		}
		catalog.prune(t)
	})
}
