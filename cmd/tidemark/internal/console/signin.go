package console

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// SignIn has what some OpenID providers need besides an issuer and a client id. All fields are optional.
type SignIn struct {
	// Scopes are requested in place of openid.
	Scopes []string `json:"oidc_scopes,omitempty"`
	// Audience is sent as the parameter audience, and Resource as the parameter resource of RFC 8707. Without the
	// one that it knows, a provider may give a token that is not a JSON Web Token.
	Audience string `json:"oidc_audience,omitempty"`
	Resource string `json:"oidc_resource,omitempty"`
	// Token is the one that the page shows to the nodes: access, which empty means too, or id.
	Token string `json:"oidc_token,omitempty"`
	// Origins are those of the provider's endpoints, if they differ from that of the issuer.
	Origins []string `json:"oidc_origins,omitempty"`
}

// validate returns an error that names the flag of a field that is not valid. issuer is Options.Issuer.
func (s SignIn) validate(issuer string) error {
	scopes := strings.Fields(strings.Join(s.Scopes, " "))
	switch {
	case issuer == "" && (s.Audience+s.Resource+s.Token != "" || len(s.Scopes)+len(s.Origins) > 0):
		return errors.New("the flags that begin with --oidc- need --oidc-issuer")
	case s.Token != "" && s.Token != "access" && s.Token != "id":
		return fmt.Errorf("--oidc-token must be access or id; it is %q", s.Token)
	case s.Token == "id" && len(s.Scopes) > 0 && !slices.Contains(scopes, "openid"):
		return errors.New("--oidc-token id needs openid among --oidc-scopes")
	case s.Resource != "" && !strings.Contains(s.Resource, ":"):
		return fmt.Errorf("--oidc-resource must be an absolute URI; it is %q", s.Resource)
	}
	return nil
}
