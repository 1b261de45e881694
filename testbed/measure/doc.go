// Package measure measures what calls to a cluster cost: how long they take, by package load, and
// what the nodes use meanwhile, from their metrics. `tidemark bench` and the tools of the module
// bench are made of it.
package measure
