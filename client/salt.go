package client

import (
	"maps"

	"tidemark"
)

// Salted returns a copy of the draft with a new random attribute [tidemark.SaltAttribute]. Once such a message is
// redacted, nobody can confirm a guess of its content from the hashes that remain. The salt takes 35 of the 4,096 bytes
// for attributes, and readers get it among the others. Only a timeline without participants needs this: the cluster
// salts the messages of a conversation.
//
// The salt is part of the content. The client's own retries keep it. To append again under the same ID, use the
// result again, and store its attributes along with the ID.
func (d Draft) Salted() Draft {
	d.Attributes = salted(d.Attributes)
	return d
}

// Salted is [Draft.Salted] for a revision. Each revision has a hash of its own, and needs a salt of its own.
func (c Content) Salted() Content {
	c.Attributes = salted(c.Attributes)
	return c
}

func salted(attributes map[string]string) map[string]string {
	all := make(map[string]string, len(attributes)+1)
	maps.Copy(all, attributes)
	all[tidemark.SaltAttribute] = tidemark.NewSalt()
	return all
}
