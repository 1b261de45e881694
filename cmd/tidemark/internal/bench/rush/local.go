package rush

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"tidemark"
	"tidemark/internal/auth/signin"
	"tidemark/messenger/hooks/signature"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
)

const (
	// startTimeout is for a machine that is busy. stopTimeout is more than a node takes to stop in order.
	startTimeout, stopTimeout = 3 * time.Minute, 30 * time.Second
	// undeliveredAfter is short, so that most notifications fall into the step of their messages.
	undeliveredAfter = 3 * time.Second
)

// local is the deployment of docs/start/messenger.md on loopback.
type local struct {
	Deployment
	binary, dir, conversationPrefix string
	cluster                         *localcluster.Cluster
	// hook and backend are nil unless the mode is Full.
	hook    *child.Process
	backend *http.Server
}

// withLocal starts nodes and a gateway of a binary, calls run, and stops them. It removes their data unless
// something fails: then the error says where the data is.
func withLocal(ctx context.Context, c *Config, binary string, run func(*local) error) error {
	dir, err := os.MkdirTemp("", "tidemark-rush-")
	if err != nil {
		return err
	}
	l := &local{binary: binary, dir: dir, conversationPrefix: c.ConversationPrefix}
	if l.cluster, err = localcluster.New(binary, dir, c.Nodes, 0); err != nil {
		return errors.Join(err, os.RemoveAll(dir))
	}
	if err = l.start(ctx); err == nil {
		err = run(l)
	}
	stopping, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	if err = errors.Join(err, l.stopFull(), l.cluster.Stop(stopping)); err != nil && ctx.Err() == nil {
		return fmt.Errorf("%w\nthe servers' logs and data are kept in %s", err, dir)
	}
	return errors.Join(err, os.RemoveAll(dir))
}

func (l *local) start(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	l.Issuer = Issuer{
		KeyFile: filepath.Join(l.dir, "token.key"), Name: "rush", Audience: "tidemark", PrincipalPrefix: "user:",
	}
	public := filepath.Join(l.dir, "token.pub")
	if err := errors.Join(writeKeys(l.Issuer.KeyFile, public), l.cluster.Secure()); err != nil {
		return err
	}
	l.Endpoints = l.cluster.Endpoints()
	for _, n := range l.cluster.Nodes {
		l.HTTP = append(l.HTTP, n.HTTPListen)
		n.Args = append(n.Args, "--disk-reserve", "64MiB", "--jwt-keys", public, "--jwt-issuer", l.Issuer.Name,
			"--jwt-audience", l.Issuer.Audience, "--jwt-principal-prefix", l.Issuer.PrincipalPrefix)
	}
	if err := l.cluster.Start(ctx); err != nil {
		return err
	}
	if l.Credentials, err = l.cluster.Certificates.FirstKey(ctx, l.Endpoints); err != nil {
		return err
	}
	if err := l.grant(ctx); err != nil {
		return err
	}
	addresses, err := localcluster.FreeAddresses(2)
	if err != nil {
		return err
	}
	l.Gateways = []string{"https://" + addresses[0]}
	l.GatewayHTTP = addresses[1:]
	l.GatewayCA = l.cluster.Certificates.Files().CA
	_, err = l.cluster.StartGateway(ctx, addresses[0], addresses[1])
	return err
}

// grant gives the users the rights that they have in the manual's messenger.
func (l *local) grant(ctx context.Context) error {
	admin, err := l.Credentials.Client(l.Endpoints)
	if err != nil {
		return err
	}
	defer admin.Close()
	const follows = tidemark.VerbRead | tidemark.VerbTail | tidemark.VerbAck
	for _, g := range []tidemark.Grant{
		{Verbs: follows | tidemark.VerbAppend | tidemark.VerbRevise, Scope: l.conversationPrefix, Participants: true},
		{Verbs: follows, Scope: "inbox/{sub}"},
		{Verbs: follows | tidemark.VerbAppend, Scope: "settings/{sub}", Exact: true},
		{Verbs: tidemark.VerbRead, Scope: "presence/"},
	} {
		g.Subject = tidemark.Everyone.Subject()
		if _, err := admin.Access().Grant(ctx, g); err != nil {
			return err
		}
	}
	return nil
}

// startFull starts a search server, and a hook that posts to a backend in this process.
func (l *local) startFull(ctx context.Context, receiver http.Handler) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	addresses, err := localcluster.FreeAddresses(4)
	if err != nil {
		return err
	}
	backend, hookHTTP, searchHTTP := addresses[0], addresses[1], addresses[2]
	if err := l.cluster.StartSearch(ctx, addresses[3], searchHTTP, "--prefix", l.conversationPrefix); err != nil {
		return err
	}
	listener, err := net.Listen("tcp", backend)
	if err != nil {
		return err
	}
	l.backend = &http.Server{Handler: receiver}
	go l.backend.Serve(listener)
	secret, certificates := filepath.Join(l.dir, "hooks.secret"), l.cluster.Certificates
	if err := os.WriteFile(secret, []byte(signature.NewSecret()), 0o600); err != nil {
		return err
	}
	cmd := exec.Command(l.binary, "hooks", "serve", "--name", "rush", "--url", "http://"+backend,
		"--secret-file", secret, "--prefix", l.conversationPrefix, "--events", "message,undelivered",
		"--undelivered-after", undeliveredAfter.String(), "--hooks-admin-listen", hookHTTP,
		"--endpoints", strings.Join(l.Endpoints, ","), "--ca", l.GatewayCA, "--token-file", certificates.KeyFile())
	if l.hook, err = child.Start(hooks, filepath.Join(l.dir, "hooks.log"), cmd, nil); err != nil {
		return err
	}
	l.HooksHTTP = []string{hookHTTP}
	l.SearchHTTP = []string{searchHTTP}
	return l.hook.WaitReady(ctx, func(ctx context.Context) error {
		return localcluster.Ready(ctx, signin.Credentials{}.HTTPClient(nil), hookHTTP)
	})
}

// stopFull kills what startFull has started: a server that is behind would take long to stop in order.
func (l *local) stopFull() error {
	err := l.hook.Kill()
	if l.cluster.Search != nil {
		err = errors.Join(err, l.cluster.Search.Kill())
	}
	if l.backend != nil {
		err = errors.Join(err, l.backend.Close())
	}
	l.HooksHTTP = nil
	l.SearchHTTP = nil
	return err
}
