package cli

import (
	"context"
	"fmt"
	"net"
	"net/http"

	"tidemark/client"
	"tidemark/examples/chat"
	"tidemark/internal/localcluster"
)

// chatOffset is how far above --base-port the page of the chat is served.
const chatOffset = 8

// chatGateways lets a device move to another gateway when one is killed.
const chatGateways = 2

func (f devFlags) chatAddress() string { return fmt.Sprint("127.0.0.1:", f.basePort+chatOffset) }

// chatOrigins are the value of --origins that lets the page connect to a gateway.
func (f devFlags) chatOrigins() string {
	return fmt.Sprintf("http://%s,http://localhost:%d", f.chatAddress(), f.basePort+chatOffset)
}

// startChat seeds the cluster within ctx, and serves the chat until stop is called.
func startChat(ctx context.Context, cluster *localcluster.Cluster, f devFlags) (stop func(), err error) {
	c, err := client.New(cluster.Endpoints())
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			c.Close()
		}
	}()
	var gateways []string
	for _, g := range cluster.Gateways {
		gateways = append(gateways, "ws://"+g.Listen)
	}
	backend, err := chat.New(ctx, c, gateways, f.searchURL())
	if err != nil {
		return nil, fmt.Errorf("seed the chat: %w", err)
	}
	listener, err := net.Listen("tcp", f.chatAddress())
	if err != nil {
		return nil, fmt.Errorf("serve the chat: %w", err)
	}
	server := &http.Server{Handler: backend, ReadHeaderTimeout: startTimeout}
	go server.Serve(listener)
	return func() {
		server.Close()
		c.Close()
	}, nil
}
