package authn

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark/testbed/must"
)

// signText signs claims in the order of their text.
func signText(claims string) string {
	encode := base64.RawURLEncoding.EncodeToString
	text := encode([]byte(`{"alg":"EdDSA"}`)) + "." + encode([]byte(claims))
	return text + "." + encode(must.Get(jwt.SigningMethodEdDSA.Sign(text, edKey)))
}

func TestNamesOfClaimsAreExact(t *testing.T) {
	t.Parallel()
	d := newDoor(must.Get(NewVerifier(tokenOptions(file(t, pemOf(edKey))))))
	past, future := in(-time.Hour), in(time.Hour)
	for claims, accepted := range map[string]bool{
		fmt.Sprintf(`"iss":"issuer","exp":%d,"EXP":%d`, past, future):            false,
		fmt.Sprintf(`"iss":"issuer","Exp":%d`, future):                           false,
		fmt.Sprintf(`"iss":"other","ISS":"issuer","exp":%d`, future):             false,
		fmt.Sprintf(`"iss":"other","iſſ":"issuer","exp":%d`, future):             false,
		fmt.Sprintf(`"iss":"issuer","exp":%d,"nbf":%[1]d,"Nbf":1`, future):       false,
		fmt.Sprintf(`"iss":"issuer","exp":%d,"Exp":%d`, future, past):            true,
		fmt.Sprintf(`"iss":"issuer","exp":%d,"IAT":%[1]d,"NBF":"later"`, future): true,
	} {
		if _, err := d.show(signText(`{"aud":"chat","sub":"alice",` + claims + `}`)); (err == nil) != accepted {
			t.Errorf("%s: %v", claims, err)
		}
	}
}

func TestExactNamesWinInTheDocumentsOfAnIssuer(t *testing.T) {
	t.Parallel()
	set := jwksWith(edKey, nil)
	for name, text := range map[string][]byte{
		"another list":     bytes.Replace(set, []byte(`]}`), []byte(`],"KEYS":[]}`), 1),
		"other fields":     bytes.Replace(set, []byte(`}]`), []byte(`,"Kid":"other","X":7}]`), 1),
		"only capitalized": bytes.Replace(bytes.Replace(set, []byte("keys"), []byte("Keys"), 1), []byte(`"kid"`), []byte(`"Kid"`), 1),
	} {
		if keys, err := parseKeys(text); err != nil || len(keys.public) != 1 || keys.public[0].id != "k" {
			t.Errorf("%s: got %+v, %v", name, keys, err)
		}
	}
	const document = `{"issuer":"i","jwks_uri":"https://a.test/keys","Issuer":"j","JWKS_URI":"https://b.test/keys"}`
	if address, err := discover([]byte(document), "file", "i"); address != "https://a.test/keys" {
		t.Errorf("the discovery document gives %q, %v", address, err)
	}
}
