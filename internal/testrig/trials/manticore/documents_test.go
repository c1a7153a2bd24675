//go:build trials

package manticore

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A tableTruth is what the trial knows about an outage of tables, and the program does not.
type tableTruth struct {
	acknowledged documents
	writtenBack  documents // at the last write-back

	syncsEachCommit   bool // binlog_flush = 1, which also syncs a binlog before its rotation
	mergesByItself    bool // the RAM chunks are so small that the server saves and merges them
	hasRewrittenFiles bool // a flush, merge or schema change has followed the last write-back

	isPowerCut          bool
	isRegistryEmptied   bool
	haveServicesStarted bool
}

// The forms of a loss statement.
const (
	plainSentence  = "nothing is lost"
	beforeRotation = "nothing, except before a binlog rotation"
	withCondition  = "nothing, with a condition"
	lossOrUnknown  = "a loss, or unknown"
)

func formOf(stated analyze.Losses) string {
	switch {
	case stated.Kind != analyze.LosesNothing:
		return lossOrUnknown
	case stated.Known:
		return plainSentence
	case strings.Contains(stated.Text, "binlog rotation"):
		return beforeRotation
	}
	return withCondition
}

// check returns an error if the served documents lack more than both the outage and the statement allow.
func (t tableTruth) check(stated analyze.Losses, served documents) error {
	form := formOf(stated)
	changed := differences(t.acknowledged, served)
	missing := lists.Where(changed, func(key string) bool { return served[key] == "" })
	isHarmless := !t.isPowerCut && !t.isRegistryEmptied && !t.haveServicesStarted
	mayLoseRotatedLog := t.isPowerCut && !t.syncsEachCommit // the wait before the cut does not exclude it
	mayLoseOldFiles := t.mergesByItself || t.hasRewrittenFiles || t.isRegistryEmptied
	var wrong []string
	switch {
	case form == plainSentence || isHarmless:
		wrong = changed
	case form == withCondition || form == beforeRotation && !mayLoseRotatedLog:
		wrong = missing
	case form == beforeRotation || !mayLoseOldFiles:
		wrong = lists.Where(missing, t.wasWrittenBack)
	}
	if len(wrong) > 0 {
		return fmt.Errorf("the answer says %q, and these documents are not as acknowledged: %v", stated.Text, wrong)
	}
	return nil
}

var documentVersion = regexp.MustCompile(`version\d+`)

// wasWrittenBack reports whether a document has been neither deleted nor replaced since the last write-back.
func (t tableTruth) wasWrittenBack(key string) bool {
	version := documentVersion.FindString(t.writtenBack[key])
	return version != "" && version == documentVersion.FindString(t.acknowledged[key])
}

func differences(a, b documents) []string {
	all := maps.Clone(a)
	maps.Copy(all, b)
	return lists.Where(slices.Sorted(maps.Keys(all)), func(key string) bool { return a[key] != b[key] })
}

func TestCheckOfDocuments(t *testing.T) {
	plain := analyze.Losses{Kind: analyze.LosesNothing, Known: true}
	conditional := analyze.Losses{Kind: analyze.LosesNothing, Text: "nothing that reached a disk is lost"}
	rotation := analyze.Losses{Kind: analyze.LosesNothing, Text: conditional.Text + ", and as much before a recent binlog rotation"}
	unknown := analyze.Losses{Kind: analyze.LossUnstated}

	acknowledged := documents{"old": "version1 qty=2", "replaced": "version3", "new": "version4"}
	writtenBack := documents{"old": "version1 qty=1", "replaced": "version1"}
	withoutUpdate := documents{"old": "version1 qty=1", "replaced": "version3", "new": "version4"}
	onlyOld := documents{"old": "version1 qty=1"}
	onlyNew := documents{"replaced": "version3", "new": "version4"}

	cut := tableTruth{isPowerCut: true}
	for _, c := range []struct {
		name   string
		truth  tableTruth
		stated analyze.Losses
		served documents
		passes bool
	}{
		{"all as acknowledged", cut, plain, acknowledged, true},
		{"a lost update under the plain sentence", cut, plain, withoutUpdate, false},
		{"a lost update under a condition", cut, conditional, withoutUpdate, true},
		{"missing documents under a condition", cut, conditional, onlyOld, false},
		{"a rotation loses new documents", cut, rotation, onlyOld, true},
		{"a rotation loses an old document", cut, rotation, onlyNew, false},
		{"a rotation loses all documents", tableTruth{isPowerCut: true, hasRewrittenFiles: true}, rotation, documents{}, false},
		{"a rotation that was synced", tableTruth{isPowerCut: true, syncsEachCommit: true}, rotation, onlyOld, false},
		{"a rotation without a power cut", tableTruth{haveServicesStarted: true}, rotation, onlyOld, false},
		{"unknown after a mere kill", tableTruth{}, unknown, withoutUpdate, false},
		{"unknown, and new documents are missing", cut, unknown, onlyOld, true},
		{"unknown, and synced files are lost", cut, unknown, onlyNew, false},
		{"unknown after an unsynced merge", tableTruth{isPowerCut: true, hasRewrittenFiles: true}, unknown, onlyNew, true},
	} {
		c.truth.acknowledged = acknowledged
		c.truth.writtenBack = writtenBack
		assert.Equal(t, c.passes, c.truth.check(c.stated, c.served) == nil, c.name)
	}
}
