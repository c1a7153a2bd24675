package state

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// Facts are the facts of one node, as the contract of the report lists them.
type Facts struct {
	Grastate          *GrastateFacts    `json:"grastate"`
	RecoveredPosition string            `json:"recovered_position"` // as the server's position recovery prints it, "" if it cannot
	RecoveredFrom     string            `json:"recovered_from"`     // what the position rests on
	Gvwstate          *GvwstateFacts    `json:"gvwstate"`
	Gcache            *GcacheFacts      `json:"gcache"`
	SSTInProgress     bool              `json:"sst_in_progress"`
	CleanShutdown     bool              `json:"clean_shutdown"`
	Incomplete        bool              `json:"incomplete"`
	Inconsistent      bool              `json:"inconsistent"`
	JoinsBy           map[string]string `json:"joins_by"` // donor to ist or sst, with the directories as they are
	Condition         string            `json:"condition"`
	LowerBound        *uint64           `json:"lower_bound"` // of the position, null if nothing is proven
	UpperBound        *uint64           `json:"upper_bound"`
	Views             []ViewFacts       `json:"views"` // the last configurations that the node saw
}

// GrastateFacts is grastate.dat as the provider reads it.
type GrastateFacts struct {
	Version         string `json:"version"`
	UUID            string `json:"uuid"`
	Seqno           int64  `json:"seqno"`
	SafeToBootstrap bool   `json:"safe_to_bootstrap"`
}

// GvwstateFacts is gvwstate.dat.
type GvwstateFacts struct {
	MyUUID    string        `json:"my_uuid"`
	ViewID    ViewIDFacts   `json:"view_id"`
	Members   []MemberFacts `json:"members"`
	Bootstrap bool          `json:"bootstrap"`
}

// ViewIDFacts identifies a view of the group communication.
type ViewIDFacts struct {
	Type string `json:"type"`
	UUID string `json:"uuid"`
	Seq  uint32 `json:"seq"`
}

// MemberFacts is one member of a view; the name is known from elsewhere.
type MemberFacts struct {
	UUID    string `json:"uuid"`
	Segment uint8  `json:"segment"`
	Name    string `json:"name"`
}

// GcacheFacts is the usable gapless range of the write-set cache.
type GcacheFacts struct {
	UUID  string `json:"uuid"`
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// ViewFacts is a configuration by the names of its members.
type ViewFacts struct {
	Seqno   uint64   `json:"seqno"`
	Members []string `json:"members"`
}

const maxViews = 8

func NewGvwstateFacts(v *galera.ViewFile, nameOf func(galera.UUID) string) *GvwstateFacts {
	members := lists.Map(v.Members, func(p galera.ViewMember) MemberFacts { return MemberFacts{p.UUID.String(), p.Segment, nameOf(p.UUID)} })
	return &GvwstateFacts{v.MyUUID.String(), ViewIDFacts{v.Type.String(), v.Representative.String(), v.Seq}, members, v.Bootstrap}
}

// String names the condition for the report.
func (c Condition) String() string {
	return [...]string{
		Sound: "sound", SchemaChange: "killed-in-schema-change", StateLost: "state-file-lost", Backwards: "redo-log-damaged",
		Inconsistent: "inconsistent", Incomplete: "incomplete", Fresh: "never-joined", arbitrator: "arbitrator",
	}[c]
}

// names are the names of members, their addresses, the cluster, and the
// databases and tables that the report may show.
func (m *Model) names() []analyze.Name {
	var out analyze.Names
	for _, s := range m.knownViews() {
		for _, p := range s.Members {
			out.Add(analyze.HostName, p.Name, p.Address)
		}
	}
	server := m.Layout.Server
	out.Add(analyze.HostName, append([]string{server.NodeName.V, server.NodeAddress.V, server.NodeIncoming.V}, server.ClusterAddress.V.Members...)...)
	out.Add(analyze.ClusterName, server.ClusterName.V)
	if m.Cache != nil && m.Cache.Activity != nil { // dropped tables too
		for _, t := range m.Cache.Activity.Tables {
			out.Add(analyze.DatabaseName, t.Database)
			out.Add(analyze.TableName, t.Table)
		}
	}
	files := m.Below(".")
	said := m.Node.Start.Error
	if m.Engine != nil {
		said += " " + m.Engine.Refusal
		files = append(files, m.Engine.Gone...) // of a folder that is gone too
		files = slices.Concat(files, m.Lost, m.Tables.Definitions, m.Tables.Indexed)
	}
	if m.Digests != nil {
		tables := slices.Sorted(maps.Keys(m.Digests.Tables))
		files = slices.Concat(files, tables, m.Digests.Skipped, m.Digests.Unreadable)
		for _, table := range tables {
			out.Add(analyze.ColumnName, slices.Sorted(maps.Keys(m.Digests.Backfills[table].Columns))...)
			out.Add(analyze.ColumnName, slices.Sorted(maps.Keys(m.columnDigests[table]))...)
		}
	}
	for _, p := range m.Layout.Places {
		if p.Link != "" { // the database may be known by its link alone
			files = append(files, p.Link, p.Link+"/db.opt")
		}
	}
	for _, path := range tablePath.FindAllStringSubmatch(said, -1) {
		files = append(files, path[1]) // only the redo log may know it
	}
	for _, file := range files {
		for _, name := range tableNames(strings.TrimPrefix(file, m.Data+"/")) {
			out.Add(name.Kind, name.Text)
		}
	}
	return out.List
}

// tablePath is a tablespace in a message of the server.
var tablePath = regexp.MustCompile(`\./([^/\s']+/[^/\s']+\.ibd)`)

// tableNames are the database and the table that a file in the data directory
// belongs to, as the path has them and as the server shows them. The server's
// own databases are no secret.
func tableNames(file string) []analyze.Name {
	database, rest, ok := strings.Cut(file, "/")
	if !ok || strings.Contains(rest, "/") {
		return nil
	}
	ofServer := slices.Contains([]string{"mysql", "sys", "performance_schema", "information_schema"}, database)
	if ofServer || strings.HasPrefix(database, "#") || strings.HasPrefix(database, ".") {
		return nil
	}
	out := []analyze.Name{{Kind: analyze.DatabaseName, Text: database}, {Kind: analyze.DatabaseName, Text: frm.NameOfFile(database)}}
	table := strings.TrimSuffix(rest, path.Ext(rest))
	if at := strings.Index(strings.ToUpper(table), "#P#"); at > 0 {
		table = table[:at] // a partition
	}
	if rest != "db.opt" && !strings.HasPrefix(table, "#") && table != "" {
		out = append(out, analyze.Name{Kind: analyze.TableName, Text: table}, analyze.Name{Kind: analyze.TableName, Text: frm.NameOfFile(table)})
	}
	return out
}

func (g *Group) Facts(m *Model) *Facts {
	f := &Facts{
		SSTInProgress: m.SST != "", CleanShutdown: m.Clean(), Incomplete: m.Condition == Incomplete, Inconsistent: m.Condition == Inconsistent,
		JoinsBy: map[string]string{}, Condition: m.Condition.String(), Views: []ViewFacts{},
	}
	if m.WithGap != nil {
		f.Condition = Backwards.String()
	}
	if s := m.State; s != nil && s.Size > 0 {
		f.Grastate = &GrastateFacts{s.Version, s.UUID.String(), s.Seqno, s.SafeToBootstrap}
	}
	if v := m.View; v != nil {
		f.Gvwstate = NewGvwstateFacts(v, g.NameOf)
	}
	if c := m.Cache; c != nil && c.Last > 0 {
		f.Gcache = &GcacheFacts{c.UUID.String(), c.First, c.Last}
	}
	if m.Arbitrator {
		f.RecoveredFrom = "none"
		return f
	}
	f.RecoveredPosition, f.RecoveredFrom = m.Engine.Printed, m.Engine.From
	if !m.Span.Exact() && m.Span.Known {
		f.RecoveredFrom = m.Span.Because
	}
	if m.Span.Known {
		seqno := m.Span.Floor.LastProven()
		f.LowerBound = &seqno
	}
	if seqno, isProven := m.Span.Ceiling.Index(); isProven {
		f.UpperBound = &seqno
	}
	for _, donor := range g.Usable() {
		if donor != m && donor.Span.Known {
			f.JoinsBy[donor.Name()] = m.JoinAsIs(donor).How
		}
	}
	f.Views = lists.Map(m.Sightings[max(0, len(m.Sightings)-maxViews):], func(s ondisk.Sighting) ViewFacts {
		return ViewFacts{s.Seqno, lists.Map(s.Members, func(p ondisk.Peer) string { return p.Name })}
	})
	return f
}

// Draw marks the node's seqno axis: what it committed, what its cache holds,
// what it received and did not commit, where it differs from others.
func (m *Model) Draw(g *Group) {
	var out []analyze.Stretch
	add := func(mark analyze.Mark, first, last uint64, label string) {
		if first >= 1 && last >= first {
			out = append(out, analyze.Stretch{Mark: mark, First: first, Last: last, Label: label})
		}
	}
	if m.Arbitrator {
		return
	}
	if m.Span.Known && m.Span.Floor.Exceeds(0) {
		add(analyze.MarkCommitted, 1, m.Span.Floor.LastProven(), "committed: "+m.Span.Because)
	}
	if c := m.Cache; c != nil && c.First > 0 && c.UUID == m.UUID {
		if m.Span.Known {
			add(analyze.MarkCache, c.First, min(c.Last, m.Span.Floor.LastProven()), c.File)
			add(analyze.MarkReceived, max(c.First, m.Span.Floor.FirstUnproven()), c.Last, "received, not committed here")
		} else {
			add(analyze.MarkCache, c.First, c.Last, c.File)
		}
	}
	if d := m.Node.Start.Discards; d != nil && d.To > 0 {
		add(analyze.MarkDiscarded, d.From, d.To, "after the damage in the redo log")
	}
	diverge := uint64(0)
	for _, o := range g.Nodes {
		r := g.Relation(m, o)
		forks := (r.Fork() || r.MayFork()) && len(r.Tables) == 0 // rows do not show where
		if o != m && forks && (diverge == 0 || r.Diverge < diverge) {
			diverge = r.Diverge
		}
	}
	if diverge > 0 {
		add(analyze.MarkForked, diverge, m.Span.Floor.LastProven(), fmt.Sprintf("differs from %s on", prose.Seqno(diverge)))
	}
	m.Node.Picture = out
}

// productNames are the products as people write them.
var productNames = map[string]string{ondisk.MariaDB: "MariaDB", ondisk.Percona: "Percona XtraDB Cluster", ondisk.Codership: "MySQL with Galera"}

// debianUnit reports whether the unit of the server is called mysql and not mysqld,
// as in Codership's packages for Debian and Ubuntu: codership/mysql-wsrep
// packaging/deb-in/CMakeLists.txt, FILES_STARTUP_SYSTEMD.
func (m *Model) debianUnit() bool {
	debian, _ := m.onDebian()
	return m.Node.Product == ondisk.Codership && debian
}

// ShareProduct gives nodes whose files don't tell whose MySQL they are what the
// others of their cluster are: nobody mixes the two.
func (g *Roster) ShareProduct() {
	if !slices.ContainsFunc(g.All, func(m *Model) bool { return m.Node.Product == ondisk.Codership }) {
		return
	}
	for _, m := range g.All {
		if m.Node.Product == ondisk.Percona && m.LastVersion() == "" {
			m.Node.Product = ondisk.Codership
		}
	}
}

func (g *Group) Timeline() []analyze.Moment {
	return Merged(analyze.Gather(g.All, (*Model).moments))
}

func (m *Model) moments() []analyze.Moment {
	return lists.Map(m.Log.MomentsOf(m.Name()), func(x analyze.Moment) analyze.Moment { return x.At(m.TimeOf(x)) })
}

// Parted is when two histories of one group began to differ: the first of their
// nodes saw a new configuration there, because a group that takes different writes
// has split before. It is zero if nothing tells.
func (g *Group) Parted() (first wallclock.Time) {
	for i, a := range g.Nodes {
		for _, b := range g.Nodes[i+1:] {
			r := g.Relation(a, b)
			if !r.Fork() || r.Open {
				continue
			}
			for _, m := range []*Model{a, b} {
				if at := m.TimeOf(m.Log.MomentOfView(r.Diverge)); !at.IsZero() && (first.IsZero() || isLater(first, at)) {
					first = at
				}
			}
		}
	}
	return first
}

// Merged puts the moments of all nodes in order, oldest first. What several of
// them saw is told once.
func Merged(out []analyze.Moment) []analyze.Moment {
	analyze.SortMoments(out)
	seen := map[string]bool{}
	return slices.DeleteFunc(out, func(x analyze.Moment) bool {
		key := x.Node + x.Time + x.Text
		if x.Event == "view" { // each member sees it
			key = x.Text
		}
		again := seen[key]
		seen[key] = true
		return again
	})
}

// LastWrite implements analyze.WriteWitness. Each write set has the time at which its origin made it.
func (m *Model) LastWrite() (last time.Time) {
	// A cache that ends before the tables would give too early a time.
	end := m.Node.Position.Index
	if _, reachesEnd := m.Cache.At(end); !reachesEnd || m.Cache.UUID != m.UUID || m.Cache.Activity == nil || m.Overwritten != nil {
		return last
	}

	var newest int64
	m.Cache.Activity.Each(func(seqno, at int64, _ []uint64) {
		if seqno > newest && uint64(seqno) <= end && at > 0 {
			newest, last = seqno, time.Unix(at, 0)
		}
	})
	return last
}
