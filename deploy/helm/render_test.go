//go:build system

// Package helm has the tests of the Helm chart. They need no cluster: they render the chart, and run inboxd with the
// arguments, variables and files of the rendered pods. The test of upgrades starts an API server without nodes.
package helm

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd/internal/testing/installed"
)

// object has the fields of Kubernetes resources that the tests read.
type object struct {
	Kind     string
	Metadata metadata
	Spec     struct {
		Replicas       *int
		MinReplicas    int                   `yaml:"minReplicas"`
		MaxReplicas    int                   `yaml:"maxReplicas"`
		ScaleTargetRef struct{ Name string } `yaml:"scaleTargetRef"`
		Selector       map[string]any
		Template       podTemplate
		Ports          []servicePort
		Rules          []struct {
			Host string
			HTTP struct{ Paths []ingressPath }
		}
		Endpoints []struct {
			Port, Path, Scheme string
			Authorization      struct{ Credentials secretKey }
			Relabelings        []struct {
				TargetLabel string `yaml:"targetLabel"`
				Replacement string
			}
		}
		Groups []ruleGroup

		ExternalTrafficPolicy string         `yaml:"externalTrafficPolicy"`
		PodSelector           map[string]any `yaml:"podSelector"`
		Ingress               []struct {
			From  []map[string]any
			Ports []struct{ Port int }
		}
	}
}

type metadata struct {
	Name                string
	Labels, Annotations map[string]string
}

type secretKey struct{ Name, Key string }

type servicePort struct {
	Name       string
	TargetPort string `yaml:"targetPort"`
}

type ingressPath struct {
	Path    string
	Backend struct {
		Service struct {
			Name string
			Port struct{ Name string }
		}
	}
}

type ruleGroup struct {
	Name  string
	Rules []map[string]any
}

type podTemplate struct {
	Metadata metadata
	Spec     struct {
		GracePeriod int `yaml:"terminationGracePeriodSeconds"`
		Containers  []container
		Volumes     []volume
		Affinity    map[string]any
	}
}

type container struct {
	Args []string
	Env  []struct {
		Name, Value string
		ValueFrom   *struct {
			SecretKeyRef secretKey `yaml:"secretKeyRef"`
		} `yaml:"valueFrom"`
	}
	Ports []struct {
		Name   string
		Number int `yaml:"containerPort"`
	}
	Mounts []struct {
		Name string
		Path string `yaml:"mountPath"`
	} `yaml:"volumeMounts"`
	Startup   probe `yaml:"startupProbe"`
	Readiness probe `yaml:"readinessProbe"`
	Liveness  probe `yaml:"livenessProbe"`
}

type probe struct {
	Get struct{ Path, Port, Scheme string } `yaml:"httpGet"`
}

type volume struct {
	Name   string
	Secret struct {
		Name string `yaml:"secretName"`
	}
	DownwardAPI struct {
		Items []struct {
			Path     string
			FieldRef struct {
				Path string `yaml:"fieldPath"`
			} `yaml:"fieldRef"`
		}
	} `yaml:"downwardAPI"`
}

// selects reports whether the object's selector matches the labels.
func (o *object) selects(labels map[string]string) bool {
	selector := o.Spec.Selector
	if nested, ok := selector["matchLabels"].(map[string]any); ok {
		selector = nested
	}
	for name, value := range selector {
		if labels[name] != value {
			return false
		}
	}
	return len(selector) > 0
}

// objects are the resources of one or more releases.
type objects []*object

func (all objects) ofKind(kind string) objects {
	return slices.DeleteFunc(slices.Clone(all), func(o *object) bool { return o.Kind != kind })
}

func (all objects) named(t *testing.T, kind, name string) *object {
	t.Helper()
	for _, o := range all.ofKind(kind) {
		if o.Metadata.Name == name {
			return o
		}
	}
	t.Fatalf("there is no %s named %s", kind, name)
	return nil
}

// tool returns a command for a program that the tests need.
func tool(t *testing.T, name string, args ...string) *exec.Cmd {
	t.Helper()
	installed.Program(t, name)
	return exec.CommandContext(t.Context(), name, args...)
}

// lessGC saves processor time in Helm and in the programs of Kubernetes, which run only briefly here.
const lessGC = "GOGC=400"

// template runs helm template with an image, the values, and more arguments.
func template(t *testing.T, release, values string, args ...string) ([]byte, error) {
	t.Helper()
	image := t.TempDir() + "/image.yaml"
	writeFile(t, image, "image: {repository: inboxd, tag: test}")
	cmd := tool(t, "helm", slices.Concat(
		[]string{"template", release, "./inboxd", "--namespace", "hooks", "--values", image}, args,
		[]string{"--values", "-"})...)
	var stderr bytes.Buffer
	cmd.Env = append(os.Environ(), "KUBECONFIG="+os.DevNull, lessGC)
	cmd.Stdin = strings.NewReader(values)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("helm template: %w: %s", err, &stderr)
	}
	return out, nil
}

// render is like template, and returns the resources.
func render(t *testing.T, release, values string, args ...string) (all objects) {
	t.Helper()
	out, err := template(t, release, values, args...)
	if err != nil {
		t.Fatal(err)
	}
	for decoder := yaml.NewDecoder(bytes.NewReader(out)); ; {
		o := &object{}
		if err := decoder.Decode(o); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, o)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
