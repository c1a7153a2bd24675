package answer

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
)

func TestRestoreOntoAVolumeOfAnotherDataRoot(t *testing.T) {
	for target, want := range map[string][2]string{
		"db1":                            {"db1", "/var/lib/docker/volumes/db1/_data"},
		"/srv/engine/volumes/db1/_data/": {"db1", "/srv/engine/volumes/db1/_data"},
		"/srv/volumes/db1":               {"/srv/volumes/db1", "/srv/volumes/db1"},
	} {
		h := restore.NewVolumeHost("n1", "mariadb", string(recovery.Docker), target)
		assert.Equal(t, want, [2]string{h.Object, h.Data})
	}
}

func TestDataRootOfACopiedVolumeIsAGuess(t *testing.T) {
	site := analyze.Site{Kind: string(recovery.Docker), Data: "/var/lib/docker/volumes/db1/_data"}
	copied := &analyze.Node{Path: "copies/db1/_data"}
	assert.NotEmpty(t, guessedVolumeRoot(copied, site))
	assert.Empty(t, guessedVolumeRoot(&analyze.Node{Path: "host1" + site.Data}, site))

	copied.Observed.Start = &nodestate.ContainerStart{}
	assert.Empty(t, guessedVolumeRoot(copied, site))
}
