package chat

import (
	"crypto/ecdh"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"tidemark/testbed/must"
)

func testSubscriptions(s site) {
	point := base64.RawURLEncoding.EncodeToString(must.Get(ecdh.P256().GenerateKey(rand.Reader)).PublicKey().Bytes())
	const body = `{"device": "other", "subscription": {"endpoint": %q, "keys": {"p256dh": %q, "auth": %q}}}`
	auth, endpoint := strings.Repeat("A", 22), "https://127.0.0.1/"+strings.Repeat("x", 1000)
	token := func(age int) string {
		signedIn := time.Now().Add(-time.Duration(age) * time.Hour)
		return must.Get(s.backend.sign(newClaims("pia", fmt.Sprint("d", age), signedIn), Audience, time.Hour))
	}
	has := func(want ...string) {
		s.Helper()
		record := must.Get(s.backend.attributes(s.Context(), subscriptionPrefix+UserPrefix+"pia"))
		if got := slices.Sorted(maps.Keys(record)); !slices.Equal(got, want) {
			s.Errorf("the devices are %v, want %v", got, want)
		}
	}
	s.want(http.StatusUnauthorized, s.session("pia", "d"), "subscription", body, endpoint, point, auth)
	for _, wrong := range [][]any{
		{"http://127.0.0.1/", point, auth}, {endpoint + endpoint, point, auth}, {endpoint, auth, auth},
		{endpoint, point, point},
	} {
		s.want(http.StatusBadRequest, token(1), "subscription", body, wrong...)
	}
	has()
	for _, age := range []int{2, 4, 1, 1, 3} {
		s.ok(token(age), "subscription", body, endpoint, point, auth)
	}
	has("d1", "d2", "d3")
	s.ok(token(2), "subscription", "{}")
	has("d1", "d3")
}
