package ondisk

import (
	"context"
	"io/fs"
	"slices"
	"sync"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A snapshot is InnoDB after a recovery in memory.
type snapshot struct {
	*innodb.Snapshot
	IsMySQL bool   // MySQL 8
	Close   func() // closes the files
}

// ListDirectory reads no more of a data directory than OpenSnapshot needs.
func ListDirectory(ctx context.Context, fsys fs.FS, data string) (*Directory, error) {
	tree, err := analyze.NewTree(ctx, fsys)
	if err != nil {
		return nil, err
	}
	m := NewReader(&Directory{Data: data, Tree: tree}, fsys)
	m.listings = m.listFiles()
	m.Layout = ReadLayout(fsys, data, Percona)
	m.UpgradedTo = m.readUpgradeInfo()
	m.FindBackup()
	m.linkPlaces()
	_, err = m.readDDLLog()
	return m.Directory, err
}

// OpenSnapshot recovers InnoDB in memory. keyFiles are keys besides those among the copies.
func (m *Reader) OpenSnapshot(ctx context.Context, keyFiles [][]byte) (snapshot, error) {
	f, err := m.openEngine()
	s := snapshot{IsMySQL: len(f.Dictionary) > 0, Close: f.close}
	settled := int64(-1)
	if m.Engine != nil {
		settled = m.Engine.Settled
	}
	o := innodb.Options{PageSize: int(m.Layout.Server.PageSize.V), Release: m.releaseBeforeRecovery(), Histories: m.namedHistories()}
	o.KeyFiles = sync.OnceValue(func() [][]byte { return slices.Concat(keyFiles, m.keyFiles()) })
	o.LogKeys = func() [][]byte { return logKeys(o.KeyFiles()) }
	o.Resolve = (&resolver{model: m, position: &settled}).resolve
	hasNoLog := len(f.Log) == 0 || f.Log[0].Size == 0
	isPrepared := hasNoLog && m.Backup != nil && m.Backup.Prepared
	if hasNoLog && m.View != nil { // see emptiedLog
		f.Log = nil
	}
	if err == nil && m.Engine != nil && m.Engine.IsEncrypted() { // the analysis decrypts no pages
		settled, err = settledSeqno(ctx, f.Files, o)
	}
	if err == nil {
		s.Snapshot, err = innodb.OpenSnapshot(ctx, f.Files, o, isPrepared)
	}
	if err != nil {
		s.Close()
		return snapshot{}, err
	}
	return s, nil
}

// settledSeqno returns the position of InnoDB without its prepared transactions.
func settledSeqno(ctx context.Context, files innodb.Files, o innodb.Options) (int64, error) {
	o.Resolve = nil
	r, err := innodb.Recover(ctx, files, o)
	if err != nil {
		return -1, err
	}
	return r.Settled.Seqno, nil
}
