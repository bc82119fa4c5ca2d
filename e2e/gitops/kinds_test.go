package gitops

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
)

// prometheus answers every query below /up with 1, and all others with 404.
func prometheus(t *testing.T) string {
	handler := http.NewServeMux()
	handler.HandleFunc("/up/", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"status":"success","data":{"resultType":"vector","result":[{"metric":{},"value":[%d,"1"]}]}}`, time.Now().Unix())
	})
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func policy(name, more string) string {
	return document("RepairPolicy", name, `{selector: {matchLabels: {pool: `+name+`}}, rules: [{name: kernel,
  when: [{type: KernelDeadlock, forSeconds: 1}], workflow: [{step: RestartService, verifySeconds: 1}]}], `+more+"}")
}

// channel has one wave, which the tests' administrator must approve.
func channel(name, version string) string {
	return document("ReleaseChannel", name, `{namespaces: [`+namespace+`],
  release: {id: one, author: somebody, packages: [{name: kubelet, versionRef: {name: `+version+`}}]},
  waves: [{name: all, clusterSelector: {}, approval: {before: true, group: "system:masters"}}]}`)
}

// kinds returns the plural of each kind that the API server has in endstate's group.
func kinds(t *testing.T) map[string]string {
	found, err := discovery.NewDiscoveryClientForConfigOrDie(config).ServerResourcesForGroupVersion(group + "/v1alpha1")
	must(t, err)
	plurals := map[string]string{}
	for _, r := range found.APIResources {
		if !strings.Contains(r.Name, "/") {
			plurals[r.Kind] = r.Name
		}
	}
	return plurals
}

func TestEveryKind(t *testing.T) {
	flux, inventory := newKustomization(t, "kinds"), newKustomization(t, "inventory")
	controlPlane, err := os.ReadFile("../../manifests/samples/hosted/package.yaml")
	must(t, err)
	host := list(t, "hosts", "")[0]
	hostFile := document("Host", host.GetName(), fmt.Sprintf("{address: %q}", field(&host, "spec.address")))
	machine := func(more string) string {
		return document("Machine", "single", "{clusterName: kinds, hostName: "+host.GetName()+", "+more+"}")
	}
	own := []string{
		cluster("kinds"), kubelet("kinds-1"), kubelet("kinds-2"), "---\n" + string(controlPlane), policy("kinds", "mode: Act"),
		document("AddonVersion", "kinds", `{addonName: note, manifest: "{apiVersion: v1, kind: ConfigMap, metadata: {name: note}}"}`),
		document("ClusterClass", "kinds", "{workers: {labels: {team: blue}}}"),
		document("Host", "not-enrolled", "{address: not-enrolled.invalid}"),
		document("MetricSource", "kinds", fmt.Sprintf("{prometheus: {address: %q}}", prometheus(t)+"/up")),
		document("ChangeBudget", "kinds", "{clusterSelector: {matchLabels: {kustomize.toolkit.fluxcd.io/name: kinds}}, maxUnavailable: 5}"),
	}
	with := func(more ...string) []string { return slices.Concat(own, more) }
	single := machine("packages: [{name: kubelet, versionRef: {name: kinds-1}}]")
	workers := set{name: "kinds", version: "kinds-1", more: "replicas: 2"}.String()
	all := with(single, workers)
	plurals, versions := kinds(t), map[string]func() []*object{}
	earlier := map[types.UID]bool{} // what the operator has made for other tests
	for kind, plural := range plurals {
		versions[kind] = record(t, plural, "")
		for _, o := range list(t, plural, "") {
			earlier[o.GetUID()] = true
		}
	}
	allAre := func(t *testing.T, wanted verdict) {
		for _, applied := range flux.objects {
			eventually(t, func() error { return differs(t, flux.live(t, applied), wanted) })
		}
	}

	step(t, "all become Current", func(t *testing.T) {
		inventory.apply(t, hostFile)
		flux.apply(t, with(single)...) // before the set, which could claim its Host
		eventually(t, func() error { return differs(t, get(t, "machines", "single"), current) })
		flux.apply(t, all...)
		allAre(t, current)
		must(t, flux.wait())
	})
	step(t, "a second apply changes nothing, also of a claimed Host", func(t *testing.T) {
		flux.applyUnchanged(t, all...)
		inventory.applyUnchanged(t, hostFile)
		must(t, inventory.wait())
		if claim := field(get(t, "hosts", host.GetName()), "spec.consumerRef.name"); claim != "single" {
			t.Errorf("the Host is claimed by %q", claim)
		}
	})
	// It stays open: no repair begins in the first 90 seconds in which the operator sees a cluster.
	step(t, "an open Repair is in progress", func(t *testing.T) {
		kubectl(t, "endstate repair start --rule kernel "+list(t, "machines", "pool=kinds")[0].GetName())
		eventually(t, func() error {
			for _, repair := range versions["Repair"]() {
				if field(repair, "status.observedGeneration") == "1" {
					return differs(t, repair, progressing)
				}
			}
			return fmt.Errorf("the operator has reported on none")
		})
	})
	step(t, "a ReleaseChannel is suspended at a gate, and Current once that is approved", func(t *testing.T) {
		releases := newKustomization(t, "releases")
		files := []string{
			kubelet("released"), channel("released", "released"),
			document("Cluster", "released", "{controlPlane: {type: External}, channelRef: {name: released}}"),
			strings.Replace(set{name: "released", version: "released"}.String(), "versionRef: {name: released}", "fromChannel: true", 1),
		}
		releases.apply(t, files...)
		eventually(t, func() error { return differs(t, &list(t, "releasechannels", "")[0], suspended) })
		releases.applyUnchanged(t, files...)
		kubectl(t, "endstate release approve released")
		must(t, releases.wait())
		must(t, differs(t, &list(t, "releasechannels", "")[0], current))
		releases.prune(t)
	})
	// This operator has no image for Jobs, so they stay new.
	step(t, "a BackupTarget and a ClusterRestore are applied twice", func(t *testing.T) {
		backups := newKustomization(t, "backups")
		files := []string{
			document("BackupTarget", "kinds", "{s3: {bucket: none, secretRef: {name: none}}, drillKeyRef: {name: none}, "+
				"recipients: [age1"+strings.Repeat("q", 58)+"]}"),
			document("ClusterRestore", "kinds", "{clusterName: none, snapshot: snapshot-0}"),
		}
		backups.apply(t, files...)
		backups.applyUnchanged(t, files...)
		backups.prune(t)
	})
	for kind := range plurals {
		t.Run("a new "+kind, func(t *testing.T) {
			wanted := progressing
			if slices.Contains([]string{"Host", "HostAssignment", "GuardLedger", "Fence", "Approval", "ClusterClass"}, kind) {
				wanted = current // no loop reports on them, so nothing may wait for that
			}
			first := slices.IndexFunc(versions[kind](), func(o *object) bool { return wanted == current || !earlier[o.GetUID()] })
			if first < 0 {
				t.Fatal("the test has made none")
			}
			must(t, differs(t, versions[kind]()[first], wanted))
		})
	}
	t.Run("a paused Machine is not Current with a new package", func(t *testing.T) {
		next := "packages: [{name: kubelet, versionRef: {name: kinds-2}}]"
		flux.apply(t, with(machine(next+", paused: true"), workers)...)
		eventually(t, func() error { return differs(t, get(t, "machines", "single"), suspended) })
		flux.apply(t, with(machine(next), workers)...)
		must(t, flux.wait())
		if packages := field(get(t, "machines", "single"), "status.packages"); strings.Contains(packages, "kinds-1") {
			t.Errorf("it is Current with %s", packages)
		}
	})
	step(t, "pruned at once, all go", func(t *testing.T) { flux.prune(t) })
}

func TestWhatNeedsAPerson(t *testing.T) {
	t.Parallel()
	flux := newKustomization(t, "stalled")
	flux.apply(t,
		document("Cluster", "stalled", "{controlPlane: {type: External, kubeconfigSecret: {name: missing}}}"),
		set{name: "no-cluster", version: "missing"}.String(),
		document("Machine", "no-cluster", "{clusterName: missing, packages: [{name: kubelet, versionRef: {name: missing}}]}"),
		document("MetricSource", "stalled", fmt.Sprintf("{prometheus: {address: %q}}", prometheus(t))),
		channel("stalled", "missing"),
		policy("stalled", "alerts: [{name: alerts, sourceRef: {name: missing}}]"),
		document("ChangeBudget", "stalled", `{clusterSelector: {matchLabels: {selects: nothing}},
  schedules: [{name: night, type: Deny, cron: "0 25 * * *", durationSeconds: 60, operations: [MachineUpdate]}]}`))
	for _, applied := range flux.objects {
		t.Run(applied.GetKind()+" has Failed", func(t *testing.T) {
			eventually(t, func() error { return differs(t, flux.live(t, applied), failed) })
		})
	}
	step(t, "pruned at once, all go", func(t *testing.T) { flux.prune(t) })
}
