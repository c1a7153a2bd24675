// Package state computes the position and the start of each cowsql node, and groups, compares and ranks the nodes.
package state
