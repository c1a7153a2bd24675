package verify

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/report"
)

func TestGapInTheLogsFailsTheSeries(t *testing.T) {
	folder := &backups.Folder{List: &pathlist.List{Paths: []pathlist.Path{{Path: "backup"}}}}
	for gap, want := range map[*logs.Gap]report.Series{
		nil:                                    {Verdict: good},
		{Text: "encrypted", IsEncrypted: true}: {Verdict: good},
		{Text: "binlog.000003 is missing"}:     {Verdict: bad, Reason: "binlog.000003 is missing"},
	} {
		b := &backups.Backup{Entry: &pathlist.Entry{}, Kind: backups.Full}
		got := describeSeries(folder, &backups.Series{Backups: []*backups.Backup{b}, Point: &backups.Point{Backup: b, Gap: gap}})
		assert.Equal(t, want, report.Series{Verdict: got.Verdict, Reason: got.Reason})
	}
}
