package recovery

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// A PositionRecovery says what a Recover does with the position that a Galera server finds in its own files.
// Our position chooses the node, and the server's starts it: a seqno in grastate.dat overrides the server's,
// so a wrong one makes an IST skip or repeat write sets (codership/galera galera/src/replicator_smm.cpp, ReplicatorSMM).
type PositionRecovery struct {
	History string // the cluster UUID that the position must have

	// Outside of these limits the plan would be another one, and the step fails.
	AtLeast    uint64
	AtMost     uint64
	HasCeiling bool

	Records bool // the seqno goes into grastate.dat
	// KeepsSaved leaves a seqno that the server has saved at a stop since the analysis.
	KeepsSaved bool

	Options string // for the server, made with Line
}

// RecoversPosition reports whether the environment itself passes InnoDB's position to the server at every start.
func (h *Host) RecoversPosition() bool {
	return h.traits().recoversPosition || h.operator() != nil && h.operator().recoversPosition()
}

// CanRunRecovery reports whether a step can run the server with its options. The operators that
// recover the position themselves generate those options when the pod starts.
func (h *Host) CanRunRecovery() bool { return !h.Remote() || !h.RecoversPosition() }

// HasSeqno holds while a grastate.dat has a seqno other than -1.
func HasSeqno(file string) Guard {
	return Guard{before: "grep -q '^seqno: *[0-9]' ", file: file, needsFile: true}
}

// RecoveryCommand runs the crash recovery of a packaged server, which prints its position and exits.
func RecoveryCommand() shell.Code { return serverRecovery() }

// serverRecovery takes the options that have to come first. Newer packages of MariaDB have no program named mysqld.
// The server would bind its socket, whose directory can be missing after a boot (measured with MariaDB 10.5 and 10.11).
func serverRecovery(options ...string) shell.Code {
	program := `$(PATH=$PATH:/usr/libexec; command -v mariadbd || command -v mysqld)`
	return shell.Filled(slices.Concat([]string{program}, options, []string{"--user=mysql --wsrep-recover --skip-log-error --socket= 2>&1"})...)
}

// recoveryOptions returns what the server of a host needs beside its option files.
func (h *Host) recoveryOptions(own string) []string {
	options := []string{prose.If(h.Kind.HasContainers() || h.Remote(), "$OPTIONS"), own}

	switch {
	case h.product != "mariadb": // MySQL 8 logs the position as a note
		options = append(options, "--loose-log-error-verbosity=3")
	case !h.IsPackaged():
		// An entrypoint or an agent may supply these. The server demands them, but loads no provider for a recovery
		// (MariaDB/server sql/wsrep_check_opts.cc; measured with 10.11 and 11.8).
		options = append(options, "--wsrep-on=ON --wsrep-provider=unused", "--wsrep-cluster-address=unused --binlog-format=ROW")
	}
	return lists.Where(options, func(option string) bool { return option != "" })
}

// recoverPosition runs the server, tests its position, and only then changes grastate.dat.
func (s *step) recoverPosition() {
	r := s.Position
	server := serverRecovery(s.Host.recoveryOptions(r.Options)...)
	if e, ok := s.Host.environment().(imageRunner); ok && s.Host.seesFiles() {
		var setup shell.Code
		setup, server = e.inServerImage(s.Host, server)
		s.do(setup)
	}

	show := "-e '/Recovered position|ERROR|not found/w /dev/stderr'"
	seqno := "-e " + Quote(`s/.*Recovered position: `+literally.Replace(r.History)+`:([0-9]*).*/\1/p`)
	s.do(shell.Capture("s", shell.Pipe(server, shell.Filled("sed -nE", show, seqno))), r.test())

	scripts := s.sedScripts(editLines(s.Lines, ""))
	if len(s.Lines) == 0 {
		scripts = nil
	}
	if r.Records {
		scripts = append(scripts, `"s/^seqno:`+prose.Either(r.KeepsSaved, " *-1", ".*")+`/seqno:   $s/"`)
	}
	if len(scripts) > 0 {
		s.backups = []string{s.at(s.Path)}
		s.do(sedInPlace("", scripts, s.backups...))
	}
}

// An imageRunner is an environment whose host sees the files of a server, but has its programs only in an image.
type imageRunner interface {
	// inServerImage returns a command that runs code where the server would run, and what has to precede it.
	inServerImage(h *Host, code shell.Code) (setup, run shell.Code)
}

// test holds if $s is a seqno within the limits.
func (r *PositionRecovery) test() shell.Code {
	return shell.AndFilled(
		shell.Cmd(`[ -n "$s" ]`),
		shell.Cmd(prose.If(r.AtLeast > 0, `[ "$s" -ge %d ]`, r.AtLeast)),
		shell.Cmd(prose.If(r.HasCeiling, `[ "$s" -le %d ]`, r.AtMost)))
}

// failure returns what a Recover prints if the server has no position for it.
func (r *PositionRecovery) failure() string {
	if r.AtLeast == 0 && !r.HasCeiling {
		return "the server recovered no position of this cluster: start no node"
	}
	return "the server recovered no position that fits this plan. Start no node, and analyze the files as they are now"
}

// recoveryResults hold after a Recover.
func (a Action) recoveryResults() []Guard {
	tests := hasLines(a.Path, a.Lines)
	if a.Position.Records {
		tests = append(tests, HasSeqno(a.Path))
	}
	return tests
}

// recoveryHeading names what a Recover does.
func (a Action) recoveryHeading() string {
	heading := "let the server " + prose.Either(a.Position.Records, "recover its seqno into "+path.Base(a.Path), "confirm its seqno")
	if slices.ContainsFunc(a.Lines, func(line string) bool { return strings.HasSuffix(line, "safe_to_bootstrap: 1") }) {
		return heading + ", and set safe_to_bootstrap: 1"
	}
	return heading
}
