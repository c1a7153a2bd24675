package galera

import (
	"path"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// withMarkers gives a node the work directory of a restore.
func withMarkers(id string, markers ...string) func(*state.Model) {
	return func(m *state.Model) {
		work := "var/lib/mysql.restore-" + id
		m.Dirs[work] = true
		for _, marker := range markers {
			m.Sizes[path.Join(work, marker)] = 0
		}
	}
}

func TestUnfinishedRestoreIsContinued(t *testing.T) {
	const id = "0123abcd"
	log := slices.Concat(members("n1", "n2"), writes("w", 20))
	n := func(name string) maker { return node(t, name, 1, log) }
	emptied := func(name string) maker {
		return n(name).with(empty).with(withMarkers(id, "emptied")).with(func(m *state.Model) { m.State, m.Dirs["mysql"] = nil, false })
	}
	installed := func(markers ...string) maker {
		return n("n1").state(zero, -1, false).with(withMarkers(id, append(markers, "emptied", "installed")...))
	}
	for _, tt := range []struct {
		name, title string // "" if no restore is unfinished
		nodes       []maker
	}{
		{"emptied", "the backup is not installed", []maker{emptied("n1"), emptied("n2")}},
		{"installed", "n1 has the backup", []maker{installed("replay.sql"), emptied("n2")}},
		{"in the replay", "the replay on n1 stopped", []maker{installed("started.sql"), emptied("n2")}},
		{"a copy of the data directory alone", "n1 has the backup", []maker{n("n1").with(func(m *state.Model) { m.Sizes["lastwrite-restore-unfinished"] = 0 })}},
		{"before the bootstrap", "the bootstrap of n1", []maker{n("n1").with(withMarkers(historyA[:8], "emptied", "installed")), emptied("n2")}},
		{"a later outage", "", []maker{n("n1").with(withMarkers(historyA[:8], "emptied", "installed")), n("n2").with(withMarkers(historyA[:8], "emptied"))}},
		{"undone by hand", "", []maker{n("n1").with(withMarkers(id, "emptied", "installed", "started.sql")), n("n2").with(withMarkers(id, "emptied"))}},
		{"only prepared", "", []maker{n("n1").with(withMarkers(id, "ready")), n("n2").state(zero, -1, false).with(withMarkers(id, "checked"))}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			clusters, err := System{}.Judge(t.Context(), lists.Map(tt.nodes, func(m maker) *analyze.Node { return m.Node }), analyze.Options{})
			require.NoError(t, err)
			require.Len(t, clusters, 1)
			p := clusters[0].Plans[0]
			assert.Equal(t, tt.title != "", p.ID == "finish-restore", p.Title)
			assert.Contains(t, p.Title, tt.title)
			if tt.title != "" {
				assert.False(t, slices.ContainsFunc(clusters[0].Findings, func(f analyze.Finding) bool { return f.ID == "LWG007" }), "no node was voted out")
			}
		})
	}
}
