package messengercmd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/internal/auth/signin"
	"tidemark/messenger/search"
	pb "tidemark/rpc/tidemarkv1"
)

// searchFlags are a request, and those of its fields that need parsing.
type searchFlags struct {
	request             pb.SearchRequest
	urls, attributes    []string
	since, until, order string
}

func searchCommand(a *kit.App, ofIndex []*cobra.Command) *cobra.Command {
	var f searchFlags
	cmd := &cobra.Command{
		Use:   "search [QUERY]",
		Short: "Search messages, or run a search server",
		Long: `Ask a search server for the messages that have all words and "phrases" of the query, and none of
its -words. You find only what you may read. With several servers, their hits are merged.
If a server keeps only a window of time, the answer says where that begins.

Put -- before a query that begins with a minus, or with the word serve or rebuild.`,
		Example: `  tidemark search kernel panic
  tidemark search '"kernel panic" -solved' --prefix conv/ --sender alice --order score
  tidemark search --timelines lunch`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.complete(args); err != nil {
				return err
			}
			return runSearch(cmd.Context(), a, &f)
		},
	}
	flags, r := cmd.Flags(), &f.request
	flags.StringSliceVar(&f.urls, "search-url", []string{"http://" + server.DefaultSearchConfig().Listen},
		"search servers whose prefixes do not overlap, `URL`,…")
	flags.StringVar(&r.Prefix, "prefix", "", kit.PrefixUsage)
	flags.StringVar(&r.Timeline, "timeline", "", "only the timeline with this `id`")
	flags.StringVar(&r.Sender, "sender", "", "only messages of this sender")
	flags.StringVar(&r.Reader, "reader", "", kit.ReaderUsage)
	flags.StringVar(&r.Type, "type", "", "only messages of this type")
	flags.StringArrayVar(&f.attributes, "attribute", nil, "only hits with this attribute, `KEY=VALUE`; may be repeated")
	flags.StringVar(&f.since, "since", "", "only hits at or after this server time, in `RFC3339`")
	flags.StringVar(&f.until, "until", "", "only hits before this server time, in `RFC3339`")
	flags.BoolVar(&r.Timelines, "timelines", false, "find timelines by their attributes, in place of messages")
	flags.StringVar(&f.order, "order", "newest", "order of the hits: newest or score")
	flags.Uint32Var(&r.PageSize, "page-size", 20, "most hits to print, up to 100")
	flags.StringVar(&r.PageToken, "page-token", "", "continue after the page that printed this `token`")
	kit.Complete(cmd, "order", "newest", "score")
	cmd.AddCommand(ofIndex...)
	return cmd
}

// complete fills in the rest of the request.
func (f *searchFlags) complete(words []string) (err error) {
	r := &f.request
	r.Query = strings.Join(words, " ")
	if r.Order = pb.SearchOrder(pb.SearchOrder_value["SEARCH_ORDER_"+strings.ToUpper(f.order)]); r.Order == 0 {
		return exit.Usagef("--order must be newest or score; it is %q", f.order)
	}
	if len(f.urls) == 0 {
		return exit.Usagef("--search-url must not be empty")
	}
	if r.Since, err = parseTimestamp("--since", f.since); err != nil {
		return err
	}
	if r.Until, err = parseTimestamp("--until", f.until); err != nil {
		return err
	}
	r.Attributes, err = datacmd.ParseAttributes("--attribute", f.attributes)
	return err
}

// parseTimestamp returns nil for an empty text.
func parseTimestamp(flag, text string) (*timestamppb.Timestamp, error) {
	if text == "" {
		return nil, nil
	}
	at, err := kit.ParseTime(flag, text)
	return timestamppb.New(at), err
}

func runSearch(ctx context.Context, a *kit.App, f *searchFlags) error {
	credentials, err := a.Global.Credentials.Read()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, a.Global.Timeout)
	defer cancel()
	answers := make([]*pb.SearchResponse, len(f.urls))
	for i, address := range f.urls {
		if answers[i], err = askSearch(ctx, address, credentials, &f.request); err != nil {
			return err
		}
	}
	answer := search.Merge(&f.request, answers...)
	return kit.PrintMessage(a, answer, func(t *kit.Table) { searchRows(t, answer) })
}

func askSearch(
	ctx context.Context, address string, credentials signin.Credentials, r *pb.SearchRequest,
) (*pb.SearchResponse, error) {
	conn, err := kit.DialSearch(address, credentials)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	answer, err := pb.NewSearchServiceClient(conn).Search(ctx, r)
	if err != nil {
		return nil, kit.SearchError(address, credentials, err)
	}
	return answer, nil
}

func searchRows(t *kit.Table, answer *pb.SearchResponse) {
	t.Row("TIMELINE", "SEQ", "SERVER TIME", "SENDER", "TEXT")
	for _, hit := range answer.GetHits() {
		var text strings.Builder
		for _, part := range hit.GetSnippet() {
			if part.GetMatch() {
				text.WriteString("[" + part.GetText() + "]")
			} else {
				text.WriteString(part.GetText())
			}
		}
		t.Row(hit.GetTimeline(), hit.GetSeqId(), hit.GetServerTime().AsTime(), hit.GetSender(), text.String())
	}
	summary := fmt.Sprint("Hits: ", len(answer.GetHits()))
	if answer.Total != nil {
		summary += fmt.Sprint(" of ", answer.GetTotal())
	}
	if answer.GetRebuilding() {
		t.Row(summary + ". The index is being built, and hits may be missing.")
	} else {
		const step = 100 * time.Millisecond
		lag := answer.GetLag().AsDuration().Truncate(step) + step
		t.Row(fmt.Sprintf("%s. The index is at most %.1f s behind.", summary, lag.Seconds()))
	}
	if since := answer.GetIndexedSince(); since != nil {
		t.Row("Messages before " + since.AsTime().Format(time.RFC3339) + " were not searched: the index has a window.")
	}
	if token := answer.GetNextPageToken(); token != "" {
		t.Row("For more: --page-token " + token)
	}
}
