package state

import (
	"encoding/binary"
	"errors"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
	"github.com/lastwrite/lastwrite/parse/cowsql/overlay"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// maxInventoried is the number of databases up to which objects are listed: each costs a pass over the log.
const maxInventoried = 8

// maxInventoriedLog bounds the bytes of a pass that builds a database in memory.
const maxInventoriedLog = 256 << 20

// InventoryOf lists the objects in all databases of a state. It returns nil without rows, and a part of them with isComplete false.
// examine, unless it is nil, sees each database that is read in memory, and may correct it.
func (m *Model) InventoryOf(r replay, examine func(image)) (objects *appobjects.Inventory, isComplete bool) {
	databases := m.DatabaseNames()
	if m.Kept || len(databases) > maxInventoried || len(databases) == 0 {
		return nil, false
	}

	if searched := r.searchedDatabases(); searched != nil && examine == nil {
		return m.objectsIn(searched)
	}

	objects = appobjects.New()
	isComplete = true
	for _, name := range databases {
		pages, err := image(nil), errTooLarge
		if m.bytesBetween(r.first-1, r.Last) <= maxInventoriedLog {
			pages, err = r.image(name)
		}
		if err == nil && examine != nil {
			examine(pages)
		}

		switch {
		case errors.Is(err, errTooLarge):
			err = objects.AddKubernetes(r.writes(name))
			m.IsTooLargeToList = m.IsTooLargeToList || errors.Is(err, sqlite.ErrNoTable)
		case err == nil:
			err = m.addObjects(objects, Database{name, sqlite.ImageOf(pages)})
		}
		isComplete = isComplete && err == nil
	}
	return objects, isComplete
}

// listedObjects are the results of objectsIn.
type listedObjects struct {
	*appobjects.Inventory
	isComplete bool
}

// objectsIn lists the objects of all databases of a search, or a part of them with isComplete false. It reads each state once.
func (m *Model) objectsIn(databases []Database) (objects *appobjects.Inventory, isComplete bool) {
	var key [maxInventoried]*sqlite.Image
	copy(key[:], lists.Map(databases, func(d Database) *sqlite.Image { return d.Image }))
	if known, ok := m.searched.objects[key]; ok {
		return known.Inventory, known.isComplete
	}

	objects, isComplete = appobjects.New(), true
	for _, d := range databases {
		isComplete = m.addObjects(objects, d) == nil && isComplete
	}
	if m.searched.objects == nil {
		m.searched.objects = map[[maxInventoried]*sqlite.Image]listedObjects{}
	}
	m.searched.objects[key] = listedObjects{objects, isComplete}
	return objects, isComplete
}

// ObjectsOf returns the objects in databases that would replace those of m, nil if they cannot be read.
func (m *Model) ObjectsOf(databases []Database) *appobjects.Inventory {
	if len(databases) > maxInventoried {
		return nil
	}
	return IfComplete(m.objectsIn(databases))
}

// searchedDatabases returns the result of a replay if a search has it as its proven state, and otherwise nil.
func (r replay) searchedDatabases() []Database {
	isOther := func(x result) bool {
		o := x.bases[x.state.Base]
		return o.holder != r.m || o.snapshot == nil || o.snapshot.File != r.base.File || x.endOf(x.state) != r.Last
	}
	for key, searches := range r.m.searched.searches {
		if key.history != r.m.Log || r.base == nil || r.crossesGaps {
			continue
		}
		if proven := resultsOf(searches, func(s *search) *overlay.State { return s.Proven }); proven != nil && !slices.ContainsFunc(proven, isOther) {
			return databasesOf(proven)
		}
	}
	return nil
}

func (m *Model) addObjects(objects *appobjects.Inventory, d Database) error {
	if m.IsIncusOrLXD() {
		return objects.AddGlobal(d.Image)
	}
	return objects.Add(d.Image, prose.If(len(m.DatabaseNames()) > 1, "%s.", d.Name))
}

func IfComplete(objects *appobjects.Inventory, isComplete bool) *appobjects.Inventory {
	if !isComplete {
		return nil
	}
	return objects
}

// DumpedObjects returns the objects in db.bin, nil if it cannot be read.
func (m *Model) DumpedObjects() *appobjects.Inventory {
	if !m.IsIncusOrLXD() || m.File(m.DumpName()) == nil {
		return nil
	}
	return IfComplete(m.InventoryOf(replay{m: m, usesDump: true, first: 1}, nil))
}

// LoggedObjects returns the objects as of the first gap in the log, nil if they cannot be read.
func (m *Model) LoggedObjects() *appobjects.Inventory {
	r, ok := m.ReplayUpTo(AtEnd)
	if !ok {
		return nil
	}
	return IfComplete(m.InventoryOf(r, nil))
}

// RepairedObjects returns the objects in the best directory that the member's own files give, nil if they cannot be read.
func (m *Member) RepairedObjects() *appobjects.Inventory {
	dir := m.Best
	if dir == nil || len(dir.Donors) > 0 {
		return nil
	}
	r := replay{m: m.Model, usesDump: dir.Dump != nil, first: 1, Last: dir.End}
	if dir.Base != nil {
		r.first = dir.Base.Index + 1
	}
	if dir.Base != nil && dir.Dump == nil {
		r.base = &SnapshotView{File: m.Path(dir.Base.Data.Name.File), Data: dir.Base.Data.Snapshot}
	}
	return IfComplete(m.InventoryOf(r, nil))
}

// SalvagedObjects applies all readable entries, also those after gaps. Unless isConsistent, the result only proves that its objects existed.
func (m *Model) SalvagedObjects() (objects *appobjects.Inventory, isConsistent bool) {
	if !m.Kept {
		if all, _ := m.latestResults(func(s *search) *overlay.State { return s.Fullest }); all != nil { // the replay below takes any size
			objects, isComplete := m.objectsIn(databasesOf(all))
			return objects, isComplete && areIntact(all)
		}
	}

	r, ok := m.ReplayUpTo(AtEnd)
	if !ok {
		r = replay{m: m, first: 1}
	}
	r.Last = m.Log.End
	r.crossesGaps = true

	passesCheck := true
	objects, isComplete := m.InventoryOf(r, func(pages image) {
		_, err := sqlite.Checkpointed(pages, nil)
		passesCheck = passesCheck && err == nil
		if len(pages) > 0 { // SQLite reads nothing if the size in the header is from another moment
			binary.BigEndian.PutUint32(pages[28:], uint32(len(pages)/ondisk.ServerPage))
		}
	})
	return objects, isComplete && passesCheck
}

// CountObjects returns the numbers by kind. Those of Incus and LXD always start with the instances.
func (m *Model) CountObjects(objects *appobjects.Inventory) []analyze.ObjectCount {
	if objects == nil {
		return nil
	}
	counts := objects.Counts()
	if m.IsIncusOrLXD() {
		counts[appobjects.Instance] += 0
		delete(counts, appobjects.RowKind)
	}
	return lists.Map(slices.SortedFunc(maps.Keys(counts), appobjects.CompareKinds), func(kind string) analyze.ObjectCount {
		return analyze.ObjectCount{Kind: kind, Count: counts[kind]}
	})
}

func CountOf(counts []analyze.ObjectCount, kind string) int {
	return lists.First(counts, func(c analyze.ObjectCount) bool { return c.Kind == kind }).Count
}
