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
