package galera_test

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
)

// TestStateFilesOfSeveralClusters: state files in folders of their own are of several
// clusters, unless a history links the folders.
func TestStateFilesOfSeveralClusters(t *testing.T) {
	tests := []struct {
		name  string
		files map[string]string // UUIDs by directory
		want  []string          // the recommended node of each cluster, "" where there is none
	}{
		{"two folders", map[string]string{"shop/db1": shop, "shop/db2": shop, "blog/db1": other, "blog/db2": other}, []string{"blog/db2", "shop/db2"}},
		{"one history in both", map[string]string{"old/db1": shop, "old/db2": shop, "new/db1": shop, "new/db2": shop}, []string{"new/db2"}},
		{"side by side", map[string]string{"db1": shop, "db2": shop, "db3": other}, []string{""}},
		{"a folder that may be of the same cluster", map[string]string{"shop/db1": shop, "shop/db2": shop, "blog/db1": zero, "blog/db2": zero}, []string{""}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := fstest.MapFS{}
			for dir, uuid := range tt.files {
				last := int(dir[len(dir)-1] - '0')
				files[dir+"/grastate.dat"] = &fstest.MapFile{Data: fmt.Appendf(nil, "# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %d\nsafe_to_bootstrap: 0\n", uuid, 100+last)}
			}
			result, err := pipeline.Run(t.Context(), []analyze.Source{analyze.Folder{Dir: files}}, []analyze.System{galera.System{}}, analyze.Options{})
			require.NoError(t, err)
			var got []string
			for _, c := range result.Clusters {
				got = append(got, c.Verdict.Recommended)
			}
			assert.Equal(t, tt.want, got)
		})
	}
}
