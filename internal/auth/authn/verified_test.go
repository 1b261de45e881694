package authn

import (
	"encoding/binary"
	"fmt"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/testbed/must"
)

// A gateway has far more users than a connection remembers, and each of them makes several calls at once.
func TestEachTokenIsVerifiedOnce(t *testing.T) {
	for _, users := range []int{10, 1000} {
		d := newDoor(must.Get(NewVerifier(tokenOptions(file(t, pemOf(edKey))))))
		proofs := make([]Proof, users)
		for i := range proofs {
			proofs[i].Authorization = "Bearer " + sign(jwt.SigningMethodEdDSA, edKey, "", jwt.MapClaims{"sub": fmt.Sprint("u", i)})
		}
		if !d.MustVerify(&d.connection, proofs[0]) {
			t.Error("a new token needs no verification")
		}
		var calls sync.WaitGroup
		for _, connection := range []*Connection{&d.connection, &d.connection, {From: "elsewhere"}} {
			calls.Go(func() {
				for i, proof := range proofs {
					caller, err := d.Authenticate(connection, proof)
					if err != nil || caller.Name != fmt.Sprint("u", i) || caller.From != connection.From {
						t.Errorf("user %d is %+v: %v", i, caller, err)
					}
				}
			})
		}
		calls.Wait()
		if checked := d.SignatureChecks(); checked != uint64(users) || d.MustVerify(new(Connection), proofs[0]) {
			t.Errorf("%d signatures were checked for %d users", checked, users)
		}
	}
}

func TestARememberedTokenEnds(t *testing.T) {
	for name, end := range map[string]func(d *door, keys string){
		"expired": func(*door, string) { time.Sleep(2 * time.Hour) },
		"revoked": func(d *door, _ string) {
			d.rules = d.rules.With(tidemark.AccessRecord{Revocation: &tidemark.Revocation{Principal: "alice", NotBefore: now()}})
		},
		"withdrawn": func(d *door, keys string) {
			must.Get(0, os.WriteFile(keys, pemOf(ecKey), 0o600))
			must.Get(0, d.options.Tokens.Reload(t.Context()))
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			keys := file(t, pemOf(edKey))
			d := newDoor(must.Get(NewVerifier(tokenOptions(keys))))
			proof := Proof{Authorization: "Bearer " + sign(jwt.SigningMethodEdDSA, edKey, "", nil)}
			must.Get(d.Authenticate(new(Connection), proof))
			end(d, keys)
			if _, err := d.Authenticate(new(Connection), proof); err != tidemark.ErrUnauthenticated {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

func TestVerifiedTokensAreBoundedAndKeepThoseInUse(t *testing.T) {
	var tokens verifiedTokens
	keys, inUse := new(keySet), hashOf("in use")
	tokens.put(inUse, keys, verifiedToken{})
	for i := range 3 * verifiedPerGeneration {
		var hash tokenHash
		binary.BigEndian.PutUint64(hash[:], uint64(i))
		tokens.put(hash, keys, verifiedToken{})
		if _, found := tokens.get(inUse, keys); !found {
			t.Fatalf("the token in use is forgotten after %d others", i)
		}
	}
	if n := len(tokens.young) + len(tokens.old); n > 2*verifiedPerGeneration {
		t.Errorf("%d tokens are remembered", n)
	}
}
