package recovery

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Said is what a server has to say to a question with one value, as SHOW
// STATUS LIKE gives it.
type Said struct {
	Query   string // made with SQL, "" for no question
	Value   string // what it has to say
	AtLeast uint64 // or the number that it has to reach
	Slow    bool   // it may take as long as a state transfer until it says that
	Closed  string // Join: what it says when it has given up

	// Join: the question for the cause, and parts of the answers that a restart cures, separated by |. Without the question, it cures all.
	Cause, Curable string
}

// Synced is a Galera node that has caught up
// (codership/galera galera/src/replicator_smm_stats.cpp, state2stats_str).
var Synced = Said{Query: SQL("SHOW STATUS LIKE %s", "wsrep_local_state_comment"), Value: "Synced"}

// changes reports whether an action changes files of its host.
func (a Action) changes() bool {
	onFiles := SetAside <= a.Op && a.Op <= Clone || slices.Contains([]Op{Replace, Renew, CarryOver, Permit, Append, Recover}, a.Op)
	return onFiles || a.Edits != ""
}

// Says is a line that a shell finds true if the server gives an answer, none if it
// cannot be asked.
func (h *Host) Says(a Said) []string {
	if a.Query == "" {
		return nil
	}
	ask := h.Environment().Ask(h, a.Query).Line()
	if ask == "" {
		return nil
	}
	value := "$(" + ask + " | cut -f 2)"
	if a.AtLeast > 0 {
		return []string{`[ "` + value + Line(`" -ge %d ]`, a.AtLeast)}
	}
	return []string{`[ "` + value + Line(`" = %s ]`, a.Value)}
}

// lines words an action for the host.
func (h *Host) lines(a Instruction, s *Session) []command {
	s.noteHold(a)
	if a.Stated.Effect.Has(step.ReadsAllRows) {
		return h.tableRead(a)
	}
	if a.Op == Join {
		if line := h.joins(a.Expect, s); !line.IsEmpty() {
			return only(line)
		}
		a.Op = Check // a person starts it again
	}
	lines := h.Environment().lines(h, a, s)
	if a.Else != "" && len(lines) == 1 {
		a.Text, a.Else = a.Else, ""
		// The first error is expected where the second statement works, so it is shown only if both fail.
		first := shell.Capture("refused", shell.Group(lines[0].code).Between("", " 2>&1"))
		return only(shell.Or(first, AllOf(h.lines(a, s)), shell.Cmd(`! echo "$refused"`)))
	}
	if a.When != "" && len(lines) == 1 {
		if ask := h.Environment().Ask(h, a.When); !ask.IsEmpty() {
			code := shell.And(shell.Capture("rows", ask), shell.Or(shell.Cmd(`[ -z "$rows" ]`), lines[0].code))
			return []command{{code: code, block: plainBlock(lines[0].code)}}
		}
	}
	if a.Unlock {
		enable := a
		enable.Op = Enable
		if lines = append(h.Environment().lines(h, enable, s), lines...); len(lines) == 2 {
			lines = only(AllOf(lines))
		}
	}
	if h.savesDump(a.Op) && len(lines) > 0 {
		lines[0] = command{code: h.AfterSavingDump(a.Action, lines[0].code), shown: lines[0].code}
	}
	if a.Op <= Restart && len(lines) > 0 && h.seesFiles() {
		shown := lines[0].shown
		lines[0] = behindGuards(a, lines[0].code)
		lines[0].shown = cmp.Or(shown, lines[0].shown)
	}
	return lines
}

// joins is a line that waits until a server has joined its cluster, for five minutes at most. It prints the last answer.
func (h *Host) joins(a Said, s *Session) shell.Code {
	ask := h.Environment().Ask(h, a.Query)
	restart := h.Environment().lines(h, Instruction{Action: Action{Op: Restart, Host: h}}, s)
	if ask.IsEmpty() || len(restart) != 1 {
		return shell.Code{}
	}

	loop := h.joinLoop(a, ask, h.Environment().Ask(h, a.Cause), restart[0].code)

	// The function splits the client's command at its spaces, which would leave quotes in the words.
	if !h.IsPackaged() || a.Cause == "" || strings.ContainsAny(h.Service.Client, `'"`) {
		return loop
	}
	return loop.CalledAs(shell.Func{Name: "await_join", Body: func(...string) shell.Code {
		return h.joinLoop(a, shell.Cmd(`$1 -NBe "$2"`), shell.Cmd(`$1 -NBe "$3"`), restart[0].code)
	}}, Quote(h.Service.Client), Quote(a.Query), Quote(a.Cause))
}

func (h *Host) joinLoop(a Said, ask, askCause, restart shell.Code) shell.Code {
	// A server saves its configuration when it stops, without what a failed join has made it forget. So it is restarted only
	// for a cause that is known to be harmless, and never when it does not know the cluster. Another cause ends the wait.
	onClosed := restart
	if a.Cause != "" {
		curable := strings.Join(lists.Map(strings.Split(a.Curable, "|"), func(part string) string { return "*" + Quote(part) + "*" }), "|")
		onClosed = shell.Seq(shell.Capture("e", askCause), shell.Case(`"$e"`,
			shell.Branch{Pattern: curable, Code: onClosed}, shell.Branch{Pattern: "?*", Code: shell.Cmd(`echo "STOP: $e"; break`)}))
	}

	joined := shell.Branch{Pattern: "*[!-]" + Quote(a.Value), Code: shell.Cmd("break")} // "non-primary" is not "primary"
	react := shell.Case(`"$s"`, joined, shell.Branch{Pattern: "*" + Quote(a.Closed), Code: onClosed})
	attempt := shell.Seq(shell.And(shell.Capture("s", ask), react), h.leaveLoopIfExited(), shell.Cmd("sleep 5"))
	return shell.Seq(shell.Loop(shell.Cmd("for i in $(seq 60)"), attempt), shell.Cmd(`echo "$s"`))
}

// leaveLoopIfExited ends the wait for a server that no longer runs. It is empty for a pod, which may not exist yet.
func (h *Host) leaveLoopIfExited() shell.Code {
	leave := shell.Cmd("{ s='STOP: the server has exited: read its log'; break; }").SilentAs(shell.Cmd("break"))
	switch {
	case h.HasUnit():
		return shell.Or(shell.Cmd(Line("systemctl is-active -q %s", h.Service.Unit)), leave)
	case h.users() != "" && !h.Remote():
		return shell.Or(shell.Cmd(`[ -n "$(`+h.users()+`)" ]`), leave)
	}
	return shell.Code{}
}

// Code words an action that is in no list.
func (h *Host) Code(a Action) shell.Code {
	a.Host = h
	return AllOf(h.lines(Instruction{Action: a}, &Session{running: map[string]pods{}}))
}

func (h *Host) Site() analyze.Site {
	if h.Public != nil {
		return h.Public.Site()
	}
	return analyze.Site{
		Node: h.Node, Kind: string(h.Kind), Data: path.Clean(cmp.Or(h.Live, h.Data)), Below: cmp.Or(h.Below, "."),
		Volume: h.Volume(), Users: h.users(), Serves: h.Serves().Line(), ServesCode: h.Serves(), Probe: h.probe(),
		RunsAsLogin: h.Service.Start != "",
	}
}

// users is a line that names the containers which use the data, "" for a host
// that has none or whose volume is not known.
func (h *Host) users() string {
	if e, ok := h.Environment().(containerEngine); ok && h.Object != "" {
		return e.Users(h.Object)
	}
	return ""
}

// Volume tells how a program reaches the data, nil where that is on the host itself.
func (h *Host) Volume() *analyze.Volume {
	if e, ok := h.Environment().(volumeProvider); ok {
		return e.volume(h)
	}
	return nil
}
