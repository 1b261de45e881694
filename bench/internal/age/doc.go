// Package age measures what a store's age costs. It gives the same work to a young store, to an aged one, and to the
// aged one with little memory, and reports the ratios.
package age
