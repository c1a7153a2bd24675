package recovery

import (
	"cmp"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// Systemd hosts run the server from a Debian or RPM package.
const Systemd Kind = "systemd"

type onSystemd struct{ machine }

func (onSystemd) kind() Kind { return Systemd }

func (onSystemd) locate(h *Host, _ string) { h.Data = cmp.Or(h.Service.Home, h.Data) }

func (onSystemd) lines(h *Host, a Action, _ *session) []string {
	if h.Service.Unit == "" && h.Service.Snap != "" { // there is no package of it
		return h.snapLines(a)
	}
	return h.unitLines(a)
}

// unitLines words an action for a server of a Debian or RPM package.
func (h *Host) unitLines(a Action) []string {
	s := h.Service
	if s.Start != "" {
		switch a.Op {
		case Stop, Disable:
			return []string{s.Stop}
		case Bootstrap, Start:
			return []string{strings.TrimSpace(s.Start + " " + a.Text)}
		case Restart:
			return []string{s.Stop + " && " + s.Start}
		}
	}
	if s.Unit == "" { // nobody knows how this program is run
		switch a.Op {
		case Stop, Disable:
			if h.Data == unknownDir {
				return []string{analyze.Task("Use your application's own stop command. " + unknownDir + " in later steps stands for its data directory.")}
			}
			return []string{analyze.Task("stop the application that uses this database")}
		case Bootstrap, Start:
			return []string{analyze.Task("start your application")}
		case Enable, Settle:
			return nil
		}
	}
	units := func(verb, list string) string { return "systemctl " + verb + " " + list }
	switch a.Op {
	case Stop:
		first, then := s.inStopOrder("stop")
		return []string{s.stopLine(a, first) + then}
	case Disable:
		first, then := s.inStopOrder("mask --now")
		if a.Force {
			first = s.forcedStop(first)
		}
		return []string{first + then}
	case Enable:
		return []string{units("unmask", strings.TrimSpace(s.Unit+" "+s.Sockets))}
	case Bootstrap:
		if s.Bootstrap != "" {
			return []string{s.Bootstrap}
		}
		return []string{s.withOptions(a.Text, units("start", s.Unit))}
	case Start:
		verb := "start"
		if s.Waits {
			verb = "start --no-block"
		}
		return []string{s.withOptions(a.Text, units(verb, s.Unit))}
	case Restart:
		return []string{units("restart", s.Unit)}
	case Settle:
		if s.Settle == "" {
			return nil
		}
		return []string{s.Settle}
	}
	return h.onServer(a)
}

// inStopOrder returns the command that stops the units, and the rest of its line. Incus and LXD lose their socket
// only once the daemon is down: incus-startup.service requires the socket, and its own stop asks a daemon that
// still runs to shut down all instances.
func (s Service) inStopOrder(verb string) (first, then string) {
	if s.Waits {
		return "systemctl " + verb + " " + s.Unit, " && systemctl " + verb + " " + s.Sockets
	}
	return "systemctl " + verb + " " + strings.TrimSpace(s.Unit+" "+s.Sockets), ""
}

// withOptions starts units with options that the next start does not have
// (mysql/mysql-server scripts/systemd/mysqld.service.in).
func (s Service) withOptions(options, start string) string {
	if options == "" || s.Options == "" {
		return start
	}
	return Line("systemctl set-environment %s", s.Options+"="+options) + " && " + start + "; systemctl unset-environment " + s.Options
}

// onServer words what is the same wherever a shell reaches the files and the
// server.
func (h *Host) onServer(a Action) []string {
	switch a.Op {
	case Query, Check:
		return []string{Line(h.Service.Client+" -e %s", a.Text)}
	case Run:
		return []string{a.guarded(onlyShell(cmp.Or(a.Text, shell.Subshell(shell.And(shell.Cmd(prose.If(a.Dir != "", "cd %s", Quote(a.Dir))), a.Code)).Line()))).text}
	case Clone:
		source := cmp.Or(a.Source.Address, a.Source.Node)
		return []string{"rsync -as" + excluded(a.Lines) + Line(" -- %s ", source+":"+path.Clean(a.Path)+"/") + h.directory(path.Clean(h.Data)) + "/"}
	}
	return lists.Map(h.onFiles(a), func(l shellLine) string { return l.text })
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
