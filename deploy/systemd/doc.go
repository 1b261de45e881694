// Package systemd tests the deb under a running systemd, in a Debian that QEMU emulates. `make test-systemd` builds the
// image and the packages, and runs the test. The guest has no network but its own loopback.
package systemd
