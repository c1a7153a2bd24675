package ondisk

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// Facts are the facts of a node in the report.
type Facts struct {
	ServerUUID  string       `json:"server_uuid"`
	Role        string       `json:"role"`
	Version     string       `json:"version"`
	Log         *LogFacts    `json:"log"`
	Meta        *MetaFacts   `json:"meta"`
	Engine      *EngineFacts `json:"engine"`
	InnoDB      *InnoDBFacts `json:"innodb"`
	ObjectStore *StoreFacts  `json:"objectstore"`
}

// LogFacts are about the consensus log.
type LogFacts struct {
	FirstIndex              uint64              `json:"first_index"`
	LastIndex               uint64              `json:"last_index"`
	LastTerm                uint64              `json:"last_term"`
	Strict                  StrictFacts         `json:"strict"`
	LastCompleteTransaction uint64              `json:"last_complete_transaction"`
	InUse                   bool                `json:"in_use"`
	TermRanges              []analyze.TermRange `json:"term_ranges"`
	Files                   []FileFacts         `json:"files"`
	Gaps                    []GapFacts          `json:"gaps"`
	DamagedEntries          []EntryFacts        `json:"damaged_entries"`
}

// StrictFacts are the position with every checksum verified.
type StrictFacts struct {
	LastIndex uint64 `json:"last_index"`
	LastTerm  uint64 `json:"last_term"`
}

// FileFacts are one file of the log.
type FileFacts struct {
	File       string `json:"file"`
	Bytes      int64  `json:"bytes"`
	Listed     bool   `json:"listed"`
	Missing    bool   `json:"missing"`
	FirstIndex uint64 `json:"first_index"`
	LastIndex  uint64 `json:"last_index"`
	Entries    int64  `json:"entries"`
	InUse      bool   `json:"in_use"`
	ValidEnd   int64  `json:"valid_end"`
	BadEvents  int64  `json:"bad_events"`
	Checksum   string `json:"checksum"`
}

// GapFacts are entries that the log lacks.
type GapFacts struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
	File  string `json:"file"`
}

// EntryFacts are an entry with a wrong checksum.
type EntryFacts struct {
	Index  uint64 `json:"index"`
	Term   uint64 `json:"term"`
	File   string `json:"file"`
	Offset int64  `json:"offset"`
}

// MetaFacts are the row of mysql.consensus_info.
type MetaFacts struct {
	CurrentTerm     uint64   `json:"current_term"`
	VotedFor        uint64   `json:"voted_for"`
	ClusterID       string   `json:"cluster_id"`
	Members         []string `json:"members"`
	Position        int      `json:"position"`
	Learners        string   `json:"learners"`
	RecoverStatus   uint64   `json:"recover_status"`
	LastLeaderTerm  uint64   `json:"last_leader_term"`
	StartApplyIndex uint64   `json:"start_apply_index"`
	Source          string   `json:"source"`
	File            string   `json:"file"`
}

// EngineFacts are about applying and about smartengine.
type EngineFacts struct {
	AppliedIndex *uint64  `json:"applied_index"`
	AppliedExact bool     `json:"applied_exact"`
	Opens        *bool    `json:"opens"`
	Error        string   `json:"error"`
	LastSequence uint64   `json:"last_sequence"`
	Tables       int      `json:"tables"`
	Prepared     []uint64 `json:"prepared_entries"`
}

// InnoDBFacts are about the redo log.
type InnoDBFacts struct {
	Clean      bool   `json:"clean_shutdown"`
	Checkpoint uint64 `json:"checkpoint_lsn,string"`
	End        uint64 `json:"redo_end_lsn,string"`
	System     string `json:"system_tablespace"`
}

// StoreFacts are about the object store.
type StoreFacts struct {
	Directory         string       `json:"directory"`
	Bucket            string       `json:"bucket"`
	Repository        string       `json:"repository"`
	Branch            string       `json:"branch"`
	ArchivedFirst     uint64       `json:"archived_first_index"`
	ArchivedLast      uint64       `json:"archived_last_index"`
	ArchivedTerm      uint64       `json:"archived_last_term"`
	IndexTerm         uint64       `json:"archived_index_term"`
	Slices            int          `json:"slices"`
	MissingSlices     []string     `json:"missing_slices"`
	Snapshots         []SnapFacts  `json:"snapshots"`
	RebuildsTo        *uint64      `json:"rebuilds_to"`
	RebuildProblem    string       `json:"rebuild_problem"`
	Clusters          []StoreEntry `json:"cluster_info"`
	LeaseExpires      string       `json:"lease_expires"`
	DataLock          bool         `json:"data_lock"`
	UnlistedLastIndex uint64       `json:"unlisted_last_index"`
}

// SnapFacts are one snapshot.
type SnapFacts struct {
	Time  string `json:"time"`
	Index uint64 `json:"index"`
}

// StoreEntry is one cluster_info object.
type StoreEntry struct {
	Server  string `json:"server"`
	Index   uint64 `json:"index"`
	Members string `json:"members"`
}

// facts collects what the report shows of a node.
func (m *Model) facts() *Facts {
	f := &Facts{ServerUUID: m.Auto.UUID, Role: m.role()}
	if m.Layout == LayoutServer {
		f.Log = m.logFacts()
		for _, l := range m.Chain {
			if l.Log != nil && l.Log.Version != "" {
				f.Version = l.Log.Version
			}
		}
	}
	if r := m.RaftRows(); r != nil {
		members, _ := wesql.ParseMembers(r.Members)
		f.Meta = &MetaFacts{
			CurrentTerm: r.Term, VotedFor: r.VotedFor, ClusterID: r.ClusterID, Members: Slot(members), Position: members.Position, Learners: r.Learners,
			RecoverStatus: r.RecoverStatus, LastLeaderTerm: r.LastLeaderTerm, StartApplyIndex: r.StartApplyIndex, Source: r.From, File: r.At.File,
		}
	}
	f.Engine = m.EngineFacts()
	if r := m.Redo; r.Known {
		f.InnoDB = &InnoDBFacts{Clean: r.Clean, Checkpoint: r.Checkpoint, End: r.End, System: r.System}
	}
	if m.Store != nil {
		f.ObjectStore = m.Store.Facts()
	}
	return f
}

// Slot lists members as their string has them, an empty slot as "0".
func Slot(m wesql.Members) []string {
	return lists.Map(m.List, func(x wesql.Member) string { return cmp.Or(x.Address, "0") })
}

func (m *Model) logFacts() *LogFacts {
	v := &m.Log
	f := &LogFacts{
		FirstIndex: v.First, LastIndex: v.Index, LastTerm: v.Term, Strict: StrictFacts{v.StrictIndex, v.StrictTerm}, LastCompleteTransaction: v.Complete, InUse: v.InUse,
		TermRanges: []analyze.TermRange{}, Files: []FileFacts{},
	}
	for i := range m.Runs {
		r := &m.Runs[i]
		if len(f.TermRanges) <= 1000 {
			f.TermRanges = analyze.JoinTerms(f.TermRanges, analyze.TermRange{Term: r.Term, First: r.First, Last: r.Last()})
		}
	}
	for _, l := range m.Chain {
		x := FileFacts{File: l.Path, Bytes: l.Size, Listed: l.Listed && m.HasIndex, Missing: l.Missing}
		if l.Log != nil {
			x.FirstIndex, x.LastIndex, x.Entries, x.InUse = l.Log.First, l.Log.LastIndex, l.Log.Entries, l.Log.InUse
			x.ValidEnd, x.BadEvents, x.Checksum = l.Log.Server.End, l.Log.BadEvents, l.Log.Checksum.String()
		}
		f.Files = append(f.Files, x)
	}
	f.Gaps = lists.Map(v.Holes, func(h Hole) GapFacts { return GapFacts{h.First, h.Last, h.File} })
	f.DamagedEntries = lists.Map(m.Bad, func(b BadEntry) EntryFacts { return b.EntryFacts })
	return f
}

func (m *Model) EngineFacts() *EngineFacts {
	index, _, ok, exact := m.Applied()
	if !ok && m.Engine == nil {
		return nil
	}
	f := &EngineFacts{AppliedExact: exact, Prepared: []uint64{}}
	if ok {
		f.AppliedIndex = &index
	}
	if e := m.Engine; e != nil {
		f.Opens, f.Error, f.LastSequence, f.Tables = &e.Opens, e.Error, e.Sequence, e.Tables
		for _, x := range e.Prepared {
			if i, ok := m.xids[x]; ok {
				f.Prepared = append(f.Prepared, i)
			}
		}
		slices.Sort(f.Prepared)
	}
	return f
}

func (s *Store) Facts() *StoreFacts {
	f := &StoreFacts{
		Directory: s.Dir, Bucket: s.Bucket, Repository: s.Repository, Branch: s.Branch, ArchivedFirst: s.First, ArchivedLast: s.Last, ArchivedTerm: s.Term,
		Slices: len(s.Slices), Clusters: []StoreEntry{}, DataLock: s.Lock, UnlistedLastIndex: s.UnlistedLast,
	}
	if s.Current != nil {
		f.IndexTerm = s.Current.Term
	}
	f.MissingSlices = lists.Map(s.Missing, func(x wesql.Slice) string { return x.Name })
	f.Snapshots = lists.Map(s.Snapshots, func(x wesql.Snapshot) SnapFacts { return SnapFacts{x.Time.Format("2006-01-02T15:04:05Z"), x.Index} })
	if index, ok, why := s.Usable(); ok && s.SnapshotFault == "" {
		f.RebuildsTo = &index
	} else {
		f.RebuildProblem = cmp.Or(why, s.SnapshotFault)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Clusters)) {
		f.Clusters = append(f.Clusters, StoreEntry{name, s.Clusters[name].Index, s.Clusters[name].Members.Text})
	}
	if !s.Expiry.IsZero() {
		f.LeaseExpires = s.Expiry.Format("2006-01-02T15:04:05Z")
	}
	return f
}

func (m *Model) node() {
	n := &analyze.Node{Name: m.Name, System: "wesql", Product: "wesql", Role: m.role(), Member: "unknown", Damage: m.Damage, Model: m}
	n.Release = m.release()
	m.Node = n
	switch m.Layout {
	case LayoutPlain:
		n.Product, n.Member = "mysql", "no"
		n.Rows.AreDamaged = len(m.MissingSystemFiles()) > 0 // only dump can read them
		n.Start = analyze.Start{Outcome: analyze.Unknown, Server: "MySQL", Why: "the directory has no Raft files"}
		n.Position = analyze.Position{Bound: analyze.None}
	case LayoutStore:
		n.Member = "no"
		n.Start = analyze.Start{Outcome: analyze.Unknown, Why: "an object store is not a server"}
		n.Position = analyze.Position{Term: m.Store.Term, Index: m.Store.Last, Bound: analyze.Exact}
		if m.Store.Last == 0 {
			n.Position.Bound = analyze.None
		}
		n.Damage = append(n.Damage, m.Store.Damage...)
	default:
		n.Position = analyze.Position{Term: m.Log.Term, Index: m.Log.Index, Bound: analyze.Exact}
		n.Ending = m.ending()
		if !m.Log.HasEntries && m.Log.Index == 0 {
			n.Position.Bound = analyze.None
		} else if m.CutShort() || m.HasOnlyFormerLog() {
			n.Position.Bound = analyze.AtLeast
		}
		n.Start = m.Start()
		if m.Refused != nil { // before anything else is read
			n.Start = analyze.Start{Outcome: analyze.Refuses, Error: SaysBadDefaults, Server: n.Start.Server, Why: n.Start.Why}
		}
		if m.Store != nil {
			n.Damage = append(n.Damage, m.Store.Damage...)
		}
		if x := m.Misfolded(); x != nil && n.Start.Outcome != analyze.Refuses {
			n.Start.Outcome, n.Start.Error = analyze.Refuses, x.Says
		}
		m.identity()
	}
	m.picture()
	n.DespiteNewer = m.despiteNewer()
	n.DataBytes = m.BytesBelow(m.Data)
	n.Facts = m.facts()
}

// despiteNewer says what does not depend on the node's files of a newer format. Only the Raft log decides the position.
func (m *Model) despiteNewer() analyze.Remainder {
	if m.Layout == LayoutStore {
		return analyze.AllRemains
	}

	for _, d := range m.Node.NewerFormats() {
		isRedo := path.Dir(d.File) == m.In("#innodb_redo") && m.Redo.Refusal == "" // older bundles have a refusal for it
		if !isRedo && path.Ext(d.File) != ".sst" {
			return analyze.StateRemains
		}
	}
	return analyze.StepsRemain
}

func (m *Model) identity() {
	members, source := m.Members()
	id := analyze.Identity{UUID: m.Auto.UUID, Address: members.Own(), Source: source}
	if m.Conf.WeSQL.ServerIDOnStore.Set {
		id.Name = m.Conf.WeSQL.ServerIDOnStore.V
	}
	if members.Position > 0 {
		id.ID = strconv.Itoa(members.Position)
	}
	if id.Source == "" && m.HasAuto {
		id.Source = m.In("auto.cnf")
	}
	m.Node.Identity = id
	m.Node.Names = m.names()
}

func (m *Model) picture() {
	n := m.Node
	add := func(mark analyze.Mark, first, last uint64, label string) {
		if first > 0 && last >= first && len(n.Picture) < 500 {
			n.Picture = append(n.Picture, analyze.Stretch{Mark: mark, First: first, Last: last, Label: label})
		}
	}
	if m.Layout == LayoutStore {
		if s := m.Store.Snapshot(); s != nil {
			add(analyze.MarkSnapshot, 1, s.Index, "snapshot of "+s.Time.Format("2006-01-02 15:04:05"))
		}
		for i := range m.Runs {
			add(analyze.MarkStored, m.Runs[i].First, m.Runs[i].Last(), "archive")
		}
		return
	}
	for _, l := range m.Chain {
		if l.Log == nil || l.Log.Entries == 0 {
			continue
		}
		mark := analyze.MarkStored
		if l == m.Log.LastFile {
			mark = analyze.MarkOpen
		}
		add(mark, l.Log.FirstIndex, l.Log.LastIndex, path.Base(l.Path))
		if l.Log.Behind > 0 {
			add(analyze.MarkDiscarded, l.Log.BehindFirst, l.Log.BehindLast, "after damage")
		}
	}
	for _, h := range m.Log.Holes {
		add(analyze.MarkGap, h.First, h.Last, path.Base(h.File))
	}
	for _, b := range m.Bad {
		add(analyze.MarkDamage, b.Index, b.Index, "bad checksum")
	}
}

// names are the addresses of members, and the databases and tables that the
// report may show. The server's own databases are no secret.
func (m *Model) names() []analyze.Name {
	var out analyze.Names
	members, _ := m.Members()
	out.Add(analyze.HostName, members.Addresses()...)
	for _, file := range m.Below(m.Data) {
		rel := strings.TrimPrefix(file, m.Data+"/")
		database, table := path.Split(rel)
		database = strings.TrimSuffix(database, "/")
		ofTable := strings.HasSuffix(table, ".ibd") || strings.HasSuffix(table, ".sdi")
		ofServer := slices.Contains([]string{"mysql", "sys", "performance_schema", "smartengine"}, database)
		if !ofTable || ofServer || database == "" || strings.ContainsAny(database, "/#") {
			continue
		}
		out.Add(analyze.DatabaseName, database)
		out.Add(analyze.TableName, strings.TrimSuffix(table, path.Ext(table)))
	}
	return out.List
}

// moments are what an error log tells of the life of its server.
func (m *Model) moments(l *serverlog.Log) (out []analyze.Moment) {
	for _, e := range l.Of(analyze.Life...) {
		if event, text := analyze.Lived(&e); !e.Time.IsZero() {
			out = append(out, m.Moment(e.Time, event, text, e.Span, string(e.Kind)))
		}
	}
	return out
}

func (m *Model) Moment(at time.Time, event, text string, span parse.Span, quote string) analyze.Moment {
	return analyze.Moment{Time: at.UTC().Format(time.RFC3339), Node: m.Name, Event: event, Text: text, Evidence: m.At(span, quote)}
}
