package fsm

import "tidemark/internal/api/coder"

// These are the fields of the commands that change access and write the audit trail. fields.go has those of the others.

func (a *ChangeAccess) fields(c *coder.Coder) {
	coder.Number(c, 1, &a.Action)
	coder.Text(c, 2, &a.Grant.Subject)
	coder.Number(c, 3, &a.Grant.Verbs)
	coder.Text(c, 4, &a.Grant.Scope)
	coder.Flag(c, 5, &a.Grant.Exact)
	coder.Flag(c, 6, &a.Grant.Deny)
	coder.Text(c, 7, &a.Principal)
	coder.Text(c, 8, &a.Name)
	coder.Hash(c, 9, a.Hash[:])
	coder.Number(c, 10, &a.Lifetime)
	coder.Number(c, 11, &a.Overlap)
	coder.Text(c, 12, &a.FirstAdmin)
	coder.Text(c, 13, &a.Author.Principal)
	coder.Number(c, 14, &a.Author.Issued)
	coder.Hash(c, 15, a.Author.Key[:])
	coder.Number(c, 16, &a.WallTime)
	coder.Flag(c, 17, &a.Grant.Participants)
	coder.Flag(c, 18, &a.Grant.AsUser)
}

func (a *Act) fields(c *coder.Coder) {
	coder.Text(c, 1, &a.ID)
	coder.Text(c, 2, &a.Who)
	coder.Text(c, 3, &a.How)
	coder.Text(c, 4, &a.From)
	coder.Text(c, 5, &a.Node)
	coder.Text(c, 6, &a.Action)
	coder.Text(c, 7, &a.Detail)
	coder.Text(c, 8, &a.Outcome)
	coder.Payload(c, 9, &a.Command)
}
