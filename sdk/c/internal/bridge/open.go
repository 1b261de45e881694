package bridge

import (
	"errors"
	"maps"
	"math"
	"os"
	"path/filepath"
	"sync"
	"time"

	"tidemark"
	"tidemark/device"
	"tidemark/device/boltstore"
)

// options are those of "open".
type options struct {
	Path     string
	Gateways []string
	// Tokens has the app asked for tokens. Wipe empties the store first.
	Tokens, Wipe bool

	// These are those of device.Options.
	User, Device, Conversations, AppVersion             string
	Offline, AdoptCopy, OverwritingEdits, WithoutPushes bool
	MaxAttempts                                         int
	MaxAgeMillis, MaxStoreBytes                         int64
	MaxBehind                                           uint64
}

func (o *options) config() device.Config {
	return device.Config{
		User: o.User, Device: o.Device, Conversations: o.Conversations, AdoptCopy: o.AdoptCopy,
		OverwritingEdits: o.OverwritingEdits, WithoutPushes: o.WithoutPushes,
		MaxAttempts: o.MaxAttempts, MaxBehind: o.MaxBehind, MaxStoreBytes: o.MaxStoreBytes,
		MaxAge: time.Duration(min(o.MaxAgeMillis, math.MaxInt64/int64(time.Millisecond))) * time.Millisecond,
	}
}

// validate comes first, so that bad options neither close another client nor wipe a store.
func (o *options) validate() error {
	switch {
	case o.Path == "":
		return tidemark.Invalid("path", "is required")
	case len(o.Gateways) == 0:
		return tidemark.Invalid("gateways", "must have an address")
	case o.MaxAttempts < 0 || o.MaxAgeMillis < 0 || o.MaxStoreBytes < 0:
		return tidemark.Invalid("maxAttempts, maxAgeMillis and maxStoreBytes", "must not be negative")
	}
	for _, gateway := range o.Gateways {
		if socketURL(gateway) == "" {
			return tidemark.Invalid("gateways", "has %.200q; an address is like https://chat.example.com", gateway)
		}
	}
	_, err := device.OpenReplica(&device.Memory{}, o.config())
	return err
}

func (c *client) open(r *request) (any, error) {
	o := &r.Options
	if c.device != nil {
		return nil, tidemark.Invalid("call", "open has succeeded before; create another client")
	}
	if err := o.validate(); err != nil {
		return nil, err
	}
	parts := device.Options{
		Config: o.config(), AppVersion: o.AppVersion, Offline: o.Offline,
		Dial: newDialer(&c.host, o.Gateways).dial, OnEvent: c.events.tell,
	}
	if o.Tokens {
		parts.Token = c.host.token
	}
	return nil, c.paths.claim(c, o, func(path string) (err error) {
		if c.store, err = openStore(path, o.Wipe); err != nil {
			return err
		}
		parts.Store = c.store
		if c.device, err = device.Open(parts); err != nil {
			return errors.Join(err, c.store.Close())
		}
		return nil
	})
}

func openStore(path string, wipe bool) (*boltstore.Store, error) {
	store, err := boltstore.Open(path)
	switch {
	case wipe && errors.Is(err, device.ErrCorrupt):
		if err := os.Remove(path); err != nil {
			return nil, err
		}
		return boltstore.Open(path)
	case wipe && err == nil:
		if err := device.Wipe(store); err != nil {
			return nil, errors.Join(err, store.Close())
		}
	}
	return store, err
}

// paths knows which client has which file. A hot restart of an app loses its handles and keeps its process, so the
// lock of the file would never end by itself.
type paths struct {
	mu     sync.Mutex
	owners map[string]owner
}

type owner struct {
	client       *client
	user, device string
}

// claim closes the client that has the path, and then calls open.
func (p *paths) claim(c *client, o *options, open func(path string) error) error {
	path, err := resolve(o.Path)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if old, ok := p.owners[path]; ok {
		fits := o.Wipe || old.user == o.User && (old.device == o.Device || o.AdoptCopy)
		if !fits && !old.client.isStopped() {
			return device.ErrOtherAccount
		}
		old.client.stop(errReopened)
		<-old.client.closed
	}
	if err := open(path); err != nil {
		return err
	}
	if p.owners == nil {
		p.owners = map[string]owner{}
	}
	p.owners[path] = owner{c, o.User, o.Device}
	return nil
}

func (p *paths) release(c *client) {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.owners, func(_ string, o owner) bool { return o.client == c })
}

// resolve gives a file one name, whether it exists or not. The folders of apps on Android and iOS have two.
func resolve(path string) (string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	if existing, err := filepath.EvalSymlinks(path); err == nil {
		return existing, nil
	}
	dir, err := filepath.EvalSymlinks(filepath.Dir(path))
	return filepath.Join(dir, filepath.Base(path)), err
}
