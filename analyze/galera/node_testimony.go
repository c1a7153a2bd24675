package galera

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/internal/audit"
	"github.com/lastwrite/lastwrite/internal/format/frm"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// Testify implements audit.Directory. It states what was read, and uses nothing that the judge has concluded.
func (m *model) Testify(string) audit.Testimony {
	d := m.Directory
	if d.Engine == nil { // an arbitrator
		return audit.Testimony{}
	}

	t := audit.Testimony{Digests: tableDigests(d)}
	t.HasLeft = d.Engine.Clean && d.View == nil
	t.IsOutsider = m.hasUserTables() && !hasTraceOfGalera(d) && !m.IsNamedByMember
	t.Overwrites = loggedOverwrites(d)
	if d.View != nil {
		t.ID = provider.ProcessID(d.View.MyUUID)
	}
	if slices.ContainsFunc(d.Engine.Doubts, func(x ondisk.Doubt) bool { return x.Cause() == innodb.PreparedUnknown }) {
		t.Unread = append(t.Unread, audit.BinaryLog)
	}

	// Seqnos under the zero UUID belong to no history. Without its redo log, InnoDB may still show the history before the last.
	history := d.Engine.UUID
	isOutdated := !d.Engine.Exact && d.State != nil && d.State.UUID != history
	if history.IsZero() || isOutdated {
		return t
	}

	t.History = history.String()
	t.Witnesses = positionWitnesses(d)
	t.Views = lastStatedView(d)
	if d.Cache != nil && d.Cache.UUID == history {
		t.Entries = provider.Entries(d.Cache.Index)
	}
	return t
}

func hasTraceOfGalera(d *ondisk.Directory) bool {
	hasFiles := d.State != nil || d.View != nil || d.Cache != nil || d.SST != ""
	hasRun := !d.Engine.UUID.IsZero() || d.Log.Name != "" || len(d.Log.Histories) > 0
	settings := d.Node.Observed.Settings
	hasProvider := settings != nil && !slices.Contains([]string{"", "none"}, settings.Options["wsrep_provider"])
	isConfigured := hasProvider || d.Layout.Server.ClusterAddress.Set || d.Layout.Server.WsrepOn.V
	return hasFiles || hasRun || isConfigured
}

func positionWitnesses(d *ondisk.Directory) (witnesses []audit.Witness) {
	e := d.Engine
	add := func(source audit.Source, seqno int64) {
		if seqno >= 0 {
			witnesses = append(witnesses, audit.Witness{Source: source, Index: uint64(seqno)})
		}
	}

	add(audit.Engine, e.Seqno)
	if e.Beyond != nil {
		add(audit.RedoAfterGap, e.Beyond.Seqno)
	}

	// People edit grastate.dat, so it counts only where the closed gcache ends too. InnoDB records every view,
	// so a view after its position would mean that its files are older than these two.
	history, saved, isSaved := d.SavedPosition()
	c := d.Cache
	hasClosedCache := c != nil && c.UUID == e.UUID && !c.IsOpen
	isOfCleanStop := isSaved && history == e.UUID && e.Clean && d.View == nil
	if isOfCleanStop && hasClosedCache && c.Received() == uint64(saved) && c.Tally(uint64(e.Seqno+1), uint64(saved)).Views == 0 {
		add(audit.StateFile, saved)
	}
	return witnesses
}

// lastStatedView returns the newest primary view in the gcache, the log or the tables, unless gvwstate.dat has a later one.
func lastStatedView(d *ondisk.Directory) []audit.View {
	sightings := slices.Clip(d.Sightings)
	if d.Recorded != nil {
		sightings = append(sightings, *d.Recorded)
	}
	var last ondisk.Sighting
	for _, s := range sightings {
		if s.Primary && s.UUID == d.Engine.UUID && s.Seqno >= last.Seqno {
			last = s
		}
	}
	if d.View == nil || len(d.View.Members) != len(last.Members) {
		return nil
	}

	view := audit.View{Index: last.Seqno}
	for _, p := range last.Members {
		view.Members = append(view.Members, audit.Member{ID: provider.ProcessID(p.UUID), Commits: !p.IsArbitrator()})
	}
	return []audit.View{view}
}

// loggedOverwrites returns an SST that followed an abort with "Reversing history".
func loggedOverwrites(d *ondisk.Directory) []audit.Overwrite {
	abort, sst := d.Log.AbortedAhead, d.Log.LastSST
	if abort == nil || sst == nil || !d.Log.Precedes(abort.Span, sst.Span) {
		return nil
	}

	// The log keeps only the last SST, which may be a routine one long after the abort.
	hasRejoined := slices.ContainsFunc(d.Log.Views, func(v ondisk.Sighting) bool {
		return v.Seqno > uint64(abort.Seqno) && d.Log.Precedes(abort.Span, v.Source) && d.Log.Precedes(v.Source, sst.Span) && v.Seqno != uint64(sst.Seqno)
	})
	run := d.Node.Observed.Last
	if hasRejoined || run != nil && run.End.Sub(d.Log.Copied) > audit.OverwriteNotice {
		return nil
	}
	return []audit.Overwrite{{Source: audit.ServerLog, From: uint64(abort.Seqno)}}
}

// tableDigests returns the applications' tables, nil if no rows were read. Their names come from the files, so a table that the reader skips is unread.
func tableDigests(d *ondisk.Directory) map[audit.TableName]audit.TableDigest {
	if d.Digests == nil {
		return nil
	}
	nameOf := func(file string) audit.TableName {
		database, table := frm.TableOfFile(file)
		return audit.TableName{Database: database, Table: table}
	}

	tables := map[audit.TableName]audit.TableDigest{}
	for file, size := range d.DataFiles() {
		isTablespace := path.Ext(file) == ".ibd" && strings.Contains(file, "/") && ondisk.HoldsRows(strings.TrimSuffix(file, ".ibd"))
		if isTablespace && !slices.Contains(d.Tables.Unused, file) || ondisk.IsUnreplicatedFile(file, size) {
			tables[nameOf(file)] = audit.TableDigest{}
		}
	}
	for file, digest := range d.Digests.Tables {
		tables[nameOf(file)] = audit.TableDigest{Columns: digest.Columns, Rows: digest.Sum + uint64(digest.Rows)}
	}
	return tables
}
