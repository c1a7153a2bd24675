// Package messages explains the lines of a server's log: what they mean, whether data is in danger, and what to do next.
// The answers are the sections of the files in the directory pages.
package messages

import "github.com/lastwrite/lastwrite/internal/diagnosis/catalogue"

// An Answer explains some lines of a server.
type Answer = catalogue.Page

// All returns the answers in the order of the pages.
func All() []*Answer { return catalogue.All() }

// Find returns the answers to a line of a log, or to a part of a message. It returns several answers
// only if several families print the same text and the line does not identify its program.
func Find(line string) []*Answer { return catalogue.Find(line) }

// Family returns the family of the program that a line names, or "".
func Family(line string) string { return catalogue.Family(line) }

// Program names the programs of a family; "" for "".
func Program(family string) string {
	switch family {
	case "galera":
		return "MariaDB, MySQL or the Galera library"
	case "manticore":
		return "Manticore Search"
	case "wesql":
		return "WeSQL"
	case "cowsql":
		return "cowsql or dqlite, or a program that uses them"
	}
	return ""
}
