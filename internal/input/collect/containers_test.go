package collect

import (
	"path"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func TestStepsFindAVolumeBelowAnotherDataRoot(t *testing.T) {
	const usual = "/var/lib/docker/volumes/db1/_data"
	for source, want := range map[string]string{
		usual:                           usual,
		"/srv/engine/volumes/db1/_data": "/srv/engine/volumes/db1/_data",
		"/mnt/docker/volumes/db1/_data": "/mnt/docker/volumes/db1/_data",
		"/run/plugin/db1":               usual,
		"":                              usual,
	} {
		target := containerTarget(Docker, container{}, []containerMount{{Type: "volume", Name: "db1", Source: source}})
		for product, below := range map[string]string{"mariadb": "", "manticore": "", "wesql": "data"} {
			h := recovery.NewHost("n1", product, path.Join("/", target.request.Paths[0], below), target.request.Host, "")
			assert.Equal(t, path.Join(want, below), h.Data, source)
			assert.Equal(t, "db1", h.Object, source)
		}
	}
}
