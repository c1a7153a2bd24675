package backups

import (
	"cmp"
	"context"
	"maps"
	"strings"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// An origin is what a backup states about its place in the binary logs. A file position is valid only in the logs of one server,
// and GTIDs are valid in those of all that replicate from each other.
type origin struct {
	position   mariabackup.LogPosition
	isOfSource bool // the file position is in the logs of a replica's source

	state   gtidState // MariaDB: the last transactions of the backup; empty unless they are exactly known
	applied gtidState // MariaDB: the last ones that came from a source. They may be outdated
	set     string    // MySQL
}

func parseGTIDState(list string) gtidState {
	state := gtidState{}
	for text := range strings.SplitSeq(list, ",") {
		if g, ok := parseGTID(text); ok {
			state[g.Domain] = g
		}
	}
	return state
}

// withLater returns the later GTID of each domain. Without log_slave_updates, the state of a replica's log has only its own writes.
func (s gtidState) withLater(other gtidState) gtidState {
	later := gtidState{}
	maps.Copy(later, s)
	for domain, g := range other {
		if g.Sequence > later[domain].Sequence {
			later[domain] = g
		}
	}
	return later
}

// isOutrunBy reports whether other has a higher number of the same server in a domain.
func (s gtidState) isOutrunBy(other gtidState) bool {
	for domain, g := range s {
		if other[domain].Server == g.Server && other[domain].Sequence > g.Sequence {
			return true
		}
	}
	return false
}

func (s gtidState) hasServer(id uint32) bool {
	for _, g := range s {
		if g.Server == id {
			return true
		}
	}
	return false
}

func (b *Backup) adoptDumpPosition() {
	s := b.Summary
	r := s.Replication
	o := origin{
		position: mariabackup.LogPosition{File: s.LogFile, Offset: s.LogOffset, GTIDs: s.GTIDs},
		state:    parseGTIDState(s.GTIDs), applied: parseGTIDState(r.Applied), set: s.GTIDSet,
	}

	switch {
	case r.Sources > 0 && s.LogFile == "":
		o.position.File, o.position.Offset = r.LogFile, r.LogOffset
		o.isOfSource = true
		o.applied = o.applied.withLater(o.state)
		o.state = o.applied // the dump program stops the replica
	case o.state.isOutrunBy(o.applied):
		// One server has written both GTIDs, so the row is from before its logs were reset, or from the dump that rebuilt it.
		o.applied = nil
	case s.LogFile != "" && r.IsTransactional: // without a position, the tables may have been read at different times
		o.state = o.state.withLater(o.applied)
	}

	b.origin = o
	b.Position = o.position
	b.progress = o.progress(mariabackup.LogPosition{File: r.LogFile, Offset: r.LogOffset}, r.Sources > 0)
}

func (b *Backup) adoptRecordedPosition() {
	r := b.Record
	o := origin{position: r.Position, applied: parseGTIDState(r.Source.GTIDs), set: r.GTIDSet}
	if r.Position.File == "" && r.IsOfReplica {
		o.position = r.Source
		o.isOfSource = true
	}
	o.state = parseGTIDState(cmp.Or(r.Position.GTIDs, r.Source.GTIDs))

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
		b.origin.applied = b.origin.applied.withLater(parseGTIDState(row["domain_id"] + "-" + row["server_id"] + "-" + row["seq_no"]))
	}
}

// StatedGTIDs returns the GTID set of a backup of MySQL, "" if it has none.
func (b *Backup) StatedGTIDs() string { return b.origin.set }

func (b *Backup) isOfGalera() bool {
	return b.Summary != nil && b.Summary.IsGalera || b.Verdict != nil && b.Verdict.History != ""
}

// A reach has the highest transaction number of each domain of MariaDB, or of each source of MySQL.
type reach map[stream]uint64

type stream struct {
	domain uint32
	uuid   string
}

func reachOf(state gtidState, set gtidSet) reach {
	r := reach{}
	for domain, g := range state {
		r[stream{domain: domain}] = g.Sequence
	}
	for uuid, intervals := range set {
		r[stream{uuid: uuid}] = uint64(intervals[len(intervals)-1].last)
	}
	return r
}

func (b *Backup) reach() reach {
	return reachOf(b.origin.state.withLater(b.origin.applied), parseGTIDSet(b.origin.set))
}

func (r reach) add(x transaction) {
	if x.hasGTID {
		r[stream{domain: x.gtid.Domain}] = x.gtid.Sequence
	} else if key := (stream{uuid: x.source.UUID}); key.uuid != "" {
		r[key] = max(r[key], uint64(x.source.Number))
	}
}

// exceeds reports whether r has transactions that other lacks. It is false if they have nothing in common.
func (r reach) exceeds(other reach) bool {
	isRelated, hasMore := false, false
	for key, number := range r {
		isRelated = isRelated || other[key] > 0
		hasMore = hasMore || number > other[key]
	}
	return isRelated && hasMore
}
