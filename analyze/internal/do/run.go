package do

import (
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Run runs commands that no other operation has, or states a task for a person. It is no Operation until With has stated its effect.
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

	Edits prose.Text // the heading, if it changes a file
	Does  prose.Text // the heading otherwise
	Short string     // the heading in an outline, if the other one has too many details
	Title prose.Text
	Later bool
	Why   prose.Text
}

// With states what the commands do to their node. The audit and recover.sh rely on that, and do not read the commands.
func (o Run) With(effect step.Effect) Operation { return statedRun{o, effect} }

type statedRun struct {
	Run
	effect step.Effect
}

func (o statedRun) On(h *recovery.Host) recovery.Action {
	a := recovery.Action{
		Op: recovery.Run, Host: h, Text: o.Text, Code: o.Code, Dir: o.Dir, From: o.Needs, Path: o.Path, To: o.Makes,
		Guards: o.Guards, Pending: o.Pending, Results: o.Results, Failure: o.Failure, Decides: o.Decides,
		IsTest: o.IsTest, IsCompared: o.IsCompared, IsHarmless: o.effect.Has(step.Prepares), Edits: o.Edits,
		Does: o.Does, Title: o.Title, Later: o.Later, Why: o.Why,
	}
	a.Stated = step.Step{Effect: o.effect, Heading: step.Heading{Short: o.Short}}
	return a
}
