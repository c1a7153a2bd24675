package recovery

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Systemd hosts run the server from a Debian or RPM package.
const Systemd Kind = "systemd"

type onSystemd struct{ machine }

func (onSystemd) kind() Kind { return Systemd }

func (onSystemd) Traits() traits { return traits{IsPackaged: true, usesSystemd: true, hasSnaps: true} }

func (onSystemd) HasPrograms(*Host) bool { return true }

func (onSystemd) locate(h *Host, _ string) { h.Data = cmp.Or(h.Service.Home, h.Data) }

func (onSystemd) lines(h *Host, a Instruction, s *Session) []command {
	if h.Service.Unit == "" && h.Service.Snap != "" { // there is no package of it
		return h.snapLines(a, s)
	}
	if !s.isProcedure {
		return h.unitLines(a)
	}
	return h.afterBootRefusal(a.Op, h.unitLines(a))
}

func (onSystemd) Stopped(h *Host) Guard {
	unit := h.Service.Unit
	if unit == "" {
		return onSnap{}.Stopped(h)
	}

	g := Guard{check: isUnitStopped, args: arguments{unit}}
	if strings.Contains(h.Service.Sockets, bootstrapUnit) {
		g.check = areBothStopped
	}

	switch {
	case h.Service.StopBootstrap != "": // no unit shows a server that the init script has bootstrapped
		return Guard{Code: shell.And(g.Test(), h.unusedGuard().Test())}
	case Quote(unit) != unit: // a function would get only the first of several words
		return Guard{Code: g.Test()}
	}
	return g
}

var (
	// isUnitStopped fails for a unit that does not exist: it is inactive too, while the server may run under another one.
	// is-active of old releases answers alike for an unloaded unit and a failed call (systemd src/systemctl/systemctl.c, check_one_unit).
	isUnitStopped = &check{name: "is_stopped", refusal: notStopped, body: func(unit ...string) shell.Code {
		return shell.Pipe(shell.Cmd("systemctl show -p ActiveState "+unit[0]+" -p LoadState"), shell.Cmd("paste -s - | grep -v not-found | "+isInactive))
	}}

	// A host without Percona's second unit shows it as inactive, which is right for this one.
	areBothStopped = &check{name: "both_stopped", refusal: notStopped, body: func(unit ...string) shell.Code {
		return shell.And(isUnitStopped.body(unit...), shell.Pipe(shell.Cmd("systemctl show -p ActiveState "+bootstrapUnit), shell.Cmd(isInactive)))
	}}
)

const isInactive = "grep -qE '(^|State=)(inactive|failed)'"

// unitLines words an action for a server of a Debian or RPM package.
func (h *Host) unitLines(a Instruction) []command {
	s := h.Service
	if s.Start != "" {
		switch a.Op {
		case Stop, Disable:
			return simple(s.Stop)
		case Bootstrap, Start:
			return only(shell.Cmd(byOption(strings.TrimSpace(s.Start + " " + a.Text))...))
		case Restart:
			return only(shell.And(shell.Cmd(s.Stop), shell.Cmd(s.Start)))
		}
	}
	if s.Unit == "" { // nobody knows how this program is run
		switch a.Op {
		case Stop, Disable:
			if h.Data == unknownDir {
				return simple(analyze.Task("Use your application's own stop command. " + unknownDir + " in later steps stands for its data directory."))
			}
			return simple(analyze.Task("stop the application that uses this database"))
		case Bootstrap, Start:
			return simple(analyze.Task("start your application"))
		case Enable, Settle:
			return nil
		}
	}
	units := func(verb, list string) string { return "systemctl " + verb + " " + list }
	hold, release := h.holdVerbs()
	switch a.Op {
	case Stop:
		first, then := s.inStopOrder("stop")
		return only(shell.And(s.stopLine(a, first), shell.Cmd(then)))
	case Disable:
		first, then := s.inStopOrder(hold)
		if a.Force {
			return only(shell.And(s.forcedStop(first), shell.Cmd(then)))
		}
		return only(shell.And(shell.Cmd(first), shell.Cmd(then)))
	case Enable:
		return simple(units(release, strings.TrimSpace(s.Unit+" "+s.Sockets)))
	case Bootstrap:
		if s.Bootstrap != "" {
			return simple(s.Bootstrap)
		}
		return only(s.withOptions(strings.TrimSpace(s.NewCluster+" "+a.Text), units("start", s.Unit)))
	case Start:
		verb := "start"
		if s.Waits {
			verb = "start --no-block"
		}
		return only(s.withOptions(a.Text, units(verb, s.Unit)))
	case Restart:
		return simple(units("restart", s.Unit))
	case Settle:
		if s.Settle == "" {
			return nil
		}
		return simple(s.Settle)
	}
	return h.onServer(a)
}

// UseInstance makes the service that of a unit such as mariadb@a. galera_new_cluster cannot bootstrap that: the template
// passes only MYSQLD_OPTS to the server (MariaDB/server support-files/mariadb@.service.in; measured with 11.8).
func (s *Service) UseInstance(unit, socket string) {
	*s = Service{Unit: unit, Owner: s.Owner, Client: s.Client, Joined: s.Joined, Options: "MYSQLD_OPTS", NewCluster: "--wsrep-new-cluster"}
	if suffix, isOfMariaDB := strings.CutPrefix(unit, "mariadb@"); isOfMariaDB {
		s.Sockets = Line("%s %s", unit+".socket*", "mariadb-extra@"+suffix+".socket*")
	}
	if socket != "" {
		s.Client += Line(" -S %s", socket)
	}
}

// PrintDefaults begins the command that prints the options of the host's server. Those of an instance are in groups or files of its own.
func (h *Host) PrintDefaults() string {
	words := []string{"my_print_defaults"}
	if strings.Contains(h.Service.Unit, "@") && h.unitArguments != nil {
		selectsFiles := func(word string) bool { return strings.HasPrefix(word, "--defaults-") }
		words = append(words, lists.Map(lists.Where(*h.unitArguments, selectsFiles), quoteOption)...)
	}
	return strings.Join(words, " ")
}

// HasMariaDBClient reports whether the client is the program mariadb, with or without options.
func (s Service) HasMariaDBClient() bool { return strings.HasPrefix(s.Client+" ", "mariadb ") }

// inStopOrder returns the command that stops the units, and the one after it. Incus and LXD lose their socket
// only once the daemon is down: incus-startup.service requires the socket, and its own stop asks a daemon that
// still runs to shut down all instances.
func (s Service) inStopOrder(verb string) (first, then string) {
	if s.Waits {
		return "systemctl " + verb + " " + s.Unit, "systemctl " + verb + " " + s.Sockets
	}
	return "systemctl " + verb + " " + strings.TrimSpace(s.Unit+" "+s.Sockets), ""
}

// withOptions starts units with options that the next start does not have
// (mysql/mysql-server scripts/systemd/mysqld.service.in).
func (s Service) withOptions(options, start string) shell.Code {
	if options == "" || s.Options == "" {
		return shell.Cmd(start)
	}
	set := shell.Cmd(Line("systemctl set-environment %s", s.Options+"="+options))
	if len(set.Line()) > shell.Width {
		var steps []shell.Code
		for i, option := range byOption(options) {
			steps = append(steps, shell.Cmd("o="+prose.If(i > 0, `"$o "`)+Quote(option)))
		}
		steps = append(steps, shell.Cmd("systemctl set-environment "+s.Options+`="$o"`))
		set = shell.Layouts(set.Line(), shell.And(steps...).Block())
	}
	return shell.Seq(shell.And(set, shell.Cmd(start)), shell.Cmd("systemctl unset-environment "+s.Options))
}

// byOption splits a line before each long option that is outside of quotes.
func byOption(line string) (parts []string) {
	start := 0
	for _, at := range quotedOrOption.FindAllStringIndex(line, -1) {
		if line[at[0]] == ' ' {
			parts = append(parts, line[start:at[0]])
			start = at[0] + 1
		}
	}
	return append(parts, line[start:])
}

var quotedOrOption = regexp.MustCompile(`'[^']*'|"[^"]*"|\\.| --`)

// onServer words what is the same wherever a shell reaches the files and the
// server.
func (h *Host) onServer(a Instruction) []command {
	switch a.Op {
	case Query, Check:
		return only(shell.Cmd(h.Service.Client+" -e", Quote(a.Text)))
	case Run:
		return []command{behindGuards(a, a.ownCode())}
	}
	return onFiles(a)
}

// excluded are options by which rsync and tar leave out files at the root of
// what they copy.
func excluded(names []string) string {
	var b strings.Builder
	for _, name := range names {
		b.WriteString(Line(" --exclude=%s", "/"+name))
	}
	return b.String()
}
