package handback

import (
	"context"
	"fmt"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A ChangeVisitor receives what transactions did to tables.
type ChangeVisitor interface {
	Row(table *rowlog.TableMap, change *rowlog.Change)
	// Statement has the tables and databases whose definitions or rows a statement may have changed.
	Statement(st *ddl.Statement, changed []ddl.Name, seqno int64)
	// Unknown says why some changes cannot be read.
	Unknown(reason string)
}

// VisitChanges reads the transactions of r.Node from the seqno r.From to the seqno r.To.
func VisitChanges(ctx context.Context, r Request, v ChangeVisitor) error {
	x := &Extraction{decoder: newDecoder()}
	defer x.Close()
	x.decoder.mysql = r.Node.IsMySQL
	h, err := newHistory(r.Node, r.All, &x.files, x.decoder)
	if err != nil {
		return err
	}
	var change rowlog.Change
	return h.walk(ctx, r.From.Seqno, r.To.Seqno, func(rec *record) error {
		if rec.kind == gap {
			v.Unknown(fmt.Sprintf("%s cannot be read: %s", prose.Range("seqno", rec.first, rec.last), rec.reason))
		}
		t := rec.transaction
		if t == nil {
			return nil
		}
		if t.unread != "" {
			v.Unknown(fmt.Sprintf("%s has %s", prose.Seqno(t.seqno), t.unread))
		}
		for _, st := range t.parsed {
			if st.OnTables.IsAnywhere() {
				v.Unknown(prose.Seqno(t.seqno) + " has a statement whose tables are not known")
			}
			if !st.IsMaintenance() {
				v.Statement(st, reached(st), t.seqno)
			}
		}
		return x.decoder.events(t, func(e *binlog.Event, m *tableMap) error {
			if m == nil {
				return nil
			}
			rows, _ := rowlog.ParseRows(e) // inspect has parsed it
			if rows.Each(m.TableMap, &change, func() { v.Row(m.TableMap, &change) }) != nil {
				v.Unknown(fmt.Sprintf("the rows of %s in %s cannot be decoded", m.name, prose.Seqno(t.seqno)))
			}
			return nil
		})
	})
}
