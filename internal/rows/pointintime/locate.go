package pointintime

import (
	"context"
	"strings"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// Locate returns where the transactions with a GTID start. A server that was reset or restored may have used it more than once.
func Locate(ctx context.Context, logs *backups.Sequence, gtid string) ([]backups.Offset, error) {
	l := &locator{gtid: gtid}
	err := logs.ReadEvents(ctx, l)
	return l.starts, err
}

// A locator is a backups.SequenceVisitor.
type locator struct {
	gtid   string
	starts []backups.Offset
}

func (*locator) BeginLog(*backups.Log)                          {}
func (*locator) Gap(*backups.Gap, bool)                         {}
func (*locator) Describe(rowlog.Format)                         {}
func (*locator) Event(*rowlog.Event, *backups.EventGroup) error { return nil }

func (l *locator) EndGroup(g *backups.EventGroup) {
	if strings.EqualFold(g.GTID, l.gtid) {
		l.starts = append(l.starts, g.Start)
	}
}
