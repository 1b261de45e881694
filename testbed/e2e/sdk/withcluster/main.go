// Withcluster runs a command beside a new cluster of three nodes without TLS, whose client addresses it passes in
// TIDEMARK_ENDPOINTS. The nodes run TEST_TIDEMARK_BINARY, or else bin/tidemark.
//
//	go run ./testbed/e2e/sdk/withcluster COMMAND…
package main

import (
	"cmp"
	"context"
	"errors"
	"log"
	"os"
	"os/exec"
	"strings"
	"time"

	"tidemark/testbed/localcluster"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func run(command []string) (err error) {
	if len(command) == 0 {
		return errors.New("usage: withcluster COMMAND…")
	}
	dir, err := os.MkdirTemp("", "tidemark-sdk-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	binary := cmp.Or(os.Getenv("TEST_TIDEMARK_BINARY"), "bin/tidemark")
	cluster, err := localcluster.New(binary, dir, 3, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.KillAll()) }()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := cluster.Start(ctx); err != nil {
		return err
	}
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Env = append(os.Environ(), "TIDEMARK_ENDPOINTS="+strings.Join(cluster.Endpoints(), ","))
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	return cmd.Run()
}
