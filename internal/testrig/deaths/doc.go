//go:build trials

// Package deaths lets clusters of real hosts and of pods die, and brings them back by typing what the program prints.
//
// The package has tests only. They need root and run only with -deaths: see docs/dev/test-hosts.md.
package deaths
