package paste_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/text/paste"
)

// TestClaims: a sentence that tells a higher position than all files is of a node that may
// be the newest. One that repeats what the files say is of nobody.
func TestClaims(t *testing.T) {
	files := "db1:\n" + fmt.Sprintf(state, 672) + "\ndb2:\n" + fmt.Sprintf(state, 673) + "\n"
	for line, want := range map[string]int{
		"db3 lief länger, dort steht " + group + ":681":          3,
		"On db3 somebody wrote down seqno 681 before the outage": 3,
		"the seqno of db3 is 681":                                3,
		"db3: 681 (seqno)":                                       3,
		"What does seqno mean? We have 2048 MB of memory":        2,
		"seqno 672 and 673, since the update in 2024":            2,
		"db2 has the highest seqno, 673":                         2,
		"Yesterday all had " + group + ":500":                    2,
		"The cluster is " + group + " with 3 nodes":              2,
		"All files were copied at 13:22:05 on 24.12.2026":        2,
	} {
		assert.Len(t, paste.Parse([]byte(files+line+"\n")), want, line)
	}
	assert.Empty(t, paste.Parse([]byte("db3 has seqno 681, I think\n")), "nothing was read that it could be above")
}

// TestStartPosition: what galera_recovery leaves in the environment of systemd.
func TestStartPosition(t *testing.T) {
	text := "db1: _WSREP_START_POSITION=--wsrep_start_position=" + group + ":672\ndb2: _WSREP_START_POSITION=--wsrep_start_position=" + group + ":673\n"
	nodes := paste.Parse([]byte(text))
	if assert.Len(t, nodes, 2) {
		assert.Equal(t, "db2", nodes[1].Name)
		assert.Equal(t, "WSREP: Recovered position: "+group+":673\n", string(nodes[1].Log))
	}
}

// TestRowsAreNotParsed: a row gives no position, and its node may be the newest, whatever its numbers are.
func TestRowsAreNotParsed(t *testing.T) {
	for _, form := range []string{
		"| node | uuid | safe_to_bootstrap | seqno |\n|---|---|---|---|\n| db3 | %s | 0 | 681 |",
		"host,seqno,uuid\ndb3,-1,%s",
		"hostname  wsrep_last_committed  wsrep_cluster_state_uuid\ndb3  681  %s",
		`{"node":"db3","uuid":"%s","seqno":681}`,
		"db3 uuid: %s seqno: 681",
		"# GALERA saved state version: 2.1 uuid: %s seqno: -1 safe_to_bootstrap: 0",
	} {
		text := fmt.Sprintf(form, group)
		row := text[strings.LastIndexByte(text, '\n')+1:]
		if nodes := paste.Parse([]byte(text + "\n")); assert.NotEmpty(t, nodes, form) {
			assert.Equal(t, "seqno: "+row+"\n", string(nodes[len(nodes)-1].State))
		}
	}

	status := fmt.Sprintf(`{"recovered":{"db-0":{"seqno":7,"uuid":"%[1]s"}},"state":{"db-0":{"safeToBootstrap":false,"seqno":-1,"uuid":"%[1]s"}}}`, group)
	assert.Equal(t, "db-0: log=1", show(paste.Parse([]byte(status))))

	prose := "The uuid and the seqno are below.\nWe use MariaDB.\nThe cluster is " + group + " with 3 nodes\n"
	assert.Len(t, paste.Parse([]byte(prose+fmt.Sprintf(state, 672))), 1)
}
