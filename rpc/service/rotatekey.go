package service

import (
	"context"
	"fmt"
	"time"

	"tidemark"
)

// RotateKeepingLifetime is ChangeAccess for a rotation that names no lifetime. The new secret lasts as long as the
// present one did. The log entry and the audit record have that lifetime, so the call needs no feature level.
func (s *Service) RotateKeepingLifetime(ctx context.Context, c *tidemark.AccessChange) (AccessChanged, error) {
	if _, err := s.guard.authorizeAdmin(ctx); err != nil {
		return AccessChanged{}, err
	}
	if err := c.Validate(); err != nil {
		return AccessChanged{}, err
	}
	if _, _, err := s.guard.awaitAllowed(ctx, &Consistency{}, onCluster(tidemark.VerbAdmin)); err != nil {
		return AccessChanged{}, err
	}
	record, found := s.options.Auth.Rules().Get(tidemark.AccessRecord{Key: &tidemark.Key{Name: c.Name}})
	if !found {
		return AccessChanged{}, fmt.Errorf("%w: key %s", tidemark.ErrAccessRecordNotFound, c.Name)
	}
	rotation := *c
	if secret := record.Key.Current; secret.Expires != 0 {
		// After a revocation that is dated ahead of the cluster clock, Issued can be later than Expires.
		rotation.Lifetime = max(time.Duration(secret.Expires-secret.Issued), time.Nanosecond)
	}
	return s.ChangeAccess(ctx, &rotation)
}
