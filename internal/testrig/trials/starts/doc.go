//go:build trials

// Package starts holds the trials of failed starts: docs/dev/trials-starts.md. Each injects a known
// cause into one member of a real cluster, so the true answer is known.
//
// The package has tests only. The trials need root, and run only with -starts.
package starts
