package chat

import (
	"context"
	"maps"
	"slices"

	"tidemark"
)

// signOut signs one device of the caller out for good, or all that are signed in now if the request names none.
func (b *Backend) signOut(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	subscriptions := tidemark.TimelineID(subscriptionPrefix + caller)
	if r.Device == "" {
		if b.config.Callers == nil {
			return nil, forbidden("a cluster without certificates signs out only one device at a time")
		}
		if _, err := b.cluster.Access().RevokePrincipal(ctx, caller); err != nil {
			return nil, err
		}
		return "", b.forget(ctx, subscriptions)
	}
	if err := validateDevice(r.Device); err != nil {
		return nil, err
	}
	if err := b.revoke(ctx, caller, r.Device); err != nil {
		return nil, err
	}
	_, err := b.cluster.UpdateTimeline(ctx, subscriptions, nil, r.Device)
	return "", err
}

// revoke ends the session and the tokens of a device. A cluster with certificates also ends its connections. One
// without them knows no tokens, so the backend keeps a record.
func (b *Backend) revoke(ctx context.Context, user tidemark.Principal, device string) (err error) {
	if b.config.Callers == nil {
		_, err = b.cluster.UpdateTimeline(ctx, deviceRecord(user, device), map[string]string{"revoked": "true"})
	} else {
		_, err = b.cluster.Access().SignOut(ctx, user, device)
	}
	return err
}

// deleteAccount signs the caller out everywhere, and has the cluster erase it. Its bans stay.
func (b *Backend) deleteAccount(ctx context.Context, caller tidemark.Principal, _ request) (any, error) {
	if _, err := b.signOut(ctx, caller, request{}); err != nil {
		return nil, err
	}
	if _, err := b.cluster.StartUserErasure(ctx, caller); err != nil {
		return nil, err
	}
	return "", b.forget(ctx, userRecord(caller))
}

// forget empties a record of the backend.
func (b *Backend) forget(ctx context.Context, id tidemark.TimelineID) error {
	record, err := b.attributes(ctx, id)
	if err == nil && len(record) > 0 {
		_, err = b.cluster.UpdateTimeline(ctx, id, nil, slices.Collect(maps.Keys(record))...)
	}
	return err
}
