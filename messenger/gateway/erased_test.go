package gateway

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func TestAnErasureEndsTheUsersSessions(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, nil)
		w.grant(tidemark.Grant{Subject: "backend", Verbs: tidemark.VerbEraseUser, Scope: "user:"})
		backend := w.credentials
		backend.Token = w.key("backend", "backend", 0)
		sdk := must.Get(backend.Client(w.Addresses(), client.WithDialOptions(bubble.DialOption(t))))
		defer sdk.Close()
		bob := w.site.connect(`"token": %q, "device": "d"`, w.token("user:bob", time.Hour))
		must.Get(sdk.StartUserErasure(within(t), "user:bob"))
		bob.goodbye("UNAUTHENTICATED", 4002)
		time.Sleep(time.Second) // a token has its issue time in whole seconds
		w.site.connect(`"token": %q, "device": "d"`, w.token("user:bob", time.Hour))
	})
}
