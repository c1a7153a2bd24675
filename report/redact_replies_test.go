package report_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/parse/manticore"
	"github.com/lastwrite/lastwrite/report"
)

func TestStrictRedactionKeepsTheVariablesOfACluster(t *testing.T) {
	redactor := (&report.Document{}).KeyedRedactor(report.RedactStrict, []byte("key"))
	for _, cluster := range []string{"wombat", "wombat_size", "Wombat_2"} {
		reply := func(name string) *nodestate.Reply {
			prefix := "cluster_" + name
			return &nodestate.Reply{Values: map[string]string{prefix + "_status": "non-primary", prefix + "_size": "1", prefix + "_node_state": "synced"}}
		}
		assert.Equal(t, reply(redactor.Text(cluster)), redactor.Value(reply(cluster)))
	}
}

func TestStrictRedactionCoversRepliesAndAlteredTables(t *testing.T) {
	redactor := (&report.Document{}).KeyedRedactor(report.RedactStrict, []byte("key"))
	for _, evidence := range []any{
		&nodestate.Reply{Values: map[string]string{
			"leader": "zebra.quokka.example:13306", "voters": "zebra.quokka.example:13306,172.19.4.7:13306", "learners": "172.19.4.8:13306",
			"cluster_wombat_size": "3",
		}},
		&manticore.WriteSets{LastAlter: map[string]int64{"wombat": 4}},
	} {
		text, err := json.Marshal(redactor.Value(evidence))
		require.NoError(t, err)
		assert.NotRegexp(t, `zebra|quokka|wombat|172\.19`, string(text))
	}
}
