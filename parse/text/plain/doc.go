// Package plain reads texts that went through Windows, browsers,
// word processors and scanners, and gives back what a server or a shell printed.
//
// It changes only what such programs change without asking: the encoding, blanks,
// dashes, quotes and invisible characters. Digits and letters stay as they are: what
// is no number any more is for the reader of the number to refuse.
package plain
