// Package e2e tests whole clusters: real tidemark processes on real disks and loopback, which the
// tests kill, damage and run out of space. The tests talk to nodes only as users do: through the
// SDK, the command line, signals and the HTTP port. They import no server package.
//
// Only the tests in readme_test.go run without a build tag. The tag e2e adds the others ("make test-e2e"),
// and the tag long those that take many minutes ("make test-long"). Environment variables ask for more:
//
//	TIDEMARK_CHAT=FILE    TestChat imports this file instead of the sample in testdata
//	TIDEMARK_DRILL_MIB=N  TestRestoreDrill uses N MiB of data
//	TIDEMARK_KEEP=DIR     the nodes' data and logs are kept below DIR
package e2e
