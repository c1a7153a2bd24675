package ondisk

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// findUnrecordedEnd sets Cache.HasUnrecordedEnd for a node whose InnoDB was shut down, and that has no saved seqno.
func (m *Reader) findUnrecordedEnd() {
	c, e := m.Cache, m.Engine
	hasWriteSets := c != nil && c.Activity != nil
	if _, _, isSaved := m.SavedPosition(); isSaved || !hasWriteSets || !e.Clean || e.Seqno < 0 {
		return
	}
	end := c.Tally(uint64(e.Seqno)+1, c.Last)
	if end.Transactions == 0 || end.Schema+end.Views+end.Unknown > 0 {
		return
	}

	known := map[uint64]bool{}
	mayRecord := func(table uint64) bool {
		if _, isKnown := known[table]; !isKnown {
			known[table] = m.mayRecordPosition(c.Activity.Tables[table])
		}
		return known[table]
	}

	var unrecorded uint64
	c.Activity.Each(func(seqno, _ int64, tables []uint64) {
		if seqno <= e.Seqno || uint64(seqno) > c.Last {
			return
		}
		entry, _ := c.At(uint64(seqno))
		if !entry.Skipped() && (c.IsCreateSelect(seqno) || len(tables) > 0 && !slices.ContainsFunc(tables, mayRecord)) {
			unrecorded++
		}
	})
	c.HasUnrecordedEnd = unrecorded == end.Transactions
}

// mayRecordPosition reports whether a write to a table may have an undo log, beside which InnoDB stores the seqno.
func (m *Reader) mayRecordPosition(t binlog.TableMap) bool {
	const maxDefinition = 1 << 20
	name := m.Layout.DataFile(frm.FileName(t.Database) + "/" + frm.FileName(t.Table) + ".frm")
	content, err := readHead(m.FS, name, int(min(m.Sizes[name], maxDefinition)))
	if err != nil || len(content) <= frmEngine { // FindTableFiles reports it
		return true
	}

	d, err := frm.ParseDefinition(content)
	return err != nil || !d.IsSequence && content[frmEngine] != FrmMyISAM && content[frmEngine] != FrmAria
}
