//go:build e2e

package main

import (
	"bytes"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"tidemark/messenger/gateway"
	"tidemark/testbed/rpctest"
)

// The program runs twice on the same store, with the address of a gateway of the test.
func TestProgram(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	o := gateway.DefaultOptions()
	o.Endpoints = rpctest.Start(t, 1, rpctest.Options{}).Addresses()
	g, err := gateway.New(t.Context(), o)
	check(err)
	server := httptest.NewServer(g)
	defer server.Close()
	defer g.Close()

	source, err := os.ReadFile("main.go")
	check(err)
	dir := t.TempDir()
	file, program := filepath.Join(dir, "main.go"), filepath.Join(dir, "program")
	check(os.WriteFile(file, bytes.ReplaceAll(source, []byte("http://127.0.0.1:7405"), []byte(server.URL)), 0o600))
	if out, err := exec.Command("go", "build", "-o", program, file).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, want := range []string{"1 alice#laptop: hello\n", "1 alice#laptop: hello\n2 alice#laptop: hello\n"} {
		cmd := exec.CommandContext(t.Context(), program)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil || string(out) != want {
			t.Fatalf("got %q and %v, want %q", out, err, want)
		}
	}
}
