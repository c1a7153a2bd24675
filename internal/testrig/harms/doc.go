// Package harms runs the inputs of fixtures/harms through the commands, and checks that no harmful answer recurs.
//
// The package has tests only.
package harms
