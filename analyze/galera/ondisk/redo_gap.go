package ondisk

import (
	"context"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A server takes a gap in its redo log for the end. If no page is newer than the gap, the result is
// that of a crash at that point: consistent, and without the later transactions.

// A GapScan is the result of comparing every page with the gap of a redo log.
type GapScan struct {
	Newer []string `json:",omitempty"` // the files that have a newer page
}

// maxEagerScan is the size of the tablespaces that are scanned before it is known whether the cluster needs the node.
const maxEagerScan = 16 << 30

// tablespaceFiles returns the files with pages of InnoDB, and their total size.
func (m *Directory) tablespaceFiles() (files []string, size int64) {
	files = lists.Where(m.Below("."), m.Layout.holds)
	for _, name := range files {
		size += m.Sizes[name]
	}
	return files, size
}

// HasOnlyGap reports whether the server starts, and the gap is all that keeps the position from being exact.
func (e *Engine) HasOnlyGap() bool {
	isOther := func(d Doubt) bool { return d.Cause() != innodb.LogDamaged }
	return e.Beyond != nil && e.Refusal == "" && e.Seqno >= 0 && !slices.ContainsFunc(e.Doubts, isOther)
}

// scanGap sets Engine.GapScan, unless the tablespaces are larger than limit.
func (m *Reader) scanGap(ctx context.Context, limit int64) error {
	if !m.Engine.HasOnlyGap() || m.Engine.GapScan != nil || m.Backup != nil {
		return nil
	}
	files, size := m.tablespaceFiles()
	if size > limit {
		return nil
	}
	scan := &GapScan{}
	for _, name := range files {
		newest, err := m.newestLSN(ctx, name)
		if err != nil {
			return err
		}
		if newest > m.Engine.End {
			scan.Newer = append(scan.Newer, name)
		}
	}
	m.Engine.GapScan = scan
	return nil
}

// newestLSN returns the highest LSN of the valid pages in a file, without the doublewrite copies.
func (m *Reader) newestLSN(ctx context.Context, name string) (uint64, error) {
	f := engineFiles{paths: map[string]string{}}
	defer f.close()
	file, err := f.add(m.FS, name, name)
	if err != nil {
		return 0, err
	}
	result, err := innodb.Verify(cancelable{ctx.Err, io.NewSectionReader(file.At, 0, file.Size)}, file.At, file.Size, name)
	if len(result.Newest) == 0 {
		return 0, err
	}
	return result.Newest[0].LSN, err
}

// A cancelable is a reader that fails once canceled returns an error.
type cancelable struct {
	canceled func() error
	in       io.Reader
}

func (c cancelable) Read(b []byte) (int, error) {
	if err := c.canceled(); err != nil {
		return 0, err
	}
	return c.in.Read(b)
}

// IsConsistentAtGap reports whether every page was compared with the gap, and none is newer.
func (e *Engine) IsConsistentAtGap() bool {
	return e.HasOnlyGap() && e.GapScan != nil && len(e.GapScan.Newer) == 0
}
