package cli

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/testbed/localcluster"
)

var serveRanges = map[string]ends{
	"archive-cache":       {"-1", "0", "1TiB", "1099511627777"},
	"archive-grace":       {"999ms", "1s", longestDuration, beyondDurations},
	"changes-max-age":     durations,
	"changes-max-entries": unsigned,
	"disk-reserve":        {"-1", "0", "1024TiB", "1025TiB"},
	"erase-within":        {"0s", "1s", longestDuration, beyondDurations},
	"id-filter":           {"-1", "0", "1TiB", "1099511627777"},
	"jwt-leeway":          {"-1ns", "0s", "5m", "5m1ns"},
	"log-segment-bytes":   {"4095", "4KiB", "1GiB", "1073741825"},
	"network-share":       {"0", "1", "100", "101"},
	"principal-share":     {"0", "1", "100", "101"},
	"retention-interval":  positiveDurations,
	"retention-share":     {"0", "1", "100", "101"},
	"shutdown-timeout":    positiveDurations,
	"snapshot-interval":   {"4ms", "5ms", longestDuration, beyondDurations},
	"standstill-limit":    {"4999ms", "5s", longestDuration, beyondDurations},
	"store-buffer":        {"1048575", "1MiB", "1GiB", "1073741825"},
	"store-cache":         {"-1", "0", "1TiB", "1099511627777"},
	"store-heads":         {"-1", "0", "1TiB", "1099511627777"},
	"trace-ratio":         {"-0.001", "0", "1", "1.001"},
	"trailing-bytes":      {"-1", "0", "8388607TiB", "8388609TiB"},
	"trailing-time":       durations,
}

// serveAlone returns the command line of a cluster of one node, its client address and its data directory.
func serveAlone(t *testing.T, flag string) (args []string, address, dir string) {
	addresses, err := localcluster.FreeAddresses(3)
	if err != nil {
		t.Fatal(err)
	}
	dir = filepath.Join(t.TempDir(), "data")
	return []string{
		"serve", "--node-id=n1", "--data-dir=" + dir, "--initial-cluster=n1=" + addresses[1],
		"--listen=" + addresses[0], "--raft-listen=" + addresses[1], "--http-listen=" + addresses[2],
		"--log-level=error", flag,
	}, addresses[0], dir
}

// tlsFlags makes certificates, and returns the flags of a node and those of its first admin.
func tlsFlags(t *testing.T) (node, admin []string) {
	dir := t.TempDir()
	for _, line := range []string{"ca --cluster test", "node n1 --host 127.0.0.1", "client admin"} {
		if got := runLine(t.Context(), "cert "+line, "--dir", dir); got.status != exit.OK {
			t.Fatal(got.err)
		}
	}
	in := func(name string) string { return filepath.Join(dir, name) }
	node = []string{"--tls-ca", in("ca.crt"), "--tls-cert", in("node-n1.crt"), "--tls-key", in("node-n1.key")}
	admin = []string{"--ca", in("ca.crt"), "--cert", in("client-admin.crt"), "--cert-key", in("client-admin.key")}
	return node, admin
}

func tokenFlags(t *testing.T) []string {
	node, _ := tlsFlags(t)
	secret := (&shell{t: t}).file(strings.Repeat("s", 32))
	return append(node, "--jwt-issuer=test", "--jwt-audience=test", "--jwt-algorithms=HS256",
		"--jwt-principal-prefix=user:", "--jwt-secret-file", secret)
}

func TestServeRefusesValuesBeyondEachRange(t *testing.T) {
	t.Parallel()
	for name, r := range serveRanges {
		for _, value := range []string{r.below, r.above} {
			args, _, dir := serveAlone(t, "--"+name+"="+value)
			if name == "jwt-leeway" { // it means nothing without tokens
				args = append(args, tokenFlags(t)...)
			}
			ctx, cancel := context.WithTimeout(t.Context(), hangTimeout) // ends a node that starts
			var printed bytes.Buffer
			status := Run(ctx, args, Streams{Out: io.Discard, Err: &printed}, "test")
			cancel()
			if status != exit.Usage || !strings.Contains(printed.String(), name) {
				t.Errorf("--%s=%s: status %d, %q; want a usage error that names the flag", name, value, status, &printed)
			}
			if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
				t.Errorf("--%s=%s has created the data directory", name, value)
			}
		}
	}
}

func TestNodeServesAtBothEndsOfEachRange(t *testing.T) {
	t.Parallel()
	for name, r := range serveRanges {
		for _, value := range []string{r.least, r.most} {
			flag := "--" + name + "=" + value
			t.Run(flag, func(t *testing.T) {
				t.Parallel()
				serveWith(t, flag)
			})
		}
	}
}

func serveWith(t *testing.T, flag string) {
	args, address, _ := serveAlone(t, flag)
	ctx, stop := context.WithTimeout(t.Context(), hangTimeout)
	defer stop()
	printed, err := os.Create(filepath.Join(t.TempDir(), "printed"))
	if err != nil {
		t.Fatal(err)
	}
	defer printed.Close()
	ended := make(chan int, 1)
	go func() {
		defer stop()
		ended <- Run(ctx, args, Streams{Out: printed, Err: printed}, "test")
	}()
	var want error
	if flag == "--disk-reserve="+serveRanges["disk-reserve"].most {
		want = tidemark.ErrDiskFull // no disk has that much
	}
	if err := appendAndRead(ctx, address, want); err != nil {
		t.Error(err)
	}
	stop()
	status := <-ended
	text, _ := os.ReadFile(printed.Name())
	// A slow machine misses the shortest timeout, and the node must say so.
	late := flag == "--shutdown-timeout="+serveRanges["shutdown-timeout"].least &&
		bytes.Contains(text, []byte("--shutdown-timeout"))
	if status != exit.OK && !late {
		t.Errorf("status %d: %s", status, text)
	}
}

// appendAndRead repeats an append until its error is want. It reads the message back if want is nil.
func appendAndRead(ctx context.Context, address string, want error) error {
	c, err := client.New([]string{address}, client.WithoutDiscovery())
	if err != nil {
		return err
	}
	defer c.Close()
	for {
		attempt, cancel := context.WithTimeout(ctx, time.Second)
		_, err := c.Append(attempt, client.Draft{Timeline: "conv/1", ID: "m", Payload: []byte("hello")})
		cancel()
		if errors.Is(err, want) {
			break
		}
		if ctx.Err() != nil {
			return errors.Join(errors.New("no append ended as expected"), err)
		}
	}
	if want != nil {
		return nil
	}
	page, err := c.Read(ctx, "conv/1", client.Linearizable())
	if err == nil && (len(page.Messages) != 1 || string(page.Messages[0].Payload) != "hello") {
		err = errors.New("the message was not read back")
	}
	return err
}
