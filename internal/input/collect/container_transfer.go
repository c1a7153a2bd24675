package collect

import (
	"bytes"
	"io/fs"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
)

// SampleTransfer measures the growth of the volume of a joiner, whose processes the agent cannot see. It returns nil
// unless the volume grows: a transfer that overwrites files shows no progress there.
func (c *Container) SampleTransfer(volume fs.FS) *nodestate.Transfer {
	history, _ := startlog.Read(bytes.NewReader(c.Log), int64(len(c.Log))) // memory can be read
	if last := history.Last(); !c.Running || last.State != startlog.Starting || last.Reached < startlog.Transferring {
		return nil
	}
	const interval, minGrowth = time.Second, 64 << 10 // more than a log grows by
	start := time.Now()
	before := sizeOfFiles(volume)
	time.Sleep(interval)
	elapsed, growth := time.Since(start), sizeOfFiles(volume)-before
	if growth < minGrowth {
		return nil
	}
	return &nodestate.Transfer{Connected: true, BytesPerSecond: int64(float64(growth) / elapsed.Seconds())}
}

func sizeOfFiles(dir fs.FS) (total int64) {
	_ = fs.WalkDir(dir, ".", func(_ string, entry fs.DirEntry, err error) error { // files come and go
		if err == nil && entry.Type().IsRegular() && !strings.HasPrefix(entry.Name(), "gcache.page.") { // a joiner that waits caches write sets too
			if info, err := entry.Info(); err == nil {
				total += info.Size()
			}
		}
		return nil
	})
	return total
}
