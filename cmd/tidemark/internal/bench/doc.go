// Package bench generates load on a cluster, as any client could, and measures it. It returns no
// figure when a call fails: a rate of errors is no rate.
//
// Each benchmark is a measure.Plan with settings of its own. The caller checks them with Validate before it
// starts a cluster, and the benchmark does not check them again. Package imday makes up the mixed load.
package bench
