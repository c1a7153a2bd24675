// Package logs offers the history of a server: the transactions in its binary logs, from a point to a point.
//
//	Collection  opens files. Each becomes a Log, whose container knows the format
//	Run         the logs of one server without a reset, with their copies
//	Sequence    the runs of one server, and the gaps between its logs
//	Follow      walks from a Start to a Target, and returns the Replay between them
//	Remainder   what follows a replay
//
// Only this package takes the name of a log apart, and orders positions. It knows nothing about backups: those are a Start.
package logs
