package ondisk

import (
	"context"
	"errors"
	"maps"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/clutter"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// Recall implements analyze.Reading: it restores what Evidence stored in a bundle.
func (r *Reading) Recall(data []byte) error {
	m := NewReader(&Directory{}, r.dir)
	if err := analyze.DecodeOldEvidence(data, evidenceSchema, nil, &m.Evidence); err != nil {
		return err
	}
	if m.Engine == nil && !m.Arbitrator {
		return errors.New("the InnoDB evidence is missing")
	}
	if m.Cache != nil && m.Cache.Index == nil {
		return errors.New("the write sets of the gcache are missing")
	}
	m.Log.assumeCoverage()
	r.model = m
	return nil
}

// recalled completes a node that comes from a bundle.
func (r *Reading) recalled(ctx context.Context) (_ *analyze.Node, err error) {
	m := r.model
	m.Data = r.candidate.Data
	m.Tree, err = analyze.NewTree(ctx, m.FS)
	maps.DeleteFunc(m.Sizes, func(name string, _ int64) bool { return clutter.Is(name) })
	err = errors.Join(err, m.follow(ctx))
	m.listings = m.listFiles()
	m.readHints()
	m.readAlterStart()
	m.MergeViews()
	m.reopenPrepared()
	m.Node = r.node(m)
	m.Node.Caveats = m.Caveats()
	return m.Node, err
}

// reopenPrepared corrects the evidence of bundles before 0.17.0, which resolved prepared transactions as if
// a binary log that was not provided did not exist.
func (m *Directory) reopenPrepared() {
	e := m.Engine
	wasResolved := e != nil && e.Exact && len(e.Prepared) > 0
	if !wasResolved || m.BinlogIndex() != "" || m.startsWithoutBinlog(innodb.LogPosition{}) {
		return
	}

	e.Exact, e.Seqno, e.Printed, e.Holes = false, e.Settled, "", nil
	e.Doubts = append(e.Doubts, Doubt{string(innodb.PreparedUnknown), e.Prepared[0].At})
	for i := range e.Prepared {
		e.Prepared[i].Committed = false
	}
}

// assumeCoverage completes the evidence of a bundle that does not record what its log covers.
func (j *ErrorLog) assumeCoverage() {
	if j.Coverage == nil && j.File != "" {
		j.Coverage = &Coverage{IsAssumed: true}
	}
}
