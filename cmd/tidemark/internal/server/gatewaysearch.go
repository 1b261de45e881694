package server

import (
	"fmt"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/internal/api/gatewayname"
	"tidemark/internal/auth/pki"
)

// checkSearch checks the addresses of --search, and reads --search-ca.
func (c *GatewayConfig) checkSearch() error {
	encrypts := false
	for _, url := range c.Search {
		address, secure, err := gatewayname.SearchServer(url)
		switch {
		case err != nil:
			return exit.Usagef("--search must be http://HOST:PORT or https://HOST:PORT; it is %q", url)
		case !secure && !c.Insecure && !startup.IsLoopback(address):
			return exit.Usagef("--search %s is not on loopback, and tokens and messages would cross the network in "+
				"the clear; use https://, or confirm with --insecure", url)
		}
		encrypts = encrypts || secure
	}
	if c.SearchCA == "" {
		return nil
	}
	if !encrypts {
		return exit.Usagef("--search-ca needs an https:// URL in --search")
	}
	authorities, err := pki.OpenAuthorities(c.SearchCA)
	if err != nil {
		return startup.CredentialsError(fmt.Errorf("--search-ca: %w", err))
	}
	c.SearchAuthorities = authorities.Current
	c.files = append(c.files, authorities)
	return nil
}
