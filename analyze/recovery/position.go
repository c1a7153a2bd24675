package recovery

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A PositionRecovery says what a Recover does with the position that a Galera server finds in its own files.
// Our position chooses the node, and the server's starts it: a seqno in grastate.dat overrides the server's,
// so a wrong one makes an IST skip or repeat write sets (codership/galera galera/src/replicator_smm.cpp, ReplicatorSMM).
type PositionRecovery struct {
	History string // the cluster UUID that the position must have

	// Outside of these limits the server contradicts the files, or the plan would be another one. The step then fails.
	AtLeast    uint64
	AtMost     uint64
	HasCeiling bool

	// KeepsSaved leaves a seqno that the server has saved at a stop since the analysis.
	KeepsSaved bool
	// Repeats says that the step also runs if grastate.dat has its result already, which a stop or an earlier attempt may have left.
	Repeats bool

	Options string // for the server, made with Line
}

// CanRunRecovery reports whether a step can run the server with its options. The operators that
// recover the position themselves generate those options when the pod starts.
func (h *Host) CanRunRecovery() bool { return h.operator() == nil || !h.operator().recoversPosition() }

// HasSeqno holds while a grastate.dat has a seqno other than -1.
func HasSeqno(file string) Guard {
	return Guard{check: matches, args: arguments{"-q", Quote("^seqno: *[0-9]"), theFile}, File: file, needsFile: true}
}

// RecoveryCommand runs the crash recovery of a packaged server, which prints its position and exits.
// It opens the directory of the default option files; Host.RecoveryCommand names one.
func RecoveryCommand() shell.Code { return shell.Compact(serverRecovery("")) }

// RecoveryCommand runs the crash recovery on the host's data directory. The server prints its position and exits.
func (h *Host) RecoveryCommand() shell.Code {
	if !h.IsPackaged() {
		return RecoveryCommand()
	}
	return shell.Compact(h.serverRecovery("", Quote(h.recoveryDirectory())))
}

// serverRecovery needs a shell of its own, because it sets variables. It takes the options that have to come first.
//
// Newer packages of MariaDB have no program named mysqld. The server would bind its
// socket, whose directory can be missing after a boot, and resolve its bind-address (measured with MariaDB 10.5, 10.11 and 11.8).
func serverRecovery(variables string, options ...string) shell.Code {
	program := strings.TrimSpace(shell.FindServers+" "+variables) + "; $(command -v mariadbd || echo mysqld)"
	own := []string{"--user=mysql --wsrep-recover", "--skip-log-error", "--skip-networking --socket= 2>&1"}
	return shell.Filled(slices.Concat([]string{program}, options, own)...)
}

// serverRecovery passes what the server of a host needs beside its option files. Of two values, the server takes the later one.
// dir is the word for recoveryDirectory.
func (h *Host) serverRecovery(own, dir string) shell.Code {
	var variables string
	var options []string
	if h.runsInImage() {
		variables, options = SplitOptions, []string{"$OPTIONS"}
	} else if h.unitArguments != nil {
		isKept := func(word string) bool { return !strings.HasPrefix(word, "--datadir=") } // the step names its own
		options = lists.Map(lists.Where(*h.unitArguments, isKept), quoteOption)
	}

	options = append(options, own)
	if h.recoveryDirectory() != "" {
		options = append(options, "--datadir="+dir)
	}

	switch {
	case h.Product != "mariadb": // MySQL 8 logs the position as a note
		options = append(options, "--loose-log-error-verbosity=3")
	case !h.IsPackaged():
		// An entrypoint or an agent may supply these. The server demands them, but loads no provider for a recovery
		// (MariaDB/server sql/wsrep_check_opts.cc; measured with 10.11 and 11.8).
		options = append(options, "--wsrep-on=ON --wsrep-provider=unused", "--wsrep-cluster-address=unused", "--binlog-format=ROW")
	}
	return serverRecovery(variables, lists.Where(options, func(option string) bool { return option != "" })...)
}

// quoteOption is Quote for a word that is meant to be an option.
func quoteOption(word string) string {
	if name, isLong := strings.CutPrefix(word, "--"); isLong && Quote(name) == name {
		return word
	}
	return Quote(word)
}

func (h *Host) runsInImage() bool { return h.Kind.HasContainers() || h.Remote() }

// recoveryDirectory returns the path under which the recovering server sees the directory of the step. Without it, the
// server might open an old directory, whose position would then go into the state file of this one.
func (h *Host) recoveryDirectory() string {
	switch {
	case h.Kind.HasAgent() && h.Object == bundle:
		return ImageDataDir
	case !h.runsInImage() || h.ServerPaths():
		return path.Clean(h.Data)
	case h.Product != "mariadb":
		// The path would be that of a second mount. MySQL 8 also scans the directories of its InnoDB options, and aborts if it
		// finds a tablespace twice (mysql/mysql-server storage/innobase/fil/fil0fil.cc, Tablespace_dirs::scan).
		return ""
	case h.seesFiles():
		return volumeRoot
	}
	return path.Clean(h.Data)
}

// What a Recover prints if it fails. The first cause is on the host, so a new analysis would only give the same step.
const (
	serverDidNotRun    = "the server did not run to its position: fix its error, and repeat this step"
	positionDoesNotFit = "the position does not fit the plan: start no node, and analyze the files again"
	stateNotWritten    = "grastate.dat could not be written"
)

// recoverPosition runs the server, tests its position, and only then changes grastate.dat.
func (s *composer) recoverPosition() {
	r := s.Position
	s.readSeqno()
	s.requireSeqno()

	scripts := s.sedScripts(editLines(s.Lines, ""))
	if len(s.Lines) == 0 {
		scripts = nil
	}
	scripts = append(scripts, `"s/^seqno:`+prose.Either(r.KeepsSaved, " *-1", ".*")+`/seqno:   $s/"`)

	server := shell.Cmd(prose.Either(s.Host.Product == "mariadb", "mariadbd", "mysqld") + " --wsrep-recover ...")
	file := s.at(s.Path)
	edit := sedInPlace("", scripts, file)
	s.essence = []shell.Code{shell.Capture("s", server), edit}

	if r.Repeats {
		s.do(shell.Or(s.hasRecoveredState(), shell.Group(shell.And(step.BackUp(file), edit))))
		return
	}
	s.backups = []string{file}
	s.do(edit)
}

// readSeqno sets $s to the seqno that the server recovers.
func (s *composer) readSeqno() {
	h, history := s.Host, literally.Replace(s.Position.History)
	server := func(dir string) shell.Code { return h.serverRecovery(s.Position.Options, dir) }
	dir := Quote(h.recoveryDirectory())

	e, hasImage := h.Environment().(imageRunner)
	if !hasImage || !h.seesFiles() || h.Environment().HasPrograms(h) {
		f := shell.Func{Name: "wsrep_recover", Body: func(w ...string) shell.Code { return seqnoOf(server(w[0]), historyIn(w[1])) }}
		s.callOrStop(serverDidNotRun, seqnoOf(server(dir), Quote(beforeHistory+history+afterHistory)), f, dir, Quote(history))
		return
	}

	setup := e.imageSetup()
	setup.Message = serverDidNotRun
	s.actions = append(s.actions, setup)

	f := shell.Func{Name: "wsrep_recover_in", Body: func(w ...string) shell.Code {
		return seqnoOf(e.inServerImage(h.withVolumeFilter(w[1]), w[0], server(dir)), historyIn(w[2]))
	}}
	inline := seqnoOf(e.inServerImage(h, Quote(h.Data), server(dir)), Quote(beforeHistory+history+afterHistory))
	s.callOrStop(serverDidNotRun, inline, f, Quote(h.Data), h.volumeFilter(), Quote(history))
}

// An imageRunner is an environment whose host sees the files of a server, but may have its programs only in an image.
type imageRunner interface {
	// imageSetup has to precede inServerImage.
	imageSetup() part
	// inServerImage runs code where the server would run. data is the word for the host's directory.
	inServerImage(h *Host, data string, code shell.Code) shell.Code
}

// The command of sed that prints the seqno of one history.
const beforeHistory, afterHistory = `s/.*Recovered position: `, `:([0-9]+).*/\1/p`

func historyIn(parameter string) string {
	return Quote(beforeHistory) + parameter + Quote(afterHistory)
}

// seqnoOf takes that command as a word. A position of another history counts as -1, which fits no plan.
func seqnoOf(server shell.Code, printSeqno string) shell.Code {
	sed := shell.Filled("sed -nE", "-e '/Recovered position|ERROR|not found/w /dev/stderr'", "-e "+printSeqno, "-e 's/.*Recovered position.*/-1/p'")
	return shell.And(shell.Capture("s", shell.Pipe(server, sed)), shell.Cmd(`[ -n "$s" ]`))
}

var (
	seqnoFrom    = shell.Func{Name: "seqno_from", Body: func(w ...string) shell.Code { return shell.Cmd(`[ "$s" -ge ` + w[0] + " ]") }}
	seqnoBetween = shell.Func{Name: "seqno_between", Body: func(w ...string) shell.Code {
		return shell.And(seqnoFrom.Body(w[0]), shell.Cmd(`[ "$s" -le `+w[1]+" ]"))
	}}
)

// requireSeqno ends the step unless $s is within the limits.
func (s *composer) requireSeqno() {
	f, limits := seqnoFrom, []string{Line("%d", s.Position.AtLeast)}
	if s.Position.HasCeiling {
		f, limits = seqnoBetween, append(limits, Line("%d", s.Position.AtMost))
	}
	s.callOrStop(positionDoesNotFit, f.Body(limits...), f, limits...)
}

// hasRecoveredState holds if grastate.dat has all that the step would write.
func (s *composer) hasRecoveredState() shell.Code {
	tests := lists.Map(HasLines(s.Path, s.Lines), s.test)
	return shell.And(append(tests, shell.Cmd(`grep -qx "seqno: *$s"`, s.at(s.Path)))...)
}

// recoveryResults hold after a Recover.
func (a Action) recoveryResults() []Guard {
	return append(HasLines(a.Path, a.Lines), HasSeqno(a.Path))
}

func allowsBootstrap(line string) bool { return strings.HasSuffix(line, "safe_to_bootstrap: 1") }
