package planaudit

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestADoubtIsAboutOneKindOfLoss(t *testing.T) {
	for _, c := range []struct {
		premise analyze.Premise
		doubts  []string
	}{
		{analyze.InHistory.Of("other").Unknown("it may be ahead"), []string{"other"}},
		{analyze.FilesComplete.Of("other").Unknown("a table is damaged"), nil},
		{analyze.FilesComplete.Of("base").Unknown("a table of the base is damaged"), []string{"base"}},
		{analyze.FilesComplete.Of("").Unknown("segments are missing"), []string{"base"}},
		{analyze.FilesComplete.Of("").Unknown("an SST has erased data").Earlier(), nil},
		{analyze.CommitsDurable.Of("").Unknown("the last second may be gone"), nil},
		{analyze.LatestState.Of("base").Unknown("it is a backup"), []string{""}},
	} {
		p := describe(&analyze.Cluster{}, &analyze.Plan{Base: "base", Basis: analyze.Basis{c.premise}})
		assert.Equal(t, c.doubts, p.Doubts, c.premise.Text)
	}
}

func TestOnlyACopyBeforeTheStopSavesTheDump(t *testing.T) {
	for run, rewrites := range map[string]int{
		"systemctl stop incus.socket incus":                    1,
		"snap restart lxd":                                     1,
		"systemctl stop incus && cp db.bin db.bin.before-stop": 1,
		"cp db.bin db.bin.before-stop && systemctl stop incus": 0,
		"systemctl stop mariadb":                               0,
	} {
		assert.Len(t, dumpEffects([]analyze.Command{{Node: "n", Run: run}}), rewrites, run)
	}
}
