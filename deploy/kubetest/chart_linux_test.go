package kubetest

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	// releasedChart is a release with chart 0.1.0, whose pods share one file of settings.
	releasedChart = "418f1f6a"

	upgrade = "helm -n im upgrade chat deploy/helm/tidemark --reuse-values "
	rollout = "\nkubectl -n im rollout status statefulset/chat"
)

func TestChart(t *testing.T) {
	if programs == "" {
		t.Skip("run make test-kubernetes")
	}
	prepareSandbox(t)
	m := startMachines(t, startControlPlane(t))
	// The scenarios mostly wait, so they run at once whatever -parallel says.
	var scenarios sync.WaitGroup
	for name, scenario := range map[string]func(*testing.T, *machines){
		"secure": testSecure, "trial": testTrial, "released": testReleased,
	} {
		scenarios.Go(func() { t.Run(name, func(t *testing.T) { scenario(t, m) }) })
	}
	scenarios.Wait()
	checkLoopbackOnly(t)
}

// testSecure follows the manual with TLS.
func testSecure(t *testing.T, m *machines) {
	r := newRelease(t, m, "im", true)
	r.run(r.manual("Installing")[0])
	r.checkFormed(3)
	r.mistype("server.log-levle")
	r.setBadValue()
	r.run("kubectl create priorityclass databases --value=1000")
	r.roll("--set server.log-level=info --set image.tag=NEXT --set priorityClassName=databases " +
		"--set podAnnotations.team=chat " +
		"--set podSecurityContext.runAsNonRoot=true --set podSecurityContext.seccompProfile.type=RuntimeDefault")
	for _, p := range r.pods("chat") {
		if p.Spec.Priority != 1000 || p.Metadata.Annotations["team"] != "chat" || p.Spec.SecurityContext.RunAsUser != 0 {
			t.Errorf("%s lacks the priority, the annotation or the security context: %+v", p.Metadata.Name, p)
		}
	}
	r.run(r.manual("Backups")[0])
	r.backUp()
	r.restore("")
}

// testTrial follows the manual without TLS, on one machine, and with all kinds of servers.
func testTrial(t *testing.T, m *machines) {
	r := newRelease(t, m, "trial", false)
	trial := r.manual("A trial on one machine")[0]
	r.run(strings.Replace(trial, "--set ", "--set nodeSelector.machine=one --set ", 1))
	r.checkFormed(1)

	backend := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer backend.Close()
	r.run("kubectl -n im create secret generic hook --from-literal=secret=whsec_$(head -c 32 /dev/urandom | base64)")
	r.run(upgrade + "--set gateway.enabled=true,gateway.replicas=1,search.enabled=true --set hooks.backend.replicas=1 " +
		"--set hooks.backend.secretName=hook,hooks.backend.flags.insecure=true,hooks.backend.url=" + backend.URL)
	const servers = "for server in statefulset/chat-search deployment/chat-gateway deployment/chat-hooks-backend\n" +
		"do kubectl -n im rollout status $server; done"
	r.run(servers)
	r.mistype("gateway.flags.orgins", "search.flags.prefixx", "hooks.backend.flags.event")
	r.refuses(upgrade+"--set search.storage.size=1Ti", "search.storage.size is 1Ti")

	r.backUp()
	// The restore leaves out what a later backup has.
	moment, kept := time.Now().UTC().Format(time.RFC3339Nano), r.appended
	r.append(5)
	r.waitForBackup()
	r.appended = kept
	r.restore(moment)
	r.run(upgrade + "--set gateway.replicas=1\n" + servers)
	r.enlarge()
}

// testReleased upgrades from the released chart, and keeps its values.
func testReleased(t *testing.T, m *machines) {
	r := newRelease(t, m, "released", true)
	archive := filepath.Join(r.dir(), "released.tar")
	git := exec.Command("git", "-c", "safe.directory="+repository, "-C", repository,
		"archive", "--prefix=released/", "-o", archive, releasedChart+":deploy/helm/tidemark")
	if out, err := git.CombinedOutput(); err != nil {
		t.Fatalf("git archive: %v: %s", err, out)
	}
	r.run("tar -xmf released.tar --no-same-owner")
	r.run(strings.ReplaceAll(r.manual("Installing")[0], "deploy/helm/tidemark", "released"))
	r.checkFormed(3)
	r.mistype("server.log-levle")
	r.setBadValue()
	r.roll("--set server.log-level=info")
	r.enlarge()
}

func (r *release) checkFormed(wantMachines int) {
	r.waitForVoters()
	used := map[string]bool{}
	for _, p := range r.pods("chat") {
		used[p.Spec.NodeName] = true
	}
	if len(used) != wantMachines {
		r.t.Fatalf("the pods run on the machines %v, want %d", used, wantMachines)
	}
	r.append(10)
	r.checkMessages()
	r.t.Logf("installed: 3 voters on %d of the machines", len(used))
}

// mistype sets flags that do not exist. Each is refused, and nothing changes.
func (r *release) mistype(values ...string) {
	const state = "kubectl -n im get statefulsets,deployments,configmaps " +
		"-o 'jsonpath={.items[*].metadata.generation} {.items[*].data}'; helm -n im history chat"
	before := r.run(state)
	for _, value := range values {
		r.refuses(upgrade+"--set "+value+"=debug", value+" is not a flag")
	}
	if after := r.run(state); after != before {
		r.t.Fatalf("a refused upgrade has changed\n%s\nto\n%s", before, after)
	}
	r.t.Logf("refused: %s", strings.Join(values, ", "))
}

// setBadValue starts a rollout that stops at chat-2. The other pods restart with their own settings.
func (r *release) setBadValue() {
	before := r.uids()
	r.run(upgrade + "--set server.log-level=loud")
	eventually(r.t, func() error {
		if strings.Count(r.log("chat-2"), `"loud"`) < 2 {
			return errors.New("chat-2 does not fail again and again for its log level")
		}
		return nil
	})
	for i, old := range r.pods("chat")[:2] {
		check(r.t, r.runner(old).process.Load().Kill())
		eventually(r.t, func() error {
			if strings.Contains(r.log(old.Metadata.Name), `"loud"`) {
				r.t.Fatalf("%s has restarted with the bad value", old.Metadata.Name)
			}
			if now := r.pods("chat")[i]; now.restarts() == old.restarts() || !now.ready() {
				return fmt.Errorf("%s has not restarted", old.Metadata.Name)
			}
			return nil
		})
	}
	r.append(10)
	first := r.pods("chat")[0].Metadata
	eviction := object{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": object{"name": first.Name}}
	err := r.api.call(http.MethodPost, first.path("pods")+"/eviction", eviction, nil)
	if err == nil || !strings.Contains(err.Error(), "disruption budget") {
		r.t.Fatalf("the eviction of %s is not refused for the budget: %v", first.Name, err)
	}
	if after := r.uids(); !slices.Equal(after[:2], before[:2]) {
		r.t.Fatalf("the rollout has gone on: the pods were %v, and are %v", before, after)
	}
	r.t.Log("a bad value stopped at chat-2; chat-0 and chat-1 were killed, restarted and took appends")
}

// roll changes values that replace all pods.
func (r *release) roll(values string) {
	before := r.uids()
	appends, retries := r.underAppends(func() { r.run(upgrade + values + rollout) })
	for _, uid := range r.uids() {
		if slices.Contains(before, uid) {
			r.t.Fatalf("the pod %s was not replaced", uid)
		}
	}
	r.t.Logf("rolling update: %d appends, %d retries, all %d messages in order", appends, retries, r.appended)
}

// backUp turns backups on, and waits for a full one and an increment.
func (r *release) backUp() {
	everyMinute := "--set 'backup.schedule=* * * * *' --set backup.enabled"
	r.run(strings.Replace(r.manual("To a volume")[0], "--set backup.enabled", everyMinute, 1))
	r.waitForBackup()
	r.append(10)
	if log := r.waitForBackup(); !strings.Contains(log, " increment ") {
		r.t.Fatalf("a later run of the CronJob wrote no increment:\n%s", log)
	}
	r.t.Log("the CronJob wrote a full backup and an increment")
}

// waitForBackup waits until a new run of the CronJob has succeeded, and returns its output.
func (r *release) waitForBackup() (log string) {
	r.t.Helper()
	earlier := map[string]bool{}
	for _, p := range r.pods("chat-backup") {
		earlier[p.Metadata.UID] = true
	}
	eventually(r.t, func() error {
		for _, p := range r.pods("chat-backup") {
			log = r.log(p.Metadata.Name)
			if !earlier[p.Metadata.UID] && p.Status.Phase == "Succeeded" {
				return nil
			}
		}
		return fmt.Errorf("no new backup has succeeded; the last one says: %s", log)
	})
	return log
}

// restore replaces the cluster with one from its backups. An empty moment is the newest one.
func (r *release) restore(moment string) {
	steps := r.manual("Restoring")
	restore := func(moment string) string {
		return strings.Replace(steps[1], "--set ", "--set restore.toTime="+moment+" --set ", 1)
	}
	r.refuses(restore(""), "needs new volumes, but the claim data-chat-0 exists")
	r.run(steps[0])
	if out := r.run(restore("2001-01-01T00:00:00Z")); !strings.Contains(out, " Failed ") {
		r.t.Fatalf("a restore of a moment before all backups has not failed:\n%s", out)
	}
	if out := r.run(restore(moment)); !strings.Contains(out, " Complete ") {
		r.t.Fatalf("the restore is not complete:\n%s", out)
	}
	eventually(r.t, func() error {
		if pods := slices.Concat(r.pods("chat"), r.pods("chat-gateway"), r.pods("chat-search")); len(pods) > 0 {
			return fmt.Errorf("%s runs beside the restore", pods[0].Metadata.Name)
		}
		return nil
	})
	r.run(steps[2])
	r.waitForVoters()
	r.checkMessages()
	restored := r.appended
	r.append(10)
	if log := r.waitForBackup(); !strings.Contains(log, "/after-restore/") {
		r.t.Fatalf("the new cluster's backup is not in the new folder:\n%s", log)
	}
	r.t.Logf("the Job restored %d messages; 3 voters take appends and backups", restored)
}

func (r *release) enlarge() {
	before := r.uids()
	r.refuses(upgrade+"--set storage.size=100Gi", "docs/operate/kubernetes.md#enlarging-the-disks")
	r.refuses(upgrade+"--set storage.className=fast", "storage.className is")
	r.underAppends(func() { r.run(r.manual("Enlarging the disks")[0] + rollout) })
	// The API server writes this size in another way.
	r.run(upgrade + "--set storage.size=102400Mi" + rollout)
	r.run("kubectl -n im wait pvc -l app.kubernetes.io/instance=chat --timeout=5m " +
		"--for=jsonpath={.status.capacity.storage}=100Gi")
	if after := r.uids(); !slices.Equal(after, before) {
		r.t.Fatalf("the pods were %v, and are %v", before, after)
	}
	r.t.Log("the claims have 100Gi, and no pod was replaced")
}
