// Package must lets a test use a call that is not expected to fail as an expression.
package must

// Get returns the value. It panics if err is not nil.
func Get[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
