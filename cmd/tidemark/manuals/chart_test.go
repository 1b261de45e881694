package main

import (
	"errors"
	"io"
	"os"
	"slices"
	"testing"

	"go.yaml.in/yaml/v3"

	"tidemark/cmd/tidemark/internal/cli"
)

func TestChartFlags(t *testing.T) {
	t.Parallel()
	text, err := chartFlags(cli.Commands())
	if err != nil {
		t.Fatal(err)
	}
	var flags map[string][]string
	if err := yaml.Unmarshal([]byte(text), &flags); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		command, flag string
		known         bool
	}{
		{"serve", "trailing-time", true},
		{"serve", "log-level", true},
		{"serve", "origins", true},
		{"serve", "config", false},
		{"serve", "to-time", false},
		{"gateway", "origins", true},
		{"gateway", "log-level", true},
		{"gateway", "trailing-time", false},
		{"gateway", "help", false},
		{"search serve", "prefix", true},
		{"hooks serve", "events", true},
		{"backup", "part-size", true},
		{"restore", "to-time", true},
	} {
		if got := slices.Contains(flags[c.command], c.flag); got != c.known {
			t.Errorf("the chart knows %s --%s: %v, want %v", c.command, c.flag, got, c.known)
		}
	}
}

// The binary has the flags that the chart itself gives to its CronJob and its Job.
func TestChartJobsHaveKnownFlags(t *testing.T) {
	t.Parallel()
	rendered, err := os.Open("../../../deploy/helm/testdata/restore.golden.yaml")
	if err != nil {
		t.Fatal(err)
	}
	defer rendered.Close()
	type job struct {
		Template struct {
			Spec struct{ Containers []struct{ Args []string } }
		}
	}
	var commands []string
	for decoder := yaml.NewDecoder(rendered); ; {
		var object struct {
			Spec struct {
				Job         job                `yaml:",inline"`
				JobTemplate struct{ Spec job } `yaml:"jobTemplate"`
			}
		}
		if err := decoder.Decode(&object); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		own, scheduled := object.Spec.Job.Template.Spec, object.Spec.JobTemplate.Spec.Template.Spec
		for _, container := range slices.Concat(own.Containers, scheduled.Containers) {
			cmd, flags, err := cli.Commands().Find(container.Args)
			if err = errors.Join(err, cmd.ParseFlags(flags)); err != nil {
				t.Errorf("%q: %v", container.Args, err)
			}
			commands = append(commands, cmd.Name())
		}
	}
	if slices.Sort(commands); !slices.Equal(commands, []string{"backup", "restore", "serve"}) {
		t.Errorf("the chart runs %v", commands)
	}
}
