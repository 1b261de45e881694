// Command server serves the chat for a cluster with certificates. docs/start/messenger.md sets that up.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"tidemark/client"
	"tidemark/examples/chat"
)

var (
	listen    = flag.String("listen", "127.0.0.1:7408", "address of the page and its API")
	endpoints = flag.String("endpoints", "127.0.0.1:7400", "addresses of the nodes, with commas between them")
	gateways  = flag.String("gateways", "/tidemark", "URLs or paths of the gateways, with commas between them")
	caFile    = flag.String("ca", "ca.crt", "file with the cluster's authority")
	apiKey    = flag.String("api-key", "backend.key", "file with an API key of "+string(chat.Service))
	tokenKey  = flag.String("token-key", "token.key", "file with the Ed25519 key that signs tokens")
)

func main() {
	flag.Parse()
	backend, err := open()
	if err != nil {
		log.Fatal(err)
	}
	server := &http.Server{Addr: *listen, Handler: backend, ReadTimeout: time.Minute}
	log.Fatal(server.ListenAndServe())
}

func open() (*chat.Backend, error) {
	authority, err := os.ReadFile(*caFile)
	if err != nil {
		return nil, err
	}
	trust := &tls.Config{RootCAs: x509.NewCertPool()}
	if !trust.RootCAs.AppendCertsFromPEM(authority) {
		return nil, fmt.Errorf("%s has no certificate", *caFile)
	}
	secret, err := os.ReadFile(*apiKey)
	if err != nil {
		return nil, err
	}
	config := chat.Config{Gateways: strings.Split(*gateways, ",")}
	if config.Key, err = chat.ReadKey(*tokenKey); err != nil {
		return nil, err
	}
	nodes := strings.Split(*endpoints, ",")
	config.Cluster, err = client.New(nodes, client.WithTLS(trust), client.WithToken(strings.TrimSpace(string(secret))))
	if err != nil {
		return nil, err
	}
	if config.Callers, err = chat.NewCallers(nodes, trust); err != nil {
		return nil, err
	}
	return chat.Open(config)
}
