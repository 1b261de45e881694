package kubetest

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// restartDelay is the fixed backoff of a container that has exited.
const restartDelay = 3 * time.Second

// prober does not verify certificates, like the kubelet.
var prober = &http.Client{
	Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true},
	Timeout:   callTimeout,
}

// runner does the kubelet's work for one pod with one container.
type runner struct {
	api       *api
	pod       pod
	container container
	address   string
	// deleted ends when terminate is called.
	deleted   context.Context
	terminate context.CancelFunc
	process   atomic.Pointer[os.Process]
	restarts  int
}

func newRunner(a *api, p pod, address string) *runner {
	r := &runner{api: a, pod: p, container: p.Spec.Containers[0], address: address}
	r.deleted, r.terminate = context.WithCancel(context.Background())
	return r
}

func (r *runner) name() string { return r.pod.Metadata.Namespace + "." + r.pod.Metadata.Name }

// run runs the container as the pod's restart policy says, and removes the pod once it is deleted.
func (r *runner) run(ctx context.Context) {
	if err := r.mount(); err != nil && !errors.Is(err, errNotFound) && ctx.Err() == nil {
		panic(fmt.Sprintf("mount the volumes of %s: %v", r.name(), err))
	}
	phase := "Failed"
	for ctx.Err() == nil && r.deleted.Err() == nil {
		succeeded, err := r.runContainer(ctx)
		report(r.name(), err)
		if err == nil && r.pod.Spec.RestartPolicy == "Never" {
			if succeeded {
				phase = "Succeeded"
			}
			break
		}
		select {
		case <-r.deleted.Done():
		case <-time.After(restartDelay):
			r.restarts++
		}
	}
	r.setStatus(ctx, phase, false)
	<-r.deleted.Done()
	r.insist(ctx, http.MethodDelete, "", object{
		"gracePeriodSeconds": 0, "preconditions": object{"uid": r.pod.Metadata.UID},
	})
}

// runContainer runs the process until it exits. The error says why it could not start.
func (r *runner) runContainer(ctx context.Context) (succeeded bool, err error) {
	cmd, err := r.command()
	if err != nil {
		return false, err
	}
	if err := startLogged(r.name(), cmd); err != nil {
		return false, err
	}
	r.process.Store(cmd.Process)
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	defer context.AfterFunc(r.deleted, func() {
		signal := func(seconds int, s syscall.Signal) {
			time.AfterFunc(time.Duration(seconds)*time.Second, func() { cmd.Process.Signal(s) })
		}
		signal(r.container.Lifecycle.PreStop.Sleep.Seconds, syscall.SIGTERM)
		signal(r.pod.Spec.TerminationGracePeriodSeconds, syscall.SIGKILL)
	})()
	ready := false
	r.setStatus(ctx, "Running", ready)
	for {
		select {
		case err := <-exited:
			r.setStatus(ctx, "Running", false)
			return err == nil, nil
		case <-time.After(2 * pollInterval):
			if r.probe() != ready {
				ready = !ready
				r.setStatus(ctx, "Running", ready)
			}
		}
	}
}

func (r *runner) probe() bool {
	if r.container.ReadinessProbe == nil {
		return true
	}
	get := r.container.ReadinessProbe.HTTPGet
	url := fmt.Sprint(strings.ToLower(get.Scheme), "://", r.address, ":", r.pod.port(get.Port), get.Path)
	return exchange(prober, must(http.NewRequest(http.MethodGet, url, nil)), nil) == nil
}

func (r *runner) setStatus(ctx context.Context, phase string, ready bool) {
	condition := object{"type": "Ready", "status": "False", "lastTransitionTime": time.Now().Format(time.RFC3339)}
	if ready {
		condition["status"] = "True"
	}
	r.insist(ctx, http.MethodPatch, "/status", object{
		"metadata": object{"uid": r.pod.Metadata.UID},
		"status": object{
			"phase": phase, "podIP": r.address, "conditions": []object{condition},
			"containerStatuses": []object{{
				"name": r.container.Name, "image": r.container.Image, "ready": ready, "restartCount": r.restarts,
			}},
		},
	})
}

// insist repeats a call about the pod until it succeeds, or the pod is gone or replaced by another of its name.
func (r *runner) insist(ctx context.Context, method, subresource string, body object) {
	path := r.pod.Metadata.path("pods")
	for ; ctx.Err() == nil; time.Sleep(pollInterval) {
		err := r.api.call(method, path+subresource, body, nil)
		if err == nil || errors.Is(err, errNotFound) {
			return
		}
		var now pod
		if r.api.get(path, &now) == nil && now.Metadata.UID != r.pod.Metadata.UID {
			return
		}
		report(r.name(), err)
	}
}
