package cowsql

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// beforeDatabase is why a failure of the application costs no data.
const beforeDatabase = "the application does not get as far as changing the database"

// checkApplicationStart reports the files with which the application does not start or
// never serves, whatever the state of the log.
func checkApplicationStart(_ *parting, m *member) (found check.Problems) {
	l := m.Layout
	if l.Join {
		found = append(found, check.New("LWC055", m.name(), m.whole("join", ""),
			"The flag file \"join\" says that this node never finished joining the cluster. Its log may be incomplete."))
	}
	for _, e := range l.AppErrors("") {
		id := "LWC054"
		if path.Base(e.File) == "logs.db" { // of LXD 3.0
			id = "LWC068"
		}
		p := check.New(id, m.name(), m.place(parse.Span{File: e.File}, ""),
			"Before the raft library is even asked, the application stops with: %s%s", e.Message, prose.Either(e.Exact, "", " …"))
		p = p.With(check.Demoted | needsRewrite).Harmless(beforeDatabase)
		if file := m.leftoverInstruction(e.File); file != "" {
			p = p.FixedBy(m.setAsideFile(file, "the program refuses to start because of it"))
		}
		found = append(found, p)
	}
	if !m.isStarted() {
		return found
	}
	for _, file := range l.Blank() {
		found = append(found, check.New("LWC080", m.name(), m.place(parse.Span{File: file}, "no record"),
			"The program starts with it, finds no member that it could ask, and never serves. The plan writes the file again, as the log has it.").
			With(needsRewrite).Harmless(beforeDatabase))
	}
	return found
}

// leftoverInstruction returns the file that requests a one-time operation (a join, a
// first start, a new address) and makes the application refuse a file; "" if there is none.
func (m *member) leftoverInstruction(refused string) string {
	l := m.Layout
	switch name := path.Base(refused); {
	case l.Init != nil && l.Unexpected != "" && (name == l.Unexpected || name == "init.yaml"):
		return m.path("init.yaml")
	case name == "join", name == "update.yaml":
		return refused
	}
	return ""
}
