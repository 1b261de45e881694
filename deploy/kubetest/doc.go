// Package kubetest runs the Helm chart and the commands of docs/operate/kubernetes.md against a real API server,
// scheduler and controllers. `make test-kubernetes` installs those and runs the tests, which are skipped otherwise.
//
// Stand-ins take the place of the kubelet, the storage driver, DNS and kube-proxy. A pod is a process of the real
// binary, with a read-only root directory of its own and a loopback address. Everything runs in a network namespace
// that has only the loopback interface, so no component can reach another machine or be reached from one.
package kubetest
