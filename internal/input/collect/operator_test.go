package collect

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// recorded decodes a reply of Kubernetes 1.34 with mariadb-operator 26.6.0, from which unrelated fields were removed.
func recorded[T any](t *testing.T, name string) *T {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name+".json"))
	require.NoError(t, err)

	reply := new(T)
	require.NoError(t, json.Unmarshal(text, reply))
	return reply
}

func TestStateOfTheOperator(t *testing.T) {
	r := recorded[mariadbResource](t, "mariadb-bootstrapping")
	now := r.condition("GaleraReady").LastTransitionTime.Add(time.Minute)
	seqno := int64(598)
	assert.Equal(t, &nodestate.Operator{Replicas: 3, IsConfigured: true, IsRecovering: true, RecoveringSeconds: 60, Chosen: nodestate.ThisPod, Seqno: &seqno},
		r.stateOf("db-2", nil, now))
	assert.Equal(t, nodestate.AnotherPod, r.stateOf("db-0", nil, now).Chosen)

	r = recorded[mariadbResource](t, "mariadb-recovered")
	assert.Equal(t, &nodestate.Operator{Replicas: 3, IsConfigured: true}, r.stateOf("db-2", nil, now), "the status of a finished recovery says nothing")

	r, pods := recorded[mariadbResource](t, "mariadb-stuck"), *recorded[[]listedObject](t, "pods-stuck")
	assert.True(t, r.stateOf("db-0", pods, now).HasFailedJob)
	assert.False(t, r.stateOf("db-1", pods, now).HasFailedJob)
	assert.Nil(t, r.stateOf("db-0", pods, now).Seqno)
}

func TestOptionsOfTheOperatorAreMounted(t *testing.T) {
	set := recorded[statefulSet](t, "statefulset")
	helper := &helperPod{set: set, model: &set.Spec.Template.Spec, claims: []string{"galera-db-1", "storage-db-1"}}
	helper.resolveStart("db", 1, &nodestate.Operator{})

	pod, err := json.Marshal(helper.definition("helper", nil))
	require.NoError(t, err)
	assert.NotContains(t, string(pod), `"secret"`)

	require.Len(t, helper.start.Mounts, 2)
	for _, m := range helper.start.Mounts {
		assert.False(t, m.IsUnread, m.Destination)
		assert.Contains(t, string(pod), m.Destination)
	}
}
