package hostlayout_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

func TestSpareOfIncusIsFoundBesideVoters(t *testing.T) {
	found, err := hostlayout.Detect(fstest.MapFS{
		"a/database/local.db": {}, "a/database/global/metadata1": {}, "b/database/local.db": {}, "b/database/global/open-1": {},
	})
	require.NoError(t, err)
	require.Len(t, found, 2)
	assert.Equal(t, "b", found[1].Root)
}
