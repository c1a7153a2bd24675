package ondisk

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A PageCheck is what was found in the tables of a stopped node, within a budget.
type PageCheck struct {
	// IsComplete says that every row is in a page whose checksum was tested.
	IsComplete bool        `json:"complete"`
	Faults     []PageFault `json:"faults,omitempty"`
}

// HasCheckedTables reports whether all tables were checked, within a budget or by a deep run. PageFaults has the result.
func (m *Directory) HasCheckedTables() bool {
	return m.isDeep && m.coversAllRows() || m.PageCheck != nil && m.PageCheck.IsComplete
}

// coversAllRows reports whether the check of Pages could notice damage in any table.
func (m *Directory) coversAllRows() bool {
	isUnverifiable := func(count analyze.PageCount) bool {
		return innodb.Kind(count.Kind) == innodb.Encrypted || innodb.Kind(count.Kind) == innodb.NoSum
	}
	hasUnverifiable := func(t Tablespace) bool { return slices.ContainsFunc(t.Check.Kinds, isUnverifiable) }

	switch {
	case len(m.Pages) == 0, slices.ContainsFunc(m.Pages, hasUnverifiable):
		return false
	case len(m.undecidedBlank()) > 0:
		return false
	case slices.ContainsFunc(m.Layout.MissingPlaces(), Place.mayHaveTables):
		return false
	}
	return len(m.rowFilesOutsideInnoDB()) == 0
}

func (p Place) mayHaveTables() bool {
	return p.DecidesPosition() || p.Holds == OneDatabase || p.Holds == OneTable
}

// A limitedCheck checks the tables of one node within a budget. It has two halves, because the redo log is read between them,
// and tells which of the damaged pages a start restores.
type limitedCheck struct {
	*Reader
	budget analyze.PageBudget

	logTimes  map[string]time.Time // of the redo log's files, before the first page was read
	isPartial bool                 // a tablespace was not read to its end
	left      int64                // of budget.Bytes
}

// beginPageCheck reads tablespaces into Pages until the budget ends. It returns nil if the node is not to be checked.
func (m *Reader) beginPageCheck(ctx context.Context, budget analyze.PageBudget) *limitedCheck {
	if m.Backup != nil || m.SST != "" { // its files need a preparation first
		return nil
	}
	if !budget.IsIdle() { // the files of a running server change under the read
		return nil
	}

	c := &limitedCheck{Reader: m, budget: budget, logTimes: m.redoLogTimes(), left: budget.Bytes}
	budget.Spend(ctx, c.readTablespaces)
	return c
}

func (c *limitedCheck) readTablespaces(ctx context.Context) {
	layout := c.Layout
	layout.findRemote(c.FS)

	// The smallest come first, so that one large table does not hide all others.
	names := lists.Where(slices.Sorted(maps.Keys(c.Sizes)), layout.holds)
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(c.Sizes[a], c.Sizes[b]) })
	names = slices.DeleteFunc(names, layout.isInnerCopy)
	isSystem := func(name string) bool { return strings.HasPrefix(path.Base(name), "ibdata") && path.Ext(name) == "" }

	system := slices.Sorted(slices.Values(lists.Where(names, isSystem)))
	others := slices.DeleteFunc(names, isSystem)
	shares := c.allot(system, others)

	// Without the doublewrite copies, a page that the crash has torn would pass for lost.
	if !c.readDoublewriteFiles() || !c.readAll(ctx, system, shares) {
		c.Pages, c.isPartial = nil, true
		return
	}
	c.readAll(ctx, others, shares)
}

// allot returns how many bytes are read from the start of each file. The system tablespace begins with the doublewrite copies.
// It gets a quarter of the budget, and what the other files leave.
func (c *limitedCheck) allot(system, others []string) map[string]int64 {
	shares := map[string]int64{}
	give := func(names []string, most int64) {
		for _, name := range names {
			more := min(c.Sizes[name]-shares[name], most)
			shares[name] += more
			most -= more
			c.left -= more
		}
	}

	give(system, c.left/4)
	give(others, c.left)
	give(system, c.left)
	return shares
}

// isInnerCopy reports whether a tablespace is in the data directory, but not where the server looks for it.
// Operators leave copies there, and so does a recovery on a mount point.
func (l *Layout) isInnerCopy(name string) bool {
	relative, isInside := strings.CutPrefix(name, l.Data+"/")
	dir := path.Dir(name)

	switch {
	case !isInside && l.Data != ".", dir == l.System, dir == l.Undo, slices.Contains(l.Remote, name):
		return false
	case path.Ext(name) == ".ibd":
		return strings.Count(relative, "/") > 1
	}
	return dir != l.Data
}

// readDoublewriteFiles reads those of MySQL. MariaDB has its copies in the system tablespace.
func (c *limitedCheck) readDoublewriteFiles() (ok bool) {
	for _, name := range lists.Where(slices.Sorted(maps.Keys(c.Sizes)), isDoublewrite) {
		in, err := c.FS.Open(name)
		if err != nil {
			return false
		}

		copies, err := innodb.ReadCopies(in, name)
		in.Close()
		if err != nil {
			return false
		}
		c.Copies = append(c.Copies, copies...)
	}
	return true
}

// errShareSpent ends the check of a file that is larger than its share of the budget.
var errShareSpent = errors.New("the budget has ended")

// readAll adds tablespaces to Pages, and reports whether it has read the share of each. The source reports a read that fails.
func (c *limitedCheck) readAll(ctx context.Context, names []string, shares map[string]int64) (ok bool) {
	type outcome struct {
		tablespace Tablespace
		err        error
	}

	ok = true
	for _, o := range readInParallel(names, func(name string) outcome {
		result, err := c.verify(ctx, name, shares[name])
		return outcome{NewTablespace(result), err}
	}) {
		ok = ok && (o.err == nil || errors.Is(o.err, errShareSpent))
		c.isPartial = c.isPartial || o.err != nil
		if o.err == nil || o.tablespace.Damaged > 0 || len(o.tablespace.Copies) > 0 {
			c.Pages = append(c.Pages, o.tablespace)
		}
	}
	return ok
}

// maxReadSize is how much of a file is read between two looks at the clock.
const maxReadSize = 1 << 20

func (c *limitedCheck) verify(ctx context.Context, name string, share int64) (innodb.Result, error) {
	if err := ctx.Err(); err != nil {
		return innodb.Result{}, err
	}
	isWhole := share == c.Sizes[name]
	if share == 0 && !isWhole {
		return innodb.Result{}, errShareSpent
	}

	files := engineFiles{paths: map[string]string{}}
	defer files.close()
	in, err := files.add(c.FS, name, name)
	if err != nil {
		return innodb.Result{}, err
	}

	// An archive has checked the file while it was unpacked, and has kept only some of its pages.
	if checked, ok := in.At.(innodb.Checked); ok && checked.CheckResult() != nil {
		return innodb.Verify(nil, in.At, in.Size, name)
	}

	at := readerAtFunc(func(p []byte, offset int64) (int, error) {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		if !isWhole && offset >= share {
			return 0, errShareSpent
		}
		return in.At.ReadAt(p, offset)
	})
	bufferSize := int(min(max(in.Size, innodb.MaxPageSize), maxReadSize))
	return innodb.Verify(bufio.NewReaderSize(io.NewSectionReader(at, 0, in.Size), bufferSize), at, in.Size, name)
}

type readerAtFunc func(p []byte, offset int64) (int, error)

func (f readerAtFunc) ReadAt(p []byte, offset int64) (int, error) { return f(p, offset) }

// finish checks the other files of tables, and replaces Pages with the PageCheck that a bundle stores.
func (c *limitedCheck) finish(ctx context.Context) {
	c.countMendedPages()
	isComplete := !c.isPartial && c.coversAllRows()

	hasRoom := c.ariaBytes() <= c.left
	c.budget.Spend(ctx, func(ctx context.Context) {
		err := c.checkOtherFiles(ctx, hasRoom)
		isComplete = isComplete && hasRoom && err == nil
	})
	faults := lists.Where(c.PageFaults(), func(f PageFault) bool { return f.Kind != RestorablePages })
	c.Pages, c.Copies = nil, nil

	switch {
	case c.Engine.Missing, !c.Engine.wholeLog(): // only the redo log tells a torn page from a lost one
	case !c.budget.IsIdle(), !maps.EqualFunc(c.logTimes, c.redoLogTimes(), time.Time.Equal): // a server has run meanwhile
	default:
		c.PageCheck = &PageCheck{IsComplete: isComplete, Faults: faults}
	}
}

// ariaBytes returns the size of the files outside InnoDB whose pages have checksums.
func (c *limitedCheck) ariaBytes() (sum int64) {
	for file, size := range c.DataSizes() {
		if extension := path.Ext(file); extension == ".MAI" || extension == ".MAD" {
			sum += size
		}
	}
	return sum
}

// redoLogTimes opens the files, because a listing has the times of its own moment.
func (m *Reader) redoLogTimes() map[string]time.Time {
	times := map[string]time.Time{}
	for _, name := range lists.Where(slices.Collect(maps.Keys(m.Sizes)), m.Layout.isRedo) {
		in, err := m.FS.Open(name)
		if err != nil {
			continue
		}

		if info, err := in.Stat(); err == nil {
			times[name] = info.ModTime()
		}
		in.Close()
	}
	return times
}
