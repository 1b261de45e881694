package tidemark

import "slices"

// The limits of blocks.
const (
	// MaxBlocks bounds the users that one user has blocked. All of them then fit into one frame of a gateway.
	MaxBlocks = 1000
	// MaxBlockChanges bounds the users of one BlockChange.
	MaxBlockChanges = 100
)

// Blocks are the users that one user has blocked.
type Blocks struct {
	// Users are in byte order.
	Users []Principal
	// Version is the log index of the last change, or 0 if the user has never blocked anybody.
	Version uint64
}

// Has reports whether a user, or the user of a device, is blocked.
func (b Blocks) Has(sender string) bool {
	_, found := slices.BinarySearch(b.Users, Principal(UserOf(sender)))
	return found
}

// BlockChange blocks and unblocks users. Applying it twice has the effect of applying it once.
type BlockChange struct{ Block, Unblock []Principal }

// Validate returns an *InvalidError unless the change is valid for the user.
func (c *BlockChange) Validate(user Principal) error {
	if err := user.ValidateUser("user"); err != nil {
		return err
	}
	if n := len(c.Block) + len(c.Unblock); n == 0 || n > MaxBlockChanges {
		return Invalid("block", "and unblock have %d users; they must have 1 to %d together", n, MaxBlockChanges)
	}
	all := slices.Concat(c.Block, c.Unblock)
	for i, other := range all {
		field := "block"
		if i >= len(c.Block) {
			field = "unblock"
		}
		if err := other.Validate(field); err != nil {
			return err
		}
		switch {
		case other == user:
			return Invalid(field, "has the user itself")
		case slices.Contains(all[:i], other):
			return Invalid(field, "has %q, which the change names twice", other)
		}
	}
	return nil
}
