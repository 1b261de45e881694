// Package sdk runs one set of scenarios on the SDKs of all languages, against real processes. Its tests have the
// build tag sdk; "make test-sdks" runs them.
//
// Each SDK has a driver: a program that reads a [Request] on each line of its standard input, and answers with a
// [Line] on its standard output. It gets one request at a time, and exits at the end of its input. A driver has no
// logic for retries or for resuming, so the scenarios see only that of the SDK. Absent fields are zero.
//
// TEST_SDK_DRIVERS names the drivers' executables, separated by spaces. One cluster and one fault serve all of them.
// With the flag -planted, the drivers are those of patched SDKs whose retry makes a new message id, and a scenario
// passes only if it catches each of them with a doubled message.
package sdk
