package catalogue

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestBothFormsOfAVerbMatch(t *testing.T) {
	for _, forms := range [][2]string{{"to mount", "mounting"}, {"to initialize", "initializing"}, {"to set", "setting"}, {"to add", "adding"}} {
		for i, form := range forms {
			p := newPattern("Failed " + form + " * pool").withRewording()
			line := normalize("Error: Failed " + forms[1-i] + " the pool")
			assert.True(t, p.matches(line), line)
			assert.Contains(t, words(line), p.keyword)
			assert.False(t, p.matches(normalize("Failed unmounting the pool")), form)
		}
	}
	want := ids(FindIn("cowsql", "Failed to mount images storage: Failed to mount storage volume"))
	assert.NotEmpty(t, want)
	assert.Equal(t, want, ids(FindIn("cowsql", "Failed mounting images storage: Failed mounting storage volume")))
}

func TestNetworkErrorRefutesCause(t *testing.T) {
	const line = mysql + "[MY-025119] [Server] Failed to verify the ID of data directory in the object store: "
	assert.Equal(t, "object-store-settings", ids(FindIn("wesql", line+"no such key")))
	for _, ending := range []string{"curlCode: 35, SSL connect error", "Couldn't resolve host name", "Connection refused"} {
		assert.NotEqual(t, "object-store-settings", ids(FindIn("wesql", line+ending)), ending)
	}
}
