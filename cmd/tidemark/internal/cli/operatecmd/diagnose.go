package operatecmd

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/internal/files/wholefile"
)

func diagnoseCommand(a *kit.App) *cobra.Command {
	var httpAddresses []string
	cmd := &cobra.Command{
		Use: "diagnose FILE", Short: "Write an archive for a bug report", Args: cobra.ExactArgs(1),
		Long: `Ask each of the --endpoints for its status, readiness, settings, metrics, goroutines and last log
lines, and write them into FILE as a gzipped tar archive. What a node does not deliver is named in the
archive instead. With authentication it needs the verb admin.

The archive has no secrets and no messages. It has addresses, and the log may name principals and
timelines.`,
		Example: "  tidemark diagnose report.tar.gz",
		RunE: func(cmd *cobra.Command, args []string) error {
			addresses, err := a.HTTPAddresses(httpAddresses)
			if err != nil {
				return err
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				return diagnose(ctx, a, c, addresses, args[0])
			})
		},
	}
	cmd.Flags().StringSliceVar(&httpAddresses, "http", nil, kit.HTTPUsage)
	return cmd
}

// finding is one file of the archive, or why it is missing.
type finding struct {
	name    string
	content []byte
	err     error
}

// diagnosedPages are the files that come from the HTTP port, with their paths there.
var diagnosedPages = [][2]string{
	{"readyz.txt", "/readyz"}, {"config.json", "/debug/config"}, {"metrics.txt", "/metrics"},
	{"goroutines.txt", "/debug/pprof/goroutine?debug=1"}, {"log.txt", "/debug/log"},
}

func diagnose(ctx context.Context, a *kit.App, c *client.Client, httpAddresses []string, file string) error {
	credentials, err := a.Global.Credentials.Read()
	if err != nil {
		return err
	}
	var findings []*finding
	var group sync.WaitGroup
	for i, endpoint := range a.Global.Endpoints {
		find := func(name string, get func() ([]byte, error)) {
			f := &finding{name: strings.NewReplacer(":", "_", "/", "_").Replace(endpoint) + "/" + name}
			findings = append(findings, f)
			group.Go(func() { f.content, f.err = get() })
		}
		find("status.json", func() ([]byte, error) {
			status, err := c.Cluster().At(endpoint).Status(ctx)
			if err != nil {
				return nil, err
			}
			return kit.JSONOf(status)
		})
		for _, page := range diagnosedPages {
			find(page[0], func() ([]byte, error) {
				return getPage(ctx, credentials.HTTPClient(nil), httpAddresses[i], page[1])
			})
		}
	}
	group.Wait()
	if err := writeArchive(file, findings); err != nil {
		return err
	}
	missing := 0
	for _, f := range findings {
		if f.err != nil {
			missing++
			fmt.Fprintf(a.Err, "%s is missing: %v\n", f.name, f.err)
		}
	}
	if missing == len(findings) {
		return errors.New("no node has answered")
	}
	document := map[string]any{"file": file, "files": len(findings) - missing, "missing": missing}
	return a.PrintOne(document, func(t *kit.Table) {
		t.Row("ARCHIVE", "FILES", "MISSING")
		t.Row(file, len(findings)-missing, missing)
	})
}

// maxPageBytes is far more than the goroutines of a busy node take, when equal ones are counted together.
const maxPageBytes = 32 << 20

func getPage(ctx context.Context, c *http.Client, address, path string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+path, nil)
	if err != nil {
		return nil, err
	}
	response, err := c.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK && path != "/readyz" {
		return nil, errors.New(response.Status)
	}
	return io.ReadAll(io.LimitReader(response.Body, maxPageBytes))
}

func writeArchive(name string, findings []*finding) (err error) {
	file, err := wholefile.Create(name, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Abort()) }()
	compressed := gzip.NewWriter(file)
	archive := tar.NewWriter(compressed)
	for _, f := range findings {
		name, content := f.name, f.content
		if f.err != nil {
			name, content = name+".missing", []byte(f.err.Error()+"\n")
		}
		header := &tar.Header{Name: name, Mode: 0o600, Size: int64(len(content)), ModTime: time.Now()}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		if _, err := archive.Write(content); err != nil {
			return err
		}
	}
	if err := cmp.Or(archive.Close(), compressed.Close()); err != nil {
		return err
	}
	return file.Commit()
}
