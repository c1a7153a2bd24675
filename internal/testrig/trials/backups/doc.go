//go:build trials

// Package backups tests `lastwrite verify` and the restore steps with real servers as the oracle: a backup that
// is called good must prepare, start, pass CHECK TABLE and have the source's checksums. See docs/dev/trials-backups.md.
package backups
