package state

import (
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// mostAccepted is how many damaged batches of a file are taken as they are.
const mostAccepted = 16

// takeOverwritten takes damaged transactions of a lone server as they are, where
// later ones write every page of them again: at the end of the log nothing of
// them is left. Other servers have members to ask.
func takeOverwritten(d *ondisk.Directory) error {
	if hadOtherVoters(d) {
		return nil
	}
	for _, log := range append(ondisk.Starts(d.Leftovers()), slices.Concat(d.Closed, d.Open)) {
		if err := takeIn(d, log); err != nil {
			return err
		}
	}
	return nil
}

// hadOtherVoters reports whether any configuration that the server ever had, of a
// snapshot or in a segment, has several voters.
func hadOtherVoters(d *ondisk.Directory) bool {
	for _, s := range d.Pairs {
		if s.Meta.Meta.Configuration.Voters() > 1 {
			return true
		}
	}
	for _, f := range d.Files {
		if f.Content() == nil {
			continue
		}
		for _, entry := range f.Content().Specials {
			if entry.Type != cowsql.Change {
				continue
			}
			// Of a damaged one, the voters that can be read count.
			if c, _ := cowsql.ParseConfiguration("", "", 0, entry.Payload); c.Voters() > 1 {
				return true
			}
		}
	}
	return false
}

// takeIn does so in segments that follow each other, for all of them or for none.
func takeIn(d *ondisk.Directory, log []*ondisk.File) error {
	newest := d.NewestSnapshot()
	were := map[*ondisk.File]ondisk.File{}
	for _, f := range log {
		for seg := f.Content(); seg != nil && seg.Stop == cowsql.DataChecksum && len(seg.Islands) > 0 && seg.Islands[0].Skipped > 0; seg = f.Content() {
			if newest != nil && f.Name.First > 0 && f.Name.First+uint64(seg.Len()) <= newest.Index || len(f.Taken) == mostAccepted {
				break
			}
			if _, ok := were[f]; !ok {
				were[f] = *f
			}
			at, err := d.FS.Open(path.Join(d.Data, f.Name.File))
			if err != nil {
				return err
			}
			r, ok := at.(io.ReaderAt)
			if !ok {
				at.Close()
				return &fs.PathError{Op: "read", Path: f.Name.File, Err: errors.ErrUnsupported}
			}
			f.Taken = append(slices.Clone(f.Taken), seg.StopAt)
			f.Healed, f.Flips, err = seg.Accept(r, f.Flips)
			if err = errors.Join(err, at.Close()); err != nil {
				return err
			}
		}
	}
	if len(were) == 0 {
		return nil
	}
	whole, err := writesAgain(d, log)
	for f, was := range were {
		if !whole {
			*f = was
		} else if f.Segment.Damage.Note == "" {
			f.Segment.Damage.Note = "later transactions overwrite all of its pages"
		}
	}
	return err
}

// writesAgain reports whether later entries write every page again that the taken
// batches of a log write. SQLite writes pages in the order of their numbers, so
// that damage of these shows.
func writesAgain(d *ondisk.Directory, log []*ondisk.File) (bool, error) {
	type page struct {
		database string
		number   uint64
	}
	later := map[page]bool{}
	next := uint64(0) // first index of the closed segment after this one
	view := View{&Model{Directory: d}}
	for _, f := range slices.Backward(log) {
		seg := f.Content()
		if seg == nil || seg.Len() == 0 {
			continue
		}
		goesOn := seg.Stop == cowsql.EndOfFile || f.Name.First == 0 && seg.NonZero < 0
		gap := next > 0 && f.Name.Last+1 != next
		if !goesOn || gap {
			clear(later)
		}
		next = f.Name.First
		entries := view.entries(f)
		for _, b := range slices.Backward(seg.BatchList()) {
			taken := slices.Contains(f.Taken, b.Offset)
			for _, e := range slices.Backward(entries[b.Pos : b.Pos+b.N]) {
				c, damage, err := view.Command(e)
				if err != nil {
					return false, err
				}
				if taken && (damage != nil || c.Type != cowsql.CommandFrames || !slices.IsSorted(c.Pages)) {
					return false, nil
				}
				for _, n := range c.Pages {
					if x := (page{c.Database, n}); !taken {
						later[x] = true
					} else if !later[x] {
						return false, nil
					}
				}
			}
		}
	}
	return true, nil
}
