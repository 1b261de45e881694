// Command loopback measures the ceiling of a broadcast: bare writes to many connections, with no protocol on top.
package main

import (
	"context"
	"io"
	"net"
	"os"
	"os/exec"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"tidemark/bench/cmd/internal/tool"
)

const (
	connections = 18_000
	// messageBytes is about the frame of a message with a payload of 256 bytes.
	messageBytes = 400
	rounds       = 2
	roundTime    = 6 * time.Second
)

func main() {
	tool.Main(&cobra.Command{
		Use:   "loopback",
		Short: "Write to each of 18,000 connections, wait until another process has read it all, and repeat",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 { // it runs itself as the reader
				return read(args[0])
			}
			return write(cmd.Context(), func(perSecond float64) { cmd.Printf("%.0f sends/s\n", perSecond) })
		},
	})
}

// read prints a byte each time that all connections have got a message. It ends with its standard input.
func read(address string) error {
	var messages atomic.Int64
	for range connections {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		go func() {
			for message := make([]byte, messageBytes); ; {
				if _, err := io.ReadFull(conn, message); err != nil {
					return
				}
				if messages.Add(1)%connections == 0 {
					_, _ = os.Stdout.Write(message[:1]) // fails only if the writer is gone
				}
			}
		}()
	}
	_, err := io.Copy(io.Discard, os.Stdin)
	return err
}

func write(ctx context.Context, report func(perSecond float64)) error {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return err
	}
	defer listener.Close()
	reader := exec.CommandContext(ctx, os.Args[0], listener.Addr().String())
	reader.Stderr = os.Stderr
	in, _ := reader.StdinPipe() // these fail only after Start, or without free files, as Start then does
	out, _ := reader.StdoutPipe()
	if err := reader.Start(); err != nil {
		return err
	}
	defer func() { in.Close(); _ = reader.Wait() }()
	_ = listener.SetDeadline(time.Now().Add(2 * time.Minute)) // in case the reader fails
	conns := make([]net.Conn, connections)
	for i := range conns {
		if conns[i], err = listener.Accept(); err != nil {
			return err
		}
	}
	for range rounds {
		began, sent := time.Now(), 0
		for ; time.Since(began) < roundTime; sent += connections {
			if err := broadcast(conns, out); err != nil {
				return err
			}
		}
		report(float64(sent) / time.Since(began).Seconds())
	}
	return nil
}

func broadcast(conns []net.Conn, allRead io.Reader) error {
	message := make([]byte, messageBytes)
	for _, conn := range conns {
		if _, err := conn.Write(message); err != nil {
			return err
		}
	}
	_, err := allRead.Read(message[:1])
	return err
}
