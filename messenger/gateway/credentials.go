package gateway

import (
	"sync"
	"time"
)

// credentials are what a session is signed in with. Its methods are safe for concurrent use, and take no other lock.
type credentials struct {
	mu    sync.Mutex
	token string
	// key is the name of the API key, if the token is one.
	key    string
	expiry *time.Timer
	// confirmed says that the cluster has accepted a token. Neither it nor ended turns false again.
	confirmed, ended bool
}

func (c *credentials) currentToken() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.token
}

func (c *credentials) keyName() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.key
}

// signedIn reports whether the cluster has accepted a token, and the session has not ended.
func (c *credentials) signedIn() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.confirmed && !c.ended
}

func (c *credentials) setToken(token string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.token = token
}

// confirm takes what the cluster has said of a token, and reports false if the session has another one by now. Unless
// left is nil, expire is called after that time.
func (c *credentials) confirm(token, key string, left *time.Duration, expire func()) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if token != c.token || c.ended {
		return false
	}
	c.confirmed = true
	c.key = key
	if c.expiry != nil {
		c.expiry.Stop()
	}
	if left != nil {
		c.expiry = time.AfterFunc(*left, expire)
	}
	return true
}

func (c *credentials) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = true
	if c.expiry != nil {
		c.expiry.Stop()
	}
}
