package kubetest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

// machines stands in for all that runs on the machines of a cluster: the kubelets, the storage driver and the network.
type machines struct {
	api     *api
	network network
	// runners has a *runner for the UID of each pod that was ever scheduled.
	runners sync.Map
	started int
}

// startMachines registers three machines and a storage class, and serves them until the test ends.
func startMachines(t *testing.T, a *api) *machines {
	room := object{"cpu": "64", "memory": "256Gi", "pods": "110"}
	for _, name := range []string{"one", "two", "three"} {
		// Without an address, the API server has no kubelet to dial.
		check(t, a.call(http.MethodPost, "/api/v1/nodes", object{
			"metadata": object{"name": name, "labels": object{"kubernetes.io/hostname": name, "machine": name}},
			"status":   object{"capacity": room, "allocatable": room},
		}, nil))
	}
	isDefault := object{"storageclass.kubernetes.io/is-default-class": "true"}
	check(t, a.call(http.MethodPost, "/apis/storage.k8s.io/v1/storageclasses", object{
		"metadata":    object{"name": "standard", "annotations": isDefault},
		"provisioner": "example.com/directories", "allowVolumeExpansion": true,
	}, nil))
	m := &machines{api: a}
	go func() {
		for ctx := t.Context(); ctx.Err() == nil; time.Sleep(pollInterval) {
			report("machines", errors.Join(m.syncPods(ctx), m.syncClaims()))
		}
	}()
	return m
}

// report logs an error of a stand-in, which then tries again, as the components of Kubernetes do.
func report(who string, err error) {
	if err == nil {
		return
	}
	log := must(os.OpenFile(filepath.Join(logs, "stand-ins.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
	defer log.Close()
	fmt.Fprintln(log, time.Now().Format(time.TimeOnly), who, err)
}

func (m *machines) syncPods(ctx context.Context) error {
	pods, err := list[pod](m.api, "/api/v1/pods")
	if err != nil {
		return err
	}
	for _, p := range pods {
		if p.Spec.NodeName == "" {
			continue
		}
		if m.runner(p) == nil {
			m.started++
			r := newRunner(m.api, p, fmt.Sprintf("127.1.%d.%d", m.started/250, 1+m.started%250))
			m.runners.Store(p.Metadata.UID, r)
			go r.run(ctx)
		}
		if p.Metadata.DeletionTimestamp != "" {
			m.runner(p).terminate()
		}
	}
	services, err := list[service](m.api, "/api/v1/services")
	if err != nil {
		return err
	}
	return m.network.sync(services, pods)
}

// runner returns nil for a pod that was not started.
func (m *machines) runner(p pod) *runner {
	value, _ := m.runners.Load(p.Metadata.UID)
	r, _ := value.(*runner)
	return r
}

// volumeDirectory returns where the files of a persistent volume are.
func volumeDirectory(name string) string { return filepath.Join(work, "volumes", name) }

// syncClaims provides a volume for each new claim, and confirms each larger size.
func (m *machines) syncClaims() error {
	claims, err := list[claim](m.api, "/api/v1/persistentvolumeclaims")
	for _, c := range claims {
		size := object{"storage": c.Spec.Resources.Requests.Storage}
		switch {
		case c.Spec.VolumeName == "":
			err = errors.Join(err, m.provide(c.Metadata, size))
		case c.Status.Phase == "Bound" && c.Status.Capacity.Storage != c.Spec.Resources.Requests.Storage:
			path := c.Metadata.path("persistentvolumeclaims") + "/status"
			err = errors.Join(err, m.api.call(http.MethodPatch, path, object{"status": object{"capacity": size}}, nil))
		}
	}
	return err
}

func (m *machines) provide(c metadata, size object) error {
	name := "pvc-" + c.UID
	if err := m.api.get("/api/v1/persistentvolumes/"+name, nil); !errors.Is(err, errNotFound) {
		return err
	}
	// A new file system is not empty.
	if err := os.MkdirAll(filepath.Join(volumeDirectory(name), "lost+found"), 0o755); err != nil {
		return err
	}
	return m.api.call(http.MethodPost, "/api/v1/persistentvolumes", object{
		"metadata": object{"name": name},
		"spec": object{
			"capacity": size, "accessModes": []string{"ReadWriteOnce"}, "storageClassName": "standard",
			"hostPath": object{"path": volumeDirectory(name)},
			"claimRef": object{"namespace": c.Namespace, "name": c.Name, "uid": c.UID},
		},
	}, nil)
}
