package galera

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

func TestRestoreEmptiesEveryMember(t *testing.T) {
	log := slices.Concat(members("n1", "n2"), writes("w", 20))
	old := node(t, "night", 1, log).with(func(m *model) { m.Backup = &ondisk.Backup{Prepared: true} })
	nodes := []*analyze.Node{old.Node, node(t, "n1", 1, log).Node, node(t, "n2", 1, log, writes("a", 2)).Node}
	clusters, err := System{}.Judge(t.Context(), nodes, analyze.Options{Choose: "night"})
	require.NoError(t, err)
	p := lists.First(clusters[0].Plans, func(p analyze.Plan) bool { return p.Base == "night" })
	assert.NotEmpty(t, p.Unproven)
	bootstrap := slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.Run == "galera_new_cluster" })
	require.Positive(t, bootstrap)
	for _, name := range []string{"n1", "n2", otherNodes} {
		isEmptying := func(c analyze.Command) bool { return c.On(name) && strings.Contains(c.Run, "touch emptied") }
		assert.True(t, slices.ContainsFunc(p.Commands[:bootstrap], isEmptying), name)
		assert.True(t, p.Commands[len(p.Commands)-1].On(name), "the last check is on %s too", name)
	}
	assert.False(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.On("night") }), "a backup is no host")
}

func TestDumpIsRestoredAsItsServerRan(t *testing.T) {
	for _, isGalera := range []bool{false, true} {
		dump := &analyze.KeptDump{KeptFile: analyze.KeptFile{Paths: []string{"all.sql"}}, Name: "all", IsGalera: isGalera}
		p := System{}.JudgeDump(&analyze.BackupSet{Dump: dump}, analyze.Options{}).Plans[0]
		assert.NotEmpty(t, p.Unproven)
		assert.Equal(t, isGalera, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.On(otherNodes) }))
	}
}
