package galera

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

// answerForThirdNode answers for two serving nodes and a third with a journal.
func answerForThirdNode(t *testing.T, journal string, change func(third, first *state.Model)) analyze.Answer {
	n := crashedTogether(t)
	n[0].with(running(analyze.StateServing))
	n[1].with(running(analyze.StateServing))
	n[2].withJournal(journal).Node.Observed.Facts = hostFacts("10.0.0.3", "/var/lib/mysql")
	change(n[2].Model, n[0].Model)
	return answer.Answer(&judged(t, analyze.Options{}, n...)[0], nil, "", false)
}

func TestCloneOfAServingMember(t *testing.T) {
	a := answerForThirdNode(t, logConnecting+logAborted, func(third, first *state.Model) { third.View.MyUUID = first.View.MyUUID })
	assert.Regexp(t, "^n3 cannot join: its gvwstate.dat has the identity of n1", a.Headline)
	assert.NotContains(t, answerForThirdNode(t, logConnecting+logAborted, func(_, _ *state.Model) {}).Headline, "gvwstate.dat")
}

func TestRefusedBootstrapNamesItsSetting(t *testing.T) {
	const refused = "mariadbd[7]: [ERROR] WSREP: It may not be safe to bootstrap the cluster from this node. " +
		"To force cluster bootstrap with this node, edit the grastate.dat file manually and set safe_to_bootstrap to 1 .\n"
	a := answerForThirdNode(t, logConnecting+refused+logAborted, func(third, _ *state.Model) {
		third.Node.Observed.Facts.BootstrapFlags = []nodestate.BootstrapFlag{{File: "etc/default/mariadb", Text: "--wsrep-new-cluster"}}
	})
	assert.Regexp(t, "^The last start of n3 failed: .--wsrep-new-cluster", a.Headline)
	assert.NotContains(t, a.Headline, "safe_to_bootstrap")
}
