package innodb

import "slices"

// The log is not applied to SYS_TABLES. For a table with a file of its own, the log's
// file operations tell whether it was dropped or renamed. For a table in the system
// tablespace, only the bytes that the log overwrites in its record tell that.

// watchDictionary lets the player record which bytes of SYS_TABLES the log overwrites.
func (r *recovery) watchDictionary() error {
	if _, ok := r.Log.version.records.(physical); !ok || len(r.files.Dictionary) > 0 {
		return nil
	}
	r.player.dictionary = map[uint32]*image{}
	_, err := r.walkSysTables(func(page *image, rows []tableRow) {
		if slices.ContainsFunc(rows, func(row tableRow) bool { return row.Space == 0 }) {
			r.player.dictionary[page.id.number] = &image{id: page.id, base: page.lsn, blind: true}
		}
	})
	return err
}

// dictionaryTarget returns the image of a watched page of SYS_TABLES, if its file lacks m.
func (p *player) dictionaryTarget(id pageID, m *mtr) target {
	if id.space != 0 {
		return target{}
	}
	i := p.dictionary[id.number]
	if i == nil || m.end <= i.base {
		return target{}
	}
	if i.bytes == nil {
		i.bytes, i.overwritten = make([]byte, p.store.pageSize), make([]bool, p.store.pageSize)
	}
	return target{image: i}
}

// isStale reports whether the log may have deleted a record: it writes the delete mark or
// the name, or it splits or merges the page, after which the record may be on another.
func (r *recovery) isStale(page *image, row tableRow) bool {
	i := r.player.dictionary[page.id.number]
	if r.Log.Clean || i == nil || i.overwritten == nil {
		return !r.Log.Clean && i == nil
	}
	ranges := [][2]int{{offPrevious, offLSN}, {indexLevel, indexID}, {row.at - recExtra, row.at - recExtra + 1}, {row.at, row.at + len(row.Name)}}
	return slices.ContainsFunc(ranges, func(x [2]int) bool { return slices.Contains(i.overwritten[x[0]:x[1]], true) })
}
