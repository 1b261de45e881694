package cli

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/server"
)

func healthCommand(a *app) *cobra.Command {
	address, live := server.DefaultConfig().HTTPListen, false
	cmd := &cobra.Command{
		Use:   "health",
		Short: "Ask the node on this machine whether it is ready",
		Long: `Ask /readyz of the node on this machine. The exit status is 0 if the node is ready, and 1 if not.
This is the health check of the container image, which has no other program. It finds the node by
the same environment and file as "tidemark serve". It sends no credentials, and so does not verify the
node's certificate.`,
		Example: "  tidemark health --config /etc/tidemark/tidemark.yaml",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), a.global.timeout)
			defer cancel()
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
