package kubetest

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"sync"
)

// network stands in for DNS by a file of hosts, and for kube-proxy by a TCP proxy at the address of each service.
type network struct {
	// backends has the addresses of the ready pods, as a []string, for each address of a service.
	backends sync.Map
}

func (n *network) sync(services []service, pods []pod) (err error) {
	hosts := "127.0.0.1 localhost\n"
	for _, s := range services {
		if s.Spec.Selector == nil {
			continue
		}
		name := s.Metadata.Name + "." + s.Metadata.Namespace + ".svc.cluster.local"
		selected := selectPods(s, pods)
		if s.Spec.ClusterIP != "None" {
			hosts += s.Spec.ClusterIP + " " + name + "\n"
			err = errors.Join(err, n.route(s, selected))
			continue
		}
		for _, p := range selected {
			if p.Spec.Subdomain == s.Metadata.Name {
				hosts += p.Status.PodIP + " " + p.Spec.Hostname + "." + name + "\n"
			}
		}
	}
	// All pods have links to this file, so it changes in place. With a fixed size, no reader finds it empty.
	file := must(os.OpenFile(filepath.Join(work, "hosts"), os.O_WRONLY, 0))
	_, unwritten := fmt.Fprintf(file, "%-8192s", hosts)
	return errors.Join(err, unwritten, file.Close())
}

func selectPods(s service, pods []pod) (selected []pod) {
	for _, p := range pods {
		matches := p.Metadata.Namespace == s.Metadata.Namespace && p.Status.PodIP != ""
		for label, value := range s.Spec.Selector {
			matches = matches && p.Metadata.Labels[label] == value
		}
		if matches && (p.ready() || s.Spec.PublishNotReadyAddresses) {
			selected = append(selected, p)
		}
	}
	return selected
}

// route sends new connections to the ports of a service to these pods.
func (n *network) route(s service, pods []pod) error {
	for _, port := range s.Spec.Ports {
		var backends []string
		for _, p := range pods {
			backends = append(backends, fmt.Sprint(p.Status.PodIP, ":", p.port(port.TargetPort)))
		}
		address := fmt.Sprint(s.Spec.ClusterIP, ":", port.Port)
		if _, listening := n.backends.Swap(address, backends); listening {
			continue
		}
		listener, err := net.Listen("tcp", address)
		if err != nil {
			return err
		}
		go func() {
			for front, err := listener.Accept(); err == nil; front, err = listener.Accept() {
				go n.forward(front, address)
			}
		}()
	}
	return nil
}

func (n *network) forward(front net.Conn, address string) {
	defer front.Close()
	value, _ := n.backends.Load(address)
	backends := value.([]string)
	if len(backends) == 0 {
		return
	}
	back, err := net.Dial("tcp", backends[rand.IntN(len(backends))])
	if err != nil {
		return
	}
	go func() {
		defer back.Close()
		io.Copy(back, front)
	}()
	io.Copy(front, back)
}
