package repair

import (
	"bytes"
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestAPlanFileHasItsLargeDataOrIsRefused(t *testing.T) {
	large := &analyze.LargeData{Size: 4, Write: func(w io.Writer) error {
		_, err := io.WriteString(w, "rows")
		return err
	}}
	step := analyze.Step{Op: analyze.Write, Node: "a", File: "snapshot", Parts: []analyze.Part{{Large: large}}}
	f, err := New("test", analyze.Cluster{}, analyze.Plan{EmbedsDatabase: true, Steps: []analyze.Step{step}}, nil)
	require.NoError(t, err)

	var text bytes.Buffer
	require.NoError(t, f.Write(&text))
	read, err := Read(&text)
	require.NoError(t, err)
	assert.Equal(t, "rows", string(read.Plan.Steps[0].Parts[0].Data))

	large.Size = maxLargeData + 1
	assert.ErrorContains(t, f.Write(io.Discard), "run lastwrite repair")

	require.NoError(t, f.AsCarriedOut().Write(&text))
	read, err = Read(&text)
	require.NoError(t, err)
	assert.Equal(t, []analyze.Part{{Node: "a", File: "snapshot", Length: -1}}, read.Plan.Steps[0].Parts)
}
