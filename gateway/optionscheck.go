package gateway

import (
	"cmp"

	"tidemark"
)

// Check returns the error with which New would refuse Name or Elsewhere. It needs no cluster.
func (o *Options) Check() error {
	return cmp.Or(tidemark.TimelineID(o.Name).Validate("name"), checkElsewhere(o.Elsewhere))
}
