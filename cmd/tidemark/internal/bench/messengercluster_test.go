//go:build e2e

package bench

import (
	"context"
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/internal/testbed/localcluster"
)

// messengerCluster is real nodes with certificates, tokens, and the grants of a messenger.
type messengerCluster struct {
	*localcluster.Cluster
	b      *testing.B
	binary string
	secret []byte
	admin  signin.Credentials
	sdk    *client.Client
}

func (c *messengerCluster) check(err error) {
	c.b.Helper()
	if err != nil {
		c.b.Fatal(err)
	}
}

// startMessenger uses the data that dir has.
func startMessenger(b *testing.B, dir string, nodes int) *messengerCluster {
	c := &messengerCluster{b: b, binary: os.Getenv("TEST_TIDEMARK_BINARY"), secret: []byte(rand.Text() + rand.Text())}
	if c.binary == "" {
		b.Fatal("TEST_TIDEMARK_BINARY is not set; run make bench-participants")
	}
	secretFile := filepath.Join(b.TempDir(), "secret")
	c.check(os.WriteFile(secretFile, c.secret, 0o600))
	var err error
	c.Cluster, err = localcluster.New(c.binary, dir, nodes, 0)
	c.check(err)
	c.check(c.Secure())
	for _, node := range c.Nodes {
		node.Args = append(node.Args, "--jwt-issuer", "bench", "--jwt-audience", "bench",
			"--jwt-algorithms", "HS256", "--jwt-secret-file", secretFile)
	}
	b.Cleanup(func() {
		stopping, cancel := context.WithTimeout(context.Background(), stopTimeout)
		defer cancel()
		c.check(c.Stop(stopping))
	})
	c.check(c.Start(b.Context()))
	c.admin, err = c.Certificates.FirstKey(b.Context(), c.Endpoints())
	c.check(err)
	c.sdk = c.client(c.admin.Token)
	everyone := tidemark.Everyone.Subject()
	for _, g := range []tidemark.Grant{
		{Subject: everyone, Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true},
		{Subject: everyone, Verbs: tidemark.Reader.Verbs(), Scope: "inbox/{sub}"},
		{Subject: everyone, Verbs: tidemark.Reader.Verbs(), Scope: broadcastTimeline},
		{Subject: "service", Verbs: tidemark.ParticipantVerbs, Scope: "conv/"},
	} {
		_, err := c.sdk.Access().Grant(b.Context(), g)
		c.check(err)
	}
	return c
}

func (c *messengerCluster) token(user string) string {
	claims := jwt.MapClaims{"iss": "bench", "aud": "bench", "sub": user, "exp": time.Now().Add(24 * time.Hour).Unix()}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(c.secret)
	c.check(err)
	return token
}

func (c *messengerCluster) client(token string) *client.Client {
	sdk, err := signin.Credentials{TLS: c.admin.TLS, Token: token}.Client(c.Endpoints())
	c.check(err)
	c.b.Cleanup(func() { sdk.Close() })
	return sdk
}

// each calls do for 0 to n-1, so many at a time.
func (c *messengerCluster) each(n, callers int, do func(ctx context.Context, i int) error) {
	calls, ctx := errgroup.WithContext(c.b.Context())
	calls.SetLimit(callers)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		calls.Go(func() error { return do(ctx, i) })
	}
	c.check(calls.Wait())
}

// medianRatio measures two things in turns, and returns the median of their ratios.
func medianRatio(b *testing.B, name string, pairs int, numerator, denominator func() float64) float64 {
	var ratios []float64
	for pair := range pairs {
		var over, under float64
		if pair%2 == 0 { // neither is always the one that finds the caches warm
			under = denominator()
			over = numerator()
		} else {
			over = numerator()
			under = denominator()
		}
		ratios = append(ratios, over/under)
		b.Logf("%s: %.1f ÷ %.1f = %.2f", name, over, under, over/under)
	}
	slices.Sort(ratios)
	return ratios[pairs/2]
}
