package checks

import (
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// beforeDatabase is why a failure of the application costs no data.
const beforeDatabase = "the application stops before it changes the database"

// oldLog is the Raft log of LXD 3.0 to 3.14. LXD 3.15 to 4.24 convert and delete it; LXD 5.0 and
// later, and Incus, refuse to start (canonical/lxd and lxc/incus cluster/gateway.go init).
const oldLog = "logs.db"

// checkApplicationStart reports the files with which the application does not start or
// never serves, whatever the state of the log.
func checkApplicationStart(g *state.Parting, m *state.Member) (found check.Problems) {
	l := m.Layout
	if former, ok := g.FormerEntry(m); ok {
		found = append(found, check.New("LWC055", m.Name(), m.QuoteFile("join", ""),
			"It cannot join: the cluster still lists its address %s under the former ID %d.", former.Address, former.ID))
	} else if l.Join && m.HasReceivedFormerLog() {
		p := check.New("LWC055", m.Name(), m.QuoteFile("join", ""),
			"It cannot join: the cluster lists its address under the former ID %d, and has sent it the log of that member.", m.ID)
		found = append(found, p.FixedBy(setAsideFile(m, m.Path("join"), "it continues as the former member, and needs no join")))
	} else if l.Join {
		found = append(found, check.New("LWC055", m.Name(), m.QuoteFile("join", ""),
			"The flag file \"join\" shows that this node never finished joining the cluster. Its log may be incomplete."))
	}
	for _, e := range l.AppErrors("") {
		id := prose.Either(path.Base(e.File) == oldLog, "LWC068", "LWC054")
		p := check.New(id, m.Name(), m.Place(parse.Span{File: e.File}, ""),
			"%sThe application stops before it loads the raft log, with: %s%s", yamlAdvice(e.File, e.Message), e.Message, prose.Either(e.Exact, "", " …"))
		p = p.With(check.Demoted | check.NeedsFix | NeedsRewrite).Harmless(beforeDatabase)
		if file := leftoverFile(m, e.File); file != "" {
			p = p.FixedBy(setAsideFile(m, file, "the application refuses to start with this file"))
			if id == "LWC068" { // a downgrade after a failed conversion writes to it again
				p = p.LossUnknown("lastwrite does not read the logs.db of " + m.Name() + ", which has newer writes if LXD was downgraded to 3.14 or older")
			}
		}
		found = append(found, p)
	}
	if !m.IsStarted() {
		return found
	}
	for _, d := range m.DeadEnds() {
		found = append(found, check.New("LWC080", m.Name(), m.Place(parse.Span{File: d.File}, d.Fault),
			"Its %s %s. The application starts, finds no member to contact, and never becomes available. The plan rewrites the file from the log.",
			path.Base(d.File), d.Fault).
			With(check.NeedsFix|NeedsRewrite).Harmless(beforeDatabase))
	}
	return found
}

// leftoverFile returns the file that makes the application refuse a file and is no longer
// needed; "" if there is none. It requests a one-time operation (a join, a first start, a
// new address), or is the old log next to the one that replaced it.
func leftoverFile(m *state.Member, refused string) string {
	l := m.Layout
	switch name := path.Base(refused); {
	case l.Init != nil && l.Unexpected != "" && (name == l.Unexpected || name == "init.yaml"):
		return m.Path("init.yaml")
	case name == "join", name == "update.yaml":
		return refused
	case name == oldLog && m.Node.Position.Index > 0:
		return refused
	}
	return ""
}

// yamlAdvice explains the parser's message for a list whose keys have lost their indentation, "" for any other.
func yamlAdvice(file, message string) string {
	isUnindented := path.Base(file) == "cluster.yaml" && strings.Contains(message, "value is not allowed in this context")
	return prose.If(isUnindented, `Check cluster.yaml: ID, Address and Role of a member must be aligned after its "- ", so indent the last two. `)
}
