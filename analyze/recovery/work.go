package recovery

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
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

// synced is a Galera node that has caught up
// (codership/galera galera/src/replicator_smm_stats.cpp, state2stats_str).
var synced = Said{Query: SQL("SHOW STATUS LIKE %s", "wsrep_local_state_comment"), Value: "Synced"}

// changes reports whether an action changes files of its host.
func (a Action) changes() bool {
	onFiles := SetAside <= a.Op && a.Op <= Clone || slices.Contains([]Op{Replace, Renew, CarryOver, Permit, Append, Recover}, a.Op)
	return onFiles || a.Edits != ""
}

// does says what an action does in a few words, as a heading of its command.
func (a instruction) does() string {
	if a.Op == PlaceTree || a.Op == Place {
		return a.installHeading()
	}
	if heading := cmp.Or(a.Does, a.Edits); heading != "" {
		return heading
	}
	file := fileName(a.Path)
	isPlainWord := !strings.ContainsAny(file, ".-_ 0123456789") // such as "join", "global" or "mysql"
	if a.Op == SetAside && (a.Path == a.Host.Data || isPlainWord) {
		file = path.Clean(a.Path)
	}
	if a.Op == Rename && path.Base(a.Path) == path.Base(a.To) {
		return fmt.Sprintf("move %s to %s", file, path.Dir(a.To))
	}
	hasNoService := a.Host.IsPackaged() && a.Host.Service == Service{}
	if hasNoService && (a.Op == Start || a.Op == Bootstrap) { // the task itself names the action
		return ""
	}
	if a.Host.inBlocks() && (a.Op == Start || a.Op == Bootstrap) {
		return "start the service in a new pod"
	}
	switch a.Op {
	case Stop:
		return "stop the service"
	case Disable:
		return "stop the service and prevent it from starting"
	case Enable:
		return "allow the service to start again"
	case Bootstrap:
		return cmp.Or(map[bool]string{true: "bootstrap the cluster"}[a.Host.Service.Bootstrap != ""], "start the service")
	case Start:
		return "start the service"
	case Restart:
		return "restart the service"
	case SetAside:
		return "rename " + file
	case PutBack:
		return "restore the key " + file
	case Empty:
		return "create an empty " + file
	case Renew:
		return "rename " + path.Clean(a.Path) + " and create an empty directory in its place"
	case CarryOver:
		return "copy keys and certificates into the new " + file
	case Permit:
		return "let the owner read and write all files in " + path.Clean(a.Path)
	case Own:
		return "make the server's user the owner of " + path.Clean(a.Path)
	case Keep:
		return "back up " + file
	case Remove:
		return "remove " + file
	case Rename:
		return fmt.Sprintf("rename %s to %s", file, path.Base(path.Clean(a.To)))
	case CutLine, Edit, EditList, Configure:
		return "edit " + file
	case Recover:
		return a.recoveryHeading()
	case Cut:
		return "truncate " + file
	case Append:
		return "add to " + file
	case Write:
		return "write " + file
	case Clone:
		return "copy the data of " + a.Source.Node + prose.If(a.phase == stageCopy, " next to the old data")
	}
	return ""
}

// fileName returns how a heading names a file.
func fileName(file string) string {
	name := path.Base(path.Clean(file))
	return prose.If(segmentName.MatchString(name), "log segment ") + name
}

// work is an action for a program. A file that the shell does not see, and a
// line that only a person understands, is none.
func (a instruction) work() *analyze.Work {
	h := a.Host
	w := &analyze.Work{Sites: []analyze.Site{h.site()}, Moves: a.Op == SetAside || a.Op == Renew || a.Op == Rename, Notes: h.notes()}
	w.InTurn = a.InTurn
	w.Promotes = a.Promotes
	w.ReplacesPod = h.inBlocks() && a.startsServer()
	w.IsTest = a.IsTest
	w.TestsSpace = a.TestsSpace
	w.NeedsServer = a.NeedsServer
	w.StopsServing, w.ComparesRows = a.stopsServing, a.comparesRows
	w.ReadsTables = a.readsTables
	w.Recovers = a.Recovers
	w.IsCompared = a.IsCompared
	w.IsHarmless = a.IsHarmless || a.IsTest || a.Op == Check
	if a.preservesOriginal() {
		w.Preserves = path.Clean(a.Path)
	}
	if a.Op != Own { // whose From is a file of the host
		w.Takes = a.From
	}
	switch a.Op {
	case Query, Start, Bootstrap:
		w.Argument = a.Text
	case Edit, Recover:
		w.Sets = a.Lines
	case Write:
		w.Writes = a.Lines
	}
	switch a.Op {
	case Stop, Disable:
		w.Server = analyze.Stops
		if a.Op == Disable && !h.Kind.UsesSnaps() && !h.Remote() { // a snap starts with that
			w.Back = h.code(Action{Op: Enable}).Line()
		}
	case Bootstrap:
		w.Server = analyze.Forms
	case Start, Restart:
		w.Server, w.Waits = analyze.Starts, h.says(h.Service.Joined)
		if h.program().isGalera && a.Order == analyze.OneAtATime && h.HasUnit() && !h.Kind.HasContainers() {
			w.AsksJoined = h.environment().ask(h, synced.Query).Line()
		}
	case Edit, EditList, CutLine, Configure, Write, Recover:
		w.EditsText = true
	case Check, Join:
		w.Waits, w.Slow = h.says(a.Expect), a.Expect.Slow
		w.Reaches = a.Expect.AtLeast
	case PlaceTree, Place, Clone:
		w.Reads = a.Op == Clone
		w.Moves = a.phase == switchToStaged
		switch {
		case a.phase == stageCopy:
			w.Files = []string{a.stagedPath()}
		case a.movesOriginal():
			// An undo looks for a moved file only beside its path, so it needs a copy. The script deletes a staged file that comes first.
			w.Moves = false
			w.Files = []string{path.Clean(a.Path), a.stagedPath(), path.Join(a.Replacement.KeepIn, path.Base(a.Path))}
		case a.Op == Place && a.phase == switchToStaged: // in the order in which an undo puts them back
			w.Files = []string{a.stagedPath(), path.Clean(a.Path)}
		case a.Op == Place && a.phase == installStaged:
			w.Files = []string{path.Clean(a.Path), a.stagedPath()}
		}
	case Rename:
		w.Files = []string{path.Clean(a.Path), path.Clean(a.To)}
	case Keep:
		if a.Recursive { // the directory stays as it is, and no undo removes its dated copy
			w.Files = []string{path.Clean(a.Path) + Aside}
		} else if a.To != "" { // undo and cleanup look for the copy beside this path
			w.Files = []string{path.Clean(a.To)}
		}
	case Run:
		w.EndsReplay = a.endsReplay
		if a.To != "" {
			w.Files = []string{path.Clean(a.To)}
		}
	}
	if a.changes() && len(w.Files) == 0 && !a.Recursive {
		w.Files = []string{path.Clean(a.Path)}
		if a.Also != "" {
			w.Files = append(w.Files, path.Clean(a.Also))
		}
	}
	a.completeRestoreWork(w)
	return w
}

// says is a line that a shell finds true if the server gives an answer, none if it
// cannot be asked.
func (h *Host) says(a Said) []string {
	if a.Query == "" {
		return nil
	}
	ask := h.environment().ask(h, a.Query).Line()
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
func (h *Host) lines(a instruction, s *session) []command {
	if a.readsTables {
		return h.tableRead(a)
	}
	if a.Op == Join {
		if line := h.joins(a.Expect, s); !line.IsEmpty() {
			return only(line)
		}
		a.Op = Check // a person starts it again
	}
	lines := h.environment().lines(h, a, s)
	if a.Else != "" && len(lines) == 1 {
		a.Text, a.Else = a.Else, ""
		// The first error is expected where the second statement works, so it is shown only if both fail.
		first := shell.Capture("refused", shell.Group(lines[0].code).Between("", " 2>&1"))
		return only(shell.Or(first, allOf(h.lines(a, s)), shell.Cmd(`! echo "$refused"`)))
	}
	if a.When != "" && len(lines) == 1 {
		if ask := h.environment().ask(h, a.When); !ask.IsEmpty() {
			code := shell.And(shell.Capture("rows", ask), shell.Or(shell.Cmd(`[ -z "$rows" ]`), lines[0].code))
			return []command{{code: code, block: &analyze.Block{Actions: []string{lines[0].code.Block()}}}}
		}
	}
	if a.Unlock {
		enable := a
		enable.Op = Enable
		if lines = append(h.environment().lines(h, enable, s), lines...); len(lines) == 2 {
			lines = only(allOf(lines))
		}
	}
	if h.savesDump(a.Op) && len(lines) > 0 {
		lines[0] = command{code: h.afterSavingDump(a.Action, lines[0].code), shown: lines[0].code}
	}
	if a.Op <= Restart && len(lines) > 0 && h.seesFiles() {
		shown := lines[0].shown
		lines[0] = behindGuards(a, lines[0].code)
		lines[0].shown = cmp.Or(shown, lines[0].shown)
	}
	return lines
}

// joins is a line that waits until a server has joined its cluster, for five minutes at most. It prints the last answer.
func (h *Host) joins(a Said, s *session) shell.Code {
	ask := h.environment().ask(h, a.Query)
	restart := h.environment().lines(h, instruction{Action: Action{Op: Restart, Host: h}}, s)
	if ask.IsEmpty() || len(restart) != 1 {
		return shell.Code{}
	}

	// A server saves its configuration when it stops, without what a failed join has made it forget. So it is restarted only
	// for a cause that is known to be harmless, and never when it does not know the cluster. Another cause ends the wait.
	onClosed := restart[0].code
	if a.Cause != "" {
		curable := strings.Join(lists.Map(strings.Split(a.Curable, "|"), func(part string) string { return "*" + Quote(part) + "*" }), "|")
		onClosed = shell.Seq(shell.Capture("e", h.environment().ask(h, a.Cause)), shell.Case(`"$e"`,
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

// code words an action that is in no list.
func (h *Host) code(a Action) shell.Code {
	a.Host = h
	return allOf(h.lines(instruction{Action: a}, &session{running: map[string]pods{}}))
}

func (h *Host) site() analyze.Site {
	if h.public != nil {
		return h.public.site()
	}
	return analyze.Site{
		Node: h.Node, Kind: string(h.Kind), Data: path.Clean(cmp.Or(h.Live, h.Data)), Below: cmp.Or(h.Below, "."),
		Volume: h.volume(), Users: h.users(), Serves: h.serves().Line(), ServesCode: h.serves(), Probe: h.probe(),
		RunsAsLogin: h.Service.Start != "",
	}
}

// users is a line that names the containers which use the data, "" for a host
// that has none or whose volume is not known.
func (h *Host) users() string {
	if e, ok := h.environment().(interface{ users(volume string) string }); ok && h.Object != "" {
		return e.users(h.Object)
	}
	return ""
}

// volume tells how a program reaches the data, nil where that is on the host itself.
func (h *Host) volume() *analyze.Volume {
	if e, ok := h.environment().(interface{ volume(*Host) *analyze.Volume }); ok {
		return e.volume(h)
	}
	return nil
}

var segmentName = regexp.MustCompile(`^(\d+|open)-\d+$`)
