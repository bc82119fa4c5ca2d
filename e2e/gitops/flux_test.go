// Flux's own code for apply, wait and prune, with the options that its kustomize-controller passes.
package gitops

import (
	"strings"
	"testing"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/normalize"
	"github.com/fluxcd/pkg/ssa/utils"
	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

const fluxManager = "kustomize-controller"

// kustomization applies files as a Kustomization of Flux does.
type kustomization struct {
	name    string
	manager *ssa.ResourceManager
	objects []*object // of the last apply
}

func newKustomization(t *testing.T, name string) *kustomization {
	log.SetLogger(logr.Discard())
	c, err := client.New(config, client.Options{})
	must(t, err)
	poller := polling.NewStatusPoller(c, c.RESTMapper(), polling.Options{})
	owner := ssa.Owner{Field: fluxManager, Group: "kustomize.toolkit.fluxcd.io"}
	return &kustomization{name: name, manager: ssa.NewResourceManager(c, poller, owner)}
}

// apply returns what was done to each object. Before that, Flux takes over the fields of these managers, whose names are prefixes, so
// that its apply removes them (fluxcd/kustomize-controller, KustomizationReconciler.apply).
func (k *kustomization) apply(t *testing.T, documents ...string) []ssa.ChangeSetEntry {
	t.Helper()
	var err error
	k.objects, err = utils.ReadObjects(strings.NewReader(strings.Join(documents, "")))
	must(t, err)
	if len(k.objects) != len(documents) {
		t.Fatalf("%d documents have %d objects", len(documents), len(k.objects))
	}
	must(t, normalize.UnstructuredList(k.objects))
	k.manager.SetOwnerLabels(k.objects, k.name, "flux-system")
	options := ssa.DefaultApplyOptions()
	options.Cleanup = ssa.ApplyCleanupOptions{
		Annotations: []string{"kubectl.kubernetes.io/last-applied-configuration"},
		FieldManagers: []ssa.FieldManager{
			{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationApply},
			{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationUpdate},
			{Name: "before-first-apply", OperationType: metav1.ManagedFieldsOperationUpdate},
			{Name: fluxManager, OperationType: metav1.ManagedFieldsOperationUpdate},
		},
	}
	changes, err := k.manager.ApplyAllStaged(ctx, k.objects, options)
	must(t, err)
	return changes.Entries
}

// applyUnchanged applies the files again, and requires that Flux finds no drift.
func (k *kustomization) applyUnchanged(t *testing.T, documents ...string) {
	t.Helper()
	for _, change := range k.apply(t, documents...) {
		if change.Action != ssa.UnchangedAction {
			t.Errorf("%v, although its file is the same", change)
		}
	}
}

// wait returns when all objects of the last apply are Current, or with an error when one has Failed.
func (k *kustomization) wait() error {
	return k.manager.Wait(k.objects, ssa.WaitOptions{Interval: interval, Timeout: patience, FailFast: true})
}

// prune deletes all objects of the last apply at once, and waits until they are gone. As Flux does, it tries again what was
// refused, which a ChangeBudget is until its Cluster is being deleted.
func (k *kustomization) prune(t *testing.T) {
	t.Helper()
	options := ssa.DefaultDeleteOptions()
	options.Inclusions = k.manager.GetOwnerLabels(k.name, "flux-system")
	eventually(t, func() error {
		_, err := k.manager.DeleteAll(ctx, k.objects, options)
		return err
	})
	must(t, k.manager.WaitForTermination(k.objects, ssa.WaitOptions{Interval: interval, Timeout: patience}))
}

// live returns an object of the last apply as the API server has it.
func (k *kustomization) live(t *testing.T, applied *object) *object {
	t.Helper()
	found := &object{}
	found.SetGroupVersionKind(applied.GroupVersionKind())
	must(t, k.manager.Client().Get(ctx, client.ObjectKeyFromObject(applied), found))
	return found
}
