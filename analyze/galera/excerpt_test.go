package galera_test

import (
	"context"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
)

// A text is an input that holds one pasted text.
type text string

func (text) Name() string                                           { return "" }
func (text) Path() string                                           { return "paste.txt" }
func (text) Found([]string) error                                   { return nil }
func (text) Sweep(context.Context, func(string) analyze.Take) error { return nil }
func (text) Unread() []string                                       { return nil }
func (t text) FS() fs.FS                                            { return fstest.MapFS{"paste.txt": {Data: []byte(t)}} }

const (
	shop  = "63162fcd-e604-11f1-b617-1e0bf65a9bc5"
	other = "0368e650-e605-11f1-b08b-57d4347f33b0"
	zero  = "00000000-0000-0000-0000-000000000000"
)

// stateOf is "cat grastate.dat" on a node.
func stateOf(node, uuid string, seqno, safe int) string {
	return fmt.Sprintf("root@%s:~# cat /var/lib/mysql/grastate.dat\n# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %d\nsafe_to_bootstrap: %d\n", node, uuid, seqno, safe)
}

// statusOf is what the server of a node says about a component of one.
func statusOf(node string, seqno int, component string) string {
	return fmt.Sprintf("%s:\nMariaDB [(none)]> SHOW STATUS LIKE 'wsrep%%';\n+-----+\n| Variable_name | Value |\n+-----+\n| wsrep_local_state_uuid | %s |\n| wsrep_last_committed | %d |\n"+
		"| wsrep_cluster_size | 1 |\n| wsrep_cluster_status | %s |\n+-----+\n", node, shop, seqno, component)
}

func TestPastedStateFiles(t *testing.T) {
	const recovered = "2026-11-21 23:51:00 0 [Note] WSREP: Recovered position: " + shop + ":%d\n"
	tests := []struct {
		name, text  string
		kind        analyze.AnswerKind
		recommended string
		has         []string // in the findings
	}{
		{"stopped one after the other", stateOf("db1", shop, 672, 0) + stateOf("db2", shop, 674, 1), analyze.Begin, "db2", []string{"LWG060 db2 It was stopped cleanly at seqno 674. It is marked as the last to leave the cluster"}},
		{"nobody was last", stateOf("db1", shop, 672, 0) + stateOf("db2", shop, 674, 0), analyze.Edit, "db2", nil},
		{"the flag is on the wrong node", stateOf("db1", shop, 672, 1) + stateOf("db2", shop, 674, 0), analyze.Edit, "db2", []string{"LWG018 db1 It has safe_to_bootstrap: 1, but db2 is 2 transactions ahead"}},
		{"one node that left early", stateOf("db1", shop, 672, 0), analyze.Wait, "", nil},
		{"one node that left last", stateOf("db1", shop, 672, 1), analyze.Begin, "db1", nil},
		{"one, without the line that tells", strings.Replace(stateOf("db1", shop, 672, 1), "safe_to_bootstrap: 1\n", "", 1), analyze.Wait, "", nil},
		{"nobody's line that tells", strings.ReplaceAll(stateOf("db1", shop, 672, 1)+stateOf("db2", shop, 674, 1), "safe_to_bootstrap: 1\n", ""), analyze.Edit, "db2", nil},
		{"one crashed", stateOf("db1", shop, 672, 0) + stateOf("db2", shop, -1, 0), analyze.Wait, "", []string{"LWG060 db2 seqno is -1: the node was running or crashed"}},
		{"both crashed, and the logs tell", stateOf("db1", shop, -1, 0) + fmt.Sprintf(recovered, 700) + stateOf("db2", shop, -1, 0) + fmt.Sprintf(recovered, 711), analyze.Edit, "db2", []string{"LWG060 db1 According to the log, InnoDB's position is seqno 700"}},
		{"the log goes on after the position", stateOf("db1", shop, 672, 0) + stateOf("db2", shop, -1, 0) + fmt.Sprintf(recovered, 600) + "2026-11-21 23:52:00 0 [Note] WSREP: Synchronized with group, ready for connections\n", analyze.Wait, "", []string{"LWG060 db2 According to the log, it reached seqno 600, and may have continued"}},
		{"servers without a primary component", statusOf("db1", 671, "non-Primary") + statusOf("db2", 674, "non-Primary"), analyze.Wait, "", []string{"LWG060 db2 The status has seqno 674."}},
		{"one is still primary", statusOf("db1", 674, "Primary") + statusOf("db2", 671, "non-Primary"), analyze.Wait, "", nil},
		{"two that are primary, each alone", statusOf("db1", 674, "Primary") + statusOf("db2", 671, "Primary"), analyze.Wait, "", []string{"LWG060 db2 The status has"}},
		{"two histories", stateOf("db1", shop, 672, 0) + stateOf("db2", other, 12, 1), analyze.Wait, "", []string{"LWG014  The state UUIDs differ"}},
		{"a zero UUID that is marked as safe", stateOf("db1", shop, 672, 0) + stateOf("db3", shop, 670, 0) + stateOf("db2", zero, -1, 1), analyze.Wait, "", []string{"LWG009 db2 The state UUID is zero"}},
		{"killed during a schema change", stateOf("db1", shop, 672, 0) + stateOf("db2", zero, -1, 0), analyze.Wait, "", []string{"LWG009 db2 The state UUID is zero"}},
		{"a number that a scan changed", stateOf("db1", shop, 237, 0) + strings.ReplaceAll(stateOf("db2", shop, 238, 0), "238", "23B"), analyze.Wait, "", []string{`LWG013 db2 "seqno: 23B" is ambiguous`}},
		{"a letter where a number begins", stateOf("db1", shop, 237, 0) + strings.ReplaceAll(stateOf("db2", shop, 238, 0), "238", "Z38"), analyze.Wait, "", []string{`LWG060 db2 "seqno: Z38" in grastate.dat is ambiguous`}},
		{"a point between thousands", stateOf("db1", shop, 237, 0) + strings.ReplaceAll(stateOf("db2", shop, 1238, 0), "1238", "1.238"), analyze.Wait, "", []string{`LWG013 db2 "seqno: 1.238"`}},
		{"a letter in the UUID", stateOf("db1", shop, 237, 0) + strings.ReplaceAll(stateOf("db2", shop, 238, 0), "e604", "e6O4"), analyze.Wait, "", []string{`LWG013 db2 "uuid: `}},
		{"only the seqnos", "db1/grastate.dat:seqno:   672\ndb2/grastate.dat:seqno:   674\n", analyze.Wait, "", []string{"LWG060 db2 seqno is 674, but " +
			"the uuid line is missing. Seqnos are comparable"}},
		{"a table of positions", "db1  " + shop + ":672\ndb2  " + shop + ":674\n", analyze.Edit, "db2", []string{"LWG060 db2 According to the log, " +
			"InnoDB's position is seqno 674"}},
		{"a sentence about a node that wasn't sent", stateOf("db1", shop, 672, 0) + stateOf("db2", shop, 674, 0) + "\nAuf db3 stand vorhin " + shop + ":681.\n", analyze.Wait, "", []string{"This node may be the most advanced"}},
		{"Percona's form of a log", "db1:\n2026-11-21T23:51:00.123456Z 0 [Note] [MY-000000] [WSREP] Recovered position: " + shop + ":672\ndb2:\n2026-11-21T23:51:00.123456Z 0 [Note] [MY-000000] [WSREP] Recovered position: " + shop + ":674\n", analyze.Edit, "db2", nil},
		{"names after a crash", "root@db1:~# ls /var/lib/mysql\naria_log_control\ngalera.cache\ngrastate.dat\nib_logfile0\nibdata1\nibtmp1\nmysql\n", analyze.Wait, "", []string{"It crashed or is still running"}},
		{"names after a clean stop", "root@db1:~# ls /var/lib/mysql\naria_log_control\ngalera.cache\ngrastate.dat\nib_logfile0\nibdata1\nmysql\n", analyze.Wait, "", []string{"The listing suggests a clean shutdown"}},
		{"only an empty node", stateOf("db1", zero, -1, 1), analyze.Wait, "", []string{"LWG009 db1"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result, err := pipeline.Run(context.Background(), []analyze.Source{text(tt.text)}, []analyze.System{galera.System{}}, analyze.Options{})
			require.NoError(t, err)
			require.Empty(t, result.Problems)
			require.Len(t, result.Clusters, 1)
			c := result.Clusters[0]
			assert.Equal(t, tt.recommended, c.Verdict.Recommended)
			assert.Equal(t, tt.recommended != "", c.Verdict.Decided)
			require.Len(t, c.Plans, 1)
			assert.Equal(t, tt.kind, c.Plans[0].Kind, c.Plans[0].Title)
			var details []string
			for _, f := range c.Findings {
				details = append(details, f.ID+" "+f.Node+" "+f.Detail)
			}
			for _, s := range tt.has {
				assert.Contains(t, strings.Join(details, "\n"), s)
			}
		})
	}
}

// A folder is an input of small files.
type folder struct {
	text
	files fstest.MapFS
}

func (f folder) FS() fs.FS { return f.files }

// TestSentStateFiles: the names that files get on their way tell nodes apart, or they are
// older files of the same node.
func TestSentStateFiles(t *testing.T) {
	one, two := stateOf("", shop, 672, 0), stateOf("", shop, 674, 0)
	one, two = one[strings.Index(one, "\n")+1:], two[strings.Index(two, "\n")+1:]
	for want, files := range map[string]map[string]string{
		"db1 db2":                       {"db1-grastate.dat": one, "db2_grastate.dat.txt": two},
		"n1 n2":                         {"n1.txt": one, "n2.txt": two},
		"grastate (1).dat grastate.dat": {"grastate (1).dat": one, "grastate.dat": two},
		"a b":                           {"a/GRASTATE.DAT": one, "a/grastate.dat.bak": two, "b/grastate.dat": two, "b/grastate.dat.before-recovery-1766582525": one, "b/grastate.dat~": one},
		"crashed stopped":               {"crashed/grastate.dat": strings.Repeat("\x00", 113), "stopped/grastate.dat": one},
	} {
		f := folder{files: fstest.MapFS{}}
		for name, content := range files {
			f.files[name] = &fstest.MapFile{Data: []byte(content)}
		}
		result, err := pipeline.Run(context.Background(), []analyze.Source{f}, []analyze.System{galera.System{}}, analyze.Options{})
		require.NoError(t, err)
		require.Len(t, result.Clusters, 1, want)
		var names []string
		for _, n := range result.Clusters[0].Nodes {
			names = append(names, n.Name)
		}
		slices.Sort(names)
		assert.Equal(t, want, strings.Join(names, " "))
		assert.Equal(t, want != "crashed stopped", result.Clusters[0].Verdict.Decided, want)
	}
}

func TestPastedDataDirectory(t *testing.T) {
	const prompt = "root@db1:~# exit\n"
	const rest = "aria_log_control\nib_buffer_pool\nib_logfile0\nibdata1\nmysql\nperformance_schema\nsys\n" + prompt
	for listing, want := range map[string]string{
		"grastate.dat\n" + rest: "",
		"galera.cache\n" + rest: "LWG010",
		"grastate.dat\n" + strings.ReplaceAll(rest, "ibdata1\n", ""):                          "LWG046",
		"grastate.dat\n" + strings.ReplaceAll(rest, "ib_logfile0\n", ""):                      "LWG025",
		"grastate.dat\n" + strings.ReplaceAll(rest, "sys\n", "sst_in_progress\n"):             "LWG005",
		"-rw-rw---- 1 mysql mysql 0 Mar  1 04:05 grastate.dat\n" + rest:                       "LWG013",
		"grastate.dat\n" + strings.ReplaceAll(rest, "ib_logfile0", "ib_0000000000003000.log"): "",
		"grastate.dat\nib_logfile0\n":                                                         "", // the list may go on
		"sys\nmysql\ngrastate.dat\nib_logfile0\ngalera.cache\n":                               "", // so may one in the order of time
	} {
		result, err := pipeline.Run(context.Background(), []analyze.Source{text(listing)}, []analyze.System{galera.System{}}, analyze.Options{})
		require.NoError(t, err)
		require.Len(t, result.Clusters, 1, listing)
		var ids []string
		for _, f := range result.Clusters[0].Findings {
			if f.ID != "LWG060" {
				ids = append(ids, f.ID)
			}
		}
		assert.Equal(t, want, strings.Join(ids, " "), listing)
	}
}
