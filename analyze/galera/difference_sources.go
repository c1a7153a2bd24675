package galera

import (
	"cmp"
	"context"
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// Sources are the files of a node that hold transactions, and its position.
// Paths are relative to FS.
type Sources struct {
	Name    string
	FS      fs.FS
	Data    string      // the data directory
	History galera.UUID // zero if it has none
	// IsUnnamed says that the node ran under the zero UUID. History is then a key that no file has.
	IsUnnamed bool

	// The node has committed up to Lower at least, and up to Upper at most.
	Lower, Upper int64
	HasPosition  bool              // without one Lower is 0; an unknown Upper is the end of the cache
	Forks        map[string]uint64 // by node: the seqno from which views show a split brain that the caches do not
	Holes        []uint64          // seqnos below its position that a start of the node loses
	Rejected     []uint64          // seqnos that it has committed, and that a vote has rolled back on other nodes
	RolledBack   []uint64          // seqnos that a vote has rolled back on this node
	Defect       string            // why its data cannot be continued from, "" if it can
	IsBackup     bool              // a backup tool wrote it
	IsVotedOut   bool
	IsMySQL      bool // Percona XtraDB Cluster or MySQL with Galera
	IsClean      bool // it shut down cleanly, so its tablespaces are current without the redo log
	IsRunning    bool // its server ran while it was read
	IsRecalled   bool // Index is from a bundle, so the files may be later copies

	// These are nil unless InnoDB's recovery was reproduced exactly.
	Commits  *innodb.Commits
	Prepared []innodb.Prepared

	Cache     string        // galera.cache, "" if it is missing
	Index     *galera.Index // empty if the cache is of another history
	RowsOnly  []bool        // for each entry of Index, see galera.Activity.RowsOnly
	Pages     []string      // gcache.page.*
	Binlogs   []string      // the oldest first
	Failed    map[int64]string
	Processes map[galera.UUID]string // wsrep_node_name of the members that it saw in this history
	ErrorLogs []string

	earlierHistory int64 // the seqno from which Index has write sets of an earlier history, 0 if it has none

	// OpenInnoDB opens those of InnoDB's files that can be opened. It is nil if there is none.
	OpenInnoDB func() (files innodb.Files, release func())
	// OpenStorage recovers InnoDB in memory. It is nil if there is none.
	OpenStorage func(context.Context) (*Storage, error)
}

// HistoryName returns the cluster UUID as the node's files have it.
func (s *Sources) HistoryName() galera.UUID {
	if s.IsUnnamed {
		return galera.UUID{}
	}
	return s.History
}

// ForgetEarlierHistory removes the write sets that an earlier history has left in the cache, before it is compared with another.
func (s *Sources) ForgetEarlierHistory() {
	if s.earlierHistory == 0 {
		return
	}
	s.Index = s.Index.Without(func(e galera.Entry) bool { return e.Seqno >= s.earlierHistory })
	s.RowsOnly = s.RowsOnly[:s.Index.Len()]
	s.Upper = max(s.Lower, min(s.Upper, s.earlierHistory-1))
}

// HasCommitted reports whether the node's tables have a write set that equals one of another node.
func (s *Sources) HasCommitted(e galera.Entry) bool {
	own, isCached := s.Index.Find(e.Seqno)
	isApplied := isCached && e.Seqno <= s.Lower && s.Failed[e.Seqno] == "" && !slices.Contains(s.Holes, uint64(e.Seqno))
	areIntact := !own.Skipped() && !own.Damaged() && !e.Skipped() && !e.Damaged()
	return isApplied && areIntact && !own.Differs(e)
}

// SourcesOf returns the sources of a database node of this family.
func SourcesOf(n *analyze.Node) (*Sources, bool) {
	m, ok := n.Model.(*state.Model)
	if !ok || m.Arbitrator {
		return nil, false
	}
	files := ondisk.ReaderOf(m.Directory)
	s := &Sources{
		Name: n.Name, FS: files.FS, Data: m.Data, History: m.UUID, HasPosition: m.Span.Known, Index: &galera.Index{},
		IsUnnamed: m.HistoryName() != m.UUID, IsRunning: n.Running || n.Observed.IsUp(), IsRecalled: n.IsRecalled,
		IsBackup: m.Backup != nil, IsVotedOut: m.Condition == state.Inconsistent, IsMySQL: ondisk.IsFromMySQL(n.Product),
		Binlogs: files.BinlogFiles(), Failed: map[int64]string{}, Processes: map[galera.UUID]string{},
		Rejected: m.RejectedSeqnos(), ErrorLogs: m.Layout.Logs, Forks: m.Forks, OpenInnoDB: files.OpenInnoDB,
	}
	s.OpenStorage = func(ctx context.Context) (*Storage, error) { return openStorage(m, ctx, nil) }
	if cache := cmp.Or(m.WholeCache, m.Cache); cache != nil {
		if s.Cache = cache.File; s.History.IsZero() {
			s.History = cache.UUID
		}
		if cache.UUID == s.History {
			s.Index, s.Upper = cache.Index, int64(cache.Received())
			s.RolledBack = m.VotedRollbacks()
			s.RowsOnly = cmp.Or(cache.Activity, &galera.Activity{}).RowsOnly(s.Index)
			if first, isFound := state.EarlierHistoryStart(cache); isFound {
				s.earlierHistory = first
			}
		}
	}
	if m.Span.Known {
		s.Lower = int64(min(m.Span.Floor.LastProven(), ondisk.MaxSeqno))
	}
	s.Upper = max(s.Upper, int64(min(m.Span.Last(), ondisk.MaxSeqno)))
	if m.Span.Known && m.Span.Ceiling.IsProven() {
		s.Upper = int64(min(m.Span.Last(), ondisk.MaxSeqno))
	}
	if m.Engine != nil {
		s.Holes, s.IsClean = m.Engine.Holes, m.Engine.Clean
	}
	if m.Engine != nil && m.Engine.Exact && !m.Engine.UndoErased {
		s.Commits, s.Prepared = m.Engine.Commits, m.Engine.Prepared
	}
	if !m.Condition.Usable() {
		s.Defect = m.Why
	}
	for _, name := range m.FilesIn(path.Dir(m.Layout.Cache)) {
		if galera.ParseName(name).Kind == galera.KindPage {
			s.Pages = append(s.Pages, path.Join(path.Dir(m.Layout.Cache), name))
		}
	}
	for _, f := range m.Failed {
		s.Failed[int64(f.Seqno)] = f.File
	}
	for _, view := range m.Sightings {
		for _, p := range view.Members {
			if view.UUID == s.History && p.Name != "" {
				s.Processes[p.UUID] = p.Name
			}
		}
	}
	return s, true
}
