package nodestate

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const pendingRecord = "lastwrite.record/1\nsystem galera\nreplay 3\nscript 4a20\nbegun 2026-12-28T04:58:00Z\nstarted yes\nreplaying yes\n"

func TestRecordAsEditorsSaveIt(t *testing.T) {
	want, err := ParseRecord(pendingRecord)
	require.NoError(t, err)
	assert.True(t, want.IsReplayPending)
	for _, text := range []string{
		strings.TrimSpace(pendingRecord), pendingRecord + "later key\n",
		strings.ReplaceAll(pendingRecord, "\n", " \r\n\r\n"), strings.ReplaceAll(pendingRecord, " ", "\t"), strings.ReplaceAll(pendingRecord, " ", "\u00a0"),
	} {
		got, err := ParseRecord(text)
		assert.NoError(t, err, text)
		assert.Equal(t, want, got, text)
	}
	_, err = ParseRecord(pendingRecord + "\x1b[31mloss loses 1 entry")
	assert.ErrorContains(t, err, "control characters")
	for _, line := range []string{"script db1.example", "system secret", "replay -1", "finished yesterday"} {
		_, err := ParseRecord(pendingRecord + line)
		assert.ErrorContains(t, err, strings.Fields(line)[0])
	}
}

const keyedRecord = pendingRecord + "node 2\nloss loses 5\nloss-entries 5\nloss-key overwrite 2 11 15 1799064000\nloss-key newer-cause 0 0 0 0 more\n" +
	"aside-position 2 b27fd1b0-087d-11f2-8951-ae745610d8fd:247\n"

func TestRecordWithKeys(t *testing.T) {
	r, err := ParseRecord(keyedRecord)
	require.NoError(t, err)
	assert.Equal(t, []LossKey{{Cause: Overwrite, Number: 2, From: 11, To: 15, Event: 1799064000}, {Cause: otherLoss}}, r.LossKeys)
	assert.Equal(t, []AsidePosition{{Node: 2, History: "b27fd1b0-087d-11f2-8951-ae745610d8fd", Last: 247}}, r.AsidePositions)
	assert.Contains(t, keyedRecord, "loss-key "+r.LossKeys[0].String()+"\n")
	assert.Contains(t, keyedRecord, "aside-position "+r.AsidePositions[0].String()+"\n")

	for _, line := range []string{"loss-key data 1", "loss-key data n1 0 0 0", "aside-position 1 secret:4"} {
		_, err := ParseRecord(pendingRecord + line)
		assert.ErrorContains(t, err, strings.Fields(line)[0])
	}
}

func TestRecordOfAComparison(t *testing.T) {
	r, err := ParseRecord(pendingRecord + "keeps b27fd1b0-087d-11f2-8951-ae745610d8fd:247\nagreed 2026-12-28T05:00:00Z 1,3\n")
	require.NoError(t, err)
	assert.Equal(t, "b27fd1b0-087d-11f2-8951-ae745610d8fd", r.KeptHistory)
	assert.EqualValues(t, 247, r.KeptSeqno)
	assert.Equal(t, []int{1, 3}, r.Agreement.Nodes)

	for _, line := range []string{"keeps secret:4", "agreed today 1", "agreed 2026-12-28T05:00:00Z", "agreed 2026-12-28T05:00:00Z db1"} {
		_, err := ParseRecord(pendingRecord + line)
		assert.ErrorContains(t, err, strings.Fields(line)[0])
	}
}

func FuzzParseRecord(f *testing.F) {
	f.Add(pendingRecord)
	f.Add(keyedRecord)
	f.Add(pendingRecord + "lost n3\naside /a\nloss loses 1 entry\nfinished 2026-12-28T05:00:00Z\n")
	f.Fuzz(func(t *testing.T, text string) {
		if r, err := ParseRecord(text); err == nil {
			_, err = json.Marshal(r)
			require.NoError(t, err, "a bundle has to store it")
			require.NotEmpty(t, r.Script)
		}
	})
}
