// Package device keeps a device's copy of its timelines exact. It stands between a connection and the app, which never
// sees a gap, a double or a disorder. docs/reference/device.md describes it, and sdk/typescript has the same for
// browsers.
//
// A [Replica] is the protocol. It has no clock, no goroutine and no connection: each input is one step, which makes one
// transaction of the [Store] and only then returns what to send and what to tell the app. The scripts in
// testdata/device therefore say exactly what an implementation does. A [Device] runs a Replica on a real connection,
// and is what apps use.
//
// The package imports no server code.
package device
