package cowsql

import (
	"encoding/binary"
	"errors"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/format/inventory"
	"github.com/lastwrite/lastwrite/parse/sqlite"
)

// maxInventoried is the number of databases up to which objects are listed: each costs a pass over the log.
const maxInventoried = 8

// maxInventoriedLog bounds the bytes of each pass.
const maxInventoriedLog = 256 << 20

// inventoryOf lists the objects in the images of all databases. It returns nil without rows, and a part of them with isComplete false.
func (m *model) inventoryOf(imageOf func(database string) (image, error)) (objects *inventory.Inventory, isComplete bool) {
	databases := lists.Map(m.Node.Facts.(*Facts).Databases, func(d DatabaseFacts) string { return d.Name })
	if m.isIncusOrLXD() {
		databases = []string{globalDatabase}
	}
	isTooLarge := len(databases) > maxInventoried || m.bytesBetween(0, m.Log.End) > maxInventoriedLog
	if m.Kept || isTooLarge || len(databases) == 0 {
		return nil, false
	}
	objects = inventory.New()
	isComplete = true
	for _, name := range databases {
		pages, err := imageOf(name)
		switch {
		case err != nil:
		case m.isIncusOrLXD():
			err = objects.AddGlobal(pages)
		default:
			err = objects.Add(pages, prose.If(len(databases) > 1, "%s.", name))
		}
		isComplete = isComplete && err == nil
	}
	return objects, isComplete
}

func ifComplete(objects *inventory.Inventory, isComplete bool) *inventory.Inventory {
	if !isComplete {
		return nil
	}
	return objects
}

func (m *model) dumpImage(string) (image, error) {
	main, wal, err := m.readDump()
	if err != nil {
		return nil, err
	}
	return sqlite.Checkpointed(main, wal)
}

// dumpedObjects returns the objects in db.bin, nil if it cannot be read.
func (m *model) dumpedObjects() *inventory.Inventory {
	if !m.isIncusOrLXD() || m.file(globalDatabase) == nil {
		return nil
	}
	return ifComplete(m.inventoryOf(m.dumpImage))
}

// loggedObjects returns the objects as of the first gap in the log, nil if they cannot be read.
func (m *model) loggedObjects() *inventory.Inventory {
	return ifComplete(m.inventoryOf(func(name string) (image, error) {
		pages, _, err := m.imageOf(name, atEnd)
		return pages, err
	}))
}

// repairedObjects returns the objects in the best directory that the member's own files give, nil if they cannot be read.
func (m *member) repairedObjects() *inventory.Inventory {
	dir := m.Best
	if dir == nil || len(dir.Donors) > 0 {
		return nil
	}
	return ifComplete(m.inventoryOf(func(name string) (pages image, err error) {
		first := uint64(1)
		if dir.Base != nil {
			first = dir.Base.Index + 1
		}
		if dir.Dump != nil {
			pages, err = m.dumpImage(name)
		} else if dir.Base != nil {
			err = pages.load(View{m.model}, SnapshotView{File: m.path(dir.Base.Data.Name.File), Data: dir.Base.Data.Snapshot}, name)
		}
		err = errors.Join(err, pages.replay(View{m.model}, name, first, dir.End))
		return pages, err
	}))
}

// salvagedObjects applies all readable entries, also those after gaps. Unless isConsistent, the result only proves that its objects existed.
func (m *model) salvagedObjects() (objects *inventory.Inventory, isConsistent bool) {
	view := View{m}
	passesCheck := true
	objects, isComplete := m.inventoryOf(func(name string) (image, error) {
		pages, reached, err := m.imageOf(name, atEnd)
		err = errors.Join(err, pages.replay(view, name, reached+1, m.Log.End))
		for _, e := range view.UnprovenTail() {
			if c, damage, err := view.command(e); err == nil && damage == nil {
				pages.apply(name, c)
			}
		}
		_, checkErr := sqlite.Checkpointed(pages, nil)
		passesCheck = passesCheck && checkErr == nil
		if len(pages) > 0 { // SQLite reads nothing if the size in the header is from another moment
			binary.BigEndian.PutUint32(pages[28:], uint32(len(pages)/serverPage))
		}
		return pages, err
	})
	return objects, isComplete && passesCheck
}

// countObjects returns the numbers by kind. Those of Incus and LXD always start with the instances.
func (m *model) countObjects(objects *inventory.Inventory) []analyze.ObjectCount {
	if objects == nil {
		return nil
	}
	counts := objects.Counts()
	if m.isIncusOrLXD() {
		counts[inventory.Instance] += 0
		delete(counts, inventory.RowKind)
	}
	return lists.Map(slices.SortedFunc(maps.Keys(counts), inventory.CompareKinds), func(kind string) analyze.ObjectCount {
		return analyze.ObjectCount{Kind: kind, Count: counts[kind]}
	})
}

func countOf(counts []analyze.ObjectCount, kind string) int {
	return lists.First(counts, func(c analyze.ObjectCount) bool { return c.Kind == kind }).Count
}
