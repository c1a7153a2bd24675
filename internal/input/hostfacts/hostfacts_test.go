package hostfacts

import (
	"context"
	"encoding/json"
	"io/fs"
	"os/exec"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

const tcpTable = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n" +
	"0: 0A00000A:9000 0A03030A:115C 02 0:0 01:0 00000003 100 0 21\n" + // a helper, unanswered
	"1: 0A00000A:9001 0A03030A:11D7 02 0:0 01:0 00000000 100 0 22\n" + // only just sent
	"2: 00000000:11D8 00000000:0000 0A 0:0 00:0 00000000 100 0 31\n"

func mockMachine(unitState string) Machine {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	link := func(target string) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte(target), Mode: fs.ModeSymlink}
	}
	root := fstest.MapFS{
		"proc/7/stat": file("7 (mariadbd) S 1 7"), "proc/7/fd/3": link("socket:[11]"), "proc/7/fd/4": link("socket:[22]"),
		"proc/8/stat": file("8 (rsync) S 7 7"), "proc/8/fd/3": link("socket:[21]"), "proc/8/cmdline": file("rsync\x00PLANTED"),
		"proc/9/stat": file("9 (a) b) S 1 9"), "proc/9/fd/3": link("socket:[31]"),
		"proc/net/tcp": file(tcpTable), "proc/net/unix": file("0: 00000002 00000000 00010000 0001 01 11 /mock/mysqld.sock\n"),
		"proc/mounts": file("/dev/a / ext4 rw 0 0\n"), "etc/fstab": file("//nas/db /mock cifs password=PLANTED 0 0\n"),

		"etc/systemd/system/mariadb.service.d/zz-lastwrite-hold.conf": file(""), "etc/systemd/system/mysql.service": link("/dev/null"),
	}
	outputs := map[string]string{
		"systemctl": "Id=mysql.service\nActiveState=inactive\n\nId=mariadb.service\nActiveState=" + unitState +
			"\nNRestarts=2\nMainPID=7\nEnvironment=A=PLANTED\n",
		"mysql": "wsrep_cluster_status\tnon-Primary\nwsrep_other\tPLANTED\n",
		"journalctl": "2026-03-01T04:00:00+00:00 h kernel: Out of memory: Killed process 5 (mariadbd) total-vm:1kB\n" +
			"2026-03-01T04:00:01+00:00 h kernel: Out of memory: Killed process 6 (PLANTED) total-vm:1kB\n",
	}
	return Machine{root, func(_ context.Context, argv ...string) ([]byte, error) {
		if out, ok := outputs[argv[0]]; ok {
			return []byte(out), nil
		}
		return nil, exec.ErrNotFound
	}}
}

var mockServer = Server{Product: "mariadb", Dir: "/mock/mysql"}

func TestRead(t *testing.T) {
	facts, journal := mockMachine("active").Read(t.Context(), mockServer)
	assert.NotEmpty(t, journal)
	assert.Equal(t, 2, facts.Manager.Restarts)
	assert.Equal(t, nodestate.NoQuorum, facts.Reply.State)
	assert.Equal(t, []string{"10.3.3.10:4444"}, facts.Unanswered)
	assert.Equal(t, []nodestate.Listener{{Port: 4568, PID: 9, Program: "a) b"}}, facts.Listeners)
	assert.Equal(t, "/mock", facts.Storage.MissingMount)
	assert.Len(t, facts.Holds, 1)
	assert.Len(t, facts.Kernel, 1)
	stored, err := json.Marshal(facts)
	require.NoError(t, err)
	assert.NotContains(t, string(stored), "PLANTED")
}

func TestJoinerHasNotLostQuorum(t *testing.T) {
	for comment, want := range map[string]nodestate.State{"Joining: receiving State Transfer": nodestate.Receiving, "Initialized": nodestate.NoQuorum} {
		assert.Equal(t, want, galeraReply(map[string]string{"wsrep_cluster_status": "non-Primary", "wsrep_local_state_comment": comment}).State)
	}
}

func TestOldSystemdFailsAfterTheFirstUnit(t *testing.T) {
	m := mockMachine("failed")
	m.Run = func(_ context.Context, argv ...string) ([]byte, error) {
		if argv[0] != "systemctl" || argv[1] != "show" {
			return nil, exec.ErrNotFound
		}
		state := map[bool]string{true: "failed", false: "inactive"}[argv[4] == "mysqld.service"]
		return []byte("Id=" + argv[4] + "\nActiveState=" + state + "\nPrivateNetwork=yes\n"), fs.ErrInvalid
	}
	facts, _ := m.Read(t.Context(), mockServer)
	require.NotNil(t, facts.Manager)
	assert.Equal(t, "mysqld.service", facts.Manager.Name)
	assert.Equal(t, "yes", facts.Manager.Settings["PrivateNetwork"])
}

func TestStartingServerIsNotAsked(t *testing.T) {
	facts, _ := mockMachine("activating").Read(t.Context(), mockServer)
	assert.Nil(t, facts.Reply)
}

func TestMissingProgramsLeaveFactsUnknown(t *testing.T) {
	bare := Machine{fstest.MapFS{}, func(context.Context, ...string) ([]byte, error) { return nil, exec.ErrNotFound }}
	facts, _ := bare.Read(t.Context(), mockServer)
	assert.Nil(t, facts.Manager)
	assert.Contains(t, facts.Unknown, "journal: "+exec.ErrNotFound.Error())
	assert.Contains(t, facts.Unknown, "state of the unit: "+exec.ErrNotFound.Error())
}

func FuzzTCPTable(f *testing.F) {
	f.Add(tcpTable)
	f.Fuzz(func(t *testing.T, table string) {
		for _, s := range parseTCPTable(table) {
			assert.True(t, s.local.IsValid())
		}
	})
}

func TestDanglingLinkToAnUnmountedVolume(t *testing.T) {
	m := mockMachine("failed")
	m.Root.(fstest.MapFS)["incus/database"] = &fstest.MapFile{Data: []byte("../mock/database"), Mode: fs.ModeSymlink}
	facts, _ := m.Read(t.Context(), Server{Product: "incus", Dir: "/incus"})
	assert.Equal(t, "/incus/database", facts.Storage.DanglingLink)
	assert.Equal(t, "/mock", facts.Storage.MissingMount)
}

const routeTable = "Iface Destination Gateway Flags RefCnt Use Metric Mask\n" +
	"eth0 00000000 0A00000A 0003 0 0 0 00000000\n* 0A03030A 00000000 0205 0 0 0 FFFFFFFF\n"

func TestRoutes(t *testing.T) {
	assert.Equal(t, []nodestate.Route{{Prefix: "0.0.0.0/0"}, {Prefix: "10.3.3.10/32", Rejects: true}}, parseRoutes(routeTable).Routes)
}

func FuzzRoutes(f *testing.F) {
	f.Add(routeTable)
	f.Fuzz(func(t *testing.T, table string) {
		for _, route := range parseRoutes(table).Routes {
			assert.Contains(t, route.Prefix, "/")
		}
	})
}
