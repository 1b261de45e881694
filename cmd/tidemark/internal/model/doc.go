// Package model tests the whole product against one plain reference. It consists of tests only.
//
// Each seed runs a messenger in virtual time, with security on: a cluster with an archive, a gateway, devices, and a
// hook with its backend. It shuffles the steps of all features, and applies each to the product and to the reference.
// The judges then compare what users, devices, the backend, the files and the bucket have. Three users have two
// devices each: one speaks version 1 of the device protocol, and the other version 2.
//
// After each step, a user's list, counts and badge must agree in the cluster, on each connected device and in the last
// notification. Every fourth seed waits for devices and badges only now and then, so that its steps overtake them.
// The counts and summaries of tags must equal a recount, and a notification must leave with its message.
// Each unread count must lead to as many messages that an app can open, in the main line or in a listed thread. Now and
// then, and at the end, users read all that a phone, a tablet or the SDK shows them, and must have a badge of zero.
//
// Hook servers with workers join and crash while a message waits. None of its notifications may be lost.
//
// Rooms are large from three members on, and one phone skips from five missed messages on. Each seed must cross these
// thresholds in both directions, and also the limits of reactions and the setting that makes them quiet.
//
//	go test ./cmd/tidemark/internal/model -model.seeds 200
//	go test ./cmd/tidemark/internal/model -model.first 17 -model.seeds 1 -v
//
// A failure prints the seed and its steps. The seed fixes the random numbers, but not the scheduling of goroutines.
// That decides how long a wait takes, and so whether a backup is young enough for a restore or a timer is due. It also
// decides in which order the reference takes what phones send by themselves. Two runs of a seed can thus part ways,
// and a failure may need -count.
//
// A new feature takes its state in reference_test.go, what users see of it in views_test.go, a line in the table of
// steps in model_test.go, and a comparison in judges_test.go. The reference holds values only, so a backup clones it.
// A step chooses by the seed, the reference and the clock. It asks a phone only to leave out what that cannot do.
// A gate runs the model with the latest release's device layer, so it uses only the calls that this has.
package model
