package state

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// Traces implements analyze.TracedReading. A clean shutdown closes or removes every open segment.
func (r *Reading) Traces() analyze.Traces {
	if r.Candidate.Stale {
		return analyze.Traces{}
	}
	files := analyze.List(r.Dir, r.Candidate.Data)
	rest := files.From("open-")
	t := analyze.Traces{LooksRunning: len(rest) > 0 && strings.HasPrefix(rest[0].Name(), "open-")}
	if files.File("metadata1") { // behind a link that was not copied, opening it would count as a read error
		t.Distinctive = []string{path.Join(r.Candidate.Data, "metadata1")}
	}
	return t
}

// LogPlaces says where the daemon logs. Packages log below /var/log, and the snap next to its database (lxc/incus
// cmd/incusd/daemon_storage.go, canonical/lxd doc/faq.md). Debian's incus.service passes
// --logfile=/var/log/incus/incus.log.
func (r *Reading) LogPlaces() loghistory.Places {
	if r.Candidate.Stale {
		return loghistory.Places{}
	}

	places := loghistory.Places{Dirs: []string{".", "logs"}}
	var names []string
	switch r.Candidate.Layout {
	case hostlayout.Incus:
		names = []string{"incusd.log", "incus.log"}
		places.Dirs = append(places.Dirs, "/var/log/incus")
	case hostlayout.LXD:
		names = []string{"lxd.log"}
		places.Dirs = append(places.Dirs, "/var/log/lxd")
	}
	if path.Base(path.Dir(r.Candidate.Dir)) == "lib" { // a copy of /var under any name
		places.Dirs = append(places.Dirs, "../../log/"+path.Base(r.Candidate.Dir))
	}

	places.IsLog = func(name string) bool { return slices.Contains(names, name) }
	return places
}
