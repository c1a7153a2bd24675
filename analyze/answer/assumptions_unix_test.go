//go:build unix

package answer_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// editsOf returns the edits of a plan that stops the nodes, and writes a seqno on each. All have -1, and these identities.
func editsOf(dir string, seqnos, identities map[string]string) []analyze.Command {
	var stops, edits []recovery.Action
	for _, node := range []string{"db1", "db2", "db3"} {
		h := recovery.NewHost(node, "mariadb", node, "", "")
		stops = append(stops, recovery.Action{Op: recovery.Stop, Host: h})
		edits = append(edits, recovery.Action{Op: recovery.Edit, Host: h, Path: filepath.Join(dir, "state"), Lines: []string{"seqno: " + seqnos[node]}})
	}
	return recovery.Commands(recovery.Guarded(slices.Concat(stops, edits), func(h *recovery.Host) []recovery.Guard {
		return []recovery.Guard{
			recovery.HasIdentity(filepath.Join(dir, "view"), "my_uuid", identities[h.Node]), recovery.HasValue(filepath.Join(dir, "state"), "seqno", "-1"),
		}
	}))[1:]
}

func TestAnEditTestsItsNodeAndItsServer(t *testing.T) {
	h := newMockHost(t, map[string]string{"systemctl": "echo ActiveState=$(cat unit)"})
	edits := editsOf(h.dir, map[string]string{"db1": "7", "db2": "5", "db3": "5"}, map[string]string{"db1": "aa", "db2": "bb", "db3": "cc"})
	require.Equal(t, []string{"db1", "db2, db3"}, lists.Map(edits, func(c analyze.Command) string { return c.Node }))
	for _, test := range []struct {
		edit                int
		view, unit, refusal string
	}{
		{0, "my_uuid: aa-1", "inactive", ""},
		{0, "", "failed", ""},
		{1, "my_uuid: cc-1", "inactive", ""},
		{0, "my_uuid: bb-1", "inactive", "STOP: this is not db1"},
		{1, "my_uuid: aa-1", "inactive", "STOP: this is not db2 or db3"},
		{0, "my_uuid: aa-1", "active", "STOP: the server is running"},
		{0, "my_uuid: aa-1", "activating", "STOP: the server is running"},
	} {
		for _, form := range []string{edits[test.edit].Run, recovery.Pasted(edits[test.edit])} {
			h.must("echo 'seqno: -1' >state; echo " + test.unit + " >unit; rm -f view; [ -z '" + test.view + "' ] || echo " + test.view + " >view")
			out, ok := h.run(form)
			assert.Equal(t, test.refusal == "", ok, "%v: %s", test, out)
			assert.Equal(t, test.refusal != "", h.read("state") == "seqno: -1\n", test)
			assert.Contains(t, out, test.refusal)
		}
	}
}

func TestAnEditNamesTheNodesThatItCannotTellApart(t *testing.T) {
	edits := editsOf("/db", map[string]string{"db1": "7", "db2": "6", "db3": "5"}, map[string]string{"db1": "aa", "db2": "bb"})
	assert.Contains(t, edits[0].Why, "db3")
	assert.NotContains(t, edits[0].Why, "db2")
	assert.Empty(t, edits[2].Why)
}

// TestASingleServerThatHasRunIsNotReplaced: its term stays the same, but its segments do not.
func TestASingleServerThatHasRunIsNotReplaced(t *testing.T) {
	const old, last, next = "0000000000000001-0000000000000009", "0000000000000010-0000000000000030", "0000000000000031-0000000000000033"
	for name, test := range map[string]struct {
		analyzed, now []string
		isUnchanged   bool
	}{
		"as it was stopped":         {[]string{old, last}, []string{old, last, "db.bin"}, true},
		"as it crashed":             {[]string{last, "open-1"}, []string{last, "open-1"}, true},
		"without a closed one":      {[]string{"open-1"}, []string{"open-1"}, true},
		"started and stopped":       {[]string{last}, []string{last, next}, false},
		"started and killed":        {[]string{last}, []string{last, "open-1"}, false},
		"copied, then stopped":      {[]string{last, "open-1"}, []string{last, next}, true},
		"run after a crash":         {[]string{old, "open-1"}, []string{old, last, next}, false},
		"run after its first crash": {[]string{"open-1"}, []string{old, last}, false},
		"it dropped one":            {[]string{old, last}, []string{old, "0000000000000010-0000000000000012"}, false},
	} {
		h := newMockHost(t, map[string]string{})
		h.must("mkdir global && cd global && touch " + recovery.Words(test.now))
		dir := filepath.Join(h.dir, "global")
		aside := []recovery.Action{{Op: recovery.SetAside, Host: &recovery.Host{}, Path: dir}}
		guard := recovery.HasSegments(dir, test.analyzed, strings.Count(recovery.Words(test.analyzed), "open"))
		unchanged := func(*recovery.Host) []recovery.Guard { return []recovery.Guard{guard} }
		out, ok := h.run(recovery.Commands(recovery.Guarded(aside, unchanged))[0].Run)
		assert.Equal(t, test.isUnchanged, ok, "%s: %s", name, out)
	}
}

// The analyzed log has the entries 6 to 9 in the first 16 bytes of open-1.
func TestTheEndOfALogSurvivesOnlyAStop(t *testing.T) {
	const stop = "mv open-1 06-09 && rm open-2"
	for event, isUnchanged := range map[string]bool{
		"true":                                true,
		"truncate -s 4096 open-1":             true,
		"touch snapshot-1-9-77":               true,
		stop:                                  true,
		stop + " && truncate -s 4096 open-1":  true,
		stop + " && printf format--x >open-1": false,
		"printf x >>open-1":                   false,
		"printf format--x >open-2":            false,
		"mv open-1 06-10":                     false,
		"rm open-* && touch snapshot-1-20-77": false,
	} {
		h := newMockHost(t, map[string]string{})
		h.must("mkdir global && cd global && touch metadata1 01-05 && printf format--entries- >open-1 && truncate -s 4096 open-2 && " + event)
		dir := filepath.Join(h.dir, "global")
		aside := []recovery.Action{{Op: recovery.SetAside, Host: &recovery.Host{}, Path: dir}}
		unchanged := func(*recovery.Host) []recovery.Guard { return recovery.HasNoEntryAfter(dir, 9, "open-1", "06-09", 16) }
		out, ok := h.run(recovery.Commands(recovery.Guarded(aside, unchanged))[0].Run)
		assert.Equal(t, isUnchanged, ok, "%s: %s", event, out)
	}
}

// TestAStartTestsWhatTheEarlierStepsHaveLeft: a bootstrap needs its own node and its edit, and an emptied node its emptying.
func TestAStartTestsWhatTheEarlierStepsHaveLeft(t *testing.T) {
	h := newMockHost(t, map[string]string{"systemctl": "echo ActiveState=inactive", "galera_new_cluster": "touch started"})
	state, view := filepath.Join(h.dir, "state"), filepath.Join(h.dir, "view")
	base, joiner := recovery.NewHost("db1", "mariadb", "db1", "", ""), recovery.NewHost("db2", "mariadb", "db2", "", "")
	base.Data, joiner.Data = h.dir, h.dir
	commands := recovery.Commands(recovery.Guarded([]recovery.Action{
		{Op: recovery.Stop, Host: base}, {Op: recovery.Stop, Host: joiner},
		{Op: recovery.Edit, Host: base, Path: state, Lines: []string{"seqno: 7"}},
		{Op: recovery.SetAside, Host: joiner, Path: state, Leaves: []recovery.Guard{recovery.IsEmptied(state)}},
		{Op: recovery.Bootstrap, Host: base},
		{Op: recovery.Start, Host: joiner, Overwrites: true},
	}, func(on *recovery.Host) []recovery.Guard {
		return []recovery.Guard{recovery.HasIdentity(view, "my_uuid", on.Node), recovery.HasValue(state, "seqno", "-1")}
	}))
	bootstrap, start := commands[3], commands[4]
	for _, test := range []struct {
		command        analyze.Command
		files, refusal string
	}{
		{bootstrap, "echo 'seqno: 7' >state; echo my_uuid: db1 >view", ""},
		{bootstrap, "echo 'seqno: 7' >state; echo my_uuid: db2 >view", "this is not db1"},
		{bootstrap, "echo 'seqno: -1' >state", "do the earlier steps"},
		{start, "true", ""},
		{start, "echo 'seqno: -1' >state", "not emptied"},
	} {
		for _, form := range []string{test.command.Run, recovery.Pasted(test.command), test.command.Spec.Code.Script} {
			h.must("rm -f state view; " + test.files)
			out, ok := h.run(form)
			assert.Equal(t, test.refusal == "", ok, "%s: %s", test.files, out)
			assert.Contains(t, out, test.refusal)
		}
	}
}

// Separate steps would wait for each other.
func TestNodesThatStartTogetherShareTheirCommand(t *testing.T) {
	hosts := []*recovery.Host{recovery.NewHost("db1", "mariadb", "db1", "", ""), recovery.NewHost("db2", "mariadb", "db2", "", "")}
	actions := slices.Concat(recovery.Each(hosts, recovery.Action{Op: recovery.Stop}), recovery.Each(hosts, recovery.Action{Op: recovery.Start}))
	actions[3].Overwrites = true
	commands := recovery.Commands(recovery.Guarded(actions, func(*recovery.Host) []recovery.Guard {
		return []recovery.Guard{recovery.HasValue("/state", "seqno", "-1")}
	}))
	assert.Equal(t, []string{"db1, db2", "db1, db2"}, lists.Map(commands, func(c analyze.Command) string { return c.Node }))
}

// The addresses of the other members of a large cluster do not fit on a line, so a step tests for its own.
func TestAMemberOfALargeClusterIsKnownByItsSetting(t *testing.T) {
	h := newMockHost(t, map[string]string{})
	settings, segment := filepath.Join(h.dir, "local.db"), filepath.Join(h.dir, "open-1")
	var actions []recovery.Action
	for _, node := range strings.Fields("1 2 3 4 5 6 7 8 9") {
		actions = append(actions, recovery.Action{Op: recovery.Rename, Host: &recovery.Host{Node: node}, Path: segment, To: segment + node})
	}
	first := recovery.Commands(recovery.Guarded(actions, func(on *recovery.Host) []recovery.Guard {
		return []recovery.Guard{recovery.HasSetting(settings, "address", "10.0.0."+on.Node+":8443")}
	}))[0]
	assert.NotContains(t, first.Why, "would also run")
	assert.Contains(t, first.Why, "cannot test")
	for files, runs := range map[string]bool{"echo address10.0.0.1:8443 >local.db": true, "echo address10.0.0.9:8443 >local.db": false, "true": true} {
		h.must("rm -f local.db open-11; touch open-1; " + files)
		out, ok := h.run(first.Run)
		assert.Equal(t, runs, ok, "%s: %s", files, out)
	}
}
