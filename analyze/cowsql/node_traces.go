package cowsql

import (
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// Traces implements analyze.TracedReading. A clean shutdown closes or removes every open segment.
func (r *reading) Traces() analyze.Traces {
	if r.candidate.Stale {
		return analyze.Traces{}
	}
	rest := analyze.List(r.dir, r.candidate.Data).From("open-")
	t := analyze.Traces{LooksRunning: len(rest) > 0 && strings.HasPrefix(rest[0].Name(), "open-")}
	t.Distinctive = []string{path.Join(r.candidate.Data, "metadata1")}
	// Packages log below /var/log, and the snap next to its database (lxc/incus
	// cmd/incusd/daemon_storage.go, canonical/lxd doc/faq.md). Debian's incus.service
	// passes --logfile=/var/log/incus/incus.log.
	switch r.candidate.Layout {
	case hostlayout.Incus:
		t.Logs, t.HostLogs = []string{"incusd.log", "incus.log", "logs/incusd.log"}, []string{"/var/log/incus/incusd.log", "/var/log/incus/incus.log"}
	case hostlayout.LXD:
		t.Logs, t.HostLogs = []string{"lxd.log", "logs/lxd.log"}, []string{"/var/log/lxd/lxd.log"}
	}
	if path.Base(path.Dir(r.candidate.Dir)) == "lib" { // a copy of /var
		t.Logs = append(t.Logs, lists.Map(t.HostLogs, func(log string) string { return "../.." + strings.TrimPrefix(log, "/var") })...)
	}
	return t
}
