package query

import "tidemark"

// FeedPage is a page of the change feed that also says which messages were imported.
type FeedPage struct {
	ChangesPage
	// Imported has the positions of the changes whose messages are imported history.
	Imported map[tidemark.ChangePosition]bool
	// Delivered has the inboxes of the changes that have any, if the query asks for them.
	Delivered map[tidemark.ChangePosition]Delivered
}

// MarkImported adds the position of a change to Imported.
func (p *FeedPage) MarkImported(position tidemark.ChangePosition) {
	if p.Imported == nil {
		p.Imported = make(map[tidemark.ChangePosition]bool)
	}
	p.Imported[position] = true
}
