package recipes

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/examples/chat"
	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// messenger is a secure cluster with the token settings and the grants of docs/start/messenger.md.
type messenger struct {
	t       *testing.T
	cluster *rpctest.Cluster
	key     ed25519.PrivateKey
	backend *client.Client
}

func startMessenger(t *testing.T) *messenger {
	m := &messenger{t: t, key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))}
	keys := filepath.Join(t.TempDir(), "token.pub")
	public := &pem.Block{Type: "PUBLIC KEY", Bytes: must.Get(x509.MarshalPKIXPublicKey(m.key.Public()))}
	must.Get(0, os.WriteFile(keys, pem.EncodeToMemory(public), 0o600))
	verifier := must.Get(authn.NewVerifier(authn.TokenOptions{
		Issuer: chat.Issuer, Audience: chat.Audience, PrincipalPrefix: chat.UserPrefix, Keys: keys,
		Algorithms: authn.PublicAlgorithms, Logger: slog.New(slog.DiscardHandler),
	}))
	must.Get(0, verifier.Reload(t.Context()))
	m.cluster = rpctest.Start(t, 1, rpctest.Options{
		Secure: true, Auth: func(_ string, o *authn.Options) { o.Tokens = verifier },
	})
	must.Get(0, chat.Setup(t.Context(), m.connect(m.cluster.Certificates.AsAdmin)))
	files := must.Get(m.cluster.Certificates.IssueClient(chat.Service, time.Hour))
	m.backend = m.connect(signin.Credentials{TLS: must.Get(files.ClientConfig())})
	return m
}

func (m *messenger) connect(credentials signin.Credentials) *client.Client {
	c := must.Get(credentials.Client(m.cluster.Addresses(), client.WithDialOptions(bubble.DialOption(m.t))))
	m.t.Cleanup(func() { c.Close() })
	return c
}

func (m *messenger) signIn(name, device string) *client.Client {
	token := must.Get(IssueToken(m.key, name, device, time.Now()))
	return m.connect(signin.Credentials{TLS: m.cluster.Certificates.AsAdmin.TLS, Token: token})
}

func TestSignOutEndsOneDevice(t *testing.T) { bubble.Run(t, testSignOutEndsOneDevice) }

func testSignOutEndsOneDevice(t *testing.T) {
	m, ctx := startMessenger(t), t.Context()
	must.Get(0, SignOutDevice(ctx, m.backend, "ann", "phone"))
	if _, err := m.signIn("ann", "phone").Access().WhoAmI(ctx); !errors.Is(err, tidemark.ErrUnauthenticated) {
		t.Errorf("the phone gets %v, want a refusal", err)
	}
	if who, err := m.signIn("ann", "laptop").Access().WhoAmI(ctx); err != nil || who.GetPrincipal() != "user:ann" {
		t.Errorf("the laptop is %v (%v), want user:ann", who, err)
	}
}

func TestGroupAdmitsAndRemoves(t *testing.T) { bubble.Run(t, testGroupAdmitsAndRemoves) }

func testGroupAdmitsAndRemoves(t *testing.T) {
	m, ctx := startMessenger(t), t.Context()
	ann, bob := m.signIn("ann", "phone"), m.signIn("bob", "phone")
	must.Get(0, CreateGroup(ctx, m.backend, "conv/1", "user:ann", "Tides"))
	if title := must.Get(ann.Timeline(ctx, "conv/1")).Attributes["title"]; title != "Tides" {
		t.Errorf("the title is %q", title)
	}
	sent := must.Get(m.backend.Append(ctx, client.Draft{Timeline: "conv/1", Sender: "service:chat"}))
	if sent.Inboxes != 1 {
		t.Errorf("a plain append reached %d inboxes, want 1", sent.Inboxes)
	}

	must.Get(0, AddToGroup(ctx, m.backend, "conv/1", "user:bob"))
	if history := must.Get(bob.Read(ctx, "conv/1")).Messages; len(history) != 1 {
		t.Errorf("Bob sees %v, want the earlier message", history)
	}
	if got := must.Get(bob.GetUnread(ctx, []tidemark.UnreadQuery{{User: "user:bob"}}))[0]; got.Totals.Unread != 0 {
		t.Errorf("Bob has %+v, want nothing unread", got.Totals)
	}

	must.Get(0, RemoveFromGroup(ctx, m.backend, "conv/1", "user:bob"))
	if _, err := bob.Read(ctx, "conv/1"); !errors.Is(err, tidemark.ErrPermissionDenied) {
		t.Errorf("Bob gets %v after his removal, want a refusal", err)
	}
	if notice := must.Get(ann.Get(ctx, "conv/1", 2)); !notice.Silent || string(notice.Payload) != "user:bob was removed" {
		t.Errorf("the notice is %+v", notice)
	}
}

func TestMessagesExpire(t *testing.T) { bubble.Run(t, testMessagesExpire) }

func testMessagesExpire(t *testing.T) {
	m, ctx := startMessenger(t), t.Context()
	draft := client.Draft{Timeline: "conv/1", Sender: "service:chat", Payload: []byte("text")}
	must.Get(m.backend.Append(ctx, draft))
	must.Get(0, ExpireAfterAMinute(ctx, m.backend, "conv/1"))
	sent := must.Get(m.backend.Append(ctx, draft))
	wait.UntilNil(t, 90*time.Second, func() error {
		if len(must.Get(m.backend.Get(ctx, "conv/1", sent.SeqID)).Payload) > 0 {
			return errors.New("the message is still there")
		}
		return nil
	})
	if age := time.Since(sent.ServerTime); age < time.Minute {
		t.Errorf("the message disappeared after only %v", age)
	}
	if len(must.Get(m.backend.Get(ctx, "conv/1", 1)).Payload) == 0 {
		t.Error("the earlier message has disappeared too")
	}
}

func TestBlockAndTakeDown(t *testing.T) { bubble.Run(t, testBlockAndTakeDown) }

func testBlockAndTakeDown(t *testing.T) {
	m, ctx := startMessenger(t), t.Context()
	ann, bob := m.signIn("ann", "phone"), m.signIn("bob", "phone")
	must.Get(0, StartDirect(ctx, m.backend, "conv/1", "user:bob", "user:ann"))
	abuse := client.Draft{Timeline: "conv/1", Sender: "user:bob", Payload: []byte("abuse")}
	must.Get(bob.Append(ctx, abuse))
	must.Get(ann.UpdateBlocks(ctx, "user:ann", tidemark.BlockChange{Block: []tidemark.Principal{"user:bob"}}))
	_, again := bob.Append(ctx, abuse)
	_, listing := m.backend.ListBlocks(ctx, "user:ann")
	for _, err := range []error{again, listing, StartDirect(ctx, m.backend, "conv/2", "user:bob", "user:ann")} {
		if !errors.Is(err, tidemark.ErrPermissionDenied) {
			t.Errorf("got %v, want a refusal", err)
		}
	}
	must.Get(0, TakeDown(ctx, m.backend, "conv/1", 1))
	if left := must.Get(ann.Get(ctx, "conv/1", 1)).Payload; len(left) > 0 {
		t.Errorf("the message still says %q", left)
	}
}
