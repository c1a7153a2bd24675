package hostlayout_test

import (
	"fmt"
	"path"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

func TestServers(t *testing.T) {
	const backend = "/var/kubernetes/backend"
	for dirs, want := range map[string][]string{
		"database/global database/global.bak":                     {". database/global [database/global.bak]"},
		"lib/incus/database/global lib/incus/database.old/global": {"lib/incus database/global [database.old/global]"},
		"database/global database2/global":                        {". database/global []", "database2 global []"},
		"microk8s/backend microk8s/backend.bak":                   {"microk8s backend [backend.bak]"},
		"microk8s/backend1 microk8s/backend2":                     {"microk8s backend1 []", "microk8s backend2 []"},
		"microk8s/7" + backend + " microk8s/9" + backend:          {"microk8s 9" + backend + " [7" + backend + "]"},
	} {
		files := fstest.MapFS{}
		for dir := range strings.FieldsSeq(dirs) {
			files[dir+"/metadata1"] = &fstest.MapFile{}
			if path.Base(dir) == "global" {
				files[path.Dir(dir)+"/local.db"] = &fstest.MapFile{}
			}
		}
		found, err := hostlayout.Detect(files)
		require.NoError(t, err)
		var got []string
		for _, s := range hostlayout.Servers(files, found) {
			got = append(got, fmt.Sprintf("%s %s %v", s.Root, s.Raft, s.Siblings))
		}
		assert.Equal(t, want, got)
	}
}
