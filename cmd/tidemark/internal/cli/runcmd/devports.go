package runcmd

import (
	"fmt"
	"os"
	"path/filepath"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/testbed/localcluster"
)

// madeWithFormat is the content of the file made-with in the data directory: the flags that the cluster was made with.
// Its members know each other by their number and ports.
const madeWithFormat = "--nodes %d --base-port %d"

func (f devFlags) madeWithFile() string { return filepath.Join(f.dataDir, "made-with") }

func (f devFlags) madeWith() string { return fmt.Sprintf(madeWithFormat, f.nodes, f.basePort) }

// settlePorts checks the flags against those of an existing cluster, and replaces a base port of 0. The chosen ports
// are reserved until release is called.
func (f *devFlags) settlePorts() (release func(), err error) {
	free, slots := f.basePort == 0, max(f.nodes, f.gateways)
	if with, err := os.ReadFile(f.madeWithFile()); err == nil {
		if free {
			_, _ = fmt.Sscanf(string(with), madeWithFormat, new(int), &f.basePort) // a bad file differs below
		}
		if string(with) != f.madeWith() {
			return nil, exit.Usagef("%s has a cluster that was made with %s: use the same flags, or another --data-dir",
				f.dataDir, with)
		}
	}
	if !free {
		return func() {}, nil
	}
	var reserved *localcluster.Reservation
	if f.basePort == 0 {
		reserved, err = localcluster.Reserve(slots)
	} else if reserved, err = localcluster.ReserveAt(f.basePort, slots); err != nil {
		err = fmt.Errorf("the cluster in %s needs the ports that it was made with: %w", f.dataDir, err)
	}
	if err != nil {
		return nil, err
	}
	f.basePort = reserved.Base
	return reserved.Release, nil
}
