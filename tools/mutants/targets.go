package main

// target is a package, with those of its files that decide who may do or see something.
type target struct {
	dir   string
	files []string
	// suites are the packages whose tests may kill its mutants.
	suites []string
}

// Each target gets an equal share of the sample.
var targets = []target{
	{
		dir: "messenger/gateway",
		files: []string{
			"access.go", "blocks.go", "credentials.go", "doubts.go", "guard.go", "open.go", "participants.go",
			"permits.go", "receipts.go", "signals.go", "subscribe.go", "trail.go",
		},
		suites: []string{"messenger/gateway"},
	},
	{
		dir: "rpc/service",
		files: []string{
			"access.go", "authorize.go", "blocks.go", "endusers.go", "participants.go", "rules.go", "sessions.go",
			"visible.go", "withholding.go",
		},
		suites: []string{"rpc/service", "rpc", "messenger/gateway"},
	},
	{
		dir: "fsm",
		files: []string{
			"access.go", "append.go", "blocks.go", "dialogchanges.go", "dialogcleared.go", "features.go",
			"formerparticipants.go", "membership.go", "participants.go", "revise.go", "users.go",
		},
		suites: []string{"fsm", "rpc/service", "rpc"},
	},
}
