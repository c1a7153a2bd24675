package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// primaryViews returns the views of the node's own history, the oldest first.
func (m *model) primaryViews() []*ondisk.Sighting {
	var views []*ondisk.Sighting
	for i := range m.Sightings {
		if s := &m.Sightings[i]; s.Primary && s.UUID == m.UUID && len(s.Members) > 0 {
			views = append(views, s)
		}
	}
	return views
}

// viewAt returns the view that ordered a seqno, nil if the node's files may have missed it. A cache that
// a power cut has shortened lacks the latest views.
func (m *model) viewAt(seqno uint64) *ondisk.Sighting {
	if view := m.sightingAt(seqno); view != nil {
		return view
	}
	if view := m.recorded(); view != nil && view.Seqno <= seqno && m.Span.Floor.Reaches(seqno) {
		return view
	}
	return nil
}

// sightingAt is viewAt for the cache and the log.
func (m *model) sightingAt(seqno uint64) *ondisk.Sighting {
	views := m.primaryViews()
	earlier := lists.Where(views, func(s *ondisk.Sighting) bool { return s.Seqno <= seqno })
	if len(earlier) == 0 {
		return nil
	}
	view := earlier[len(earlier)-1]
	isInCache := m.cacheFits() && m.Cache.Received() >= seqno
	isInLog := m.clean() && m.hasLoggedSince(view.Seqno)
	isCovered := len(earlier) < len(views) || isInCache || isInLog
	if isCovered || m.View != nil && slices.Equal(sortedProcesses(m.savedProcesses()), sortedProcesses(view.Processes())) {
		return view
	}
	return nil
}

func sortedProcesses(list []galera.UUID) []string {
	return slices.Sorted(slices.Values(lists.Map(list, galera.UUID.String)))
}

// savedProcesses returns the members in gvwstate.dat.
func (m *model) savedProcesses() []galera.UUID {
	if m.View == nil || !m.View.Complete {
		return nil
	}
	return lists.Map(m.View.Members, func(p galera.ViewMember) galera.UUID { return p.UUID })
}
