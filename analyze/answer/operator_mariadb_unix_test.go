//go:build unix

package answer_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// The replies of these mocks were recorded from Kubernetes 1.34 with mariadb-operator 26.6.0.

// TestResumedOperatorForgetsTheOutage: with the old condition, it would stop the pods that serve.
func TestResumedOperatorForgetsTheOutage(t *testing.T) {
	resume := commandLines("mariadb", "storage-db-1", recovery.Action{Op: recovery.Settle})[0]
	mock := func(onStatus string) mockHost {
		return newMockHost(t, map[string]string{"kubectl": `case $* in
			get*eplicas*) printf 3 ;;
			get*type*) printf 'Ready GaleraInitialized Updated GaleraReady GaleraConfigured' ;;
			*subresource*) ` + onStatus + ` ;;
			esac`})
	}

	h := mock("true")
	h.must(resume)
	assert.Regexp(t, `(?s)"start":0},"replicas":3.*"remove","path":"/status/conditions/3".*"suspend":false`, h.read("calls"))

	h = mock("false")
	_, ok := h.run(resume)
	assert.False(t, ok)
	assert.NotContains(t, h.read("calls"), "suspend")
}

func TestOperatorStaysSuspendedUntilMostPodsAreReady(t *testing.T) {
	resume := commandLines("mariadb", "storage-db-1", recovery.Action{Op: recovery.Settle})[0]
	for reply, isResumed := range map[string]bool{"printf 2": true, "printf 1": false, "true": false, "false": false} {
		h := newMockHost(t, map[string]string{
			"kubectl": "case $* in get*readyReplicas*) " + reply + " ;; get*replicas*) printf 3 ;; esac", "seq": "echo 1 2", "sleep": "true",
		})

		_, ok := h.run(resume)
		assert.Equal(t, isResumed, ok, reply)
		assert.Equal(t, isResumed, strings.Contains(h.read("calls"), "patch mariadb"), reply)
	}
}

func TestRecoveryEndsOnlyItsOwnSuspension(t *testing.T) {
	pod := recovery.NewHost("n", "mariadb", "storage-db-1", "", "")
	pod.Start = &nodestate.ContainerStart{Operator: &nodestate.Operator{Replicas: 3, IsSuspended: true}}
	commands := recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: pod}, {Op: recovery.Start, Host: pod}, {Op: recovery.Settle, Host: pod}})
	assert.NotContains(t, commands[0].Run, "annotations")

	for mark, isResumed := range map[string]bool{"yes": true, "''": false} {
		h := newMockHost(t, map[string]string{"kubectl": "case $* in get*eplicas*) printf 3 ;; get*annotations*) printf " + mark + " ;; esac"})
		h.must(commands[len(commands)-1].Run)
		assert.Equal(t, isResumed, strings.Contains(h.read("calls"), `"suspend":false`))
		assert.Contains(t, h.read("calls"), `"forceClusterBootstrapInPod":null`)
	}
}

// TestFirstPodFindsAName: it starts only once a name resolves, and a set without a headless service needs no help.
func TestFirstPodFindsAName(t *testing.T) {
	bootstrap := commandLines("mariadb", "data-db-1", recovery.Action{Op: recovery.Bootstrap})[0]
	for name, test := range map[string]struct {
		service, lookup string
		holds, starts   bool
	}{
		"the defaults":    {"printf None", "true", true, true},
		"DNS fails":       {"printf None", "false", true, false},
		"no such service": {"true", "false", false, true},
		"it is forbidden": {"false", "true", false, false},
	} {
		h := newMockHost(t, map[string]string{"kubectl": `case $* in
			'get service'*) ` + test.service + ` ;;
			'get pod'*) printf true:0 ;;
			exec*) ` + test.lookup + ` ;;
			esac`})
		out, ok := h.run(bootstrap)
		before, after, starts := strings.Cut(h.read("calls"), "patch sts")

		assert.Equal(t, test.starts, ok, "%s: %s", name, out)
		assert.Equal(t, test.starts, starts, name)
		assert.Equal(t, test.holds, strings.Contains(before, "create -f"), name)
		assert.Equal(t, test.holds && starts, strings.Contains(after, "delete pod db-lastwrite-name"), name)
	}
}
