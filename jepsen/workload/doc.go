// Package workload contains what clients do. Each Workload keeps a few threads busy with one use of
// the API, through the SDK and, for single appends, the generated API. It records each operation
// with the client's answer.
//
// # What a client may conclude
//
// An outcome is recorded exactly as the client knows it. An answer is OK. An error that
// docs/errors.md lists as having changed nothing is Fail. Everything else, such as the SDK's
// tidemark.ErrOutcomeUnknown, is Unknown. A thread that retries starts a new operation with the
// same message id.
//
// # Adding a workload
//
// A new workload consists of the function of its threads, an entry in All, and a checker that
// knows its Kind.
package workload
