package model

import (
	"bytes"
	"fmt"
	"slices"

	"tidemark"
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
	for _, u := range users { // an export with a prefix has the blocks of participants
		if !slices.ContainsFunc(roomIDs, func(id tidemark.TimelineID) bool { return slices.Contains(s.rooms[id].users(), u) }) {
			for _, other := range users {
				delete(s.blocks, block{u, other})
			}
		}
		if got := must(s.admin.ListBlocks(w.ctx, u)).Users; !slices.Equal(got, s.blockedBy(u)) {
			failf("%s has blocked %v after the import; want %v", u, got, s.blockedBy(u))
		}
	}
	for _, r := range s.rooms {
		for u, m := range r.members {
			if r.isHidden(m) { // what is trimmed cannot bring it back
				m.hiddenBefore = max(m.hiddenBefore, r.first)
				r.members[u] = m
			}
		}
		if !r.collapsed { // no call tells the exporter which replies count for nobody
			r.switched = 0
		}
		if r.first <= r.last() {
			check(s.comparePage(w, s.admin, r, r.first, "the admin"))
		}
	}
	s.judgeImportedLists(w)
	for _, id := range roomIDs {
		s.takeFormersBack(w, s.rooms[id])
	}
	return true
}

// takeFormersBack gives former members the whole history, which must not undo what they have deleted.
func (s *site) takeFormersBack(w *world, r *room) {
	for _, u := range users {
		if r.kept[u].floor <= 1 {
			continue
		}
		change := tidemark.ParticipantChange{Add: []tidemark.Join{{User: u, First: 1}}, Direct: new(false)}
		must(s.admin.SetParticipants(w.ctx, r.id, change))
		d := must(transfer.FindDialog(w.ctx, s.admin, u, r.id))
		if kept := r.kept[u]; d.Floor != max(kept.floor, kept.hiddenBefore) || d.HiddenBefore != kept.hiddenBefore {
			failf("%s comes back to the imported %s with %+v; want %+v", u, r.id, d.Dialog, kept)
		}
	}
}

func (s *site) judgeImportedLists(w *world) {
	for _, u := range users {
		s.judge(func() error {
			got := rows{}
			for _, d := range must(s.admin.ListDialogs(w.ctx, u, "", client.DialogPreviews(), client.HiddenDialogs())).Dialogs {
				got[d.Timeline] = rowOfDialog(d)
			}
			return s.rows(u).compare(fmt.Sprint("the imported list of ", u), got)
		})
	}
}
