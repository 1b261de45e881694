//go:build sdk

package sdk

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/wait"
)

// The nodes refuse every stream of the drivers for a while.
func TestOverload(t *testing.T) {
	scenario(t, func(s *stage) {
		must(t, s.Secure())
		s.start("--principal-share", "1")
		s.open(s.withKey)
		// The first call of a driver connects and loads code, which may take longer than a short append has.
		s.each(func(d *driver) error {
			_, err := d.call(Request{Op: Read, Timeline: d.timeline()})
			return refused("a read", err, "TIMELINE_NOT_FOUND")
		})
		hogging, release := context.WithCancel(t.Context())
		defer release()
		s.each(func(d *driver) error { return s.hog(hogging, d) })
		begin := time.Now()
		before := s.refusals()
		s.each((*driver).follow)
		s.each(appendIsRefused)

		waiting := s.refusals()
		sent := s.begin(func(d *driver) error { return d.send(300, true) })
		const streamsOfDriver = 3
		streams := streamsOfDriver * len(s.drivers)
		wait.UntilNil(t, patience, func() error {
			if s.refusals() < waiting+2*streams {
				return errors.New("the drivers do not retry")
			}
			return nil
		})
		// A node asks for at least this pause.
		const retryAfter = 100 * time.Millisecond
		refusals := s.refusals() - before
		if most := streams * (int(time.Since(begin)/retryAfter) + 1); refusals > most {
			t.Errorf("the nodes refused %d streams; drivers that obey them cause at most %d", refusals, most)
		}
		release()
		sent()
		s.each(s.goOn)
	})
}

// appendIsRefused expects a definite error from an append that the nodes refuse until its time is over.
func appendIsRefused(d *driver) (err error) {
	// The time may end before the first refusal, or just while an attempt is in flight.
	for range 8 {
		_, err = d.appendOne(Request{Timeline: d.prefix() + "refused"}, 2*time.Second)
		if err = refused("an append under overload", err, "OVERLOADED"); err == nil {
			break
		}
	}
	return err
}

// hog takes all streams that the nodes allow to the driver's principal, until ctx ends.
func (s *stage) hog(ctx context.Context, d *driver) error {
	key, err := os.ReadFile(s.tokenFile(d))
	if err != nil {
		return err
	}
	credentials, err := s.bearer(strings.TrimSpace(string(key)))
	if err != nil {
		return err
	}
	for _, node := range s.Nodes {
		if err := hogNode(ctx, credentials, node, d.timeline()); err != nil {
			return err
		}
	}
	return nil
}

func hogNode(ctx context.Context, credentials signin.Credentials, node *localcluster.Node, prefix string) error {
	conn, err := credentials.Dial(node.Listen)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	request := &pb.ChangesRequest{Prefix: prefix, Start: &pb.ChangesRequest_Now{Now: true}}
	for {
		stream, err := pb.NewTimelineServiceClient(conn).Changes(ctx, request)
		if err == nil {
			_, err = stream.Recv()
		}
		if status.Code(err) == codes.ResourceExhausted {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (s *stage) bearer(token string) (signin.Credentials, error) {
	config, err := pki.Files{CA: s.Certificates.AdminFiles.CA}.ClientConfig()
	return signin.Credentials{TLS: config, Token: token}, err
}

var refusedStreams = regexp.MustCompile(`(?m)^tidemark_rpc_calls_refused_total\{limit="streams"\} (\d+)$`)

// refusals returns how many streams the nodes have refused.
func (s *stage) refusals() (sum int) {
	for _, node := range s.Nodes {
		_, metrics, err := node.HTTPGet(s.context(), "/metrics")
		must(s.tb, err)
		found := refusedStreams.FindStringSubmatch(metrics)
		if found == nil {
			s.tb.Fatalf("%s has no metric of refused streams", node.ID)
		}
		n, err := strconv.Atoi(found[1])
		must(s.tb, err)
		sum += n
	}
	return sum
}

const (
	tokenSecret = "a secret of at least thirty-two bytes"
	// tokenLifetime is long enough for a busy machine to use a token before it expires.
	tokenLifetime = 8 * time.Second
)

// Streams outlive the tokens with which they began.
func TestTokenExpired(t *testing.T) {
	scenario(t, func(s *stage) {
		secretFile := filepath.Join(s.dir, "secret")
		must(t, os.WriteFile(secretFile, []byte(tokenSecret), 0o600))
		must(t, s.Secure())
		s.start("--jwt-issuer", "test", "--jwt-audience", "chat", "--jwt-algorithms", "HS256",
			"--jwt-secret-file", secretFile, "--jwt-leeway", "0s", "--jwt-principal-prefix", "none")
		stopRenewing := s.renewTokens()
		defer stopRenewing()
		s.open(func(d *driver, request *Request) error {
			request.TokenFile = s.tokenFile(d)
			return nil
		})
		s.each(s.warmUp)
		s.each(func(d *driver) error {
			// No stream of the driver has a token that lasts longer than this one.
			if err := s.awaitExpiry(token(d, tokenLifetime)); err != nil {
				return err
			}
			return s.goOn(d)
		})
		stopRenewing()
		// The token source fails when the streams need it, and recovers.
		s.each(func(d *driver) error {
			if err := os.Remove(s.tokenFile(d)); err != nil {
				return err
			}
			if err := s.awaitExpiry(token(d, tokenLifetime+time.Second)); err != nil {
				return err
			}
			if err := s.giveToken(d, 2*patience); err != nil {
				return err
			}
			return s.goOn(d)
		})
		s.each(func(d *driver) error {
			if err := s.giveToken(d, -time.Second); err != nil {
				return err
			}
			_, err := d.call(Request{Op: Read, Timeline: d.timeline()})
			return refused("a read with an expired token", err, "UNAUTHENTICATED")
		})
	})
}

func token(d *driver, lifetime time.Duration) string {
	claims := jwt.MapClaims{"iss": "test", "aud": "chat", "sub": d.name, "exp": time.Now().Add(lifetime).Unix()}
	signed, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(tokenSecret))
	if err != nil {
		panic(err) // the claims and the type of the key are constant
	}
	return signed
}

// giveToken replaces the driver's file of the token atomically.
func (s *stage) giveToken(d *driver, lifetime time.Duration) error {
	next := s.tokenFile(d) + ".next"
	if err := os.WriteFile(next, []byte(token(d, lifetime)), 0o600); err != nil {
		return err
	}
	return os.Rename(next, s.tokenFile(d))
}

// renewTokens keeps a fresh token in the file of each driver, until stop.
func (s *stage) renewTokens() (stop func()) {
	renew := func() {
		for _, d := range s.drivers {
			if err := s.giveToken(d, tokenLifetime); err != nil {
				s.tb.Error(err)
			}
		}
	}
	renew()
	ctx, cancel := context.WithCancel(context.Background())
	var group sync.WaitGroup
	group.Go(func() {
		for tick := time.Tick(250 * time.Millisecond); ; {
			select {
			case <-tick:
				renew()
			case <-ctx.Done():
				return
			}
		}
	})
	return func() {
		cancel()
		group.Wait()
	}
}

// awaitExpiry waits until the cluster refuses a token that it accepts now.
func (s *stage) awaitExpiry(token string) error {
	credentials, err := s.bearer(token)
	if err != nil {
		return err
	}
	c, err := credentials.Client(s.Endpoints(), client.WithoutDiscovery())
	if err != nil {
		return err
	}
	defer c.Close()
	if _, err := c.Access().WhoAmI(s.context()); err != nil {
		return err
	}
	return eventually(func() error {
		if _, err := c.Access().WhoAmI(s.context()); !errors.Is(err, tidemark.ErrUnauthenticated) {
			return fmt.Errorf("the token does not expire: %v", err)
		}
		return nil
	})
}
