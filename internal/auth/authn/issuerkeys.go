package authn

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"tidemark"
	"tidemark/internal/auth/reload"
	"tidemark/internal/files/durable"
	"tidemark/internal/files/textfile"
)

const (
	// fileInterval is how often the files are read.
	fileInterval = time.Second
	// minSecretBytes is the least size of RFC 7518, section 3.2.
	minSecretBytes = 32
)

// open reads the keys that need no network.
func (v *Verifier) open() error {
	set := new(keySet)
	if isAddress(v.options.Keys) {
		v.fetches.setAddress(v.options.Keys)
	}
	if err := errors.Join(v.readSecret(set), v.readKeyFile(set)); err != nil {
		return err
	}
	if address := v.fetches.getAddress(); address != "" {
		cached, _ := os.ReadFile(v.options.CacheFile) // without it, tokens wait for the first fetch
		if text, same := bytes.CutPrefix(cached, []byte(address+"\n")); same {
			if keys, err := parseKeys(text); err == nil {
				set.replace(keys)
			}
		}
	} else if v.options.Keys != "" && len(set.public) == 0 {
		return fmt.Errorf("--jwt-keys %s: %w", v.options.Keys, set.countError())
	}
	v.keys.Store(set)
	return nil
}

// Watch keeps the keys current until ctx ends. While they cannot be read, the last ones stay in force.
func (v *Verifier) Watch(ctx context.Context) {
	for tick := time.Tick(fileInterval); ; {
		_ = v.refresh(ctx, false) // it logs its errors
		select {
		case <-ctx.Done():
			return
		case <-v.fetches.wake:
		case <-tick:
		}
	}
}

// Reload reads the files and fetches the keys now.
func (v *Verifier) Reload(ctx context.Context) error { return v.refresh(ctx, true) }

// refresh reads the files, and fetches the keys if that is due or forced. A failure of one source does not hold up
// another.
func (v *Verifier) refresh(ctx context.Context, force bool) error {
	v.refreshing.Lock()
	defer v.refreshing.Unlock()
	next := *v.keys.Load()
	var filesErr error
	if v.options.SecretFile != "" && reload.IsRepeatable(v.options.SecretFile) {
		filesErr = v.readSecret(&next)
	}
	if reload.IsRepeatable(v.options.Keys) {
		filesErr = errors.Join(filesErr, v.readKeyFile(&next))
	}
	v.filesErr.Store(&filesErr)
	v.publish(next)
	if address := v.fetches.begin(force); address != "" {
		keys, err := fetchKeys(ctx, address, v.options.Issuer)
		if err == nil && keys.text != next.text {
			next.replace(keys)
			v.publish(next)
			v.cache(address, keys.text)
		}
		v.fetches.end(err)
	}
	err := v.Broken()
	if warnings := v.Warnings(); len(warnings) > 0 && ctx.Err() == nil {
		v.lines.Warn(v.options.Logger, "keys", warnings[0], "error", err)
	}
	return err
}

// publish keeps the set in force if nothing has changed, so connections keep the callers that they have verified.
func (v *Verifier) publish(next keySet) {
	if old := v.keys.Load(); old.text != next.text || !bytes.Equal(old.secret, next.secret) {
		v.keys.Store(&next)
		if !next.covers(old) {
			v.withdrawals.Add(1)
		}
	}
}

func (v *Verifier) cache(address, text string) {
	if v.options.CacheFile == "" {
		return
	}
	if err := durable.WriteFile(v.options.CacheFile, []byte(address+"\n"+text), 0o600); err != nil {
		v.lines.Warn(v.options.Logger, "cache", "cannot keep the keys for tokens for the next start", "error", err)
	}
}

var errNoKeys = errors.New("the issuer publishes no usable key, so its tokens are refused")

// Broken returns why the keys could not be read the last time, or that there are none. Otherwise it returns nil.
func (v *Verifier) Broken() error {
	err := v.fetches.lastFailure()
	if filesErr := v.filesErr.Load(); filesErr != nil {
		err = cmp.Or(*filesErr, err)
	}
	if set := v.keys.Load(); err == nil && set.text != "" && len(set.public) == 0 {
		return errNoKeys
	}
	return err
}

// Warnings returns what operators should know about the keys. Every principal may see it.
func (v *Verifier) Warnings() (warnings []string) {
	switch err := v.Broken(); {
	case err == errNoKeys:
		warnings = append(warnings, err.Error())
	case err != nil:
		warnings = append(warnings, "cannot read the keys for tokens; the last ones stay in force")
	}
	if skipped := v.keys.Load().skipped; len(skipped) > 0 {
		warnings = append(warnings,
			fmt.Sprintf("%d of the keys for tokens cannot be used; %s", len(skipped), skipped[0]))
	}
	return warnings
}

// readKeyFile puts the keys of the file into set. If the file is a discovery document, the keys are fetched instead.
func (v *Verifier) readKeyFile(set *keySet) error {
	file := v.options.Keys
	if file == "" || isAddress(file) {
		return nil
	}
	text, err := textfile.Read(file)
	if err != nil {
		return fmt.Errorf("--jwt-keys: %w", err)
	}
	address, err := discover(text, file, v.options.Issuer)
	if err == nil && address == "" && (string(text) != set.text || len(text) == 0) {
		var keys issuerKeys
		if keys, err = parseKeys(text); err == nil {
			set.replace(keys)
		}
	}
	if err != nil {
		return fmt.Errorf("--jwt-keys %s: %w", file, err)
	}
	v.fetches.setAddress(address)
	return nil
}

// readSecret puts the secret into set.
func (v *Verifier) readSecret(set *keySet) error {
	if v.options.SecretFile == "" {
		return nil
	}
	data, err := os.ReadFile(v.options.SecretFile)
	if err != nil {
		return fmt.Errorf("--jwt-secret-file: %w", err)
	}
	text := textfile.Decode(data)
	secret := bytes.TrimRight(text, "\r\n")
	switch {
	case !bytes.Equal(text, data) && bytes.ContainsFunc(secret, func(r rune) bool { return r < ' ' || r > '~' }):
		// Random bytes can begin with a mark. Decoding them would refuse every token, without a reason.
		return tidemark.Invalid("jwt-secret-file", "has a byte order mark before a secret that is not ASCII; "+
			"save a text without the mark, or make a new secret with `openssl rand -hex 32`")
	case len(secret) < minSecretBytes:
		return tidemark.Invalid("jwt-secret-file", "has %d bytes; HS256 needs at least %d", len(secret), minSecretBytes)
	}
	set.secret = secret
	return nil
}
