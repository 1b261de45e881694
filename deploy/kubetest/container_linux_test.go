package kubetest

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
)

// root is the root directory of the container. It is a read-only view of image.
func (r *runner) root() string  { return filepath.Join(work, "pods", r.pod.Metadata.UID, "root") }
func (r *runner) image() string { return filepath.Join(work, "pods", r.pod.Metadata.UID, "image") }

// sibling names another object in the pod's namespace.
func (r *runner) sibling(name string) metadata {
	return metadata{Namespace: r.pod.Metadata.Namespace, Name: name}
}

func bind(source, target string, readOnly bool) error {
	if err := syscall.Mount(source, target, "", syscall.MS_BIND|syscall.MS_REC, ""); err != nil || !readOnly {
		return err
	}
	return syscall.Mount("", target, "", syscall.MS_BIND|syscall.MS_REMOUNT|syscall.MS_RDONLY, "")
}

// mount makes the root directory. Like the image, it has the binary, and no shell or temporary directory.
func (r *runner) mount() error {
	claimed := map[string]string{}
	for _, v := range r.pod.Spec.Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		var c claim
		if err := r.api.get(r.sibling(v.PersistentVolumeClaim.ClaimName).path("persistentvolumeclaims"), &c); err != nil {
			return err
		}
		claimed[v.Name] = volumeDirectory(c.Spec.VolumeName)
	}
	err := os.MkdirAll(r.root(), 0o755)
	for _, dir := range []string{"usr/bin", "etc", "proc"} {
		err = errors.Join(err, os.MkdirAll(filepath.Join(r.image(), dir), 0o755))
	}
	err = errors.Join(err,
		os.Link(filepath.Join(work, "bin/tidemark"), filepath.Join(r.image(), "usr/bin/tidemark")),
		os.Link(filepath.Join(work, "hosts"), filepath.Join(r.image(), "etc/hosts")),
		bind(r.image(), r.root(), true),
		bind("/proc", filepath.Join(r.root(), "proc"), false))
	for _, m := range r.container.VolumeMounts {
		err = errors.Join(err, os.MkdirAll(r.image()+m.MountPath, 0o755))
		if dir, isClaim := claimed[m.Name]; isClaim {
			err = errors.Join(err, bind(dir, r.root()+m.MountPath, m.ReadOnly))
		}
	}
	return err
}

// command returns the process of the container, with what its secrets and ConfigMaps hold now.
func (r *runner) command() (*exec.Cmd, error) {
	for _, v := range r.pod.Spec.Volumes {
		files, err := r.filesOf(v)
		for _, m := range r.container.VolumeMounts {
			if m.Name == v.Name {
				err = errors.Join(err, writeFiles(r.image()+m.MountPath, files))
			}
		}
		if err != nil {
			return nil, err
		}
	}
	dockerfile := must(os.ReadFile(filepath.Join(repository, "deploy/Dockerfile")))
	cmd := &exec.Cmd{
		Path: "/usr/bin/tidemark", Args: []string{"tidemark"}, Dir: "/",
		Env:         strings.Fields(string(regexp.MustCompile(`\nENV (.*)`).FindSubmatch(dockerfile)[1])),
		SysProcAttr: &syscall.SysProcAttr{Chroot: r.root()},
	}
	// All pods share one network, so "every address" must become the pod's own.
	replacements := []string{"listen=:", "listen=" + r.address + ":"}
	for _, v := range r.container.Env {
		value, isSet, err := r.valueOf(v)
		if err != nil {
			return nil, err
		}
		if isSet {
			cmd.Env = append(cmd.Env, v.Name+"="+value)
			replacements = append(replacements, "$("+v.Name+")", value)
		}
	}
	for _, arg := range r.container.Args {
		cmd.Args = append(cmd.Args, strings.NewReplacer(replacements...).Replace(arg))
	}
	return cmd, nil
}

func (r *runner) valueOf(v variable) (value string, isSet bool, err error) {
	switch from := v.ValueFrom; {
	case from.FieldRef != nil:
		return r.field(from.FieldRef.FieldPath), true, nil
	case from.ConfigMapKeyRef != nil:
		data, err := r.configMap(from.ConfigMapKeyRef.Name)
		value, isSet = data[from.ConfigMapKeyRef.Key]
		return value, isSet, err
	}
	return v.Value, true, nil
}

// field returns a field of the downward API.
func (r *runner) field(path string) string {
	if key, isAnnotation := strings.CutPrefix(path, "metadata.annotations['"); isAnnotation {
		return r.pod.Metadata.Annotations[strings.TrimSuffix(key, "']")]
	}
	if path != "metadata.name" {
		panic("the stand-in for the kubelet does not know the field " + path)
	}
	return r.pod.Metadata.Name
}

func (r *runner) configMap(name string) (map[string]string, error) {
	var configMap struct{ Data map[string]string }
	err := r.api.get(r.sibling(name).path("configmaps"), &configMap)
	return configMap.Data, err
}

func (r *runner) filesOf(v volume) (files map[string][]byte, err error) {
	files = map[string][]byte{}
	switch {
	case v.ConfigMap != nil:
		var data map[string]string
		data, err = r.configMap(v.ConfigMap.Name)
		for name, text := range data {
			files[name] = []byte(text)
		}
	case v.DownwardAPI != nil:
		for _, item := range v.DownwardAPI.Items {
			files[item.Path] = []byte(r.field(item.FieldRef.FieldPath))
		}
	case v.Secret != nil:
		err = r.addSecret(files, *v.Secret)
	case v.Projected != nil:
		for _, source := range v.Projected.Sources {
			err = errors.Join(err, r.addSecret(files, source.Secret))
		}
	case v.PersistentVolumeClaim == nil:
		panic("the stand-in for the kubelet does not know the kind of the volume " + v.Name)
	}
	return files, err
}

func (r *runner) addSecret(files map[string][]byte, source secretSource) error {
	var secret struct{ Data map[string][]byte }
	name := source.Name + source.SecretName
	if err := r.api.get(r.sibling(name).path("secrets"), &secret); err != nil {
		return err
	}
	if source.Items == nil {
		maps.Copy(files, secret.Data)
	}
	for _, item := range source.Items {
		if files[item.Path] = secret.Data[item.Key]; files[item.Path] == nil {
			return fmt.Errorf("the secret %s has no key %s", name, item.Key)
		}
	}
	return nil
}
