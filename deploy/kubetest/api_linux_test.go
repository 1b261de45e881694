package kubetest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

const (
	pollInterval = 500 * time.Millisecond
	callTimeout  = 30 * time.Second
)

// object is JSON for the API server.
type object = map[string]any

var errNotFound = errors.New("not found")

// api calls the API server.
type api struct {
	client *http.Client
	token  string
}

func (a *api) get(path string, answer any) error { return a.call(http.MethodGet, path, nil, answer) }

func (a *api) call(method, path string, body object, answer any) error {
	request := must(http.NewRequest(method, apiAddress+path, bytes.NewReader(must(json.Marshal(body)))))
	request.Header.Set("Authorization", "Bearer "+a.token)
	request.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	return exchange(a.client, request, answer)
}

// exchange sends a request, and decodes the JSON of its response into answer unless that is nil.
func exchange(client *http.Client, request *http.Request, answer any) error {
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return err
	case response.StatusCode == http.StatusNotFound:
		return fmt.Errorf("%s: %w", request.URL.Path, errNotFound)
	case response.StatusCode >= http.StatusMultipleChoices:
		return fmt.Errorf("%s %s: %s: %s", request.Method, request.URL.Path, response.Status, text)
	case answer == nil:
		return nil
	}
	return json.Unmarshal(text, answer)
}

func list[T any](a *api, path string) ([]T, error) {
	var answer struct{ Items []T }
	err := a.get(path, &answer)
	return answer.Items, err
}

type metadata struct {
	Name, Namespace, UID string
	Labels, Annotations  map[string]string
	DeletionTimestamp    string
}

// path returns the path of an object of the core API.
func (m metadata) path(resource string) string {
	return "/api/v1/namespaces/" + m.Namespace + "/" + resource + "/" + m.Name
}

type pod struct {
	Metadata metadata
	Spec     struct {
		NodeName, Hostname, Subdomain string
		RestartPolicy                 string
		Priority                      int
		TerminationGracePeriodSeconds int
		SecurityContext               struct{ RunAsUser int }
		Containers                    []container
		Volumes                       []volume
	}
	Status struct {
		Phase, PodIP      string
		ContainerStatuses []struct {
			Ready        bool
			RestartCount int
		}
	}
}

func (p pod) ready() bool {
	return p.Metadata.DeletionTimestamp == "" && len(p.Status.ContainerStatuses) > 0 &&
		p.Status.ContainerStatuses[0].Ready
}

func (p pod) restarts() int {
	if len(p.Status.ContainerStatuses) == 0 {
		return 0
	}
	return p.Status.ContainerStatuses[0].RestartCount
}

// port returns the number of a port of the container by its name, or 0.
func (p pod) port(name any) int {
	for _, port := range p.Spec.Containers[0].Ports {
		if port.Name == name {
			return port.ContainerPort
		}
	}
	return 0
}

type container struct {
	Name, Image string
	Args        []string
	Env         []variable
	Ports       []struct {
		Name          string
		ContainerPort int
	}
	VolumeMounts []struct {
		Name, MountPath string
		ReadOnly        bool
	}
	ReadinessProbe *struct {
		HTTPGet struct{ Path, Port, Scheme string }
	}
	Lifecycle struct {
		PreStop struct {
			Sleep struct{ Seconds int }
		}
	}
}

type variable struct {
	Name, Value string
	ValueFrom   struct {
		FieldRef        *struct{ FieldPath string }
		ConfigMapKeyRef *struct{ Name, Key string }
	}
}

type volume struct {
	Name                  string
	PersistentVolumeClaim *struct{ ClaimName string }
	ConfigMap             *struct{ Name string }
	Secret                *secretSource
	Projected             *struct {
		Sources []struct{ Secret secretSource }
	}
	DownwardAPI *struct {
		Items []struct {
			Path     string
			FieldRef struct{ FieldPath string }
		}
	}
}

// secretSource is a secret in a volume. Without items it brings all its keys.
type secretSource struct {
	Name, SecretName string
	Items            []struct{ Key, Path string }
}

type service struct {
	Metadata metadata
	Spec     struct {
		ClusterIP                string
		PublishNotReadyAddresses bool
		Selector                 map[string]string
		Ports                    []struct {
			Port       int
			TargetPort any
		}
	}
}

type claim struct {
	Metadata metadata
	Spec     struct {
		VolumeName string
		Resources  struct{ Requests struct{ Storage string } }
	}
	Status struct {
		Phase    string
		Capacity struct{ Storage string }
	}
}
