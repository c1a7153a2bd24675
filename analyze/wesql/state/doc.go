// Package state compares WeSQL directories, and says which is the newest.
package state
