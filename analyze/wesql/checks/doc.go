// Package checks detects the faults of WeSQL nodes and clusters, and declares their effects.
// Ranking and plans read only the effects. checks.go has the ordered lists.
package checks
