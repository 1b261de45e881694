package chat

import (
	"context"
	"crypto/ecdh"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/url"

	"tidemark"
)

// The backend keeps the Web Push subscriptions, and examples/push sends to them. docs/build/push.md describes both.
const (
	// pushRecord has the attribute "key": the public key of the push server, which writes it.
	pushRecord = recordPrefix + "push/server"
	// subscriptionPrefix and a user make a record with one attribute for each device.
	subscriptionPrefix = recordPrefix + "push/users/"

	maxEndpointBytes = 1024
	authSecretBytes  = 16
)

// subscription is the JSON of a browser's PushSubscription.
type subscription struct {
	Endpoint string `json:"endpoint"`
	Keys     struct {
		P256DH string `json:"p256dh"`
		Auth   string `json:"auth"`
	} `json:"keys"`
	// Until is when the session of the device ends, in seconds since 1970. The backend sets it.
	Until int64 `json:"until"`
}

// validate checks the form. The push server decides which hosts it calls.
func (s *subscription) validate() error {
	endpoint, err := url.Parse(s.Endpoint)
	if err != nil || endpoint.Scheme != "https" || endpoint.Host == "" || len(s.Endpoint) > maxEndpointBytes {
		return tidemark.Invalid("endpoint", "must be an https:// URL of up to %d bytes", maxEndpointBytes)
	}
	point, err := base64.RawURLEncoding.DecodeString(s.Keys.P256DH)
	if err == nil {
		_, err = ecdh.P256().NewPublicKey(point)
	}
	auth, authErr := base64.RawURLEncoding.DecodeString(s.Keys.Auth)
	if err != nil || authErr != nil || len(auth) != authSecretBytes {
		return tidemark.Invalid("keys", "must be those of a PushSubscription")
	}
	return nil
}

// pushKey returns the key with which a browser subscribes, or "" if no push server has ever run.
func (b *Backend) pushKey(ctx context.Context, _ tidemark.Principal, _ request) (any, error) {
	record, err := b.attributes(ctx, pushRecord)
	return record["key"], err
}

// subscribe keeps the subscription of the caller's device, or removes it if the request has none.
func (b *Backend) subscribe(r *http.Request, body request) (any, error) {
	ctx := r.Context()
	user, err := b.verify(ctx, bearer(r))
	if err != nil {
		return nil, err
	}
	token, err := b.parse(bearer(r), Audience)
	if err != nil {
		return nil, err
	}
	id := tidemark.TimelineID(subscriptionPrefix + user)
	if body.Subscription == nil {
		_, err = b.cluster.UpdateTimeline(ctx, id, nil, token.Device)
		return "", err
	}
	if err := body.Subscription.validate(); err != nil {
		return nil, err
	}
	body.Subscription.Until = token.IssuedAt.Add(sessionLifetime).Unix()
	encoded, err := json.Marshal(body.Subscription)
	if err != nil {
		return nil, err
	}
	others, err := b.attributes(ctx, id)
	if err != nil || others[token.Device] == string(encoded) {
		return "", err
	}
	delete(others, token.Device)
	evicted := makeRoom(others, len(token.Device)+len(encoded))
	_, err = b.cluster.UpdateTimeline(ctx, id, map[string]string{token.Device: string(encoded)}, evicted...)
	return "", err
}

// makeRoom takes the oldest devices out of a record until it has room for more bytes, and returns them.
func makeRoom(record map[string]string, bytes int) (evicted []string) {
	for len(record) > 0 && tidemark.AttributesFromMap(record).Size()+bytes > tidemark.MaxAttributesBytes {
		oldest, until := "", int64(0)
		for device, encoded := range record {
			var s subscription
			_ = json.Unmarshal([]byte(encoded), &s) // what cannot be read counts as the oldest
			if oldest == "" || s.Until < until {
				oldest, until = device, s.Until
			}
		}
		delete(record, oldest)
		evicted = append(evicted, oldest)
	}
	return evicted
}
