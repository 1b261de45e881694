package authn

import (
	"unicode"
	"unicode/utf8"

	"tidemark"
	"tidemark/internal/auth/access"
)

// NoPrefix is the TokenOptions.PrincipalPrefix that leaves the issuer's names as they are.
const NoPrefix = "none"

// PrefixOf returns the text that a TokenOptions.PrincipalPrefix puts before each name.
func PrefixOf(option string) string {
	if option == NoPrefix {
		return ""
	}
	return option
}

// reserves reports whether no token may sign in as a principal, because users choose their names at the issuer.
//
// A prefix that ends with a separator, such as "user:", is a namespace of its own, so what an admin grants there is
// meant for that user. Without such a prefix, users share their names with operators and services.
func (a *Authenticator) reserves(principal tidemark.Principal, rules *access.Rules) bool {
	if principal == a.options.FirstAdmin {
		return true
	}
	if a.options.Tokens == nil { // a member has verified the token
		return false
	}
	prefix := a.options.Tokens.options.PrincipalPrefix
	last, _ := utf8.DecodeLastRuneInString(prefix)
	shared := prefix == "" || unicode.IsLetter(last) || unicode.IsDigit(last)
	return shared && rules.IsPrivileged(principal)
}
