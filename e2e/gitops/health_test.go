// What kstatus and Argo CD's health checks say of an object.
package gitops

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	lua "github.com/yuin/gopher-lua"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/yaml"
)

type verdict struct {
	kstatus status.Status
	argo    string
}

var (
	current     = verdict{status.CurrentStatus, "Healthy"}
	progressing = verdict{status.InProgressStatus, "Progressing"}
	suspended   = verdict{status.InProgressStatus, "Suspended"}
	pausedIdle  = verdict{status.CurrentStatus, "Suspended"}
	rollingBack = verdict{status.InProgressStatus, "Degraded"}
	failed      = verdict{status.FailedStatus, "Degraded"}
	terminating = verdict{status.TerminatingStatus, "Progressing"}
)

var argoSettings = sync.OnceValues(func() (map[string]string, error) {
	text, err := os.ReadFile("../../manifests/argocd/argocd-cm.yaml")
	if err != nil {
		return nil, err
	}
	var configMap struct {
		APIVersion, Kind string
		Metadata         map[string]string
		Data             map[string]string
	}
	err = yaml.UnmarshalStrict(text, &configMap)
	return configMap.Data, err
})

func argoSetting(t *testing.T, topic, kind string) string {
	t.Helper()
	settings, err := argoSettings()
	must(t, err)
	key := "resource.customizations." + topic + "." + group + "_" + kind
	if settings[key] == "" {
		t.Fatalf("argocd-cm.yaml has no %s", key)
	}
	return settings[key]
}

func luaValue(state *lua.LState, value any) lua.LValue {
	switch value := value.(type) {
	case bool:
		return lua.LBool(value)
	case int64:
		return lua.LNumber(value)
	case float64:
		return lua.LNumber(value)
	case string:
		return lua.LString(value)
	case []any:
		table := state.NewTable()
		for _, item := range value {
			table.Append(luaValue(state, item))
		}
		return table
	case map[string]any:
		table := state.NewTable()
		for key, item := range value {
			table.RawSetString(key, luaValue(state, item))
		}
		return table
	}
	return lua.LNil
}

// argoHealth runs the script of the object's kind with Argo CD's interpreter and time limit (argoproj/argo-cd, util/lua/lua.go). Of the
// libraries that Argo CD opens, only the base library is there.
func argoHealth(t *testing.T, o *object) string {
	t.Helper()
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	must(t, state.CallByParam(lua.P{Fn: state.NewFunction(lua.OpenBase), Protect: true}, lua.LString(lua.BaseLibName)))
	limited, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	state.SetContext(limited)
	state.SetGlobal("obj", luaValue(state, o.Object))
	must(t, state.DoString(argoSetting(t, "health", o.GetKind())))
	health, isTable := state.Get(-1).(*lua.LTable)
	if !isTable {
		t.Fatalf("the health check of %s returns %v", o.GetKind(), state.Get(-1))
	}
	return health.RawGetString("status").String()
}

func judge(t *testing.T, o *object) verdict {
	t.Helper()
	result, err := status.Compute(o)
	must(t, err)
	return verdict{result.Status, argoHealth(t, o)}
}

func differs(t *testing.T, o *object, wanted verdict) error {
	t.Helper()
	if got := judge(t, o); got != wanted {
		return fmt.Errorf("%s %s of generation %d is %v, not %v: %s", o.GetKind(), o.GetName(), o.GetGeneration(), got, wanted,
			field(o, "status"))
	}
	return nil
}

// record returns a function that gives every version of the selected objects since now: also those that polling would miss.
func record(t *testing.T, plural, selector string) func() []*object {
	t.Helper()
	watcher, err := admin.Resource(resource(plural)).Watch(ctx, metav1.ListOptions{LabelSelector: selector})
	must(t, err)
	t.Cleanup(watcher.Stop)
	var mutex sync.Mutex
	var versions []*object
	go func() {
		for event := range watcher.ResultChan() {
			if version, isObject := event.Object.(*object); isObject {
				mutex.Lock()
				versions = append(versions, version)
				mutex.Unlock()
			}
		}
	}()
	return func() []*object {
		mutex.Lock()
		defer mutex.Unlock()
		return versions
	}
}

// States that the simulated fleet doesn't reach, or not soon.
func TestArgoCD(t *testing.T) {
	parse := func(t *testing.T, kind, rest string) *object {
		o := &object{}
		must(t, yaml.Unmarshal([]byte("{apiVersion: endstate.dev/v1alpha1, kind: "+kind+", "+rest+"}"), o))
		return o
	}
	const ready, observed = `{type: Ready, status: "True", reason: Ready}`, "observedGeneration: 2, "
	for _, row := range []struct{ name, kind, status, wanted string }{
		{"a CRD without the default", "Cluster", "", "Progressing"},
		{"a failure of an older generation", "Cluster", `observedGeneration: 1, conditions: [{type: Stalled, status: "True", reason: X}]`,
			"Progressing"},
		{"a control plane that answers during its release", "Cluster",
			observed + "phase: Updating, conditions: [" + ready + `, {type: Reconciling, status: "True", reason: Progressing}]`, "Progressing"},
		{"a control plane that answers during its rollback", "Cluster", observed + "phase: RollingBack, conditions: [" + ready + "]", "Degraded"},
		{"a partition", "MachineSet", observed + `conditions: [{type: Ready, status: "False", reason: PartitionReached}]`, "Suspended"},
		{"a Repair whose machine has recovered", "Repair", observed + "phase: Recovered, conditions: [" + ready + "]", "Healthy"},
		{"a cancelled Repair", "Repair", observed + `phase: Cancelled, conditions: [{type: Ready, status: "False", reason: RepairEnded}]`,
			"Healthy"},
		{"a failed Host", "Host", "phase: Failed", "Degraded"},
		{"a Host in quarantine", "Host", `phase: Ready, conditions: [{type: Quarantined, status: "True", reason: X}]`, "Degraded"},
		{"a Host in maintenance", "Host", "phase: Maintenance", "Healthy"},
	} {
		t.Run(row.name, func(t *testing.T) {
			if got := argoHealth(t, parse(t, row.kind, "metadata: {generation: 2}, status: {"+row.status+"}")); got != row.wanted {
				t.Errorf("it is %s, not %s", got, row.wanted)
			}
		})
	}
	for _, row := range []struct{ name, kind, object, wanted string }{
		{"the claim of a Host is ignored", "Host", "spec: {address: a, consumerRef: {name: m}}", `{"address":"a"}`},
		{"the size of an autoscaled set is ignored", "MachineSet", "metadata: {annotations: {" + maxSize + `: "9"}}, spec: {replicas: 3}`, `{}`},
		{"the size of another set is not", "MachineSet", "metadata: {}, spec: {replicas: 3}", `{"replicas":3}`},
	} {
		t.Run(row.name, func(t *testing.T) {
			var ignored struct{ JqPathExpressions []string }
			must(t, yaml.Unmarshal([]byte(argoSetting(t, "ignoreDifferences", row.kind)), &ignored))
			text, err := parse(t, row.kind, row.object).MarshalJSON()
			must(t, err)
			for _, expression := range ignored.JqPathExpressions {
				text = output(t, text, "jq", "del("+expression+")")
			}
			if got := string(output(t, text, "jq", "-cj", ".spec")); got != row.wanted {
				t.Errorf("Argo CD compares %s, not %s", got, row.wanted)
			}
		})
	}
}
