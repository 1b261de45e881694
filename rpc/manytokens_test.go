package rpc_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"tidemark/internal/auth/authn"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// A gateway sends the calls of all its users on one connection. More of them come at once than may wait for their
// verification, so some are verified in their own goroutine and some by the connection's reader.
func TestManyNewTokensOnOneConnection(t *testing.T) { bubble.Run(t, testManyNewTokensOnOneConnection) }
func testManyNewTokensOnOneConnection(t *testing.T) {
	secret, file := bytes.Repeat([]byte("s"), 32), filepath.Join(t.TempDir(), "secret")
	must(0, os.WriteFile(file, secret, 0o600))(t)
	tokens := must(authn.NewVerifier(authn.TokenOptions{
		Issuer: "chat", Audience: "tidemark", Algorithms: []string{"HS256"}, SecretFile: file,
	}))(t)
	c := &secureCluster{t: t, Cluster: rpctest.Start(t, 1, rpctest.Options{
		Secure: true, Auth: func(_ string, o *authn.Options) { o.Tokens = tokens },
	})}
	conn, ctx := c.Nodes()[0].Dial(c.withToken("")), within(t)
	var calls sync.WaitGroup
	for i := range 600 {
		user, key, forged := fmt.Sprint("u", i), secret, i%3 == 0
		if forged {
			key = bytes.Repeat([]byte("f"), 32)
		}
		claims := jwt.MapClaims{"iss": "chat", "aud": "tidemark", "sub": user, "exp": time.Now().Add(time.Hour).Unix()}
		token := must(jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(key))(t)
		ctx := metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)
		calls.Go(func() {
			if i%2 == 0 {
				who, err := pb.NewAccessServiceClient(conn).WhoAmI(ctx, &pb.WhoAmIRequest{})
				if forged && status.Code(err) != codes.Unauthenticated || !forged && who.GetPrincipal() != user {
					t.Errorf("%s, forged %t: %v, %v", user, forged, who, err)
				}
				return
			}
			stream, err := pb.NewClusterServiceClient(conn).Backup(ctx, &pb.BackupRequest{})
			if err == nil {
				_, err = stream.Recv()
			}
			want := codes.PermissionDenied
			if forged {
				want = codes.Unauthenticated
			}
			if status.Code(err) != want {
				t.Errorf("the stream of %s ends with %v, want %v", user, err, want)
			}
		})
	}
	calls.Wait()
}
