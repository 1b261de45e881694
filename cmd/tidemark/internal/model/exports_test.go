package model

import (
	"bytes"
	"fmt"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
)

// copyByExport moves all rooms with their dialogs into an empty cluster. The messages must have their terms there, and
// the users their lists.
func copyByExport(w *world) bool {
	w.log(w.live, "is exported with its dialogs")
	var file bytes.Buffer
	lines := exchange.NewWriter(&file)
	must((&transfer.Export{Prefix: "conv/", Dialogs: true}).Run(w.ctx, w.live.admin, lines))
	check(lines.Close())

	s := startSite(w, 1, nil)
	defer s.destroy()
	must(s.cluster.Certificates.FirstKey(w.ctx, s.cluster.Addresses(), network(w)))
	must((&transfer.History{}).Run(w.ctx, s.admin, exchange.NewReader(&file)))
	s.reference = w.live.clone()
	for _, r := range s.rooms {
		r.title = ""      // of the attributes, an export has only the timer and the lifetime
		if !r.collapsed { // no call tells the exporter which replies count for nobody
			r.switched = 0
		}
		if r.first <= r.last() {
			check(s.comparePage(w, s.admin, r, r.first, "the admin"))
		}
	}
	for _, u := range users {
		s.judge(func() error {
			got := rows{}
			for _, d := range must(s.admin.ListDialogs(w.ctx, u, "", client.DialogPreviews(), client.HiddenDialogs())).Dialogs {
				got[d.Timeline] = rowOfDialog(d)
			}
			return s.rows(u).compare(fmt.Sprint("the imported list of ", u), got)
		})
	}
	return true
}
