// Package overlay finds the latest intact database that the remains of a Raft directory give.
//
// A transaction in the log holds whole pages (cowsql src/fsm.c apply_frames), so entries need no indexes to be applied. A database
// is a base with later runs of entries laid over it. After a gap it is still exact if later entries have rewritten each page of the gap.
// No file shows which pages those were, so such a state can only be checked, and not proven.
package overlay

import (
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// pageSize is that of every database of a server.
const pageSize = 4096

// A Page is one version of a page in a segment.
type Page struct {
	Number uint64
	CRC    uint32
	Offset int64 // in the file of its run
}

// A Transaction is the pages of one entry.
type Transaction struct {
	Position int // among the entries of its run
	Pages    []Page
}

// A Stretch is entries that follow each other in one file.
type Stretch struct {
	First    uint64 // index, 0 if they have none
	File     string
	Run      *cowsql.Run
	From, To int // positions in Run: From inclusive, To exclusive
}

// Last returns the last index of a stretch that has indexes.
func (s Stretch) Last() uint64 { return s.First + uint64(s.To-s.From) - 1 }

// A Run is a stretch with its pages.
type Run struct {
	Stretch
	IsUnproven   bool // its indexes are only counted on from an earlier file
	Follows      bool // nothing shows a gap between the previous run and this one
	Transactions []Transaction
}

// A Base is a whole database.
type Base struct {
	Name  string
	Image *sqlite.Image // empty before the first entry
	// Index is the last entry in it, if HasIndex. Any other base is placed by its content.
	Index    uint64
	HasIndex bool
	// PrecedesStart means that a clean stop of the only server wrote it, so that the next entries are those of a start.
	PrecedesStart bool
}

// A Log is the runs of one history, in the order of writing.
type Log struct {
	Runs []Run
	// Read fills content with a page of a file.
	Read func(file string, page Page, content []byte) error
}

// A Position is before a transaction of a run.
type Position struct{ Run, Transaction int }

// A State is a base with the transactions from Start up to the run End, which is not included.
type State struct {
	Base  *Base
	Start Position
	End   int

	Image       *sqlite.Image
	IsIntact    bool // it passes SQLite's checks
	IsProven    bool // it is intact, and no page can be missing
	IsReindexed bool // it is intact only because its indexes were rebuilt
	IsRebuilt   bool // it is the proven state with the rows of the later pages
}

// Stretches returns the entries of a state that lie over its base.
func (l *Log) Stretches(s State) (stretches []Stretch) {
	for i := s.Start.Run; i < s.End; i++ {
		run := l.Runs[i]
		if i == s.Start.Run && s.Start.Transaction > 0 {
			skipped := run.Transactions[s.Start.Transaction-1].Position + 1
			run.From += skipped
			if run.First > 0 {
				run.First += uint64(skipped)
			}
		}
		stretches = append(stretches, run.Stretch)
	}
	return stretches
}

// IndexBefore returns the index of the entry before a position, as the run there counts, or else the last run. It is 0 if that has no indexes.
func (l *Log) IndexBefore(p Position) uint64 {
	if len(l.Runs) == 0 {
		return 0
	}
	run := l.Runs[min(p.Run, len(l.Runs)-1)]
	switch {
	case run.First == 0:
		return 0
	case p.Run == len(l.Runs):
		return run.Last()
	case p.Transaction > 0:
		return run.First + uint64(run.Transactions[p.Transaction-1].Position)
	}
	return run.First - 1
}

// TransactionsAfter counts those that a state leaves out at the end of the log.
func (l *Log) TransactionsAfter(s State) (count int) {
	for _, run := range l.Runs[s.End:] {
		count += len(run.Transactions)
	}
	if s.End == s.Start.Run {
		count -= s.Start.Transaction
	}
	return count
}
