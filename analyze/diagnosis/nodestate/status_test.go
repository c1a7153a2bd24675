package nodestate

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
)

// Lines of a journal, without their time.
const (
	unitStart  = "systemd[1]: Starting mariadb.service - MariaDB 11.8.9 database server..."
	started    = "mariadbd[7]: [Note] Starting MariaDB 11.8.9-MariaDB source revision 1 as process 7"
	routine    = "mariadbd[7]: [ERROR] The frobnicator is off"
	connecting = "mariadbd[7]: [Note] WSREP: gcomm: connecting to group 'shop', peer 'db1:,db2:'"
	primary    = "mariadbd[7]: [Note] WSREP: New COMPONENT: primary = yes, bootstrap = no, my_idx = 0, memb_num = 3"
	joiner     = "mariadbd[7]: [Note] WSREP: Shifting PRIMARY -> JOINER (TO: 9)"
	synced     = "mariadbd[7]: [Note] WSREP: Synchronized with group, ready for connections"
	shutDown   = "mariadbd[7]: [Note] /usr/sbin/mariadbd: Shutdown complete"
	strange    = "mariadbd[7]: [ERROR] The flux capacitor is empty"
	aborting   = "mariadbd[7]: [ERROR] Aborting"
	noState    = "mariadbd[7]: [ERROR] WSREP: gcs_group.cpp:gcs_group_handle_join_msg():1225: Will never receive state. Need to abort."
	noRoute    = "mariadbd[8]: rsync: [sender] failed to connect to 10.0.0.3 (10.0.0.3): Connection timed out (110)"
	timedOut   = "systemd[1]: mariadb.service: start operation timed out. Terminating."
	killed     = "systemd[1]: mariadb.service: Main process exited, code=killed, status=9/KILL"
	oldFailed  = "systemd[1]: Unit mariadb.service entered failed state."
	unitFailed = "systemd[1]: mariadb.service: Failed with result 'exit-code'."

	begin   = unitStart + "\n" + started + "\n" + routine
	joining = begin + "\n" + connecting + "\n" + primary + "\n" + joiner
	goodRun = joining + "\n" + synced + "\n" + shutDown
	badRun  = begin + "\n" + strange + "\n" + aborting + "\n" + unitFailed

	incusStart  = "systemd[1]: Starting incus.service - Incus - Main daemon..."
	incusFailed = `incusd[9]: level=error msg="Failed to start the daemon" err="the flux capacitor is empty"`
	incusWaits  = `incusd[9]: level=error msg="Failed connecting to global database" attempt=6`
)

var epoch = time.Date(2026, 3, 1, 4, 0, 0, 0, time.UTC)

// journalAt returns the history that a bundle keeps of lines that are a second apart.
func journalAt(at time.Time, parts ...string) *startlog.History {
	text := ""
	for i, line := range strings.Split(strings.Join(parts, "\n"), "\n") {
		text += at.Add(time.Duration(i)*time.Second).Format(time.RFC3339) + " host " + line + "\n"
	}
	history, _ := startlog.Read(strings.NewReader(text), int64(len(text))) // memory can be read
	return history.Excerpt().History(history.Last().Family)
}

func journal(parts ...string) *startlog.History { return journalAt(epoch, parts...) }

func unit(state string, restarts int) *Manager {
	return &Manager{Kind: Systemd, State: state, Restarts: restarts}
}

func servingPeer() *Evidence {
	return &Evidence{Node: "db1", Running: true, Opened: true, Facts: &Facts{Reply: &Reply{State: Serving}}}
}

func assessNextTo(peer *Evidence, e Evidence) *Status {
	e.Node, e.Stopped = "db3", !e.Running
	return Assess([]*Evidence{&e, peer, servingPeer()}, false)[0]
}

func TestStateAndCause(t *testing.T) {
	failedOn := func(s Storage) Evidence { return Evidence{Log: journal(badRun), Facts: &Facts{Storage: &s}} }
	running := func(f Facts, log ...string) Evidence {
		return Evidence{Running: true, Opened: true, Facts: &f, Log: journal(log...)}
	}
	ended := func(log ...string) Evidence { return Evidence{Log: journal(log...)} }
	during := epoch.Add(2 * time.Second)
	for name, tt := range map[string]struct {
		evidence Evidence
		state    State
		cause    string
	}{
		"stopped":                  {ended(goodRun), Stopped, ""},
		"killed while serving":     {ended(joining, synced, killed, unitFailed), Stopped, ""},
		"served since the failure": {running(Facts{}, badRun, joining, synced), Serving, ""},
		"unknown error":            {ended(goodRun, badRun), Failed, UnknownCause},
		"error after the abort":    {ended(joining, strange, aborting, noState), Failed, UnknownCause},
		"no line of the start":     {ended(started, synced, shutDown, strange, aborting), Failed, UnknownCause},
		"failed unit, no log":      {Evidence{Facts: &Facts{Manager: unit(UnitFailed, 0)}}, Failed, UnknownCause},
		"timeout before an error":  {ended(joining, timedOut, noState, unitFailed), Failed, "start-timeout"},
		"synced after the timeout": {running(Facts{Manager: unit(Deactivating, 0)}, joining, timedOut, synced), Failed, "start-timeout"},
		"timeout of another unit":  {running(Facts{}, joining, "systemd[1]: cron.service: start operation timed out. Terminating."), Receiving, ""},
		"killed":                   {ended(begin, killed, unitFailed), Failed, "killed"},
		"systemd 219":              {ended(unitStart, "systemd[1]: mariadb.service failed to run 'start' task: No such file", oldFailed), Failed, "unit-setup-failed"},
		"killed by the operator":   {ended(begin, killed, "systemd[1]: Stopped mariadb.service - MariaDB."), Stopped, ""},
		"OOM kill":                 {Evidence{Log: journal(begin, killed), Facts: &Facts{Kernel: []KernelEvent{{Time: during}}}}, Failed, "out-of-memory"},
		"earlier OOM kill":         {Evidence{Log: journal(begin, killed), Facts: &Facts{Kernel: []KernelEvent{{Time: epoch.Add(-time.Hour)}}}}, Failed, "killed"},
		"denial":                   {Evidence{Log: journal(badRun), Facts: &Facts{Kernel: []KernelEvent{{Time: during, Denial: true}}}}, Failed, "security-policy"},
		"hook":                     {ended(joining, "systemd[1]: mariadb.service: Control process exited, code=exited, status=1/FAILURE"), Failed, "unit-command-failed"},
		"automatic restart":        {running(Facts{Manager: unit(Activating, 1)}, begin, killed, unitFailed, begin), Restarting, "killed"},
		"started after a repair":   {running(Facts{Manager: unit(Activating, 0)}, badRun, begin), Starting, ""},
		"got further":              {running(Facts{Manager: unit(Activating, 1)}, badRun, joining), Receiving, ""},
		"reply outranks the log":   {running(Facts{Reply: &Reply{State: Serving}}, badRun), Serving, ""},
		"it logs elsewhere":        {running(Facts{Manager: unit(Active, 0)}, badRun), Running, ""},
		"read-only":                {failedOn(Storage{ReadOnly: true}), Failed, readOnly},
		"no inodes":                {failedOn(Storage{Inodes: 9}), Failed, "inodes-exhausted"},
		"no blocks":                {failedOn(Storage{Bytes: 9}), Failed, diskFull},
		"not mounted":              {failedOn(Storage{MissingMount: "/srv"}), Failed, "volume-not-mounted"},
		"below /home":              {failedOn(Storage{Path: "/home/mysql"}), Failed, "unit-sandbox"},
		"held":                     {Evidence{Facts: &Facts{Holds: []Hold{{}}}}, Held, ""},
		"Incus waits":              {running(Facts{}, incusStart, incusWaits), Waiting, "peers-unreachable"},
		"Incus failed":             {Evidence{Log: journal(incusStart, incusFailed), Facts: &Facts{Manager: unit(Activating, 0)}}, Failed, UnknownCause},
		"Incus was repaired":       {running(Facts{}, incusStart, incusFailed, incusStart, "systemd[1]: Started incus.service - Incus."), Running, ""},
	} {
		s := assessNextTo(servingPeer(), tt.evidence)
		assert.Equal(t, tt.state, s.State, name)
		assert.Equal(t, tt.cause, cmp.Or(s.Cause, &Cause{}).ID, name)
		if tt.cause != volumeNotMounted {
			peer := servingPeer()
			tt.evidence.Facts = cmp.Or(tt.evidence.Facts, &Facts{})
			clutter(&tt.evidence, peer)
			assert.Equal(t, shownAnswerOf(s), shownAnswerOf(assessNextTo(peer, tt.evidence)), "untidy: %s", name)
		}
	}
}

func TestUnknownCauseShowsWhatIsNew(t *testing.T) {
	peer := servingPeer()
	peer.Settings = &Settings{Options: map[string]string{"port": "3306", "server_id": "1", "tmpdir": "/tmp"}}
	own := &Settings{Options: map[string]string{"port": "3306", "server_id": "3", "tmpdir": "/scratch"}}
	upgraded := strings.ReplaceAll(badRun, "11.8.9", "12.3.1")
	s := assessNextTo(peer, Evidence{Log: journal(goodRun, upgraded, upgraded), Settings: own})
	assert.Equal(t, 2, s.FailedStarts)
	assert.Equal(t, startlog.Server, s.EndedBy)
	assert.Equal(t, []string{"The flux capacitor is empty"}, s.Lines)
	assert.Equal(t, []string{"tmpdir is /scratch (theirs: /tmp)"}, s.Differences)
	assert.Contains(t, s.Evidence, Observation{Kind: "changed", Node: "db3", Text: "the version, from 11.8.9 to 12.3.1"})
}

func TestPeerLineCountsOnlyDuringTheAttempt(t *testing.T) {
	for offset, witness := range map[time.Duration]string{0: "db1", -time.Hour: "db3", time.Hour: "db3"} {
		donor := servingPeer()
		donor.Log = journalAt(epoch.Add(offset), synced, noRoute)
		s := assessNextTo(donor, Evidence{Running: true, Log: journal(joining, noState, unitFailed, joining)})
		assert.Equal(t, witness, s.Cause.Node, offset)
		assert.True(t, s.IsInProgress(), "nothing shows that the second transfer is stuck")
	}
}

func TestOnlyAStalledTransferIsBlamedOnAPort(t *testing.T) {
	donor := servingPeer()
	donor.Facts.Unanswered = []string{"10.0.0.9:4567", "10.0.0.3:4444"}
	facts := &Facts{Addresses: []string{"10.0.0.3"}, Transfer: &Transfer{}}
	s := assessNextTo(donor, Evidence{Running: true, Log: journal(joining), Facts: facts})
	assert.Equal(t, "10.0.0.3:4444", s.Cause.Endpoint)
	assert.False(t, s.IsInProgress())

	facts.Transfer = &Transfer{Connected: true, BytesPerSecond: 1}
	s = assessNextTo(donor, Evidence{Running: true, Log: journal(joining), Facts: facts})
	assert.Nil(t, s.Cause)
	assert.True(t, s.IsInProgress())
}

func TestMountPoints(t *testing.T) {
	table := "# /dev/a /old ext4 defaults\r\n/dev/b /srv/my\\040db/ xfs nofail 0 2\r\n/dev/c none swap sw\n/dev/d /mnt ext4 ro,noauto\n/dev/e\n"
	assert.Equal(t, []string{"/srv/my db"}, MountPoints(table))
}

func TestFatalSignals(t *testing.T) {
	for line, want := range map[string]string{
		"sh[6]: File size limit exceeded'":      "file-size-limit",
		"sh[6]: Bad system call (core dumped)'": "unit-sandbox",
		"sh[6]: Killed'":                        UnknownCause,
		"systemd[1]: mariadb.service: Main process exited, code=dumped, status=24/XCPU": "cpu-time-limit",
	} {
		s := assessNextTo(servingPeer(), Evidence{Log: journal(goodRun, begin, line, unitFailed)})
		assert.Equal(t, want, s.Cause.ID, line)
		assert.Contains(t, s.Summary, strings.Fields(strings.TrimSuffix(line, "'"))[1])
	}
}

func TestOnlyTheHelpersOfADonorExplainATransfer(t *testing.T) {
	for line, witness := range map[string]string{
		`mariadbd[8]: rsync: [sender] send_files failed to open "/var/lib/mysql/a/b.ibd": Permission denied (13)`: "db1",
		`mariadbd[7]: [ERROR] mariadbd: File '/srv/slow.log' not found (Errcode: 13 "Permission denied")`:         "db3",
	} {
		donor := servingPeer()
		donor.Log = journal(synced, line)
		assert.Equal(t, witness, assessNextTo(donor, Evidence{Log: journal(joining, noState, unitFailed)}).Cause.Node)
	}
}

func TestStopDuringAStartIsNoFailure(t *testing.T) {
	const (
		cancelled = "systemd[1]: incus.service: Control process exited, code=killed, status=15/TERM"
		failed    = "systemd[1]: incus.service: Failed with result 'signal'."
		stopped   = "systemd[1]: Stopped incus.service - Incus - Main daemon."
		timedOut  = "systemd[1]: incus.service: start-post operation timed out. Terminating."
	)
	after := func(lines ...string) *Status {
		return assessNextTo(servingPeer(), Evidence{Facts: &Facts{Manager: unit(UnitFailed, 0)}, Log: journal(lines...)})
	}
	assert.Equal(t, Stopped, after(incusStart, cancelled, failed, stopped).State)
	assert.Nil(t, journal(incusStart, cancelled, failed, stopped).Last().Error)
	assert.Equal(t, Failed, after(incusStart, timedOut, cancelled, failed).State, "systemd sends the same signal after a timeout")
}

func TestNoPrimaryComponentBesideServingMembers(t *testing.T) {
	const gaveUp = "mariadbd[7]: [ERROR] WSREP: failed to open gcomm backend connection: 110: failed to reach primary view"
	s := assessNextTo(servingPeer(), Evidence{Log: journal(goodRun, begin, connecting, gaveUp, unitFailed)})
	assert.Equal(t, "peers-unreachable", s.Cause.ID)
	assert.True(t, s.MayBeCutOff())
}

func TestFailedCommandOfAUnitShowsItsError(t *testing.T) {
	const exited = "systemd[1]: incus.service: Control process exited, code=exited, status=1/FAILURE"
	facts := &Facts{Manager: unit(UnitFailed, 0), Storage: &Storage{Bytes: 1 << 30, FreeBytes: 1 << 30}}
	facts.Manager.Settings = map[string]string{"ProtectSystem": "strict"}
	after := func(line string) *Status {
		return assessNextTo(servingPeer(), Evidence{Facts: facts, Log: journal(incusStart, line, exited)})
	}
	assert.Equal(t, "unit-sandbox", after("chown[8]: chown: changing ownership of '/var/log/incus/': Read-only file system").Cause.ID)
	assert.Contains(t, after("incusd[9]: fatal error: the flux capacitor is empty").Summary, "flux capacitor")
}
