package dialogs

// upgradeList begins a connection. It has the whole list read again if the store has it in one of three formats: with
// listed timelines that lack Timeline.Dialog, without Account.Mentions, or without Account.Terms. In the last one, the
// stored messages also lack their expiries and threads.
func (ds *Dialogs) upgradeList() {
	account := &ds.ledger.Account
	for id, t := range ds.ledger.Timelines {
		if t.Listed && !t.Dialog.Exists {
			ds.link.Relist()
		}
		if !account.Terms && len(t.Intervals) > 0 && t.TimerSeconds == nil && !ds.ledger.IsFeed(id) {
			ds.ledger.Change(id).Termless = t.Complete
			t.Unsummed, t.Void = t.Intervals, nil
		}
	}
	if !account.Mentions || !account.Terms {
		account.Mentions, account.Terms = true, true
		ds.ledger.StoreAccount()
		ds.link.Relist()
	}
}
