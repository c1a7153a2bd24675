package galera

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/format/frm"
	"github.com/lastwrite/lastwrite/parse/galera"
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

func newGvwstateFacts(v *galera.ViewFile, nameOf func(galera.UUID) string) *GvwstateFacts {
	members := lists.Map(v.Members, func(p galera.ViewMember) MemberFacts { return MemberFacts{p.UUID.String(), p.Segment, nameOf(p.UUID)} })
	return &GvwstateFacts{v.MyUUID.String(), ViewIDFacts{v.Type.String(), v.Representative.String(), v.Seq}, members, v.Bootstrap}
}

// String names the condition for the report.
func (c condition) String() string {
	return [...]string{
		sound: "sound", schemaChange: "killed-in-schema-change", stateLost: "state-file-lost", backwards: "redo-log-damaged",
		inconsistent: "inconsistent", incomplete: "incomplete", fresh: "never-joined", arbitrator: "arbitrator",
	}[c]
}

// names are the names of members, their addresses, the cluster, and the
// databases and tables that the report may show.
func (m *model) names() []analyze.Name {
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
