// Package state compares Manticore hosts: by the transactions in their tables, and by seqnos that are proven
// where a crash left them unknown.
package state
