//go:build trials

// Package losses has the trial of "Nothing is lost" on damaged copies of the stored cases: docs/dev/trials.md.
// It needs no server, and uses only the command line of lastwrite.
package losses
