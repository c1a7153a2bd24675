package handback

import (
	"context"
	"embed"
	"os"
	"path/filepath"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A LogRequest selects transactions in the binary logs of one server.
type LogRequest struct {
	Logs     *logs.Sequence // with a position, it starts with that log
	Server   *node.Sources  // has the definitions of the tables; nil if no data directory was provided
	From, To Bound          // positions or times
}

// OpenLogSearch is OpenSearch for binary logs. It keeps a temporary file in dir until it is closed.
func OpenLogSearch(ctx context.Context, r LogRequest, c Criteria, dir string) (_ *Search, err error) {
	x := &Extraction{decoder: newDecoder()}
	defer func() {
		if err != nil {
			x.Close()
		}
	}()

	f, err := os.OpenFile(filepath.Join(dir, spoolFile), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	x.files.opened = append(x.files.opened, temporary{f})
	copied := newSpool(f, r.From, r.To, x.decoder)
	if err := copied.fill(ctx, r.Logs); err != nil {
		return nil, err
	}
	s := newSearch(c)
	if s.from, s.to, err = copied.bounds(); err != nil {
		return nil, err
	}

	n := node.Sources{Name: r.Logs.First().Directory(), FS: embed.FS{}, Data: "."}
	if r.Server != nil {
		n = *r.Server
	}
	x.span = span{1, int64(len(copied.entries))}
	n.HasPosition, n.Lower, n.Upper, n.Index = true, x.last, x.last, &galera.Index{}
	n.IsMySQL = !x.decoder.outputFormat().IsMariaDB()
	n.IsClean = true // the script compares MySQL's definitions with those of the running server
	h := &history{node: &n, files: &x.files, decoder: x.decoder, spool: copied, progress: func(int64) {}}
	x.lost = &side{history: h, own: newNodeTables(ctx, &n), changes: schemaLog{isOnlySide: true}}

	if oldest := r.Logs.First(); !r.From.Time.IsZero() && oldest.Created.After(r.From.Time) {
		x.note("The logs start only at %s.", logs.Clock(oldest.Created))
	}
	s.Extraction = x
	return s, x.survey(ctx, &Request{Node: &n})
}

// name returns a transaction as people know it.
func (h *history) name(seqno int64) string {
	if h.spool != nil {
		return h.spool.position(seqno)
	}
	return prose.Seqno(seqno)
}
