package startlog_test

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/fixtures"
)

func lastRun(t *testing.T, log string) *startlog.Run {
	t.Helper()
	run, err := startlog.ReadLastRun(strings.NewReader(log), int64(len(log)))
	require.NoError(t, err)
	return run
}

func clause(c *startlog.Cause) string {
	if c == nil {
		return "none"
	}
	if c.Probable {
		return "probably " + c.Clause
	}
	return c.Clause
}

func TestLastRunOfRealLogs(t *testing.T) {
	tests := []struct {
		log         string
		state       startlog.State
		cause, peer string // expressions
	}{
		{"expired-certificate", startlog.Failed, "^the TLS certificate .* expired", "none"},
		{"dns", startlog.Failed, "^DNS does not resolve", "none"},
		{"port-4567-joiner", startlog.Failed, "^probably .* port 4567", "none"},
		{"port-4567-member", startlog.Running, "none", "none"},
		{"port-4568-hanging", startlog.Starting, "none", "none"},
		{"port-4568-donor", startlog.Stopping, "none", "IST port 4568"},
		{"incus-pool-patch", startlog.Failed, "^a storage pool", "none"},
		{"loopback-joiner", startlog.Failed, "^the joiner .* loopback", "none"},
		{"cluster-name-joiner", startlog.Failed, "none", "none"},
		{"cluster-name-member", startlog.Stopped, "none", "wsrep_cluster_name differs"},
		{"sst-password-joiner", startlog.Failed, "none", "none"},
		{"sst-password-donor", startlog.Stopped, "none", "password of wsrep_sst_auth"},
		{"backup-stray-directory", startlog.Failed, "cannot read a subdirectory", "none"},
		{"backup-completed", startlog.Stopped, "none", "none"},
		{"no-quorum", startlog.NonPrimary, "none", "none"},
	}
	for _, tt := range tests {
		t.Run(tt.log, func(t *testing.T) {
			clean := string(fixtures.Log(t, tt.log))
			for _, log := range []string{clean, strings.ReplaceAll(clean, "\n", "\r\n"), clean + strings.Repeat("\x00", 200_000)} {
				run := lastRun(t, log)
				assert.Equal(t, tt.state, run.State)
				assert.Regexp(t, tt.cause, clause(run.Cause))
				assert.Regexp(t, tt.peer, clause(run.PeerCause))
				if run.Cause != nil {
					assert.True(t, strings.HasPrefix(log[run.Cause.Offset:], run.Cause.Text), "the offset is that of the line")
				}
			}
		})
	}
}

// The records have the format of the audit log's examples in MariaDB's manual.
func TestSELinuxDenials(t *testing.T) {
	const record = `type=AVC msg=audit(1.1:4): avc:  denied  { %s } for  pid=3 comm=%q %s scontext=system_u:system_r:mysqld_t:s0 tclass=tcp_socket`
	isBlamed := func(line string) bool {
		found := catalogue.Find(line)
		return len(found) > 0 && strings.Contains(found[0].Title, "SELinux")
	}
	assert.True(t, isBlamed(fmt.Sprintf(record, "name_connect", "socat", "dest=4444")))
	assert.True(t, isBlamed(fmt.Sprintf(record, "name_bind", "mariadbd", "src=4568")))
	assert.False(t, isBlamed(fmt.Sprintf(record, "name_connect", "mysqld", "dest=1433")), "no port of Galera")
}

func TestLastRun(t *testing.T) {
	const (
		at         = "2026-03-01  4:00:01 0 "
		connecting = started + at + "[Note] WSREP: gcomm: connecting to group 'shop', peer 'db1:,db2:'\n"
		unresolved = at + "[Warning] WSREP: Failed to resolve tcp://old-host:4567\n"
		primary    = at + "[Note] WSREP: New COMPONENT: primary = yes, bootstrap = no, my_idx = 0, memb_num = 2\n"
		synced     = primary + ready + at + "[Note] WSREP: Synchronized with group, ready for connections\n"
		timeout    = at + "[ERROR] WSREP: failed to open gcomm backend connection: 110: failed to reach primary view\n" + aborting
		loopback   = primary + at + "[Note] WSREP: IST receiver addr using tcp://127.0.0.1:4568\n"
		noState    = at + "[ERROR] WSREP: gcs_group.cpp:gcs_group_handle_join_msg():1225: Will never receive state. Need to abort.\n"
		recovery   = started + at + "[Note] WSREP: Recovered position: 5ee99582-bb8d-11e2-b8e3-23de375c1d30:7\n"
		incus      = "Mar 01 04:00:02 h incusd[9]: Error: Failed to bind network address: listen tcp 10.0.0.1:8443: bind: address already in use\n"
	)
	established := func(host string) string {
		return at + "[Note] WSREP: (1, 'tcp://0.0.0.0:4567') connection established to 2 tcp://" + host + ":4567\n"
	}
	tests := []struct {
		name, log string
		state     startlog.State
		cause     string
	}{
		{"a later good start supersedes", connecting + unresolved + timeout + connecting + unresolved + synced, startlog.Running, "none"},
		{"a restart that has only begun does not", connecting + unresolved + timeout + started, startlog.Failed, "^probably DNS"},
		{"a position query does not", connecting + unresolved + timeout + recovery, startlog.Failed, "^probably DNS"},
		{"a stale name does not explain damage", connecting + unresolved + redo + aborting, startlog.Failed, "none"},
		{"nor a timeout among peers", connecting + unresolved + established("10.0.0.2") + timeout, startlog.Failed, "none"},
		{"loopback among hosts", connecting + established("10.0.0.2") + loopback + noState, startlog.Failed, "loopback"},
		{"loopback on one host", connecting + established("127.0.0.1") + loopback + noState, startlog.Failed, "none"},
		{"open for clients, but not synced", connecting + primary + ready, startlog.Starting, "none"},
		{"an ordinary crash", connecting + synced + at + "[ERROR] mysqld got signal 11 ;\n", startlog.Crashed, "none"},
		{"a harmless error before the cause", started + at + "[ERROR] Incorrect definition of table mysql.event\n" +
			at + "[ERROR] Can't start server: Bind on TCP/IP port. Got error: 98: Address already in use\n" + aborting, startlog.Failed, "^its port"},
		{"an unknown option", started + at + "[ERROR] mariadbd: unknown variable 'wsrep_sst_metod=rsync'\n" + aborting, startlog.Failed, "option is unknown"},
		{"a rotated log", client + at + "[ERROR] mariadbd: Disk is full writing './x'\n", startlog.UnknownState, "none"},
		{"Incus", incus, startlog.Failed, "holds the daemon's port"},
		{"Incus, started again", incus + "Mar 01 04:01:00 h systemd[1]: Started incus.service - Incus.\n", startlog.Running, "none"},
		{"MicroK8s", "Jun 03 08:15:21 h microk8s.daemon-k8s-dqlite[5]: Error: unknown flag: --gone\n", startlog.Failed, "flag"},
		{"Manticore", "[Sun Aug 24 13:32:00.231 2025] [25] FATAL: bind() failed on 10.0.0.1: Address already in use\n", startlog.Failed, "holds its port"},
		{"empty", "", startlog.UnknownState, "none"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			run := lastRun(t, tt.log)
			assert.Equal(t, tt.state, run.State)
			assert.Regexp(t, tt.cause, clause(run.Cause))
		})
	}
}

func TestLastRunHidesSecrets(t *testing.T) {
	run := lastRun(t, started+"2026-03-01  4:00:01 0 [ERROR] mariadbd: unknown variable 'sst_password=x1y2z3'\n"+aborting)
	require.NotNil(t, run.Cause)
	assert.NotContains(t, run.Cause.Text+run.Error.Text, "x1y2z3")
}

type countingReader struct {
	io.ReaderAt
	bytes int
}

func (c *countingReader) ReadAt(p []byte, offset int64) (int, error) {
	c.bytes += len(p)
	return c.ReaderAt.ReadAt(p, offset)
}

func TestLastRunReadsFromTheEnd(t *testing.T) {
	noise := bytes.Repeat([]byte(client), 20_000)
	log := append(bytes.Clone(noise), fixtures.Log(t, "dns")...)
	in := &countingReader{ReaderAt: bytes.NewReader(log)}
	run, err := startlog.ReadLastRun(in, int64(len(log)))
	require.NoError(t, err)
	assert.NotNil(t, run.Cause)
	assert.Less(t, in.bytes, len(log)/3)

	assert.Equal(t, startlog.NonPrimary, lastRun(t, string(fixtures.Log(t, "no-quorum"))+string(noise)).State, "milestones before the tail count")
}

func FuzzLastRun(f *testing.F) {
	f.Add(started + redo + aborting)
	f.Add("\x00\n\r\n" + ready + "\x00")
	f.Fuzz(func(t *testing.T, log string) {
		if run := lastRun(t, log); run.Error != nil {
			assert.Less(t, run.Error.Offset, int64(len(log)))
		}
	})
}
