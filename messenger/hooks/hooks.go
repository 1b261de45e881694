// Package hooks posts the events of a cluster to an endpoint, signed as Standard Webhooks. docs/reference/hooks.md is
// its manual, and DESIGN.md has its state and the rules for rare cases.
//
// A Server is a client of the cluster, and keeps nothing of its own. The change feed is its queue: what is pending is
// what lies after a position, and that position moves only when the endpoint has answered. A failed attempt is
// dropped, and the next one reads the feed again. That bounds memory, and keeps redacted text out of retries. Only the
// events of a timeline on which the endpoint keeps failing wait in a queue of their own, without their content.
//
// Several servers may have one name. A lease lets one of them work, but safety does not rest on it: every position
// that any of them stores is behind events that the endpoint has answered. Two active servers only repeat events.
//
// This package has the lease, the division of users over servers, and the operator's commands. Packages webhook and
// notify make the events, package delivery sends them, and package hook has the words that they share.
package hooks

import "tidemark/messenger/hooks/hook"

// Users of a Server need these words of package hook.
type (
	Event   = hook.Event
	Options = hook.Options
	Request = hook.Request
	Blocked = hook.Blocked
	State   = hook.State
)

// The types of events.
const (
	TypeMessage      = hook.TypeMessage
	TypeRevision     = hook.TypeRevision
	TypeDeleted      = hook.TypeDeleted
	TypeParticipants = hook.TypeParticipants
	TypeUndelivered  = hook.TypeUndelivered
	TypeWithdrawn    = hook.TypeWithdrawn
	TypeCorrected    = hook.TypeCorrected
	TypeReacted      = hook.TypeReacted
	TypeBadge        = hook.TypeBadge
	TypePosted       = hook.TypePosted
	TypeRetracted    = hook.TypeRetracted
	TypePresence     = hook.TypePresence
	TypeGap          = hook.TypeGap
)

// These make and check Options.
var (
	ParseURL       = hook.ParseURL
	CheckName      = hook.CheckName
	Selectable     = hook.Selectable
	ChannelModes   = hook.ChannelModes
	Basic          = hook.Basic
	DefaultOptions = hook.DefaultOptions
)
