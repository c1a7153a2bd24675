package repair

import (
	"bytes"
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestSpaceIsCheckedBeforeTheFirstCopy(t *testing.T) {
	w := &writer{dir: t.TempDir(), in: Inputs{"n1": fstest.MapFS{"log": {Data: make([]byte, 1000)}}}}
	steps := []analyze.Step{
		{Op: analyze.Copy, Parts: []analyze.Part{{Node: "n1", File: "log", Length: -1}}},
		{Op: analyze.Assemble, Parts: []analyze.Part{{Node: "n1", File: "log", Offset: 900, Length: 50}, {Data: []byte("end")}}},
	}
	assert.NoError(t, w.checkSpace(steps, 1053))
	assert.ErrorContains(t, w.checkSpace(steps, 1052), "the repaired copies need")
	left, err := os.ReadDir(w.dir)
	require.NoError(t, err)
	assert.Empty(t, left)
}

func TestStoredPlansCopyNoClutter(t *testing.T) {
	stored := &File{Schema: Schema}
	for _, name := range []string{".DS_Store", "shop/._orders.frm", "shop/orders.frm"} {
		stored.Plan.Steps = append(stored.Plan.Steps, analyze.Step{Op: analyze.Copy, Node: "n1", File: name, Parts: []analyze.Part{{Node: "n1", File: name}}})
		stored.Inputs = append(stored.Inputs, Digest{Node: "n1", File: name})
	}
	var b bytes.Buffer
	require.NoError(t, stored.Write(&b))
	f, err := Read(&b)
	require.NoError(t, err)
	assert.Equal(t, stored.Plan.Steps[2:], f.Plan.Steps)
	assert.Equal(t, stored.Inputs[2:], f.Inputs)
}
