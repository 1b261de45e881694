package main

import (
	"bytes"
	"cmp"
	"debug/elf"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/validate"
	spdxjson "github.com/spdx/tools-golang/json"
	"github.com/spdx/tools-golang/spdx"
	"github.com/spdx/tools-golang/spdxlib"
)

const (
	repository = "../../.."
	here       = platform("linux/" + runtime.GOARCH)
	// olderCommit is the version that the upgrade begins with.
	olderCommit = "287ade4"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func run(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	printed, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, printed)
	}
	return string(printed)
}

func open(t *testing.T, source string) *release {
	if testing.Short() {
		t.Skip("builds binaries: make test-packages")
	}
	r := must(openRelease(source))
	t.Cleanup(func() { r.close() })
	return r
}

func checkOut(t *testing.T, commit string) string {
	dir := t.TempDir()
	run(t, exec.Command("git", "clone", "--quiet", "--no-checkout", repository, dir))
	run(t, exec.Command("git", "-C", dir, "checkout", "--quiet", "--detach", commit))
	return dir
}

// written builds everything for this platform, and returns the one file with a name that matches.
func written(t *testing.T, r *release, pattern string) string {
	out := t.TempDir()
	if err := r.writeAll(out, []string{string(here)}); err != nil {
		t.Fatal(err)
	}
	return must(filepath.Glob(filepath.Join(out, pattern)))[0]
}

func needRoot(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("chroot needs root")
	}
}

// The second build has another directory, umask and time zone, and compiles everything anew.
func TestTwoBuildsAreIdentical(t *testing.T) {
	open(t, repository)
	head := strings.TrimSpace(run(t, exec.Command("git", "rev-parse", "HEAD")))
	first := written(t, open(t, checkOut(t, head)), checksumsName)
	t.Setenv("GOCACHE", t.TempDir())
	t.Setenv("TZ", "Pacific/Kiritimati")
	defer syscall.Umask(syscall.Umask(0o077))
	second := written(t, open(t, checkOut(t, head)), checksumsName)
	a, b := must(os.ReadFile(first)), must(os.ReadFile(second))
	if t.Logf("\n%s", a); !bytes.Equal(a, b) || bytes.Count(a, []byte("\n")) != 7 {
		t.Errorf("the second build has\n%s", b)
	}
	check := exec.Command("sha256sum", "--check", checksumsName)
	check.Dir = filepath.Dir(second)
	run(t, check)
}

func TestBinaryIsStaticAndHasItsBillOfMaterials(t *testing.T) {
	path := written(t, open(t, repository), "*.spdx.json")
	binary := must(elf.Open(strings.TrimSuffix(path, ".spdx.json")))
	defer binary.Close()
	if binary.Section(".interp") != nil {
		t.Error("the binary needs a dynamic linker")
	}
	document := must(spdxjson.Read(bytes.NewReader(must(os.ReadFile(path)))))
	if err := spdxlib.ValidateDocument(document); err != nil {
		t.Error(err)
	}
	for _, name := range []string{"stdlib", "github.com/hashicorp/raft", "google.golang.org/grpc"} {
		if !slices.ContainsFunc(document.Packages, func(p *spdx.Package) bool { return p.PackageName == name }) {
			t.Errorf("%s is missing", name)
		}
	}
}

func TestDockerfileSaysWhatTheImageHas(t *testing.T) {
	c, health := imageConfig, imageConfig.Healthcheck
	list := func(words []string) string { return string(must(json.Marshal(words))) }
	keys := func(set map[string]struct{}) string { return strings.Join(slices.Sorted(maps.Keys(set)), " ") }
	want := strings.Join([]string{
		"COPY --from=build --chown=" + c.User + " /image/" + imageVolume + " /" + imageVolume,
		"USER " + c.User, "ENV " + strings.Join(c.Env, " "),
		"VOLUME " + keys(c.Volumes), "EXPOSE " + keys(c.ExposedPorts),
		fmt.Sprintf("HEALTHCHECK --interval=%v --timeout=%v --start-period=%v --retries=%d CMD %s",
			health.Interval, health.Timeout, health.StartPeriod, health.Retries, list(health.Test[1:])),
		"ENTRYPOINT " + list(c.Entrypoint), "CMD " + list(c.Cmd), "",
	}, "\n")
	if !strings.HasSuffix(string(must(os.ReadFile("../../Dockerfile"))), want) {
		t.Errorf("the Dockerfile must end with\n%s", want)
	}
}

// jail runs programs as a user in a root directory. They have the network of this machine.
type jail struct {
	t           *testing.T
	root        string
	user        *syscall.Credential
	environment []string
}

func (j jail) command(args ...string) *exec.Cmd {
	return &exec.Cmd{
		Path: args[0], Args: args, Dir: "/", Env: j.environment,
		SysProcAttr: &syscall.SysProcAttr{Chroot: j.root, Credential: j.user, Pdeathsig: syscall.SIGKILL},
	}
}

func (j jail) run(args ...string) string {
	j.t.Helper()
	return run(j.t, j.command(args...))
}

// serving calls do while a node runs, from when the command ready succeeds. The node must then stop cleanly.
func (j jail) serving(serve, ready []string, do func()) {
	j.t.Helper()
	var log bytes.Buffer
	node := j.command(serve...)
	node.Stdout, node.Stderr = &log, &log
	if err := node.Start(); err != nil {
		j.t.Fatal(err)
	}
	defer func() {
		if err := cmp.Or(node.Process.Signal(syscall.SIGTERM), node.Wait()); err != nil || j.t.Failed() {
			j.t.Errorf("the node has ended with %v:\n%s", err, &log)
		}
	}()
	for deadline := time.Now().Add(time.Minute); j.command(ready...).Run() != nil; time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			j.run(ready...)
		}
	}
	do()
}

func TestImageRuns(t *testing.T) {
	needRoot(t)
	r, unpacked, root := open(t, repository), t.TempDir(), t.TempDir()
	archive := written(t, r, "*.oci.tar")
	if err := validate.Image(must(tarball.ImageFromPath(archive, nil))); err != nil {
		t.Errorf("as an archive of Docker: %v", err)
	}
	run(t, exec.Command("tar", "-xf", archive, "-C", unpacked))
	index := must(layout.ImageIndexFromPath(unpacked))
	if err := cmp.Or(validate.Index(index), os.Chmod(root, 0o755)); err != nil {
		t.Fatal(err)
	}
	image := must(index.Image(must(index.IndexManifest()).Manifests[0].Digest))
	extract := exec.Command("tar", "-x", "--numeric-owner", "-C", root)
	extract.Stdin = mutate.Extract(image)
	run(t, extract)

	config := must(image.ConfigFile()).Config
	settings := append(config.Env, "TIDEMARK_NODE_ID=n1", "TIDEMARK_INITIAL_CLUSTER=n1=127.0.0.1:7401")
	j := jail{t, root, &syscall.Credential{Uid: imageUser, Gid: imageUser}, settings}
	tidemark, health := config.Entrypoint[0], config.Healthcheck.Test[1:]
	if j.command(health...).Run() == nil {
		t.Error("the health check passes without a node")
	}
	j.serving(slices.Concat(config.Entrypoint, config.Cmd), health, func() {
		j.run(tidemark, "append", "conv/1", "hello")
		if got := j.run(tidemark, "read", "conv/1") + j.run(tidemark, "status"); !strings.Contains(got, "hello") ||
			!strings.Contains(got, r.version) {
			t.Errorf("got\n%s", got)
		}
		// The export of a timeline of more than 16 MiB needs a temporary file.
		for range 80 {
			large := j.command(tidemark, "append", "conv/2", "-")
			large.Stdin = bytes.NewReader(bytes.Repeat([]byte("x"), 250_000))
			run(t, large)
		}
		j.run(tidemark, "export", "/"+imageVolume+"/all.jsonl")
	})
	if n := bytes.Count(must(os.ReadFile(root+"/etc/ssl/certs/ca-certificates.crt")), []byte("BEGIN")); n < 50 {
		t.Errorf("the image trusts %d authorities", n)
	}
}

// debian returns a new system. DEBIAN_MIRROR names the archive, if the usual one will not do.
func debian(t *testing.T) jail {
	needRoot(t)
	if _, err := exec.LookPath("debootstrap"); err != nil {
		t.Fatal("install debootstrap")
	}
	root := t.TempDir()
	mirror := cmp.Or(os.Getenv("DEBIAN_MIRROR"), "http://deb.debian.org/debian")
	run(t, exec.Command("debootstrap", "--variant=minbase", "bookworm", root, mirror))
	run(t, exec.Command("chmod", "755", root))
	return jail{t, root, nil, []string{"PATH=/usr/sbin:/usr/bin", "DEBIAN_FRONTEND=noninteractive"}}
}

func (j jail) install(deb string) {
	j.t.Helper()
	run(j.t, exec.Command("cp", deb, j.root+"/tmp/tidemark.deb"))
	j.run("/usr/bin/apt-get", "install", "--yes", "/tmp/tidemark.deb")
}

// No systemd runs in a chroot, so the test starts the unit's command as the unit's user.
func TestDebIsInstalledUpgradedAndRemoved(t *testing.T) {
	r, older := open(t, repository), open(t, repository)
	older.source, older.version = checkOut(t, olderCommit), "0.1.0"
	binary := filepath.Join(t.TempDir(), "tidemark")
	// That commit had neither a recipe for the binary nor packages.
	must(older.run([]string{"CGO_ENABLED=0"}, "go", "build", "-trimpath", "-gcflags=all=-dwarf=false",
		"-ldflags=-X main.version="+older.version, "-o", binary, "./cmd/tidemark"))
	older.source = r.source
	system := debian(t)
	system.install(must(older.writePackage(t.TempDir(), "deb", binary, here)))

	const tidemark, unit = "/usr/bin/tidemark", "/usr/lib/systemd/system/tidemark.service"
	serve := strings.Fields(regexp.MustCompile(`ExecStart=(.*)`).FindStringSubmatch(system.run("/bin/cat", unit))[1])
	node := jail{t, system.root, new(syscall.Credential), system.environment}
	entry := system.run("/usr/bin/getent", "passwd", "tidemark")
	must(fmt.Sscanf(entry, "tidemark:x:%d:%d", &node.user.Uid, &node.user.Gid))
	node.serving(serve, []string{tidemark, "append", "conv/1", "before", "--message-id", "m1"}, func() {})

	system.run("/bin/sh", "-c", "echo 'log-level: warn' >> /etc/tidemark/tidemark.yaml")
	system.install(written(t, r, "*.deb"))
	node.serving(serve, []string{tidemark, "health"}, func() {
		node.run(tidemark, "append", "conv/1", "after")
		got := node.run(tidemark, "read", "conv/1") + node.run(tidemark, "status")
		if t.Logf("\n%s", got); !regexp.MustCompile(`(?s)1 .*before.*2 .*after.*` + r.version).MatchString(got) {
			t.Error("the messages or the new version are missing")
		}
	})
	system.run("/bin/grep", "-q", "log-level: warn", "/etc/tidemark/tidemark.yaml")
	system.run("/bin/zgrep", "-q", "initial-cluster", "/usr/share/man/man1/tidemark-serve.1.gz")
	for _, server := range servers {
		system.run("/usr/sbin/chroot", "--userspec="+server.user+":"+server.user, "/", "/bin/cat",
			"/etc/"+server.user+"/"+server.settings, "/usr/lib/systemd/system/"+server.unit)
	}
	system.run("/bin/bash", "-n", "/usr/share/bash-completion/completions/tidemark")
	if _, err := exec.LookPath("systemd-analyze"); err == nil {
		analyze := exec.Command("systemd-analyze", "security", "--offline=true", "--threshold=20", system.root+unit)
		t.Log(regexp.MustCompile(`Overall.*`).FindString(run(t, analyze)))
	}

	system.run("/usr/bin/apt-get", "purge", "--yes", "tidemark")
	system.run("/bin/sh", "-c", "! test -e /usr/bin/tidemark && ! test -e /etc/tidemark/tidemark.yaml && "+
		"! test -e "+unit+" && test -d /var/lib/tidemark/data")
}
