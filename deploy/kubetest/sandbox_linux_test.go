package kubetest

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// patience bounds each wait. It only guards against hangs.
const patience = 10 * time.Minute

var (
	// programs is the directory with etcd, the programs of Kubernetes, and Helm.
	programs   = os.Getenv("TEST_KUBERNETES_PROGRAMS")
	binary     = os.Getenv("TEST_TIDEMARK_BINARY")
	repository = must(filepath.Abs("../.."))
	// logs has the output of each component and pod of the last run.
	logs = filepath.Join(repository, "build/kubernetes")
	// work is a file system in memory that only the sandbox sees.
	work = filepath.Join(logs, "work")
)

// TestMain runs the tests again as the first process of new namespaces. All processes and mounts end with it.
func TestMain(m *testing.M) {
	if programs == "" || os.Getenv("TEST_IN_SANDBOX") != "" {
		os.Exit(m.Run())
	}
	namespaces := []string{"--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child"}
	cmd := exec.Command("unshare", append(namespaces, os.Args...)...)
	cmd.Env = append(os.Environ(), "TEST_IN_SANDBOX=true")
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Run(); err != nil {
		fmt.Fprintln(os.Stderr, "the tests in their namespaces:", err)
		os.Exit(1)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// eventually waits until a condition returns nil.
func eventually(t *testing.T, condition func() error) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for err := condition(); err != nil; err = condition() {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(pollInterval)
	}
}

// prepareSandbox sets up the namespaces of TestMain. It changes nothing unless it is inside them.
func prepareSandbox(t *testing.T) {
	isUp := func(i net.Interface) bool { return i.Flags&net.FlagUp != 0 }
	if os.Getpid() != 1 || slices.ContainsFunc(must(net.Interfaces()), isUp) {
		t.Fatal("the test is not in namespaces of its own")
	}
	if out, err := exec.Command("ip", "link", "set", "lo", "up").CombinedOutput(); err != nil {
		t.Fatalf("ip link: %v: %s", err, out)
	}
	check(t, os.RemoveAll(logs))
	check(t, os.MkdirAll(work, 0o755))
	check(t, syscall.Mount("tmpfs", work, "tmpfs", 0, ""))
	check(t, writeFiles(work, map[string][]byte{
		"hosts":       []byte("127.0.0.1 localhost\n"),
		"resolv.conf": []byte("nameserver 127.0.0.1\n"),
	}))
	for _, name := range []string{"hosts", "resolv.conf"} {
		check(t, syscall.Mount(filepath.Join(work, name), "/etc/"+name, "", syscall.MS_BIND, ""))
	}
	check(t, os.Mkdir(filepath.Join(work, "bin"), 0o755))
	check(t, os.WriteFile(filepath.Join(work, "bin/tidemark"), must(os.ReadFile(binary)), 0o755))
}

// environment is that of all programs but pods. It has none of the caller's clusters, proxies or credentials.
func environment() []string {
	return []string{
		"HOME=" + work,
		"KUBECONFIG=" + filepath.Join(work, "kubeconfig"),
		"PATH=" + filepath.Join(work, "bin") + ":" + programs + ":" + os.Getenv("PATH"),
	}
}

func writeFiles(dir string, files map[string][]byte) error {
	err := os.MkdirAll(dir, 0o755)
	for name, content := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	return err
}

// startLogged starts a command, and appends its output to a file in logs.
func startLogged(name string, cmd *exec.Cmd) error {
	log, err := os.OpenFile(filepath.Join(logs, name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd.Stdout, cmd.Stderr = log, log
	return cmd.Start()
}

// checkLoopbackOnly fails if a socket is bound to another address than loopback, or if anything has dialed one.
func checkLoopbackOnly(t *testing.T) {
	sockets := 0
	for _, table := range []string{"tcp", "tcp6", "udp", "udp6"} {
		text, _ := os.ReadFile("/proc/net/" + table) // A kernel without IPv6 lacks two of them.
		for line := range strings.Lines(string(text)) {
			address, _, isSocket := strings.Cut(strings.Fields(line)[1], ":")
			if !isSocket {
				continue
			}
			sockets++
			// The kernel writes the bytes of an IPv4 address in reverse.
			if len(address) != 8 || !strings.HasSuffix(address, "7F") {
				t.Errorf("a socket is not on 127.0.0.0/8: %s: %s", table, line)
			}
		}
	}
	// The namespace has no route to other addresses, and the kernel counts each attempt.
	counters := strings.Split(string(must(os.ReadFile("/proc/net/snmp"))), "\n")
	unrouted := strings.Fields(counters[1])[slices.Index(strings.Fields(counters[0]), "OutNoRoutes")]
	if sockets == 0 || unrouted != "0" {
		t.Errorf("found %d sockets, and %s attempts to leave loopback", sockets, unrouted)
	}
	t.Logf("%d sockets, %s attempts to leave loopback", sockets, unrouted)
}
