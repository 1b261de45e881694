package service

import (
	"crypto/sha256"
	"encoding/base64"

	"tidemark"
)

// A page token says where the next page of a listing begins, and which listing it belongs to.
// It is URL-safe base64 without padding of:
//
//	u8    version, 2
//	8 B   first bytes of the SHA-256 of the query
//	20 B  the history of the cluster
//	rest  what the page before ended with
//
// In a cluster without a name the version is 1, and there is no history. The server keeps no
// state, so any node takes a token, and a token never expires.
const (
	bareTokenVersion = 1
	tokenVersion     = 2
	tokenQueryHash   = 8
)

var errNoPageToken = tidemark.Invalid("page_token", "is not a next_page_token of this API")

// pageToken returns the token of the page that begins after after. query must name the listing
// and everything that decides what is in it.
func (g *readGate) pageToken(query string, after []byte) string {
	history := g.store.Applied().History
	if history.IsZero() {
		return base64.RawURLEncoding.EncodeToString(append(tokenHeader(bareTokenVersion, query), after...))
	}
	return base64.RawURLEncoding.EncodeToString(append(history.Append(tokenHeader(tokenVersion, query)), after...))
}

// parsePageToken returns what the page before ended with, or nil for the first page. It binds the
// consistency to the token's history.
func parsePageToken(token, query string, c *Consistency) (after []byte, err error) {
	if token == "" {
		return nil, nil
	}
	raw, err := base64.RawURLEncoding.Strict().DecodeString(token)
	size := 1 + tokenQueryHash
	if err == nil && len(raw) > 0 && raw[0] == tokenVersion {
		size += tidemark.HistoryBytes
	}
	switch {
	case err != nil || len(raw) <= size || raw[0] != bareTokenVersion && raw[0] != tokenVersion:
		return nil, errNoPageToken
	case string(raw[:1+tokenQueryHash]) != string(tokenHeader(raw[0], query)):
		return nil, tidemark.Invalid("page_token",
			"belongs to another query; ask for the next page with the fields of the first")
	}
	if raw[0] == tokenVersion {
		c.listed = tidemark.DecodeHistory(raw[1+tokenQueryHash:])
	}
	return raw[size:], nil
}

func tokenHeader(version byte, query string) []byte {
	hash := sha256.Sum256([]byte(query))
	return append([]byte{version}, hash[:tokenQueryHash]...)
}

// Listing is what all requests for a listing say.
type Listing struct {
	// PageSize bounds the page; 0 for tidemark.DefaultListItems, at most tidemark.MaxListItems.
	PageSize int
	// PageToken is that of the page before; empty for the first page.
	PageToken   string
	Consistency Consistency
}

// prepare validates what all listings say, of things that errors name. after is where the page
// begins, which the token of the query's last page says; nil for the start.
func (l *Listing) prepare(query, things string) (after []byte, err error) {
	if err := setLimit("page_size", &l.PageSize, tidemark.DefaultListItems, tidemark.MaxListItems, things); err != nil {
		return nil, err
	}
	return parsePageToken(l.PageToken, query, &l.Consistency)
}

// prepareAfter is prepare for listings that page by the ids of timelines.
func (l *Listing) prepareAfter(query, things string) (after tidemark.TimelineID, err error) {
	end, err := l.prepare(query, things)
	if err != nil || end == nil {
		return "", err
	}
	after = tidemark.TimelineID(end)
	return after, after.Validate("page_token")
}
