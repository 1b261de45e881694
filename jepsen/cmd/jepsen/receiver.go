//go:build linux

package main

import (
	"context"
	"math/rand/v2"
	"net/http"
	"os"
	"time"

	"github.com/spf13/cobra"

	"tidemark/jepsen/internal/hooked"
)

// receiverCommand is the process that a run with hooks starts, kills and pauses as their backend.
func receiverCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "receiver SECRET-FILE JOURNAL HOST:PORT",
		Hidden: true,
		Args:   cobra.ExactArgs(3),
		RunE: func(cmd *cobra.Command, args []string) error {
			secret, err := os.ReadFile(args[0])
			if err != nil {
				return err
			}
			journal, err := os.OpenFile(args[1], os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
			if err != nil {
				return err
			}
			defer journal.Close()
			// With the seed of the run, each start would fail in the same way.
			receiver, err := hooked.NewReceiver(string(secret), journal, rand.Uint64())
			if err != nil {
				return err
			}
			server := &http.Server{Addr: args[2], Handler: receiver, ReadHeaderTimeout: time.Minute}
			context.AfterFunc(cmd.Context(), func() { _ = server.Close() }) // it then reports that it is closed
			return server.ListenAndServe()
		},
	}
}
