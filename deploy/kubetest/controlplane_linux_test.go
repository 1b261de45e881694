package kubetest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

const (
	etcdAddress = "http://127.0.0.1:2379"
	apiAddress  = "https://127.0.0.1:6443"
)

const kubeconfig = `apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "%s", certificate-authority: apiserver.crt}}]
users: [{name: test, user: {token: "%s"}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
current-context: test
`

// admission holds every pod to the strictest Pod Security Standard.
const admission = `apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
  - name: PodSecurity
    configuration:
      apiVersion: pod-security.admission.config.k8s.io/v1
      kind: PodSecurityConfiguration
      defaults: {enforce: restricted}
`

// controllers lacks those for machines, which send no heartbeats here, and for endpoints, which refuse loopback.
const controllers = "statefulset,deployment,replicaset,job,cronjob,disruption,garbagecollector,serviceaccount," +
	"persistentvolume-binder,pvc-protection,pv-protection"

// startControlPlane starts etcd, the API server, the controllers and the scheduler.
func startControlPlane(t *testing.T) *api {
	a := &api{token: rand.Text()}
	key := must(x509.MarshalECPrivateKey(must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))))
	check(t, writeFiles(work, map[string][]byte{
		"accounts.key":   pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: key}),
		"tokens.csv":     []byte(a.token + ",test,test,system:masters\n"),
		"kubeconfig":     fmt.Appendf(nil, kubeconfig, apiAddress, a.token),
		"admission.yaml": []byte(admission),
	}))
	const peer = "http://127.0.0.1:2380"
	startComponent(t, "etcd", "--data-dir=etcd", "--listen-client-urls="+etcdAddress,
		"--advertise-client-urls="+etcdAddress, "--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer,
		"--initial-cluster=default="+peer)
	startComponent(t, "kube-apiserver", "--etcd-servers="+etcdAddress, "--cert-dir=.",
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
		"--service-cluster-ip-range=127.2.0.0/24", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
		"--service-account-issuer="+apiAddress, "--service-account-key-file=accounts.key",
		"--service-account-signing-key-file=accounts.key", "--admission-control-config-file=admission.yaml",
		"--disable-admission-plugins=TaintNodesByCondition",
		"--watch-cache=false") // The cache needs notifications that this version of etcd lacks.
	eventually(t, func() (err error) {
		if a.client, err = clientTrusting(filepath.Join(work, "apiserver.crt")); err != nil {
			return err
		}
		return a.get("/readyz", nil)
	})
	alone := []string{"--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0", "--bind-address=127.0.0.1"}
	startComponent(t, "kube-scheduler", alone...)
	startComponent(t, "kube-controller-manager", append(alone, "--controllers="+controllers,
		"--flex-volume-plugin-dir=plugins")...)
	return a
}

func startComponent(t *testing.T, name string, args ...string) {
	cmd := exec.CommandContext(t.Context(), filepath.Join(programs, name), args...)
	cmd.Dir, cmd.Env = work, environment()
	check(t, startLogged(name, cmd))
	go func() {
		if err := cmd.Wait(); t.Context().Err() == nil {
			panic(fmt.Sprintf("%s has exited (%v); its log is in %s", name, err, logs))
		}
	}()
}

// clientTrusting returns a client that trusts the certificates in a file.
func clientTrusting(file string, own ...tls.Certificate) (*http.Client, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	config := &tls.Config{RootCAs: x509.NewCertPool(), Certificates: own}
	config.RootCAs.AppendCertsFromPEM(text)
	return &http.Client{Transport: &http.Transport{TLSClientConfig: config}, Timeout: callTimeout}, nil
}
