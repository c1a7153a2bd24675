//go:build trials

// Package manticore holds the randomized trials of Manticore Search: real clusters on test hosts fail
// in random ways, and are recovered with collect, plan and recover.sh. See docs/dev/trials.md.
package manticore
