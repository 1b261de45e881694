// Package ci has the tests of the scripts in .ci: the order of their stages, and when they leave a tier out.
package ci
