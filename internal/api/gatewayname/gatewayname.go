// Package gatewayname checks what a gateway calls itself, the other gateways and its search servers. A gateway that
// starts and a check of its settings both use it.
package gatewayname

import (
	"net/url"
	"strings"

	"tidemark"
)

// MaxAddressBytes fit into a close frame, beside the reason and the time.
const MaxAddressBytes = 72

// Check returns an error unless own can name a gateway, and devices can be sent to each address of elsewhere.
func Check(own string, elsewhere []string) error {
	if err := tidemark.TimelineID(own).Validate("name"); err != nil {
		return err
	}
	for _, address := range elsewhere {
		u, err := url.Parse(address)
		if err != nil || u.Scheme != "http" && u.Scheme != "https" ||
			u.Host == "" || len(address) > MaxAddressBytes ||
			address != u.Scheme+"://"+u.Host+strings.TrimSuffix(u.EscapedPath(), "/") {
			return tidemark.Invalid("elsewhere", "must be http[s]://HOST[:PORT][/PATH] of at most %d bytes, "+
				"without a / at the end; it is %q", MaxAddressBytes, address)
		}
	}
	return nil
}
