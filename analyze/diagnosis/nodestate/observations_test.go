package nodestate

import (
	"cmp"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func shownOf(s *Status, kind string) []string {
	shown := lists.Where(s.Evidence, func(o Observation) bool { return o.Kind == kind && !o.Minor })
	return lists.Map(shown, func(o Observation) string { return o.Text })
}

func TestObsoleteMountHidesNoError(t *testing.T) {
	const refused = "mariadbd[7]: [ERROR] mariadbd: unknown variable 'prot=1'"
	e := Evidence{HasData: true, Log: journal(goodRun, begin, refused, aborting), Facts: &Facts{Storage: &Storage{MissingMount: "/srv"}}}
	s := assessNextTo(servingPeer(), e)
	assert.Equal(t, "option-invalid", s.Cause.ID)
	assert.Empty(t, shownOf(s, "host"), "beside a certain cause it is only a note")
	assert.Equal(t, "host", s.Evidence[len(s.Evidence)-1].Kind)

	s = Assess([]*Evidence{&e}, false)[0]
	assert.Equal(t, "option-invalid", s.Cause.ID)
	assert.Equal(t, "/srv", s.DoubtfulMount(), "the volume may have newer data")
	assert.Len(t, shownOf(s, "host"), 1)
	assert.Equal(t, []string{"mariadbd: unknown variable 'prot=1'"}, shownOf(s, "log"))
}

func TestErrorOfAnyProgramOfTheDonorInAnyTimeZone(t *testing.T) {
	for _, zone := range []time.Duration{0, time.Hour, -9*time.Hour - 30*time.Minute} {
		donor := servingPeer()
		donor.Facts.Time = epoch.Add(zone + time.Minute)
		donor.Facts.UTCOffset = int(zone.Seconds())
		donor.Log = journalAt(epoch.Add(zone), synced, "mariadbd[7]: [Note] WSREP: Member 0.0 (db3) requested state transfer from '*any*'.",
			"-innobackupex-backup[8]: Failed to charge the flux capacitor")
		s := assessNextTo(donor, Evidence{Log: journal(joining, noState), Facts: &Facts{Time: epoch.Add(time.Minute)}})
		assert.Equal(t, []string{"Failed to charge the flux capacitor"}, shownOf(s, "donor"), zone)
		assert.True(t, s.FailedInTransfer())
	}
}

func TestQuotedDifferencesAndRecentChangesComeFirst(t *testing.T) {
	peer := servingPeer()
	peer.Settings = &Settings{Options: map[string]string{"port": "3306"}}
	own := &Settings{Options: map[string]string{"port": "3306", "a_limit": "", "b_limit": "", "basedir": "/opt", "tmpdir": "/capacitor"}}
	changes := []Change{{Time: epoch.Add(-time.Hour), Name: "old.cnf"}, {Time: epoch.Add(time.Second), Name: "galera-4", To: "26.4.9"}}
	failed := "mariadbd[7]: [ERROR] The flux in /capacitor is empty"
	s := assessNextTo(peer, Evidence{Log: journal(goodRun, begin, failed, aborting), Settings: own, Facts: &Facts{Changes: changes}})
	assert.Equal(t, []string{"tmpdir is /capacitor (theirs: not set)", "basedir is /opt (theirs: not set)"}, shownOf(s, "differs"))
	assert.Equal(t, []string{"galera-4 (26.4.9) at 2026-03-01 04:00:01"}, shownOf(s, "changed"))
	assert.Empty(t, assessNextTo(peer, Evidence{Log: journal(goodRun), Settings: own}).Evidence)
}

func TestLogRowIgnoresTheCatalogue(t *testing.T) {
	const (
		passedOn = "mariadbd[7]: [ERROR] Plugin 'InnoDB' registration as a STORAGE ENGINE failed."
		refused  = "mariadbd[7]: [ERROR] mariadbd: unknown variable 'prot=1'"
		warning  = "mariadbd[7]: [Warning] The flux is low"
	)
	for want, log := range map[string][]string{
		"Plugin 'InnoDB' registration as a STORAGE ENGINE failed.": {goodRun, begin, warning, passedOn, refused, strange, aborting},
		"The flux capacitor is empty":                              {goodRun, begin, "mariadbd[7]:   status: non-primary", strange, refused, aborting},
		"The frobnicator is off":                                   {begin, strange, aborting},
	} {
		assert.Equal(t, []string{want}, shownOf(assessNextTo(servingPeer(), Evidence{Log: journal(log...)}), "log"))
	}
}

func TestNewServerIsComparedWithTheGoodStartOfAPeer(t *testing.T) {
	peer := servingPeer()
	peer.Log = journal(joining, synced)
	assert.Equal(t, []string{"The flux capacitor is empty"}, shownOf(assessNextTo(peer, Evidence{Log: journal(badRun)}), "log"))
}

func TestErrorInTheLogOfTheDonorsBackupComesFirst(t *testing.T) {
	donor := servingPeer()
	donor.BackupError = startlog.Quote{Text: "[00] 2026-03-01 04:00:05 Failed to charge", Time: epoch.Add(5 * time.Second)}
	s := assessNextTo(donor, Evidence{Log: journal(joining, noState)})
	assert.Equal(t, []string{"Failed to charge"}, shownOf(s, "donor"))
	assert.Contains(t, s.Cause.Fix, "on the donor, db1")
}

func TestDifferencesOfProviderOptionsAndPrograms(t *testing.T) {
	peer := servingPeer()
	peer.Settings = &Settings{Options: map[string]string{"wsrep_on": "ON", providerOptions: "gcache.size=8M;ist.recv_addr=db1;socket.ssl_key"}}
	peer.Facts.Programs = []Program{{Name: "socat"}, {Name: "pv", Missing: true}}
	own := &Settings{Options: map[string]string{"wsrep_on": "1", providerOptions: "ist.recv_addr=db3; gcache.size = 8T"}}
	facts := &Facts{Programs: []Program{{"socat", true}, {"pv", true}}}
	want := []string{"socat is not installed (theirs: installed)", "gcache.size is 8T (theirs: 8M)", "socket.ssl_key is not set (theirs: set)"}
	assert.Equal(t, want, assessNextTo(peer, Evidence{Log: journal(badRun), Settings: own, Facts: facts}).Differences)
}

func TestBecauseNeedsALine(t *testing.T) {
	const refused = "mariadbd[7]: [ERROR] mariadbd: unknown variable 'prot=1'"
	onFullDisk := func(line string) *Status {
		return assessNextTo(servingPeer(), Evidence{Log: journal(goodRun, begin, line, aborting), Facts: &Facts{Storage: &Storage{Bytes: 9}}})
	}
	s := onFullDisk("mariadbd[7]: [ERROR] The flux: No space left on device")
	assert.True(t, s.Cause.ID == diskFull && !s.Cause.Probable)
	assert.Regexp(t, "because .*No space left", s.Summary)

	s = onFullDisk(strange)
	assert.True(t, s.Cause.ID == diskFull && s.Cause.Probable)
	assert.NotContains(t, s.Summary, "because")
	assert.Contains(t, s.Summary, "df -h")
	assert.Equal(t, []string{"The flux capacitor is empty"}, shownOf(s, "log"))

	s = onFullDisk(refused)
	assert.Equal(t, "option-invalid", s.Cause.ID)
	assert.Len(t, shownOf(s, "host"), 1)
}

func TestMissingAddressCountsOnlyWithoutNAT(t *testing.T) {
	for peerAddress, want := range map[string]string{"10.0.0.1": "address-not-local", "192.168.0.1": ""} {
		peer := servingPeer()
		peer.Address = "10.0.0.1:8443"
		peer.Facts.Manager = unit(Active, 0)
		peer.Facts.Addresses = []string{peerAddress}
		e := silentIncus(30 * time.Second)
		e.Address = "10.0.0.9:8443"
		s := Assess([]*Evidence{&e, peer}, false)[0]
		assert.Equal(t, want, cmp.Or(s.Cause, &Cause{}).ID)
	}
}

func TestFailedUnitsAndCommandsAreNamed(t *testing.T) {
	m := unit(UnitFailed, 0)
	m.FailedUnits = []string{"bridge.service"}
	m.FailedCommand = &Command{"ExecStartPre", "/opt/check", 1}
	log := journal(incusStart, "systemd[1]: incus.service: Control process exited, code=exited, status=1/FAILURE")
	s := assessNextTo(servingPeer(), Evidence{Log: log, Facts: &Facts{Manager: m}})
	assert.Regexp(t, "bridge.service.*/opt/check", shownOf(s, "host"))
	assert.NotContains(t, s.Summary, "because")
}

func TestLimitOfTheUnitComesBeforeTuning(t *testing.T) {
	peer := servingPeer()
	peer.Facts.Manager = &Manager{Settings: map[string]string{"LimitAS": "infinity"}}
	e := Evidence{Log: journal(badRun), Facts: &Facts{Manager: &Manager{Settings: map[string]string{"LimitAS": "9000"}}}}
	clutter(&e, peer)
	assert.Contains(t, shownOf(assessNextTo(peer, e), "differs")[0], "LimitAS")
}

func TestTakenPortIsNoFirewall(t *testing.T) {
	peer := servingPeer()
	peer.Facts.Unanswered = []string{"10.0.0.3:8443"}
	e := silentIncus(time.Minute)
	e.Facts.Listeners = []Listener{{Port: 8443, PID: 9, Program: "proxy"}}
	assert.Equal(t, portInUse, assessNextTo(peer, e).Cause.ID)
}

func TestStalledStartNamesItsHelper(t *testing.T) {
	e := silentIncus(time.Minute)
	e.Facts.Children = []string{"zpool"}
	assert.Regexp(t, "zpool", shownOf(assessNextTo(servingPeer(), e), "host"))
}

func TestDaemonSaysWhatItWaitsFor(t *testing.T) {
	e := silentIncus(time.Minute)
	e.Log = journal(incusStart, `incusd[9]: level=warning msg="Wait for other cluster nodes to upgrade their versions, cluster not started yet"`)
	s := assessNextTo(servingPeer(), e)
	assert.Equal(t, "member-versions-differ", s.Cause.ID)
	assert.Contains(t, s.Summary, "upgrade their versions")
}

func TestEstablishedCauseHidesUnrelatedSettings(t *testing.T) {
	found := ranked("changed", "n", []difference{{name: "tuning.cnf"}, {name: "tmpdir"}}, "cannot write to tmpdir")
	isMinor := func(o Observation) bool { return o.Minor }
	assert.Equal(t, []bool{false, false}, lists.Map(found, isMinor))
	DemoteIncidental(found)
	assert.Equal(t, []bool{false, true}, lists.Map(found, isMinor))
}
