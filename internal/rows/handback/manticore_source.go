package handback

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	node "github.com/lastwrite/lastwrite/analyze/galera"
	family "github.com/lastwrite/lastwrite/analyze/manticore"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/manticore"
	"github.com/lastwrite/lastwrite/parse/manticore/searchlog"
)

// A searchTransaction is a record of Manticore's binary log, or a write set.
type searchTransaction struct {
	table    string
	tid      uint64 // of a record
	seqno    int64  // of a write set
	payload  []byte
	changes  []*searchlog.Change
	problem  error // why it was not decoded
	afterGap bool  // an earlier transaction, which may have changed the same documents, is missing
}

func (t *searchTransaction) position() string {
	if t.seqno > 0 {
		return prose.Seqno(t.seqno)
	}
	return "TID " + prose.Number(t.tid)
}

// A searchSource visits transactions in the order of their commits, and describes those that it lacks.
type searchSource func(ctx context.Context, visit func(*searchTransaction) error) (gaps []string, err error)

// A searchSide reads what one host has of a cluster and another lacks.
type searchSide struct {
	family.LostCluster
	host    *node.Sources
	logs    []family.LostLog
	schemas map[string]*searchlog.Schema
}

func newSearchSide(n *analyze.Node, lost *family.Lost, c family.LostCluster) *searchSide {
	return &searchSide{c, &node.Sources{Name: n.Name, FS: lost.FS, IsRecalled: n.IsRecalled, IsRunning: n.Running}, lost.Logs, map[string]*searchlog.Schema{}}
}

// schema returns an empty schema for a table without a readable .meta. Its documents are then reported as not decoded.
func (s *searchSide) schema(table string) *searchlog.Schema {
	if s.schemas[table] == nil {
		s.schemas[table] = &searchlog.Schema{}
		if s.Metas[table] == "" {
			return s.schemas[table]
		}
		if f, err := s.host.FS.Open(s.Metas[table]); err == nil {
			defer f.Close()
			s.schemas[table], _ = searchlog.ReadSchema(f)
		}
	}
	return s.schemas[table]
}

// committed selects the source of the committed transactions. The binary logs come first, because they name the
// documents that an UPDATE matched. But a flush or a clean stop deletes them, and they have no truncations.
func (s *searchSide) committed(ctx context.Context) (searchSource, error) {
	if s.Suffix == nil {
		return s.readLogsAlone, nil
	}
	cache := s.cacheSource(s.Suffix)
	inLogs, logErr := surveySource(ctx, s.readLogs)
	inCache, cacheErr := surveySource(ctx, cache)
	wanted := s.Suffix.Last - s.Suffix.First + 1
	for e := range s.Suffix.Index.Range(s.Suffix.First, s.Suffix.Last) {
		if e.Skipped() {
			wanted--
		}
	}
	source := cache
	switch {
	case inLogs.isComplete && inLogs.decoded == wanted && !inCache.truncates:
		source = s.readLogs
	case inLogs.decoded > inCache.decoded && !inCache.isComplete:
		source = func(ctx context.Context, visit func(*searchTransaction) error) ([]string, error) {
			gaps, err := s.readLogs(ctx, visit)
			return append(gaps, fmt.Sprintf("the binary logs have %s for %s, and galera.cache is incomplete",
				prose.Count(inLogs.decoded, "transaction"), prose.Count(wanted, "write set"))), err
		}
	}
	return source, errors.Join(logErr, cacheErr)
}

type sourceSurvey struct {
	decoded               int64
	isComplete, truncates bool
}

func surveySource(ctx context.Context, source searchSource) (s sourceSurvey, err error) {
	undecoded := 0
	gaps, err := source(ctx, func(t *searchTransaction) error {
		if t.problem != nil {
			undecoded++
			return nil
		}
		s.decoded++
		s.truncates = s.truncates || t.truncates()
		return nil
	})
	s.isComplete = len(gaps)+undecoded == 0
	return s, err
}

// readLogsAlone is readLogs where no seqnos show which write sets the binary logs lack.
func (s *searchSide) readLogsAlone(ctx context.Context, visit func(*searchTransaction) error) ([]string, error) {
	gaps, err := s.readLogs(ctx, visit)
	if s.FilesSeqno > 0 {
		gaps = append(gaps, prose.Seqno(s.FilesSeqno)+": a bulk import or an ALTER CLUSTER, which no binary log has")
	}
	return gaps, err
}

// readLogs is the searchSource of the binary logs.
func (s *searchSide) readLogs(ctx context.Context, visit func(*searchTransaction) error) (gaps []string, err error) {
	remaining := map[string]*analyze.Interval{}
	for _, t := range s.Tables {
		remaining[t.Name] = &analyze.Interval{First: t.First, Last: t.Last}
	}
	gap := func(table string, first, last uint64) {
		gaps = append(gaps, fmt.Sprintf("%s of %s: not in a readable binary log", prose.Range("TID", first, last), table))
	}
	var otherHistory []string // the tables to skip in the current file
	decode := func(record *manticore.Transaction) error {
		if slices.Contains(otherHistory, record.Table) {
			return context.Cause(ctx)
		}
		r := remaining[record.Table]
		if r == nil || record.TID < r.First || record.TID > r.Last { // the server skips a repeated TID too
			return context.Cause(ctx)
		}
		t := &searchTransaction{table: record.Table, tid: record.TID, payload: record.Payload, afterGap: record.TID > r.First}
		if t.afterGap {
			gap(t.table, r.First, t.tid-1)
		}
		r.First = t.tid + 1
		change, problem := searchlog.DecodeRecord(t.table, t.payload, s.schema(t.table))
		t.changes, t.problem = []*searchlog.Change{change}, problem
		return errors.Join(context.Cause(ctx), visit(t))
	}
	for _, l := range s.logs {
		if len(remaining) == 0 {
			break
		}
		otherHistory = s.OtherHistory[l.Path]
		f, err := s.host.FS.Open(l.Path)
		if errors.Is(err, fs.ErrNotExist) { // a flush of a running server has deleted it; its TIDs are a gap
			continue
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", s.host.Name, err)
		}
		if err := errors.Join(manticore.EachTransaction(f, l.Log, decode), f.Close()); err != nil {
			return nil, err
		}
	}
	for _, t := range s.Tables {
		if r := remaining[t.Name]; r.First <= r.Last {
			gap(t.Name, r.First, r.Last)
		}
	}
	return gaps, nil
}

// cacheSource returns the searchSource of a range of galera.cache.
func (s *searchSide) cacheSource(r *family.LostWriteSets) searchSource {
	return func(ctx context.Context, visit func(*searchTransaction) error) (gaps []string, err error) {
		next := r.First
		skipTo := func(seqno int64) {
			if seqno > next {
				gaps = append(gaps, prose.Range("seqno", next, seqno-1)+": not in galera.cache")
			}
			next = seqno + 1
		}
		err = s.eachWriteSet(r, func(e galera.Entry, data []byte) error {
			if skipTo(e.Seqno); e.Skipped() {
				return nil
			}
			t := &searchTransaction{seqno: e.Seqno, afterGap: len(gaps) > 0}
			if !manticore.ChangesUsers(data) {
				t.table, t.payload = manticore.WriteSetTable(data), data
			}
			t.changes, t.problem = searchlog.DecodeWriteSet(data, s.schema(t.table))
			return errors.Join(context.Cause(ctx), visit(t))
		})
		skipTo(r.Last + 1)
		return gaps, err
	}
}

// eachWriteSet visits the undamaged write sets of a range. One that failed certification has no data.
func (s *searchSide) eachWriteSet(r *family.LostWriteSets, visit func(e galera.Entry, data []byte) error) error {
	if r.Path == "" {
		return nil
	}
	var opened files
	defer opened.close()
	f, err := opened.open(s.host, r.Path)
	if err != nil {
		return err
	}
	index, err := indexOfCopy(s.host, f, r.Index)
	if err != nil {
		return err
	}
	layout, _, err := galera.ReadLayout(f.r, f.size, index)
	if err != nil {
		return err
	}
	for e := range index.Range(r.First, r.Last) {
		if e.Damaged() {
			continue
		}
		var data []byte
		if !e.Skipped() {
			ws, err := galera.ReadWriteSet(f, layout, e)
			if err != nil {
				return err
			}
			if data, err = f.bytes(ws.Data.Offset, ws.Data.Length); err != nil {
				return err
			}
		}
		if err := visit(e, data); err != nil {
			return err
		}
	}
	return nil
}
