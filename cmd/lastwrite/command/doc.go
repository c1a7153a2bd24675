// Package command is the command line: one file a command, each of which
// parses flags and wires packages together. Exit statuses are decided here and
// in the packages below, and nowhere else.
package command
