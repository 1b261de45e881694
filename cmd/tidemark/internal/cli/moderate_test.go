package cli

import (
	"fmt"
	"testing"

	"tidemark/internal/auth/pki"
	"tidemark/testbed/rpctest"
)

func TestAModeratorTakesDownAndNothingElse(t *testing.T) {
	t.Parallel()
	cluster := rpctest.Start(t, 1, rpctest.Options{Secure: true})
	s := &shell{t: t, endpoint: cluster.Addresses()[0]}
	files, err := cluster.Certificates.IssueClient("desk", year)
	if err != nil {
		t.Fatal(err)
	}
	as := func(f pki.Files) string { return fmt.Sprintf(" --ca %s --cert %s --cert-key %s", f.CA, f.Cert, f.Key) }
	admin, desk := as(cluster.Certificates.AdminFiles), as(files)
	s.quiet("append conv/1 spam --sender eve" + admin)
	s.quiet("can moderate conv/1"+admin, "yes")
	s.want(1, "can moderate conv/1"+desk, "do not allow moderate")
	s.want(0, "grant desk moderate,read conv/"+admin)
	s.want(1, "revise conv/1 1 other"+desk, "revise")
	s.quiet("redact conv/1 1" + desk)
	s.matches("read conv/1"+desk, `\(redacted\) 2 \S+ desk .*\(redacts 1\)$`)

	s.quiet("participants conv/1 --add bob" + admin)
	s.want(1, "export --prefix conv/"+desk, "need the verbs", "ack-any", "recipients", "--dialogs=false")
	s.want(0, "export --dialogs=false --prefix conv/"+desk, "left out: dialogs")
	s.want(0, "grant desk ack-any,recipients conv/"+admin)
	s.want(1, "export --prefix conv/"+desk, "it needs backup")
	file := s.want(0, "export --prefix conv/"+admin, "exported 1 dialog").out
	s.want(0, "import --keep-times --prefix moved/ "+s.file(file)+admin, "1 dialogs")
}
