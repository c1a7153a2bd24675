package pointintime

import (
	"context"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Place is the start of a transaction.
type Place struct {
	logs.Offset
	In *logs.Log // nil if only the name of the log is known, which several runs of a server can have
}

// Locate returns where the transactions with a GTID start. A server that was reset or restored may have used it more than once.
func Locate(ctx context.Context, binlogs *logs.Sequence, gtid string) ([]Place, error) {
	moment, _ := logs.ParseMoment(gtid, time.UTC) // any other text is in no log
	around := binlogs.AroundGTID(moment)
	l := &locator{gtid: gtid}
	err := around.ReadEvents(ctx, l)

	// Without gtid_strict_mode, a session can give its transaction any number, which the heads of the logs do not show.
	if err == nil && len(l.starts) == 0 && len(around.Files()) < len(binlogs.Files()) {
		err = binlogs.ReadEvents(ctx, l)
	}
	return l.starts, err
}

// A locator is a logs.SequenceVisitor.
type locator struct {
	gtid   string
	log    *logs.Log
	starts []Place
}

func (l *locator) BeginLog(log *logs.Log)                    { l.log = log }
func (*locator) Gap(*logs.Gap, bool)                         {}
func (*locator) Describe(rowlog.Format)                      {}
func (*locator) Event(*binlog.Event, *logs.EventGroup) error { return nil }

func (l *locator) EndGroup(g *logs.EventGroup) {
	if strings.EqualFold(g.GTID, l.gtid) {
		l.starts = append(l.starts, Place{g.Start, l.log})
	}
}
