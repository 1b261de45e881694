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
