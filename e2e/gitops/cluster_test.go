// The API server of the run, and the files that all tests apply to it.
package gitops

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

const (
	group     = "endstate.dev"
	namespace = "default" // of the simulated hosts
	patience  = 60 * time.Second
	interval  = 200 * time.Millisecond
)

type object = unstructured.Unstructured

var (
	ctx        = context.Background()
	kubeconfig = os.Getenv("ENDSTATE_TEST_KUBECONFIG") // never KUBECONFIG, which may be a production cluster
	config     *rest.Config
	admin      dynamic.Interface
)

func TestMain(m *testing.M) {
	if kubeconfig == "" {
		fmt.Fprintln(os.Stderr, "ENDSTATE_TEST_KUBECONFIG is not set: run 'make gitops'")
		os.Exit(2)
	}
	var err error
	if config, err = clientcmd.BuildConfigFromFlags("", kubeconfig); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	config.QPS = -1
	admin = dynamic.NewForConfigOrDie(config)
	os.Exit(m.Run())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// step runs one case of a story. The later ones build on it, so a failure ends the story.
func step(t *testing.T, name string, run func(t *testing.T)) {
	t.Helper()
	if !t.Run(name, run) {
		t.FailNow()
	}
}

// eventually repeats the check until it finds nothing wrong.
func eventually(t *testing.T, check func() error) {
	t.Helper()
	for deadline := time.Now().Add(patience); ; time.Sleep(interval) {
		err := check()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("after %v: %v", patience, err)
		}
	}
}

func resource(plural string) schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: group, Version: "v1alpha1", Resource: plural}
}

// list returns the objects of all namespaces that have the labels.
func list(t *testing.T, plural, selector string) []object {
	t.Helper()
	found, err := admin.Resource(resource(plural)).List(ctx, metav1.ListOptions{LabelSelector: selector})
	must(t, err)
	return found.Items
}

func get(t *testing.T, plural, name string) *object {
	t.Helper()
	found, err := admin.Resource(resource(plural)).Namespace(namespace).Get(ctx, name, metav1.GetOptions{})
	must(t, err)
	return found
}

// field returns the value at a path such as status.phase as text, or "" if there is none.
func field(o *object, path string) string {
	value, found, _ := unstructured.NestedFieldNoCopy(o.Object, strings.Split(path, ".")...)
	if !found {
		return ""
	}
	return fmt.Sprint(value)
}

// output runs a program, and returns what it has printed.
func output(t *testing.T, input []byte, program string, arguments ...string) []byte {
	t.Helper()
	var complaints bytes.Buffer
	command := exec.Command(program, arguments...)
	command.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig)
	command.Stdin, command.Stderr = bytes.NewReader(input), &complaints
	printed, err := command.Output()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s%s", program, arguments, err, printed, &complaints)
	}
	return printed
}

func kubectl(t *testing.T, arguments string) {
	t.Helper()
	output(t, nil, "kubectl", append(strings.Fields(arguments), "--namespace", namespace)...)
}

// document returns one object as YAML.
func document(kind, name, spec string) string {
	metadata := fmt.Sprintf("name: %s, namespace: %s", name, namespace)
	if strings.HasSuffix(kind, "Version") ||
		slices.Contains([]string{"ChangeBudget", "ReleaseChannel", "BackupTarget", "ClusterClass"}, kind) {
		metadata = "name: " + name
	}
	return fmt.Sprintf("---\napiVersion: %s/v1alpha1\nkind: %s\nmetadata: {%s}\nspec: %s\n", group, kind, metadata, spec)
}

func annotated(document, annotations string) string {
	return strings.Replace(document, "metadata: {", "metadata: {annotations: {"+annotations+"}, ", 1)
}

func cluster(name string) string {
	return document("Cluster", name, "{controlPlane: {type: External}}")
}

// fastDeletions returns a ChangeBudget that lifts the default limit on deletions for the Clusters of this Kustomization.
func fastDeletions(name string) string {
	return document("ChangeBudget", name, "{clusterSelector: {matchLabels: {kustomize.toolkit.fluxcd.io/name: "+name+"}}, "+
		"limits: [{name: deletions, operations: [MachineDelete], windows: [{durationSeconds: 60, max: 100}]}]}")
}

func kubelet(name string) string {
	return document("MachinePackageVersion", name, fmt.Sprintf(`{packageName: kubelet, version: 1.34.4, disruption: RestartService,
  install: {method: Archive, artifacts: [{arch: amd64, url: "https://packages.example.com/%s.tar.gz", sha256: "%s"}]}}`,
		name, strings.Repeat("a", 64)))
}

// set describes a MachineSet of the Cluster with the same name. `template` and `more` are further fields of the template's spec and of
// the set's spec.
type set struct {
	name, version, template, more string
}

func (s set) String() string {
	return document("MachineSet", s.name, fmt.Sprintf(`{clusterName: %[1]s, selector: {matchLabels: {pool: %[1]s}},
  template: {metadata: {labels: {pool: %[1]s}}, spec: {packages: [{name: kubelet, versionRef: {name: %[2]s}}], %[3]s}}, %[4]s}`,
		s.name, s.version, s.template, s.more))
}
