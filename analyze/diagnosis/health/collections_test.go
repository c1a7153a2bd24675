package health_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A fault spoils one fact about one member.
type fault struct {
	name    string
	family  string // "" for all
	isError bool   // the member is known to take no writes
	spoil   func(*analyze.Observation)
}

func faults() []fault {
	return []fault{
		{"no room", "", true, func(o *analyze.Observation) { o.Facts.Storage.FreeBytes = 0 }},
		{"less room than a segment", "", true, func(o *analyze.Observation) { o.Facts.Storage.FreeBytes = 5 << 20 }},
		{"no inodes", "", true, func(o *analyze.Observation) { o.Facts.Storage.Inodes, o.Facts.Storage.FreeInodes = 99, 0 }},
		{"read-only", "", false, func(o *analyze.Observation) { o.Facts.Storage.ReadOnly = true }},
		{"disk not seen", "", false, func(o *analyze.Observation) { o.Facts.Storage = nil }},
		{"not queried", "", false, func(o *analyze.Observation) { o.Facts.Reply = nil }},
		{"busy", "", false, func(o *analyze.Observation) { o.Facts.Reply = &nodestate.Reply{Stalled: true, Busy: true} }},
		{"hangs", "", true, func(o *analyze.Observation) { o.Facts.Reply = &nodestate.Reply{Stalled: true} }},
		{"no quorum", "", true, loseQuorum},
		{"down", "", false, func(o *analyze.Observation) {
			o.Running, o.Opened, o.Stopped = false, false, true
			o.Facts.Reply, o.Facts.Manager = nil, nil
		}},
		{"corrupt", "", true, func(o *analyze.Observation) {
			o.Log = &startlog.Excerpt{Corruptions: []startlog.Corruption{{File: "error.log"}}}
		}},
		{"catches up", "galera", false, func(o *analyze.Observation) { o.Facts.Reply.Values["wsrep_local_state_comment"] = "Joined" }},
		{"long queue", "galera", false, func(o *analyze.Observation) { o.Facts.Reply.Values["wsrep_local_recv_queue"] = "50000" }},
		{"frozen", "galera", true, func(o *analyze.Observation) { o.Facts.Reply.Frozen = true }},
		{"desynced and behind", "galera", false, func(o *analyze.Observation) {
			o.Facts.Reply.Values["wsrep_local_state_comment"], o.Facts.Reply.Values["wsrep_local_recv_queue"] = "Donor/Desynced", "502"
		}},
		{"in maintenance", "galera", true, func(o *analyze.Observation) { o.Facts.Reply.IsInMaintenance = true }},
		{"apart", "galera", true, func(o *analyze.Observation) { o.Facts.Reply.Values["wsrep_cluster_size"] = "1" }},
		{"rejects queries", "galera", true, func(o *analyze.Observation) { o.Facts.Reply.RejectsQueries = true }},
		{"receives tables", "manticore", false, func(o *analyze.Observation) { replaceReply(o, nodestate.Receiving, "synced", "joining") }},
		{"leads without writes", "wesql", true, func(o *analyze.Observation) { o.Facts.Reply.Values["read_only_leader"] = "1" }},
	}
}

func loseQuorum(o *analyze.Observation) {
	replaceReply(o, nodestate.NoQuorum, "primary", "non-primary")
	delete(o.Facts.Reply.Values, "leader")
}

func replaceReply(o *analyze.Observation, state nodestate.State, old, value string) {
	reply := o.Facts.Reply
	reply.State = state
	for name := range reply.Values {
		if strings.EqualFold(reply.Values[name], old) {
			reply.Values[name] = value
		}
	}
}

// forEachFamily runs a test with a folder that has one bundle for each member of a healthy cluster.
func forEachFamily(t *testing.T, test func(t *testing.T, family, healthy string)) {
	for _, family := range []string{"cowsql", "galera", "manticore", "wesql"} {
		t.Run(family, func(t *testing.T) { test(t, family, unpack(t, family+"/healthy-collection")) })
	}
}

func unpack(t *testing.T, name string) string {
	c := lists.First(fixtures.Stored(t), func(c fixtures.StoredCase) bool { return c.Name == name })
	require.NotEmpty(t, c.Name)
	return c.Unpack(t)
}

// rewritten returns a copy of a collection in which the last count members are changed, and the name of the last.
func rewritten(t *testing.T, healthy string, count int, change func(*analyze.Observation)) (dir, member string) {
	dir = fixtures.Copy(t, healthy)
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	require.NoError(t, err)

	for _, file := range files[max(0, len(files)-count):] {
		b, _, err := bundle.Open(t.Context(), file)
		require.NoError(t, err)
		change(&b.Manifest.Nodes[0].Observed)
		member = b.Manifest.Nodes[0].Name

		var data bytes.Buffer
		require.NoError(t, b.Write(&data))
		require.NoError(t, os.WriteFile(file, data.Bytes(), 0o600))
	}
	return dir, member
}

type result struct {
	Status int `json:"-"`
	Answer struct {
		Kind     analyze.AnswerKind `json:"kind"`
		Headline string             `json:"headline"`
		Loses    analyze.Losses     `json:"loses"`
	} `json:"answer"`
	Incident analyze.Incident `json:"incident"`
	Plans    []struct {
		Fates []analyze.NodeFate `json:"fates"`
	} `json:"plans"`
}

func analyzed(t *testing.T, args ...string) result {
	status, out, stderr := cli.Run(t, append([]string{"analyze", "-o", "json"}, args...)...)
	var report struct {
		Clusters []result `json:"clusters"`
	}
	require.NoError(t, json.Unmarshal(out, &report), stderr)
	require.Len(t, report.Clusters, 1)

	r := report.Clusters[0]
	r.Status = status
	t.Logf("status %d: %s", status, r.Answer.Headline)
	return r
}

func TestHealthyCollectionsGetNoAlarm(t *testing.T) {
	forEachFamily(t, func(t *testing.T, _, healthy string) {
		littleRoom, _ := rewritten(t, healthy, 1, func(o *analyze.Observation) { o.Facts.Storage.FreeBytes = 30 << 20 })
		for _, dir := range []string{healthy, littleRoom} {
			r := analyzed(t, dir, "--fail-on", "warning")
			assert.Zero(t, r.Status)
			assert.Equal(t, analyze.Fine, r.Answer.Kind)
			assert.True(t, analyzed(t, dir, "--previous", healthy).Incident.Recovery.Confirmed)
		}
	})
}

func TestOneSpoiledFactIsNeitherHealthyNorConfirmed(t *testing.T) {
	forEachFamily(t, func(t *testing.T, family, healthy string) {
		for _, f := range lists.Where(faults(), func(f fault) bool { return f.family == "" || f.family == family }) {
			t.Run(f.name, func(t *testing.T) {
				dir, member := rewritten(t, healthy, 1, f.spoil)
				alone, compared := analyzed(t, dir), analyzed(t, dir, "--previous", healthy)

				assert.NotEqual(t, analyze.Fine, alone.Answer.Kind)
				assert.False(t, compared.Incident.Recovery.Confirmed)
				assert.Contains(t, compared.Incident.Recovery.Text, member)
				if f.isError {
					assert.Equal(t, 1, alone.Status)
					assert.True(t, compared.Incident.Recovery.HasFailed())
				}
			})
		}
	})
}

func TestTheShortLockOfABackupIsNoAlarm(t *testing.T) {
	dir, _ := rewritten(t, unpack(t, "galera/healthy-collection"), 1, func(o *analyze.Observation) {
		reply := o.Facts.Reply
		reply.Values["wsrep_local_state_comment"], reply.Values["wsrep_local_recv_queue"] = "Donor/Desynced", "502"
		reply.Activity = &nodestate.Activity{}
	})
	assert.Equal(t, analyze.Fine, analyzed(t, dir).Answer.Kind)
}

func TestAClusterWithoutAnyQuorumHasStatus1(t *testing.T) {
	forEachFamily(t, func(t *testing.T, _, healthy string) {
		dir, _ := rewritten(t, healthy, 99, loseQuorum)
		assert.Equal(t, 1, analyzed(t, dir).Status)
	})
}

func TestOneMemberHasToTakeWrites(t *testing.T) {
	healthy := unpack(t, "galera/healthy-collection")
	readOnly := func(o *analyze.Observation) { o.Facts.Reply.IsReadOnly = true }

	besideWriter, _ := rewritten(t, healthy, 1, readOnly)
	assert.Equal(t, analyze.Fine, analyzed(t, besideWriter).Answer.Kind)
	assert.True(t, analyzed(t, besideWriter, "--previous", healthy).Incident.Recovery.Confirmed)

	all, _ := rewritten(t, healthy, 99, readOnly)
	assert.Equal(t, 1, analyzed(t, all).Status)
	assert.True(t, analyzed(t, all, "--previous", healthy).Incident.Recovery.HasFailed())

	// The member that was not collected may be the writer.
	files, err := filepath.Glob(filepath.Join(all, "*"))
	require.NoError(t, err)
	assert.NotContains(t, analyzed(t, files[1:]...).Answer.Headline, "read_only")
}

func TestAnAbsentMemberIsNeitherHealthyNorConfirmed(t *testing.T) {
	forEachFamily(t, func(t *testing.T, _, healthy string) {
		files, err := filepath.Glob(filepath.Join(healthy, "*"))
		require.NoError(t, err)

		assert.NotEqual(t, analyze.Fine, analyzed(t, files[1:]...).Answer.Kind)
		assert.True(t, analyzed(t, append(files[1:], "--previous", healthy)...).Incident.Recovery.HasFailed())
	})
}

// The earlier report has higher positions, or another cluster UUID.
func TestAHistoryThatDoesNotContinueIsNotHealthy(t *testing.T) {
	forEachFamily(t, func(t *testing.T, family, healthy string) {
		_, report, _ := cli.Run(t, "analyze", "-o", "json", healthy)
		earlier := [][]byte{regexp.MustCompile(`"index": *`).ReplaceAll(report, []byte(`"index": 9`))}
		if family == "galera" || family == "manticore" {
			earlier = append(earlier, regexp.MustCompile(`"[0-9a-f]{8}-`).ReplaceAll(report, []byte(`"12345678-`)))
		}

		for _, text := range earlier {
			file := filepath.Join(t.TempDir(), "report.json")
			require.NoError(t, os.WriteFile(file, text, 0o600))

			r := analyzed(t, healthy, "--previous", file)
			assert.Equal(t, 1, r.Status)
			assert.True(t, r.Incident.Recovery.HasFailed())
			assert.NotEqual(t, analyze.Fine, r.Answer.Kind)
			assert.NotContains(t, r.Answer.Headline, "healthy")
		}
	})
}

// The collections are of real pods under mariadb-operator 26.6.0. It has brought them back without a loss, db-0 by an SST
// instead of an IST, and forceClusterBootstrapInPod is set.
func TestTheRecoveryOfAnOperatorIsConfirmed(t *testing.T) {
	dir := fixtures.StoredCase{Archive: filepath.Join("testdata", "operator.tar.zst")}.Unpack(t)
	before, after := filepath.Join(dir, "before"), filepath.Join(dir, "after")
	require.Equal(t, analyze.Wait, analyzed(t, before).Answer.Kind)

	forced := analyzed(t, after, "--previous", before).Incident.Recovery
	assert.True(t, forced.HasFailed())
	assert.Contains(t, forced.Text, "LWG205")

	after, _ = rewritten(t, after, 99, func(o *analyze.Observation) { o.Start.Operator.Forced = "" })
	assert.Equal(t, analyze.Fine, analyzed(t, after).Answer.Kind)
	assert.True(t, analyzed(t, after, "--previous", before).Incident.Recovery.Confirmed)

	// Only its log shows that the pod which was behind has got an SST.
	after, _ = rewritten(t, after, 99, func(o *analyze.Observation) { o.Log = nil })
	assert.True(t, analyzed(t, after, "--previous", before).Incident.Recovery.PositionsOnly)
}

// The collections are of MariaDB 11.8.9. node3 has joined by IST, and later writes have pushed the outage out of every gcache.
func TestAJoinToAServerThatNeverStoppedIsConfirmed(t *testing.T) {
	dir := fixtures.StoredCase{Archive: filepath.Join("testdata", "join.tar.zst")}.Unpack(t)
	before, after := filepath.Join(dir, "before"), filepath.Join(dir, "after")
	require.NoError(t, os.Remove(filepath.Join(after, "lastwrite-collection.json")))

	for name, tt := range map[string]struct {
		change      func(*analyze.Observation)
		isConfirmed bool
	}{
		"as collected":     {func(*analyze.Observation) {}, true},
		"only the uptime":  {func(o *analyze.Observation) { o.Log, o.Last = nil, nil }, true},
		"only the log":     {func(o *analyze.Observation) { o.Facts.Reply.Uptime = 0 }, true},
		"neither":          {func(o *analyze.Observation) { o.Log, o.Last, o.Facts.Reply.Uptime = nil, nil, 0 }, false},
		"it was restarted": {func(o *analyze.Observation) { o.Facts.Reply.Uptime = 1 }, false},
	} {
		changed, _ := rewritten(t, after, 99, tt.change)
		r := analyzed(t, changed, "--previous", before).Incident.Recovery
		assert.Equal(t, tt.isConfirmed, r.Confirmed, name)
		assert.Equal(t, !tt.isConfirmed, r.PositionsOnly, name)
	}
}
