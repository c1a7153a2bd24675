package audit

import (
	"maps"
	"slices"
)

// A Holding is data of a node that is not in its numbered log, or a part of that log which only the name of a file proves.
type Holding struct {
	Source Source `json:"source" redact:"keep"`
	Name   string `json:"name,omitempty"` // of its file or directory
	// Directory is "" unless it is a sibling or a leftover, or lies in one.
	Directory string `json:"directory,omitempty"`
	// First and Last are 0 if nothing proves the indexes.
	First uint64 `json:"first,omitempty"`
	Last  uint64 `json:"last,omitempty"`
	// Term is that of its last entry. For a dump it is the highest that its writer has stored.
	Term    uint64 `json:"term,omitempty"`
	History string `json:"history,omitempty"`
	Writes  uint64 `json:"writes,omitempty"`
	// LastWrite is the index of that, as the holding counts.
	LastWrite uint64 `json:"last_write,omitempty"`

	// IsOfLastStop says of a dump that its server has not run since it wrote that.
	IsOfLastStop bool `json:"of_last_stop,omitempty"`
	// WasRenamed says that a person has taken a segment out of the log.
	WasRenamed bool `json:"renamed,omitempty"`
	// IsDoubtful says of a gap that its file ends with a whole entry, so that its name may be wrong. Of a dump it says that it is incomplete.
	IsDoubtful bool `json:"doubtful,omitempty"`
	// CutAt is the end of a shorter segment with the same start. A truncation writes that, and may fail to remove this one.
	CutAt uint64 `json:"cut_at,omitempty"`
	// WasDropped says that its server has gone on without it, and IsSettled that a person has accepted that.
	WasDropped bool `json:"dropped,omitempty"`
	IsSettled  bool `json:"settled,omitempty"`
	// IsRedundant says that a comparison has found no row which its node lacks. HasRowsOf is as in Node.
	IsRedundant bool     `json:"redundant,omitempty"`
	HasRowsOf   []string `json:"has_rows_of,omitempty"`

	Places []Place `json:"places,omitempty"`
}

// A Place relates a holding to the numbered log of one node, by content.
type Place struct {
	Node string `json:"node"`
	// Dump names a dump of that node, if the comparison is with that and not with its log. IsEqual says that they have the same pages.
	Dump    string `json:"dump,omitempty"`
	IsEqual bool   `json:"equal,omitempty"`
	// Index is the last entry of that log which the holding has too. For a database it is the entry at which they were compared.
	Index uint64 `json:"index"`
	// Later counts the writes of the holding after that entry. It is 1 for a database with ids that the log has not given out.
	Later uint64 `json:"later,omitempty"`
	// Lacks says that the log has given out ids which the database has not.
	Lacks bool `json:"lacks,omitempty"`
}

// A Loose holding comes with the content by which the ledger finds its places.
type Loose struct {
	Holding
	Entries  []Entry   // in their order, with the index 0 where they have none
	Counters *Counters // of a database
}

// Counters are the last ids that a database has given to rows. They never decrease within one version of its schema.
type Counters struct {
	Index  uint64 // of the log, 0 for a dump
	Sum    uint64 // of the pages of a dump, 0 if it is not known
	Schema int64
	IDs    map[string]int64
}

func (c *Counters) exceed(other *Counters) bool {
	if c.Schema != other.Schema {
		return c.Schema > other.Schema
	}
	for table, id := range c.IDs {
		if id > other.IDs[table] {
			return true
		}
	}
	return false
}

// mostEqualEntries bounds the places that are tried for one content. An application can write the same pages again and again.
const mostEqualEntries = 4

// A matcher finds the entries of loose holdings in the numbered logs, under any index.
type matcher struct {
	places map[Entry][]loosePlace
	shifts map[shiftKey]*match
}

type loosePlace struct {
	holding  *Holding
	position uint64 // among its entries
	distance uint64 // from its previous write, 0 if it is the first
	later    uint64 // its writes after that
	tried    uint64 // those of them that have a loosePlace
}

// A shiftKey stands for one way to lay a holding over the log of a node.
type shiftKey struct {
	holding *Holding
	node    int
	shift   uint64
}

type match struct {
	Place
	entries uint64
	first   loosePlace
	before  uint64 // the index at which the log would have the write before first, 0 if there is none
	last    loosePlace
}

// setHoldings stores the holdings of each node, and places the databases among them.
func (l *Ledger) setHoldings(testimonies []Testimony) *matcher {
	m := &matcher{places: map[Entry][]loosePlace{}, shifts: map[shiftKey]*match{}}
	for i, t := range testimonies {
		l.Nodes[i].Holdings = make([]Holding, len(t.Loose))
		for at, loose := range t.Loose {
			h := &l.Nodes[i].Holdings[at]
			*h = loose.Holding
			m.add(h, loose.Entries)
			if loose.Counters != nil {
				h.Places = append(h.Places, placesOfDatabase(loose.Counters, testimonies)...)
			}
		}
	}
	return m
}

func placesOfDatabase(own *Counters, testimonies []Testimony) (places []Place) {
	for _, t := range testimonies {
		if t.Counters != nil {
			places = append(places, own.placeAt(t.Name, "", t.Counters))
		}
		for _, other := range t.Loose {
			if other.Counters != nil && other.Counters != own {
				places = append(places, own.placeAt(t.Name, other.Name, other.Counters))
			}
		}
	}
	return places
}

func (c *Counters) placeAt(node, dump string, other *Counters) Place {
	p := Place{Node: node, Dump: dump, Index: other.Index, Lacks: other.exceed(c), IsEqual: c.Sum != 0 && c.Sum == other.Sum}
	if c.exceed(other) {
		p.Later = 1
	}
	return p
}

func (m *matcher) add(h *Holding, entries []Entry) {
	var writes []int // all barriers are alike
	for position, e := range entries {
		if e.IsWrite {
			writes = append(writes, position)
		}
	}

	var tried uint64
	for i, position := range slices.Backward(writes) {
		e := entries[position]
		place := loosePlace{holding: h, position: uint64(position), later: h.Writes, tried: tried}
		if i > 0 {
			place.distance = uint64(position - writes[i-1])
		}

		h.Writes, h.LastWrite = h.Writes+1, max(h.LastWrite, e.Index)
		if e.Index = 0; len(m.places[e]) < mostEqualEntries {
			m.places[e] = append(m.places[e], place)
			tried++
		}
	}
}

// watch returns a cursor that notes each entry of a node's log which a holding has too.
func (m *matcher) watch(node int, log Cursor) Cursor {
	if log == nil || len(m.places) == 0 {
		return log
	}

	return func() Entry {
		e := log()
		content := e
		content.Index = 0
		for _, p := range m.places[content] {
			key := shiftKey{holding: p.holding, node: node, shift: e.Index - p.position}
			if m.shifts[key] == nil {
				m.shifts[key] = &match{first: p}
				if p.distance > 0 {
					m.shifts[key].before = e.Index - min(e.Index, p.distance)
				}
			}
			found := m.shifts[key]
			found.Index, found.Later, found.last = e.Index, p.later, p
			found.entries++
		}
		return e
	}
}

// setPlaces gives each holding, for each log, the place at which most of its entries agree.
func (m *matcher) setPlaces(l *Ledger) {
	best := map[shiftKey]*match{}
	for key, found := range m.shifts {
		key.shift = 0
		if known := best[key]; found.isWholeIn(l.Nodes[key.node]) && (known == nil || found.beats(known)) {
			best[key] = found
		}
	}

	byNode := func(a, b shiftKey) int { return a.node - b.node }
	for _, key := range slices.SortedFunc(maps.Keys(best), byNode) {
		place := best[key].Place
		place.Node = l.Nodes[key.node].Name
		key.holding.Places = append(key.holding.Places, place)
	}
}

// isWholeIn reports whether a log has all writes of the holding up to the last match, as far back as it goes.
// Single equal entries prove nothing: each start and each stop of a daemon can write the same pages.
func (m *match) isWholeIn(n *Node) bool {
	_, hasOtherBefore := n.runAt(m.before)
	return !hasOtherBefore && m.entries == m.first.tried-m.last.tried+1
}

// beats prefers, of equally good places, the one that leaves more writes outside of the log.
func (m *match) beats(other *match) bool {
	switch {
	case m.entries != other.entries:
		return m.entries > other.entries
	case m.Later != other.Later:
		return m.Later > other.Later
	}
	return m.Index > other.Index
}

func (h *Holding) placeIn(n *Node) (Place, bool) { return h.placeAt(n.Name, "") }

func (h *Holding) placeAt(node, dump string) (Place, bool) {
	at := slices.IndexFunc(h.Places, func(p Place) bool { return p.Node == node && p.Dump == dump })
	if at < 0 {
		return Place{}, false
	}
	return h.Places[at], true
}

func (n *Node) holding(source Source, name string) *Holding {
	at := slices.IndexFunc(n.Holdings, func(h Holding) bool { return h.Source == source && h.Name == name })
	if at < 0 {
		return nil
	}
	return &n.Holdings[at]
}
