//go:build !linux

package age

import (
	"errors"

	"tidemark/internal/testbed/localcluster"
)

type cgroup struct{ limit int64 }

func newCgroup() (*cgroup, error) { return nil, errors.New("cgroups need Linux") }

func (*cgroup) take([]*localcluster.Node) error { return nil }

func (*cgroup) remove() error { return nil }
