package operatecmd

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health/grpc_health_v1"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/server"
)

func healthCommand(a *kit.App) *cobra.Command {
	address, live := server.DefaultConfig().HTTPListen, false
	cmd := &cobra.Command{
		Use:   "health",
		Short: "Ask the node on this machine whether it is ready",
		Long: `Ask /readyz of the node on this machine. The exit status is 0 if the node is ready, and 1 if not.
This is the health check of the container image, which has no other program. It finds the node by
the same environment and file as "tidemark serve". It sends no credentials, and so does not verify the
node's certificate.

With --endpoints on the command line, ask each of those nodes by the health check of gRPC instead, unless
--http-listen is set too. Endpoints in the environment or the file do not count.`,
		Example: "  tidemark health --config /etc/tidemark/tidemark.yaml",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), a.Global.Timeout)
			defer cancel()
			// A container has the endpoints of its whole cluster in its environment.
			if a.OnCommandLine("endpoints") {
				if !cmd.Flags().Changed("http-listen") {
					return probeEndpoints(ctx, a, live)
				}
				a.Warnf("--endpoints has no effect, because %s names the node", a.SourceOf("http-listen"))
			}
			path := "/readyz"
			if live {
				path = "/livez"
			}
			answer, err := probe(ctx, "https://"+address+path)
			if errors.Is(err, http.ErrSchemeMismatch) {
				answer, err = probe(ctx, "http://"+address+path)
			}
			if err == nil {
				_, err = fmt.Fprintln(a.Out, answer)
			}
			return err
		},
	}
	cmd.Flags().StringVar(&address, "http-listen", address, "`HOST:PORT` at which the node serves health checks")
	cmd.Flags().BoolVar(&live, "live", false, "ask /livez: whether the process answers at all")
	return cmd
}

// probeEndpoints fails for the first endpoint that is not well.
func probeEndpoints(ctx context.Context, a *kit.App, live bool) error {
	for _, endpoint := range a.Global.Endpoints {
		ready, err := probeGRPC(ctx, endpoint, credentials.NewTLS(&tls.Config{InsecureSkipVerify: true}))
		if err != nil {
			ready, err = probeGRPC(ctx, endpoint, insecure.NewCredentials())
		}
		if err != nil {
			return fmt.Errorf("%s does not answer: %w", endpoint, err)
		}
		if !ready && !live {
			return fmt.Errorf("%s is not ready; its /readyz says why", endpoint)
		}
	}
	_, err := fmt.Fprintln(a.Out, "ok")
	return err
}

func probeGRPC(ctx context.Context, endpoint string, transport credentials.TransportCredentials) (ready bool, _ error) {
	conn, err := grpc.NewClient("passthrough:///"+endpoint, grpc.WithTransportCredentials(transport))
	if err != nil {
		return false, err
	}
	defer conn.Close()
	reply, err := grpc_health_v1.NewHealthClient(conn).Check(ctx, &grpc_health_v1.HealthCheckRequest{})
	return reply.GetStatus() == grpc_health_v1.HealthCheckResponse_SERVING, err
}

// maxProbeBytes is more than a node ever says about its readiness.
const maxProbeBytes = 16 << 10

// probe returns the body of an answer with the status 200.
func probe(ctx context.Context, url string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}
	response, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxProbeBytes))
	answer := strings.TrimSpace(string(body))
	if err == nil && response.StatusCode != http.StatusOK {
		err = errors.New(answer)
	}
	return answer, err
}
