// The requests and look-ups of cluster-autoscaler's Cluster API provider with CAPI_GROUP=endstate.dev, as its source has them
// (kubernetes/autoscaler, cluster-autoscaler/cloudprovider/clusterapi). They use its clients, and the role endstate-autoscaler.
package gitops

import (
	"fmt"
	"path"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/scale"
)

const (
	minSize = group + "/cluster-api-autoscaler-node-group-min-size"
	maxSize = group + "/cluster-api-autoscaler-node-group-max-size"
)

// nodeGroup is a MachineSet as the provider sees it.
type nodeGroup struct {
	name           string
	sets, machines dynamic.ResourceInterface
	scales         scale.ScaleInterface
}

func discoverGroup(t *testing.T, name string) *nodeGroup {
	limited := rest.CopyConfig(config)
	limited.Impersonate.UserName = "autoscaler"
	discoverer := discovery.NewDiscoveryClientForConfigOrDie(limited)
	groups, err := discoverer.ServerGroups()
	must(t, err)
	at := slices.IndexFunc(groups.Groups, func(g metav1.APIGroup) bool { return g.Name == group })
	if at < 0 {
		t.Fatalf("there is no API group %s", group)
	}
	preferred := schema.GroupVersion{Group: group, Version: groups.Groups[at].PreferredVersion.Version}
	client := dynamic.NewForConfigOrDie(limited)
	scales, err := scale.NewForConfig(limited, restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(discoverer)),
		dynamic.LegacyAPIPathResolverFunc, scale.NewDiscoveryScaleKindResolver(discoverer))
	must(t, err)
	g := &nodeGroup{name: name, scales: scales.Scales(namespace),
		sets:     client.Resource(preferred.WithResource("machinesets")).Namespace(namespace),
		machines: client.Resource(preferred.WithResource("machines")).Namespace(namespace)}
	for _, watched := range []dynamic.ResourceInterface{g.sets, g.machines} {
		eventually(t, func() error {
			watcher, err := watched.Watch(ctx, metav1.ListOptions{})
			if err == nil {
				watcher.Stop()
			}
			return err
		})
	}
	return g
}

// size is read in two ways, of which each fails without spec.replicas.
func (g *nodeGroup) size(t *testing.T) int {
	s, err := g.scales.Get(ctx, resource("machinesets").GroupResource(), g.name, metav1.GetOptions{})
	must(t, err)
	live, err := g.sets.Get(ctx, g.name, metav1.GetOptions{})
	must(t, err)
	if target := field(live, "spec.replicas"); target != fmt.Sprint(s.Spec.Replicas) {
		t.Fatalf("spec.replicas is %q, and the scale %d", target, s.Spec.Replicas)
	}
	return int(s.Spec.Replicas)
}

func (g *nodeGroup) resize(t *testing.T, delta int) {
	patch := fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, g.size(t)+delta)
	_, err := g.scales.Patch(ctx, resource("machinesets"), g.name, types.MergePatchType, patch, metav1.PatchOptions{})
	must(t, err)
}

// members returns the Machines that the set's selector and cluster name select.
func (g *nodeGroup) members(t *testing.T) []object {
	live, err := g.sets.Get(ctx, g.name, metav1.GetOptions{})
	must(t, err)
	selector, _, _ := unstructured.NestedStringMap(live.Object, "spec", "selector", "matchLabels")
	found, err := g.machines.List(ctx, metav1.ListOptions{LabelSelector: labels.FormatLabels(selector)})
	must(t, err)
	return slices.DeleteFunc(found.Items, func(m object) bool { return field(&m, "spec.clusterName") != field(live, "spec.clusterName") })
}

// remove marks the Machine, and lowers the size at once.
func (g *nodeGroup) remove(t *testing.T, name string) {
	eventually(t, func() error { // after a conflict, the autoscaler's next loop tries again
		machine, err := g.machines.Get(ctx, name, metav1.GetOptions{})
		must(t, err)
		must(t, unstructured.SetNestedField(machine.Object, time.Now().String(), "metadata", "annotations", group+"/delete-machine"))
		_, err = g.machines.Update(ctx, machine, metav1.UpdateOptions{})
		return err
	})
	g.resize(t, -1)
}

func (g *nodeGroup) names(t *testing.T) []string {
	var names []string
	for _, machine := range g.members(t) {
		names = append(names, machine.GetName())
	}
	return names
}

// checkNodes follows each Machine to its Node, and from there back to the set. Only the last part of a providerID is compared.
func (g *nodeGroup) checkNodes(t *testing.T, wanted int) {
	nodes, err := admin.Resource(schema.GroupVersionResource{Version: "v1", Resource: "nodes"}).List(ctx, metav1.ListOptions{})
	must(t, err)
	byName, sharers := map[string]*object{}, map[string]int{}
	for _, node := range nodes.Items {
		byName[node.GetName()] = &node
		sharers[path.Base(field(&node, "spec.providerID"))]++
	}
	members := g.members(t)
	if len(members) != wanted {
		t.Fatalf("the group has %d machines, not %d", len(members), wanted)
	}
	for _, machine := range members {
		node := byName[field(&machine, "status.nodeRef.name")]
		if node == nil {
			t.Fatalf("Machine %s has no Node", machine.GetName())
		}
		if id := field(node, "spec.providerID"); id == "" || sharers[path.Base(id)] != 1 {
			t.Errorf("the providerID %q doesn't identify Node %s", id, node.GetName())
		}
		annotations := node.GetAnnotations()
		if key := path.Join(annotations[group+"/cluster-namespace"], annotations[group+"/machine"]); key != namespace+"/"+machine.GetName() {
			t.Errorf("Node %s leads to the Machine %q, not to %s", node.GetName(), key, machine.GetName())
		}
		if owner := metav1.GetControllerOf(&machine); owner == nil || owner.Kind != "MachineSet" || owner.Name != g.name {
			t.Errorf("Machine %s has the owner %v", machine.GetName(), owner)
		}
	}
}

func TestAutoscaler(t *testing.T) {
	t.Parallel()
	const name = "auto"
	flux := newKustomization(t, name)
	files := func(template string) []string {
		workers := annotated(set{name: name, version: name, template: template}.String(), minSize+`: "2", `+maxSize+`: "9"`)
		return []string{cluster(name), fastDeletions(name), kubelet(name), workers}
	}
	var g *nodeGroup
	step(t, "a set without replicas is a node group of the smallest size", func(t *testing.T) {
		binding := `{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding", "metadata": {"name": "autoscaler"},
			"roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "endstate-autoscaler"},
			"subjects": [{"apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": "autoscaler"}]}`
		output(t, []byte(binding), "kubectl", "apply", "--namespace", namespace, "--filename", "-")
		flux.apply(t, files("")[:2]...)
		must(t, flux.wait())
		flux.apply(t, files("")...)
		must(t, flux.wait())
		g = discoverGroup(t, name)
		if size := g.size(t); size != 2 {
			t.Fatalf("its size is %d", size)
		}
	})
	step(t, "it grows, and each Node leads back to it", func(t *testing.T) {
		g.resize(t, 3)
		flux.applyUnchanged(t, files("")...)
		must(t, flux.wait())
		g.checkNodes(t, 5)
	})
	for _, index := range []int{0, 2} {
		step(t, fmt.Sprintf("the marked machine %d goes, though another Node is cordoned, too", index), func(t *testing.T) {
			members := g.members(t)
			marked := members[index]
			node, other := field(&marked, "status.nodeRef.name"), field(&members[1], "status.nodeRef.name")
			wanted := slices.Delete(g.names(t), index, index+1)
			kubectl(t, "taint node "+node+" ToBeDeletedByClusterAutoscaler=1:NoSchedule")
			kubectl(t, "cordon "+node+" "+other)
			g.remove(t, marked.GetName())
			eventually(t, func() error {
				if names := g.names(t); !slices.Equal(names, wanted) {
					return fmt.Errorf("the machines are %v, not %v", names, wanted)
				}
				return nil
			})
			kubectl(t, "uncordon "+other)
			must(t, flux.wait())
		})
	}
	step(t, "a machine without a host is pending, and can be given up", func(t *testing.T) {
		flux.apply(t, files("hostSelector: {matchLabels: {selects: nothing}}")...)
		must(t, flux.wait())
		before := g.names(t)
		g.resize(t, 1)
		var pending []object
		eventually(t, func() error {
			pending = slices.DeleteFunc(g.members(t), func(m object) bool { return field(&m, "status.nodeRef") != "" })
			if len(pending) != 1 {
				return fmt.Errorf("%d machines have no nodeRef", len(pending))
			}
			return nil
		})
		g.remove(t, pending[0].GetName())
		eventually(t, func() error { return differs(t, get(t, "machinesets", name), current) })
		if names := g.names(t); !slices.Equal(names, before) {
			t.Errorf("the machines are %v, not %v", names, before)
		}
	})
	step(t, "pruned, it goes", func(t *testing.T) { flux.prune(t) })
}
