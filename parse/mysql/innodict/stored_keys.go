package innodict

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A recordedSpace notes the LSN of each page that is read.
type recordedSpace struct {
	*innodb.Tablespace
	lsns map[uint32]uint64
}

func (s recordedSpace) Read(number uint32, page []byte) error {
	err := s.Tablespace.Read(number, page)
	header, _ := innodb.ParseHeader(page)
	s.lsns[number] = header.LSN
	return err
}

// StoredForeignKeys reads the foreign keys of MariaDB or MySQL 5.7 from the pages as they are, so that the redo log
// needs no memory. isCurrent is false if some may be missing: a page is unreadable, or the log has changes that it lacks.
func StoredForeignKeys(ctx context.Context, files innodb.Files) (keys []*ForeignKey, isCurrent bool, err error) {
	if len(files.System) == 0 || len(files.Dictionary) > 0 {
		return nil, false, nil
	}
	asStored := &innodb.Snapshot{}
	system, damage := asStored.Tablespace(files.System[0], 0)
	if damage != nil {
		return nil, false, ctx.Err()
	}
	r, damage := readTables(ctx, asStored, system)
	if damage != nil {
		return nil, false, ctx.Err()
	}
	recorded := recordedSpace{system, map[uint32]uint64{}}
	r.system = recorded // the roots of the tables of foreign keys never move, so older pages of the others suffice
	keys, hasTables := r.readForeignKeys()
	if !hasTables || r.err != nil || slices.ContainsFunc(keys, func(k *ForeignKey) bool { return len(k.Columns) == 0 }) {
		return keys, false, ctx.Err()
	}
	isCurrent, err = innodb.ArePagesCurrent(ctx, files.Log, recorded.lsns)
	return keys, isCurrent, err
}
