package backups

import (
	"cmp"
	"context"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// An origin is what a backup states about its place in the binary logs. A file position is valid only in the logs of one server,
// and GTIDs are valid in those of all that replicate from each other.
type origin struct {
	position   mariabackup.LogPosition
	isOfSource bool // the file position is in the logs of a replica's source

	state   binlog.GTIDState // MariaDB: the last transactions of the backup; empty unless they are exactly known
	applied binlog.GTIDState // MariaDB: the last ones that came from a source. They may be outdated
	set     string           // MySQL
}

func (b *Backup) adoptDumpPosition() {
	s := b.Summary
	r := s.Replication
	o := origin{
		position: mariabackup.LogPosition{File: s.LogFile, Offset: s.LogOffset, GTIDs: s.GTIDs},
		state:    binlog.ParseGTIDState(s.GTIDs), applied: binlog.ParseGTIDState(r.Applied), set: s.GTIDSet,
	}

	switch {
	case r.Sources > 0 && s.LogFile == "":
		o.position.File, o.position.Offset = r.LogFile, r.LogOffset
		o.isOfSource = true
		o.applied = o.applied.WithLater(o.state)
		o.state = o.applied // the dump program stops the replica
	case o.state.IsOutrunBy(o.applied):
		// One server has written both GTIDs, so the row is from before its logs were reset, or from the dump that rebuilt it.
		o.applied = nil
	case s.LogFile != "" && r.IsTransactional: // without a position, the tables may have been read at different times
		o.state = o.state.WithLater(o.applied)
	}

	b.origin = o
	b.Position = o.position
	b.progress = o.progress(mariabackup.LogPosition{File: r.LogFile, Offset: r.LogOffset}, r.Sources > 0)
}

func (b *Backup) adoptRecordedPosition() {
	r := b.Record
	o := origin{position: r.Position, applied: binlog.ParseGTIDState(r.Source.GTIDs), set: r.GTIDSet}
	if r.Position.File == "" && r.IsOfReplica {
		o.position = r.Source
		o.isOfSource = true
	}
	o.state = binlog.ParseGTIDState(cmp.Or(r.Position.GTIDs, r.Source.GTIDs))

	b.origin = o
	b.Position = o.position
	b.progress = o.progress(r.Source, r.IsOfReplica)
}

// readSources finds the sources of a replica whose physical backup does not state them.
func (b *Backup) readSources(ctx context.Context) {
	if !b.IsPhysical() || len(b.origin.state) == 0 || len(b.origin.applied) > 0 {
		return
	}
	chain := b.Chain()
	if chain == nil || chain[0].In.Access() != pathlist.InPlace { // it would be decompressed again
		return
	}
	dir, err := chain[0].files(ctx)
	if err != nil {
		return // it was read for its record
	}

	rows, _ := tables.SystemRows(ctx, dir, "gtid_slave_pos") // without them, the source's logs are reported as unused
	for _, row := range rows {
		b.origin.applied = b.origin.applied.WithLater(binlog.ParseGTIDState(row["domain_id"] + "-" + row["server_id"] + "-" + row["seq_no"]))
	}
}

// StatedGTIDs returns the GTID set of a backup of MySQL, "" if it has none.
func (b *Backup) StatedGTIDs() string { return b.origin.set }

func (b *Backup) isOfGalera() bool {
	return b.Summary != nil && b.Summary.IsGalera || b.Verdict != nil && b.Verdict.History != ""
}

func (b *Backup) reach() logs.Reach {
	return logs.ReachOf(b.origin.state.WithLater(b.origin.applied), binlog.ParseGTIDSet(b.origin.set))
}
