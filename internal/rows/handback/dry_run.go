package handback

import (
	"context"
	"errors"

	"github.com/lastwrite/lastwrite/analyze"
	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// NewRequest selects what source has and base, which may be nil, lacks. ok is false unless they are Galera databases.
func NewRequest(source, base *analyze.Node, all []*analyze.Node) (r Request, ok bool) {
	for _, n := range all {
		sources, ok := node.SourcesOf(n)
		if !ok {
			continue
		}
		if base != nil {
			sources.ForgetEarlierHistory()
		}
		if r.All = append(r.All, sources); n.Name == source.Name {
			r.Node = sources
		} else if base != nil && n.Name == base.Name {
			r.NotIn = sources
		}
	}
	return r, r.Node != nil && (base == nil || base.Name == source.Name || r.NotIn != nil)
}

// Reader returns the function with which an analysis finds out what an extraction would put
// into its replay files.
func Reader(ctx context.Context) analyze.ReplayReader {
	return func(source, base *analyze.Node, all []*analyze.Node, first, last uint64) (analyze.Replayable, bool) {
		r, ok := NewRequest(source, base, all)
		for _, n := range all {
			ok = ok && !n.Bundled
		}
		if !ok {
			return analyze.Replayable{}, false
		}
		r.From.Seqno, r.To.Seqno = int64(first), int64(last)
		x, err := Open(ctx, r)
		if err != nil {
			return analyze.Replayable{}, false
		}
		defer x.Close()
		found, err := x.dryRun(ctx)
		return found, err == nil
	}
}

var errObstacle = errors.New("the replay ends here")

func (x *Extraction) dryRun(ctx context.Context) (analyze.Replayable, error) {
	out := analyze.Replayable{First: uint64(x.first), Last: uint64(x.first - 1), Forked: x.fork != nil, Obstacle: x.unsafe}
	if x.unsafe != "" {
		return out, nil
	}
	w := &writer{Extraction: x}
	err := x.lost.walk(ctx, x.first, min(x.last, x.committed), func(r *record) error {
		if r.kind == gap {
			out.Obstacle = prose.Range("seqno", r.first, r.last) + ": " + r.reason
			return errObstacle
		}
		if t := r.transaction; t != nil && !x.isShared(t) {
			switch withheld, _, err := w.judge(t); {
			case err != nil:
				return err
			case w.blocked != nil:
				out.Obstacle = w.blocked.Text
				return errObstacle
			case withheld == nil:
				out.Transactions++
				out.Statements += uint64(min(len(t.statements), 1))
			}
		}
		out.Last = uint64(r.last)
		return nil
	})
	if errors.Is(err, errObstacle) {
		err = nil
	}
	return out, err
}
