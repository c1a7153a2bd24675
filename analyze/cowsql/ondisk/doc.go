// Package ondisk reads the Raft log of one directory, and simulates step by step how the C library loads it.
package ondisk
