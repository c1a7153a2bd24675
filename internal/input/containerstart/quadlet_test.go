package containerstart

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func withQuadlet(text string) fstest.MapFS {
	return fstest.MapFS{quadletDir + "/db1.container": {Data: []byte(text)}, quadletDir + "/named.volume": {Data: []byte("VolumeName=shop\n")}}
}

func TestQuadletsOwnTheirVolumes(t *testing.T) {
	const volumes = "/var/lib/containers/storage/volumes/"
	for source, dir := range map[string]string{
		"/srv/db": "/srv/db", "db": volumes + "db/_data", "db.volume": volumes + "systemd-db/_data", "named.volume": volumes + "shop/_data",
	} {
		start := OnHost(withQuadlet("[Container]\r\nVolume = "+source+":/var/lib/mysql:Z\r\n"), dir)
		require.NotNil(t, start, source)
		assert.Equal(t, "db1.service", start.Unit)
	}
	assert.Empty(t, ReadQuadlets(withQuadlet("#Volume=a:/var/lib/mysql\nVolume=b:/var/lib/mysql:Z,ro\nVolume=c:/data")))
}

func TestQuadletMountsInOtherNotations(t *testing.T) {
	for _, line := range []string{
		`Volume="/root/db1:/var/lib/mysql"`, "Volume=%h/%N:/var/lib/mysql",
		"Mount=type=bind,source=/root/db1,destination=/var/lib/mysql", `Mount="type=bind,src=%h/db1,target=/var/lib/mysql,ro=false"`,
	} {
		assert.NotNil(t, OnHost(withQuadlet(line), "/root/db1"), line)
	}
	assert.Empty(t, ReadQuadlets(withQuadlet("Mount=type=tmpfs,dst=/var/lib/mysql\nMount=type=bind,src=/a,dst=/var/lib/mysql,ro")))
}

func TestQuadletsInSubdirectories(t *testing.T) {
	machine := withQuadlet("Volume=/srv/first:/var/lib/mysql")
	for _, file := range []string{"a/db1.container", "shop/db/db2.container", "users/1000/db3.container"} {
		machine[quadletDir+"/"+file] = &fstest.MapFile{Data: []byte("Volume=named.volume:/var/lib/mysql")}
	}

	volumes := map[string]string{}
	for _, s := range ReadQuadlets(machine) {
		volumes[s.Definition.Unit] = s.Volume
	}
	assert.Equal(t, map[string]string{"db1.service": "/srv/first", "db2.service": "shop"}, volumes)
}

func TestTheLabelOfPodmanComposeNamesNoOwner(t *testing.T) {
	for label, unit := range map[string]string{"db1.service": "db1.service", "podman-compose@shop.service": "", "-H.service": ""} {
		assert.Equal(t, unit, Config{Labels: map[string]string{"PODMAN_SYSTEMD_UNIT": label}}.Definition("db", nil).Unit)
	}
}

func FuzzReadQuadlets(f *testing.F) {
	f.Add("ServiceName=db\nVolume=named.volume:/var/lib/mysql\n")
	f.Fuzz(func(t *testing.T, text string) {
		for _, s := range ReadQuadlets(withQuadlet(text)) {
			assert.Regexp(t, unitName, s.Definition.Unit)
		}
	})
}
