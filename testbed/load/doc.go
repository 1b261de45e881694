// Package load makes calls in a closed or an open loop and measures them without coordinated
// omission: latency counts from the time at which a call should have started.
package load
