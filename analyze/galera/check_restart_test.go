package galera

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// servingOnHosts is a healthy cluster as collect sees it.
func servingOnHosts(t *testing.T) []maker {
	return lists.Map(servingTogether(t), func(m maker) maker {
		address := "10.0.0." + m.Name()[1:]
		m.with(options("wsrep_cluster_address = gcomm://10.0.0.1,10.0.0.2,10.0.0.3\nwsrep_on = ON\n"))

		seen := &m.Node.Observed
		seen.Facts.Addresses, seen.Facts.Programs = []string{address}, []nodestate.Program{{Name: "mariadbd"}}
		seen.Facts.Manager = &nodestate.Manager{Kind: nodestate.Systemd, State: nodestate.Active}
		seen.Settings = &nodestate.Settings{Options: map[string]string{
			"wsrep_provider": "/usr/lib/libgalera_smm.so", "wsrep_cluster_address": "gcomm://10.0.0.1,10.0.0.2,10.0.0.3", "wsrep_node_address": address,
		}}
		return m
	})
}

func setting(pairs map[string]string) func(*state.Model) {
	return func(m *state.Model) { maps.Copy(m.Node.Observed.Settings.Options, pairs) }
}

func judgedByProgram(check nodestate.OptionCheck) func(*state.Model) {
	return func(m *state.Model) { m.Node.Observed.Facts.OptionCheck = &check }
}

func TestFaultsOfTheNextStart(t *testing.T) {
	misspelled := setting(map[string]string{"wait_timeuot": ""})
	ofPlugin := setting(map[string]string{"server_audit_logging": "ON"})
	isLoose := func(m *state.Model) { m.Node.Observed.Settings.Loose = []string{"wait_timeuot"} }
	lacksRsync := func(m *state.Model) {
		m.Node.Observed.Facts.Programs = append(m.Node.Observed.Facts.Programs, nodestate.Program{Name: "rsync", Missing: true})
	}
	moved := func(m *state.Model) { m.Node.Observed.Facts.Addresses = []string{"10.0.0.9"} }
	lostProvider := func(m *state.Model) { delete(m.Node.Observed.Settings.Options, "wsrep_provider") }

	type changes = []func(*state.Model)
	for name, tt := range map[string]struct {
		changes changes
		want    string
	}{
		"none":                   {nil, ""},
		"a misspelling":          {changes{misspelled}, "LWG045"},
		"a loose one":            {changes{misspelled, isLoose}, ""},
		"the program accepts it": {changes{misspelled, judgedByProgram(nodestate.OptionCheck{})}, ""},
		"an option of a plugin":  {changes{ofPlugin}, ""},
		"the plugin is gone":     {changes{ofPlugin, judgedByProgram(nodestate.OptionCheck{Unknown: []string{"server_audit_logging"}})}, "LWG045"},
		"an invalid value":       {changes{judgedByProgram(nodestate.OptionCheck{Invalid: []string{"sql_mode"}})}, "LWG045"},
		"a key of the provider":  {changes{setting(map[string]string{"wsrep_provider_options": "gcs.fc_limit=9; gcache.sise=1G"})}, "LWG045"},
		"no provider":            {changes{lostProvider}, "LWG092"},
		"no rsync":               {changes{lacksRsync}, "LWG211"},
		"another method":         {changes{lacksRsync, setting(map[string]string{"wsrep_sst_method": "mariabackup"})}, ""},
		"a new address":          {changes{moved}, "LWG213"},
		"NAT":                    {changes{setting(map[string]string{"wsrep_node_address": "10.1.0.2", "wsrep_provider_options": "ist.recv_bind=10.0.0.2"})}, ""},
	} {
		nodes := servingOnHosts(t)
		for _, change := range tt.changes {
			nodes[1].with(change)
		}

		faults := lists.Where(judged(t, analyze.Options{}, nodes...)[0].Findings, func(f analyze.Finding) bool { return f.RestartFix != "" })
		assert.Equal(t, tt.want, strings.Join(lists.Map(faults, func(f analyze.Finding) string { return f.ID }), " "), name)
	}
}

func TestAGoodStartExcusesAnOption(t *testing.T) {
	for changed, isReported := range map[time.Duration]bool{-time.Hour: false, time.Hour: true} {
		m := node(t, "n1", 1, members("n1")).withJournal(logConnecting + logServing + logShutdown)
		m.Node.Observed.Settings = &nodestate.Settings{Options: map[string]string{"wait_timeuot": ""}}
		m.Node.Observed.Facts = hostFacts("10.0.0.1", "/var/lib/mysql")
		m.Node.Observed.Facts.Changes = []nodestate.Change{{Time: journalStart.Add(changed), Name: "/etc/my.cnf"}}
		assert.Equal(t, isReported, slices.Contains(findingIDs(judged(t, analyze.Options{}, m)[0], "n1"), "LWG045"), changed)
	}
}

func TestOutlook(t *testing.T) {
	nodes := servingOnHosts(t)
	nodes[0].Layout.Server.FlushLog.Set, nodes[0].Layout.Server.FlushLog.V = true, 2
	nodes[2].Node.Observed.Facts.Storage.FreeBytes = 9 << 20

	outlook := strings.Join(judged(t, analyze.Options{}, nodes...)[0].Outlook, "\n")
	assert.Contains(t, outlook, "can lose the last commits on n1:")
	assert.Regexp(t, "no room for an SST .* on n3", outlook)
	assert.Empty(t, judged(t, analyze.Options{}, crashedTogether(t)...)[0].Outlook)
}

func TestAReinstalledMemberIsRecognized(t *testing.T) {
	for _, hasTables := range []bool{false, true} {
		nodes := servingOnHosts(t)
		fresh := node(t, "n3", 1, members("n3")).with(neverJoined).with(running(analyze.StateServing))
		fresh.Node.Observed.Facts = hostFacts("10.0.0.3", "/var/lib/mysql")
		fresh.Node.Observed.Facts.Manager.State = nodestate.Active
		fresh.Node.Observed.Facts.Reply = &nodestate.Reply{Alone: true}
		fresh.Node.Observed.Settings = &nodestate.Settings{Options: map[string]string{"bind_address": "127.0.0.1"}}
		if !hasTables {
			delete(fresh.Sizes, "t/a.ibd")
		}

		c := judged(t, analyze.Options{}, nodes[0], nodes[1], fresh)[0]
		assert.Len(t, nodesWithFinding(c, "LWG151"), 1, hasTables)
		assert.Equal(t, !hasTables, stopsNode(c.Plans[0], "n3"), "a server with tables of its own is left to the operator")
	}
}

func TestTheForecastOfASingleServerAgreesWithItsRedoLog(t *testing.T) {
	m := node(t, "db", 1, writes("w", 5)).with(neverJoined)
	m.Engine.Beyond = &innodb.Beyond{Mtrs: 23, Seqno: -1}
	judged(t, analyze.Options{}, m)

	assert.Equal(t, analyze.Discards, m.Node.Start.Outcome)
	assert.Empty(t, m.Node.Start.Changes, "it creates no files of Galera")
}

func TestOnlyACleanlyStoppedServerNeedsNoRecovery(t *testing.T) {
	for _, isClean := range []bool{true, false} {
		m := node(t, "db", 1, writes("w", 5)).with(neverJoined)
		m.Engine.Clean = isClean
		c := judged(t, analyze.Options{}, m)[0]
		assert.Equal(t, isClean, answer.Answer(&c, nil, "", false).Kind == analyze.Fine)
	}
}
