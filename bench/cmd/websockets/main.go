// Command websockets measures what an idle WebSocket costs a server, by library.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"
	"github.com/lxzan/gws"
	"github.com/spf13/cobra"

	"tidemark/bench/cmd/internal/tool"
)

const connections = 4000

func main() {
	tool.Main(&cobra.Command{
		Use:   "websockets",
		Short: "Measure the live memory of a server for each idle WebSocket, with gobwas/ws and lxzan/gws",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 2 { // it runs itself as each server
				return serve(servers[args[0]], args[1] == "wss")
			}
			for _, library := range []string{"gobwas/ws", "lxzan/gws"} {
				for _, scheme := range []string{"ws", "wss"} {
					bytes, err := measure(cmd.Context(), library, scheme)
					if err != nil {
						return err
					}
					cmd.Printf("%s\t%s\t%d bytes\n", library, scheme, bytes)
				}
			}
			return nil
		},
	})
}

// Each server echoes, and leaves the goroutine of net/http, as a gateway does.
var servers = map[string]http.HandlerFunc{
	"gobwas/ws": func(w http.ResponseWriter, r *http.Request) {
		if conn, _, _, err := ws.UpgradeHTTP(r, w); err == nil {
			go awaitMessage(conn, make([]byte, 1))
		}
	},
	"lxzan/gws": func(w http.ResponseWriter, r *http.Request) {
		if conn, err := upgrader.Upgrade(w, r); err == nil {
			go conn.ReadLoop()
		}
	},
}

// awaitMessage waits without a buffer, and on a new stack.
func awaitMessage(conn net.Conn, first []byte) {
	if _, err := conn.Read(first); err == nil {
		echoOne(conn, first)
	}
}

func echoOne(conn net.Conn, first []byte) {
	message, err := wsutil.ReadClientBinary(struct {
		io.Reader
		io.Writer
	}{io.MultiReader(strings.NewReader(string(first)), conn), conn})
	if err == nil && wsutil.WriteServerBinary(conn, message) == nil {
		go awaitMessage(conn, first)
	}
}

// upgrader has a buffer as small as that of a ping.
var upgrader = gws.NewUpgrader(echo{}, &gws.ServerOption{ReadBufferSize: 32})

type echo struct{ gws.BuiltinEventHandler }

func (echo) OnMessage(conn *gws.Conn, m *gws.Message) {
	_, _ = conn.WriteMessage(m.Opcode, m.Bytes()), m.Close() // the client notices
}

// serve prints its address, and then its live memory for each line that it reads.
func serve(handler http.Handler, encrypted bool) error {
	server := httptest.NewUnstartedServer(handler)
	if encrypted {
		server.StartTLS()
	} else {
		server.Start()
	}
	fmt.Println(server.Listener.Addr())
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // for what pools held
		runtime.ReadMemStats(&m)
		fmt.Println(m.HeapAlloc + m.StackInuse)
	}
	return nil
}

func measure(ctx context.Context, library, scheme string) (bytes int, err error) {
	ctx, cancel := context.WithCancel(ctx)
	server := exec.CommandContext(ctx, os.Args[0], library, scheme)
	in, _ := server.StdinPipe() // these fail only after Start, or without free files, as Start then does
	out, _ := server.StdoutPipe()
	defer func() { cancel(); _ = server.Wait() }()
	if err := server.Start(); err != nil {
		return 0, err
	}
	var address string
	var before, after int
	fmt.Fprintln(in)
	if _, err := fmt.Fscan(out, &address, &before); err != nil {
		return 0, err
	}
	dialer := ws.Dialer{TLSConfig: &tls.Config{InsecureSkipVerify: true}} // it is the process above
	for range connections {
		conn, _, _, err := dialer.Dial(ctx, scheme+"://"+address)
		if err != nil {
			return 0, err
		}
		defer conn.Close()
		if err = wsutil.WriteClientBinary(conn, make([]byte, 256)); err == nil {
			_, err = wsutil.ReadServerBinary(conn)
		}
		if err != nil {
			return 0, err
		}
	}
	fmt.Fprintln(in)
	_, err = fmt.Fscan(out, &after)
	return (after - before) / connections, err
}
