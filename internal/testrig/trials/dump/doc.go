//go:build trials

// Package dump tests `lastwrite dump` with real servers as the oracle: a loaded dump must have the
// definitions and checksums of the original tables. See docs/dev/trials-dump.md.
package dump
