// Package localcluster runs clusters of real tidemark processes on loopback: for tidemark dev, the
// demo, benchmarks, and tests that kill nodes. It knows a node by its command line, its signals and
// its HTTP port, and imports no server package. The nodes do not outlive this process; see package
// child.
package localcluster
