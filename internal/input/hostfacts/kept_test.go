package hostfacts

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestKeptDirectoriesAreMeasured(t *testing.T) {
	root := fstest.MapFS{}
	for _, name := range []string{
		"db/ibdata1", "db/grastate.dat.before-recovery-1", "db/.before-recovery/notes", "db.before-recovery/ibdata1", "db.before-recovery/shop/t.ibd",
		"db/lost@002bfound/.before-recovery-abcdef/ibdata1", "db/before@002drecovery@002dabcdef@002dsst_in_progress/README",
	} {
		root[name] = &fstest.MapFile{Data: []byte("abc")}
	}

	assert.Equal(t, []nodestate.KeptDirectory{
		{Path: "/db.before-recovery", Bytes: 6},
		{Path: "/db/lost@002bfound/.before-recovery-abcdef", Bytes: 3},
		{Path: "/db/before@002drecovery@002dabcdef@002dsst_in_progress", Bytes: 3},
	}, keptDirectories(root, &nodestate.Storage{Path: "/db", SetAside: []string{"/db.before-recovery"}}))
}
