package do

import (
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// Run runs commands that no other operation has, or states a task for a person.
type Run struct {
	Text  string     // a line made with recovery.Line, or an analyze.Task
	Code  shell.Code // the commands, in the place of Text
	Dir   string     // in which they run, "" for that of the operator's shell
	Needs string     // what they take from the output of repair
	Path  string     // the file that they work on
	Makes string     // the file that they write

	Guards  []recovery.Guard
	Pending []recovery.Guard // hold before and not after it, where Guards would let a second paste through
	Results []recovery.Guard // must hold afterwards
	Failure string           // what a failure prints after "STOP: "

	Decides    bool // what it prints decides how to go on
	IsTest     bool // with Decides: it changes nothing, and has to succeed
	IsCompared bool // with Decides: its one line of output must be the same on all hosts
	IsHarmless bool // it changes no data and no service

	Edits string // the heading, if it changes a file
	Does  string // the heading otherwise
	Title string
	Later bool
	Why   string
}

// On implements Operation.
func (o Run) On(h *recovery.Host) recovery.Action {
	return recovery.Action{
		Op: recovery.Run, Host: h, Text: o.Text, Code: o.Code, Dir: o.Dir, From: o.Needs, Path: o.Path, To: o.Makes,
		Guards: o.Guards, Pending: o.Pending, Results: o.Results, Failure: o.Failure, Decides: o.Decides,
		IsTest: o.IsTest, IsCompared: o.IsCompared, IsHarmless: o.IsHarmless, Edits: o.Edits,
		Does: o.Does, Title: o.Title, Later: o.Later, Why: o.Why,
	}
}
