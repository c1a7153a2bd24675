package cowsql_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
)

// An outcome is what a person reads first about a cluster from the field.
type outcome struct {
	kind     analyze.AnswerKind
	headline string
	loses    uint64 // entries
	finding  string // one that has to be there
}

// backupFirst is what a lone host is told that would lose something.
const backupFirst = "First look for a backup with more complete data. If there is none, "

// outcomes are the answers to what people described in public.
func outcomes() map[string]outcome {
	return map[string]outcome{
		"after-automatic-recovery": {analyze.Edit, backupFirst + `repair node "host", then start it`, 28, "LWC027"},
		"copy-before-and-live-directory": {analyze.Choose, `Your decision: continue from backup-before or from "now". ` +
			"First find out which side the application was writing to. " +
			`Choosing backup-before loses 71 entries: 43 that only "now" has, and 28 that backup-before loses to its own damage. ` +
			`Choosing "now" loses 202 entries that only backup-before has.`, 0, "LWC042"},
		"deleted-segment-other-node-has-it": {analyze.Repair, "Repair n1, then start both nodes", 0, "LWC011"},
		"global-directories-only":           {analyze.Fine, "The database is fine. Start all members as they are", 0, ""},
		"gone-on-after-automatic-recovery": {analyze.Choose, `Your decision: there are 2 options. Option 1: Start node "host" as it is, without the 80 ` +
			`entries of its quarantined segment, of which 79 can be read. This loses 80 entries. Option 2: Roll node "host" back ` +
			"to the state before its last start. This loses the last 33 entries.", 0, "LWC027"},
		"incus-global-deleted-on-two": {analyze.Repair, "First look for a backup or another member with more complete data. If there is none, " +
			"rebuild server1 and server3 from server2, then start all 3 nodes", 0, "LWC061"},
		"incus-recovered-on-one": {analyze.Repair, "Rebuild server2 and server3 from server1, then start all 3 nodes with the " +
			"new membership", 1, "LWC040"},
		"incus-standalone-one-bit":     {analyze.Repair, "Repair server1, then start it", 0, "LWC013"},
		"join-flag-on-first-node":      {analyze.Edit, `Rename the file "join" on master2 so that the server ignores it, then start the node`, 0, "LWC054"},
		"last-batch-zero":              {analyze.Edit, backupFirst + `repair node "host", then start it`, 28, "LWC013"},
		"last-segment-one-entry-short": {analyze.Edit, "Correct the name of a log file on node \"server\", then start the node", 0, "LWC015"},
		"lone-host-gap-behind-snapshot": {analyze.Edit, `Part of the database's history is missing from the copy of node "host". ` +
			"Look for the file 0000000000049153-0000000000049265 in the original data directory. " +
			"If the server was running while you copied its directory, stop it and copy the directory again. " +
			`If the file is permanently lost, rename 2 files on node "host" so that the server ignores them, then start the node`, 114, "LWC011"},
		"member-version-behind": {analyze.Begin, "Update m10 to the version of the other members, then start all members", 0, "LWC078"},
		"old-segment-left-over": {analyze.Fine, "The database is fine. Start node \"host\" as it is", 0, "LWC071"},
		"one-voter-missing":     {analyze.Begin, "A majority of the voters is intact, so a3 can start later. Start a1 and a2 as they are", 0, "LWC048"},
		"open-segment-closed-as-first": {analyze.Wait, "Do not start anything yet: one member was not provided and may be ahead. " +
			"The files do not show which of 127.0.0.1:9001, 127.0.0.1:9002 and 127.0.0.1:9003 it is. The analyzed nodes are equally advanced.", 0, "LWC019"},
		"payload-of-157-bytes":    {analyze.Repair, "Repair node \"1\", then start it", 0, "LWC079"},
		"rightly-renamed-segment": {analyze.Begin, "Start node \"host\" as it is", 0, "LWC019"},
		"same-range-twice": {analyze.Choose, "Your decision: there are 2 options. Option 1: Keep the file named 966400-966419 on node \"host\". " +
			"This loses 20 entries, and nothing else if no open-* file was deleted. Option 2: Keep the file named 0000000000966400-0000000000966419 on node \"host\". " +
			"This loses 20 entries, and nothing else if no open-* file was deleted.", 0, "LWC016"},
		"segment-moved-beside":       {analyze.Edit, "Move a log file back into the data directory of node \"host\", then start the node", 0, "LWC019"},
		"segment-moved-inside":       {analyze.Edit, "Move a log file back into the data directory of node \"host\", then start the node", 0, "LWC019"},
		"segment-moved-renamed":      {analyze.Edit, `Correct the name of a log file on node "host", then start the node`, 0, "LWC019"},
		"snapshot-cut-by-full-disk":  {analyze.Edit, "Rename a snapshot file on node \"host\" so that the server ignores it, then start the node", 0, "LWC033"},
		"snapshots-without-meta":     {analyze.Begin, "Start node02 as it is", 0, "LWC030"},
		"standby-with-empty-segment": {analyze.Edit, "Rename a log file on node4 so that the server ignores it, then start all 4 nodes", 0, "LWC017"},
		"two-lone-hosts":             {analyze.Fine, "The database is fine. Start incus1 as it is", 0, "LWC071"},
	}
}

func TestAnswersOfTheField(t *testing.T) {
	fixtures.FullTier(t)
	for name, want := range outcomes() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes, _ := analyzetest.Field(t, "cowsql", name)
			clusters := nodes.Run(t, systems.All(), analyze.Options{})
			require.NotEmpty(t, clusters)
			a := answer.Answer(&clusters[0], nil, "", false)
			assert.Equal(t, want.kind, a.Kind)
			assert.Equal(t, want.headline, a.Headline)
			assert.Equal(t, want.loses, a.Loses.Entries)
			if want.finding != "" {
				assert.True(t, slices.ContainsFunc(clusters[0].Findings, func(f analyze.Finding) bool { return f.ID == want.finding }), want.finding)
			}
			assertFailingStartsAreErrors(t, clusters[0])
			analyzetest.AssertCommands(t, clusters)
		})
	}
}
