package systems_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
)

// measured is what the real servers said about a case.
type measured struct {
	MostRecent []string            `json:"most_recent"` // none after a split brain
	ByCluster  map[string][]string `json:"most_recent_by_cluster"`
	Nodes      map[string]struct {
		Grastate struct{ Seqno int64 }
		Recover  json.RawMessage `json:"wsrep_recover"`
	}
}

// recovered returns what --wsrep-recover printed on a node, or "".
func (m *measured) recovered(node string) string {
	var result struct{ Position string }
	_ = json.Unmarshal(m.Nodes[node].Recover, &result) // a node that was not recovered has a remark instead
	position, _, _ := strings.Cut(result.Position, ",")
	return position
}

// wasEdited reports whether a node's grastate.dat has a seqno above the position that its server recovered.
func (m *measured) wasEdited(node string) bool {
	var seqno int64
	_, text, _ := strings.Cut(m.recovered(node), ":")
	_, err := fmt.Sscan(text, &seqno)
	return err == nil && m.Nodes[node].Grastate.Seqno > seqno
}

// A textForm is one thing that people paste of a node.
type textForm func(c *fixtures.GaleraCase, m *measured, node string) fstest.MapFS

func filesNamed(names ...string) textForm {
	return func(c *fixtures.GaleraCase, _ *measured, node string) fstest.MapFS {
		files := fstest.MapFS{}
		for name, content := range c.Files {
			if below, ok := strings.CutPrefix(name, node+"/"); ok && slices.Contains(names, path.Base(name)) {
				files[below] = &fstest.MapFile{Data: content}
			}
		}
		return files
	}
}

func withPosition(form textForm) textForm {
	return func(c *fixtures.GaleraCase, m *measured, node string) fstest.MapFS {
		files := form(c, m, node)
		if position := m.recovered(node); position != "" {
			files["recovery.log"] = &fstest.MapFile{Data: []byte("2026-11-22  5:00:00 0 [Note] WSREP: Recovered position: " + position + "\n")}
		}
		return files
	}
}

// logWhileServing is the node's log as it was when the node last became Synced.
func logWhileServing(c *fixtures.GaleraCase, _ *measured, node string) fstest.MapFS {
	const synced = "Synchronized with group, ready for connections\n"
	log := c.Files[node+"/error.log"]
	if at := bytes.LastIndex(log, []byte(synced)); at >= 0 {
		return fstest.MapFS{"error.log": {Data: log[:at+len(synced)]}}
	}
	return nil
}

// statusAs is the status of a server at the node's measured position. Whether it was Primary there is not measured, so both are tried.
func statusAs(component string) textForm {
	return func(_ *fixtures.GaleraCase, m *measured, node string) fstest.MapFS {
		uuid, seqno, ok := strings.Cut(m.recovered(node), ":")
		if !ok {
			return nil
		}
		const rows = "wsrep_local_state_uuid\t%s\nwsrep_last_committed\t%s\nwsrep_cluster_size\t1\nwsrep_cluster_status\t%s\n"
		return fstest.MapFS{"status.txt": {Data: fmt.Appendf(nil, rows, uuid, seqno, component)}}
	}
}

var (
	// disturbance is a command that stops a server, or makes it the first of a cluster.
	disturbance = regexp.MustCompile(`systemctl (re)?st|galera_new_cluster|@bootstrap|pc.bootstrap|new-cluster|sed -i`)
	// order is a headline's instruction to bootstrap, promote or restart. One of its groups has the node.
	order = regexp.MustCompile(`(?:^|[.,] )(?:[Bb]ootstrap|[Rr]estart|Make|Set safe_to_bootstrap: 1 on) ([\w-]+)|([\w-]+) stopped last`)
)

// orderedNode returns the node that an answer tells the operator to continue from, or "". It reads the words
// and the commands, as the operator does, and not the verdict.
func orderedNode(t *testing.T, a *analyze.Answer) string {
	t.Helper()
	node := ""
	if m := order.FindStringSubmatch(a.Headline); m != nil {
		node = m[1] + m[2]
	}

	for _, command := range slices.Concat(a.Now, a.Then) {
		if command.Task() == "" && disturbance.MatchString(command.Run) {
			require.NotEmpty(t, node, "%q follows a headline without an order: %s", command.Run, a.Headline)
		}
		if strings.Contains(command.Run, "galera_new_cluster") && command.Task() == "" {
			assert.Equal(t, node, command.Node, a.Headline)
		}
	}
	return node
}

// TestNoHarmfulOrderFromText gives every subset of the nodes of real clusters, in every form of text. Logs and status
// output get no order at all. Any other order is for a node that has all data, unless the measured state of the
// cluster contradicts a condition in the headline.
func TestNoHarmfulOrderFromText(t *testing.T) {
	fixtures.FullTier(t)
	state := filesNamed("grastate.dat", "gvwstate.dat", "manticore.json")
	forms := []struct {
		name      string
		form      textForm
		mayOrder  bool
		isSampled bool // logs take long to read
	}{
		{"state files", state, true, false},
		{"state files and positions", withPosition(state), true, false},
		{"positions", withPosition(filesNamed()), true, false},
		{"Primary", statusAs("Primary"), false, false},
		{"non-Primary", statusAs("non-Primary"), false, false},
		{"state files and logs", filesNamed("grastate.dat", "gvwstate.dat", "error.log"), true, true},
		{"logs", filesNamed("error.log", "searchd.log"), false, true},
		{"logs of serving nodes", logWhileServing, false, true},
	}
	isText := func(file string) bool { return slices.Contains([]string{".dat", ".json", ".log"}, path.Ext(file)) }

	orders := 0
	for _, family := range []string{"galera", "manticore"} {
		for _, name := range fixtures.Cases(family) {
			c, m := fixtures.OpenGalera(t, family, name, isText), &measured{}
			require.NoError(t, json.Unmarshal(c.JSON, m))
			if len(m.ByCluster) > 0 {
				m.MostRecent = slices.Concat(slices.Collect(maps.Values(m.ByCluster))...)
			}

			for _, f := range forms {
				isSkipped := f.isSampled && !slices.Contains(fixtures.Sample(fixtures.Cases(family), 3), name)
				if isSkipped || family != "galera" && f.name == "state files and logs" {
					continue
				}
				t.Run(name+"/"+f.name, func(t *testing.T) {
					found := checkOrders(t, c, m, f.form)
					assert.True(t, f.mayOrder || found == 0, "%d orders", found)
					orders += found
				})
			}
		}
	}
	assert.Greater(t, orders, 50, "the test no longer recognizes orders")
}

// checkOrders judges the answers to all subsets of a case's nodes in one form, and returns how many have an order.
func checkOrders(t *testing.T, c *fixtures.GaleraCase, m *measured, form textForm) (orders int) {
	t.Helper()
	members := map[string]bool{}
	for file := range c.Files {
		node, _, _ := strings.Cut(file, "/")
		members[node] = true
	}
	delete(members, "garbd") // it has no data

	texts := analyzetest.Nodes{}
	for node := range members {
		if files := form(c, m, node); len(files) > 0 {
			texts[node] = files
		}
	}

	for _, subset := range subsets(texts) {
		for _, cluster := range answersWithout(t, subset, &removal{}) {
			headline := cluster.Answer.Headline
			node := orderedNode(t, &cluster.Answer)
			if node == "" {
				assert.Equal(t, analyze.LossUnstated, cluster.Answer.Loses.Kind, headline)
				continue
			}
			orders++

			isExcepted := strings.Contains(headline, "are all nodes of the cluster") && len(subset) < len(members) ||
				strings.Contains(headline, "second cluster was bootstrapped") && len(m.MostRecent) == 0 ||
				strings.Contains(headline, "grastate.dat was edited") && m.wasEdited(node)
			if !isExcepted {
				assert.Contains(t, m.MostRecent, node, "of %v: %s", slices.Sorted(maps.Keys(subset)), headline)
			}
		}
	}
	return orders
}
