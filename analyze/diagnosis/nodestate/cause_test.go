package nodestate

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestSymptomIsNoCause(t *testing.T) {
	const exited = "systemd[1]: incus.service: Control process exited, code=exited, status=1/FAILURE"
	const scriptFailed = "mariadbd[7]: [ERROR] WSREP: Process completed with error: wsrep_sst_rsync --role 'joiner': 32 (Broken pipe)"
	for symptom, log := range map[string][]string{
		"sst-failed":          {joining, strange, scriptFailed, aborting},
		"unit-command-failed": {incusStart, "incusd[9]: fatal error: The flux capacitor is empty", exited},
	} {
		s := assessNextTo(servingPeer(), Evidence{Log: journal(log...)})
		assert.Equal(t, UnknownCause, s.Cause.ID)
		assert.Equal(t, symptom, s.Cause.Symptom)
		assert.Contains(t, s.Summary, "flux capacitor")
	}
}

func silentIncus(since time.Duration) Evidence {
	facts := &Facts{Time: epoch.Add(since), Manager: unit(Activating, 0), Addresses: []string{"10.0.0.3"}}
	return Evidence{Running: true, Log: journal(incusStart), Facts: facts}
}

func TestSilentStartIsReportedButNotStopped(t *testing.T) {
	for since, want := range map[time.Duration]bool{5 * time.Second: false, time.Minute: true} {
		s := assessNextTo(servingPeer(), silentIncus(since))
		assert.Equal(t, want, s.IsStalled())
		assert.True(t, s.IsInProgress())
		assert.Nil(t, s.Cause)
	}
}

func TestRefusedCertificateMustBeThatOfTheNode(t *testing.T) {
	for client, want := range map[string]State{"10.0.0.3": Waiting, "10.0.0.33": Starting} {
		peer := servingPeer()
		peer.Log = journal(incusStart, "systemd[1]: Started incus.service - Incus.",
			`incusd[9]: level=error msg="Invalid client certificate CN=root@db3 (ab12) from `+client+`:40112"`)
		assert.Equal(t, want, assessNextTo(peer, silentIncus(time.Minute)).State)
	}
}

func TestMissingRouteIsNoFirewall(t *testing.T) {
	for want, rejected := range map[string]string{peersUnreachable: "10.0.0.1/32", "port-blocked": "10.0.0.9/32"} {
		peer, e := servingPeer(), silentIncus(time.Second)
		peer.Facts.Addresses, peer.Facts.Unanswered = []string{"10.0.0.1"}, []string{"10.0.0.3:8443"}
		e.Facts.Routing = &Routing{[]Route{{rejected, true}, {Prefix: "0.0.0.0/0"}}}
		assert.Equal(t, want, assessNextTo(peer, e).Cause.ID)
	}
}

func TestCauseBehindTheLastError(t *testing.T) {
	const (
		noPlugin = "mariadbd[7]: [ERROR] mariadbd: Can't open shared library '/lib/ha_spider.so' (errno: 2, cannot open shared object file)"
		refused  = "mariadbd[7]: [ERROR] /usr/sbin/mariadbd: unknown variable "
		noCache  = "mariadbd[7]: [ERROR] WSREP: Failed to open file '/srv/galera.cache': System error: 2 (No such file or directory)"
		noIST    = "mariadbd[7]: [Warning] WSREP: Failed to prepare for incremental state transfer: Failed to open IST listener at tcp://10.0.0.2:4568', " +
			"asio error 'Failed to listen: bind: Cannot assign requested address: System error: 99 (Cannot assign requested address)"
	)
	for want, log := range map[string][]string{
		"plugin-missing":    {begin, noPlugin, refused + "'spider-bgs-mode=1'", aborting},
		"option-invalid":    {begin, noPlugin, refused + "'prot=1'", aborting},
		"path-missing":      {begin, noCache, aborting},
		"address-not-local": {joining, noIST, noState},
	} {
		assert.Equal(t, want, assessNextTo(servingPeer(), Evidence{Log: journal(log...)}).Cause.ID)
	}
}

func TestUnknownErrorOfTheDonorIsQuoted(t *testing.T) {
	donor := servingPeer()
	donor.Log = journal(synced, "mariadbd[7]: [Note] WSREP: Member 0.0 (db3) requested state transfer from '*any*'.",
		"mariadbd[8]: WSREP_SST: [ERROR] The flux capacitor is empty", "mariadbd[8]: WSREP_SST: [ERROR] Cleanup after exit with status: 3")
	s := assessNextTo(donor, Evidence{Log: journal(joining, noState)})
	assert.Equal(t, UnknownCause, s.Cause.ID)
	assert.Equal(t, "db1: The flux capacitor is empty", s.DonorError)
}

func TestSkippedStartIsAFailedStart(t *testing.T) {
	const skipped = " skipped, unmet condition check ConditionPathIsMountPoint=/srv"
	const own = "systemd[1]: mariadb.service - MariaDB" + skipped
	for after, want := range map[string]State{own: Failed, own + "\n" + goodRun: Stopped, "systemd[1]: cron.service - cron" + skipped: Stopped} {
		assert.Equal(t, want, assessNextTo(servingPeer(), Evidence{Log: journal(goodRun, after)}).State, after)
	}
}

func TestNetworkSandbox(t *testing.T) {
	for families, want := range map[string]bool{"": false, "~": false, "AF_INET AF_UNIX": false, "~AF_INET6": false, "AF_UNIX": true, "~AF_INET": true} {
		e := silentIncus(time.Minute)
		e.Facts.Manager.Settings = map[string]string{"RestrictAddressFamilies": families}
		assert.Equal(t, want, assessNextTo(servingPeer(), e).Cause != nil, families)
	}
}

func TestDonorWasReadBeforeTheLastAttempt(t *testing.T) {
	for read, witness := range map[time.Duration]string{9 * time.Second: "db1", 30 * time.Second: "db3"} {
		donor := servingPeer()
		donor.Log, donor.Facts.Time = journal(synced, noRoute), epoch.Add(read)
		assert.Equal(t, witness, assessNextTo(donor, Evidence{Log: journal(joining, noState, unitFailed, joining, noState, unitFailed)}).Cause.Node)
	}
}

func TestDamageByAnInterruptedTransferIsNoCause(t *testing.T) {
	const damage = "mariadbd[7]: [ERROR] InnoDB: Inconsistent tablespace ID in ./ibdata1"
	for line, want := range map[string]string{damage: "start-timeout", strange: UnknownCause} {
		log := journal(goodRun, joining, timedOut, unitFailed, begin, line, aborting, unitFailed)
		assert.Equal(t, want, assessNextTo(servingPeer(), Evidence{Log: log}).Cause.ID)
	}
}
