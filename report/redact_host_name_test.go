package report_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/report"
)

// "orders" is a word of the vocabulary, so only the list of the site's names hides it.
func TestStrictRedactionCoversTheHostName(t *testing.T) {
	for name, secret := range map[string]string{"zebra.quokka.example": "zebra|quokka", "orders": "orders"} {
		facts := &nodestate.Facts{HostName: name}
		node := &analyze.Node{Name: "n1", Observed: analyze.Observation{Running: true, Facts: facts}}
		document := &report.Document{Clusters: []analyze.Cluster{{Nodes: []*analyze.Node{node}}}}
		redactor := document.KeyedRedactor(report.RedactStrict, []byte("key"))

		stop := []recovery.Action{{Op: recovery.Stop, Host: recovery.NewHost("n1", "mariadb", "n1", "", "")}}
		command := recovery.Commands(recovery.GuardedStops(stop, []*analyze.Node{node}, nil))[0]
		require.Contains(t, command.Run, name)

		for _, value := range []any{facts, &command} {
			text, err := json.Marshal(redactor.Value(value))
			require.NoError(t, err)
			assert.NotRegexp(t, secret, string(text))
		}
	}
}
