package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func read(t *testing.T, declarations string) ([]metric, error) {
	t.Helper()
	dir := t.TempDir()
	text := "package p\nimport \"github.com/prometheus/client_golang/prometheus\"\n" + declarations
	if err := os.WriteFile(filepath.Join(dir, "p.go"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return inModule(dir)
}

func TestHelpersAreFollowed(t *testing.T) {
	t.Parallel()
	got, err := read(t, `
const prefix = "x_"
var d = prometheus.NewDesc(prefix+"a_total", "A.", []string{"l"}, nil)
func f() {
	opts := func(name, help string) prometheus.Opts { return prometheus.Opts{Name: prefix + name, Help: help} }
	vector := func(name, help string, labels ...string) {
		prometheus.NewHistogramVec(prometheus.HistogramOpts(opts(name+"_seconds", help)), labels)
	}
	plain := func(name, help string) { vector(name, help) }
	vector("b", "B.", "m", "n")
	plain("c", "C"+".")
}`)
	want := []metric{
		{"x_a_total", "counter", "`l`", "A."},
		{"x_b_seconds", "histogram", "`m`, `n`", "B."},
		{"x_c_seconds", "histogram", "", "C."},
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func TestComputedNameIsAnError(t *testing.T) {
	t.Parallel()
	if got, err := read(t, `var d = prometheus.NewDesc(os.Getenv("X"), "A.", nil, nil)`); err == nil {
		t.Errorf("got %v", got)
	}
}
