package startlog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestSilentPeersEndASearchForTheLeader(t *testing.T) {
	line := func(second int, message string) string {
		return fmt.Sprintf("time=\"2026-03-01T12:%02d:%02dZ\" level=warning msg=\"%s\"\n", second/60, second%60, message)
	}
	search := func(second int, failure string) string {
		return line(second, "[go-dqlite] attempt 1: server 10.0.0.1:19001: no known leader") +
			line(second+5, "[go-dqlite] attempt 1: server 10.0.0.2:19001: dial: dial tcp 10.0.0.2:19001: "+failure)
	}

	for name, tt := range map[string]struct {
		log  string
		want []string
	}{
		"dropped":            {search(0, "i/o timeout") + search(100, "i/o timeout"), []string{"10.0.0.2:19001"}},
		"no route":           {search(0, "connect: no route to host"), []string{"10.0.0.2:19001"}},
		"the daemon is down": {search(0, "connect: connection refused"), nil},
		"long ago":           {search(0, "i/o timeout") + line(100, "compacting"), nil},
		"a leader was found": {search(0, "i/o timeout") + line(6, "started k8s-dqlite server"), nil},
	} {
		lines, err := ReadLines("journal", strings.NewReader(tt.log), int64(len(tt.log)))
		require.NoError(t, err)

		// A bundle has only the excerpt.
		peers := NewHistory("cowsql", lines).Excerpt().History("cowsql").Last().SilentPeers()
		assert.ElementsMatch(t, tt.want, lists.Map(peers, func(p SilentPeer) string { return p.Address }), name)
	}
}
