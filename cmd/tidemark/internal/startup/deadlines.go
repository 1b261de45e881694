package startup

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"os"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark/housekeeping/lookout"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/reload"
	"tidemark/internal/failstop/pause"
	"tidemark/rpc/tidemarkv1"
)

// reportPatience is how long one node may take for a report.
const reportPatience = 5 * time.Second

// WatchDeadlines tells the cluster and the log when the server's credentials expire, until stop is called. role names
// the server in the status.
func (s *Server) WatchDeadlines(role string, endpoints []string) (stop func()) {
	host, _ := os.Hostname() // the name only tells operators where to look
	_, port, _ := net.SplitHostPort(s.Callers.Addr().String())
	w := &deadlineWatch{
		files: s.credentials, endpoints: endpoints, holder: lookout.FitName(role + " " + net.JoinHostPort(host, port)),
		warned: make(map[lookout.Kind]time.Time),
	}
	ctx, stop := context.WithCancel(context.Background())
	s.watching.Go(func() {
		w.report(ctx)
		for pause.For(ctx, lookout.ReportInterval) {
			w.report(ctx)
		}
	})
	return stop
}

// deadlineWatch reports the deadlines of one server.
type deadlineWatch struct {
	files     *credentials
	endpoints []string
	holder    string
	warned    map[lookout.Kind]time.Time
	// token is the deadline of the last JSON Web Token.
	token lookout.Deadline
}

func (w *deadlineWatch) report(ctx context.Context) {
	request := new(tidemarkv1.ReportDeadlinesRequest)
	for _, d := range w.held() {
		if d.Kind != lookout.ServerCertificate { // pki.ExpiryLog has those
			w.warn(d)
		}
		request.Deadlines = append(request.Deadlines, &tidemarkv1.Deadline{
			Kind: string(d.Kind), Name: d.Name, Holder: d.Holder,
			IssuedAt: timestamppb.New(d.Issued), ExpiresAt: timestamppb.New(d.Expires),
		})
	}
	if len(request.Deadlines) == 0 && w.files.own.Token == "" {
		return
	}
	for _, endpoint := range w.endpoints {
		err := w.tell(ctx, endpoint, request)
		if err == nil {
			return
		}
		// The server's own calls show an outage.
		w.files.logger.Debug("cannot report the deadlines of the credentials", "endpoint", endpoint, "error", err)
	}
}

// tell also asks when the server's API key expires, which only the cluster knows.
func (w *deadlineWatch) tell(ctx context.Context, endpoint string, request *tidemarkv1.ReportDeadlinesRequest) error {
	conn, err := w.files.own.Dial(endpoint)
	if err != nil {
		return err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, reportPatience)
	defer cancel()
	me, err := tidemarkv1.NewAccessServiceClient(conn).WhoAmI(ctx, new(tidemarkv1.WhoAmIRequest))
	if err != nil {
		return err
	}
	if expires := me.GetExpiresAt(); me.GetKey() != "" && expires != nil {
		w.warn(lookout.Deadline{Kind: lookout.APIKey, Name: me.GetKey(), Holder: w.holder, Expires: expires.AsTime()})
	}
	_, err = tidemarkv1.NewClusterServiceClient(conn).ReportDeadlines(ctx, request)
	return err
}

func (w *deadlineWatch) warn(d lookout.Deadline) {
	if d.IsNear(time.Now()) && time.Since(w.warned[d.Kind]) >= 24*time.Hour {
		w.warned[d.Kind] = time.Now()
		d.Warn(w.files.logger)
	}
}

// held returns the deadlines in the server's files. The nodes see the certificate with which it signs in.
func (w *deadlineWatch) held() (all []lookout.Deadline) {
	if public := w.files.public; public != nil {
		all = append(all, ofChain(w.holder, public.Current()))
	}
	w.files.mu.Lock()
	sources := append(w.files.sources(), w.files.further...)
	w.files.mu.Unlock()
	for _, source := range sources {
		if _, trusts := source.(*reload.Files[x509.CertPool]); !trusts {
			continue
		}
		if c := pki.LastAuthority(source.Reload().Names); c != nil {
			all = append(all, lookout.OfCertificate(lookout.Authority, w.holder, c))
		}
	}
	claims := jwt.MapClaims{} // a struct would take a claim EXP for exp
	_, _, err := jwt.NewParser().ParseUnverified(w.files.own.CurrentToken(), claims)
	expires, _ := claims.GetExpirationTime()
	if err != nil || expires == nil {
		return all
	}
	if !w.token.Expires.Equal(expires.Time) {
		subject, _ := claims.GetSubject()
		w.token = lookout.Deadline{
			Kind: lookout.Token, Name: lookout.FitName(subject), Holder: w.holder,
			Issued: time.Now(), Expires: expires.Time,
		}
	}
	if issued, _ := claims.GetIssuedAt(); issued != nil {
		w.token.Issued = issued.Time
	}
	return append(all, w.token)
}

// ofChain returns the deadline of a certificate, or of an intermediate authority that expires earlier.
func ofChain(holder string, chain *tls.Certificate) lookout.Deadline {
	d := lookout.OfCertificate(lookout.ServerCertificate, holder, chain.Leaf)
	for _, encoded := range chain.Certificate[1:] {
		if c, err := x509.ParseCertificate(encoded); err == nil && c.NotAfter.Before(d.Expires) {
			d.Expires = c.NotAfter
		}
	}
	return d
}
