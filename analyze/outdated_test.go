package analyze

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// readNode returns a Galera node that was read some seconds after noon, and has logged lines at other seconds.
func readNode(name string, second int, reply *nodestate.Reply, log ...any) *Node {
	noon := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	text := "2026-03-01 11:00:00 0 [Note] Starting MariaDB 11.8.9 as process 7\n2026-03-01 11:00:00 0 [Note] WSREP: gcomm: connecting to group 'a'\n"
	for i := 0; i < len(log); i += 2 {
		text += fmt.Sprintf("%s 0 [Note] WSREP: %s\n", noon.Add(time.Duration(log[i].(int))*time.Second).Format(time.DateTime), log[i+1])
	}

	facts := &nodestate.Facts{Time: noon.Add(time.Duration(second) * time.Second), Reply: reply}
	n := &Node{Name: name, Observed: Observation{Running: true, Facts: facts, Log: ExcerptOfText("galera", "error.log", []byte(text))}}
	n.Observed.AnalyzeLog("galera")
	return n
}

func TestANodeThatWasReadTooEarly(t *testing.T) {
	const view, synced = "New COMPONENT: primary = yes", "Synchronized with group"
	for name, tt := range map[string]struct {
		peerLog                []any
		size                   string
		isReadAgain, isUnknown bool
	}{
		"the cluster formed before":  {[]any{-9, view, -8, synced}, "1", false, false},
		"the cluster formed since":   {[]any{5, view, 6, synced}, "1", true, true},
		"it has gained a member":     {[]any{-99, view, -98, synced, 5, view}, "2", true, true},
		"another member has left":    {[]any{-99, view, -98, synced, 5, view}, "1", true, false},
		"the clock of a peer is off": {[]any{3600, view, 3601, synced}, "1", false, false},
	} {
		waiting := readNode("a", 0, nil)
		reply := &nodestate.Reply{State: nodestate.Serving, Values: map[string]string{"wsrep_cluster_size": tt.size}}
		nodes := []*Node{waiting, readNode("b", tt.peerLog[len(tt.peerLog)-2].(int)+20, reply, tt.peerLog...)}

		assert.Equal(t, tt.isReadAgain, len(ReadBeforeChange(nodes)) == 1, name)
		AssessServers(nodes, false)
		assert.Equal(t, tt.isUnknown, waiting.Observed.IsOutdated, name)
		assert.Equal(t, tt.isUnknown, waiting.Status.Cause == nil, name)
	}
}
